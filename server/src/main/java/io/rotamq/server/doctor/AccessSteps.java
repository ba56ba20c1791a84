package io.rotamq.server.doctor;

import static io.rotamq.server.doctor.UpgradeStep.step;
import static io.rotamq.server.doctor.UpgradeStep.when;

import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.server.security.acl.Acl;
import io.rotamq.server.security.acl.WorkerAccess;
import java.util.List;
import java.util.stream.Stream;

/** The upgrade steps for what is no longer open unless it is opened by name. */
final class AccessSteps {
    static final List<UpgradeStep> ALL =
            List.of(
                    step(
                                    "group-rules",
                                    "Have access rules and durable groups",
                                    """
                                    Before the upgrade, give each group's workers a rule that names
                                    it: `rotamq acl add '$share/NAME/FILTER' --user USER`. A rule on
                                    `#` also does. Other workers are refused, and their jobs wait.
                                    Keep the new rule even if 1.2.0 calls it overridden by one that
                                    allows the topics
                                    """)
                            .shownBy(AccessSteps::refusedWorkers)
                            .orPossiblyIf(node -> node.acl().denies() && node.hasDurableGroups()),
                    step(
                                    "login-rules",
                                    "Have durable groups, and rules from a login or an"
                                            + " authorisation service",
                                    """
                                    Add `$share/NAME/FILTER` to the workers' rules. The service is
                                    asked with that whole filter as `topic`, so let it allow both
                                    forms during the upgrade
                                    """)
                            .shownBy(AccessSteps::externalRules),
                    step(
                                    "admin-token",
                                    "Have users, access rules or required client certificates, and"
                                            + " no `admin.tokens-file`",
                                    """
                                    The dashboard and the API need the token in `admin.token` in the
                                    data directory. Commands find it if they may read that file, so
                                    run them with `sudo` beside the Debian service. Give scripts that
                                    token, or set up a tokens file. Health checks and metrics need
                                    none
                                    """)
                            .shownBy(AccessSteps::restrictions),
                    step(
                                    "session-users",
                                    "Let several user names share a client identifier, or rename"
                                            + " users",
                                    """
                                    A session belongs to the user who last connected to it, and
                                    others are refused. Let that user empty it, and then run
                                    `rotamq clients delete ID`
                                    """)
                            .onlyIf(AccessSteps::hasUserNames),
                    step(
                                    "websocket-host",
                                    "Serve WebSocket to other machines through `mqtt.host`",
                                    "Set `websocket.host` too. It now stays on loopback")
                            .shownBy(node -> inheritedHost(node.settings())),
                    step(
                                    "web-origins",
                                    "Have a web page beyond `localhost` that connects anonymously"
                                            + " or by a certificate",
                                    "List its origin in `websocket.allowed-origins`")
                            .onlyIf(AccessSteps::acceptsPagesWithoutLogin),
                    step(
                            "host-names",
                            "Reach `/metrics` or `/health` on loopback under a name other than"
                                    + " `localhost`",
                            """
                            Use `localhost` or the IP address. This concerns runners, and brokers
                            without a tokens file
                            """));

    private AccessSteps() {}

    /** The groups that nobody may join, and the stored workers that may not join theirs. */
    private static Stream<String> refusedWorkers(Installation node) {
        Acl acl = node.acl();
        if (!acl.denies()) {
            return Stream.empty();
        }
        WorkerAccess access = new WorkerAccess(acl.rules(), true);
        return Stream.concat(
                node.groups(group -> access.allowed(group.group()).isEmpty()),
                node.sessions(session -> isRefused(session, access, node)));
    }

    private static boolean isRefused(
            StoredState.Session session, WorkerAccess access, Installation node) {
        String user = session.record().username();
        WorkerAccess.Client client =
                new WorkerAccess.Client("".equals(user) ? null : user, session.record().clientId());
        return session.subscriptions().stream()
                .map(SubscriptionRecord::filter)
                .anyMatch(filter -> node.isDurable(filter) && !access.allows(client, filter));
    }

    private static Stream<String> externalRules(Installation node) {
        return Stream.of(
                        "security.http.authorize.url",
                        "security.http.login.url",
                        "security.jwt.acl-claim")
                .filter(key -> node.hasDurableGroups() && node.settings().hasAny(key))
                .map(key -> key + " is set");
    }

    private static Stream<String> restrictions(Installation node) {
        WrittenSettings settings = node.settings();
        if (!settings.isOn("admin.enabled") || settings.hasAny("admin.tokens-file")) {
            return Stream.empty();
        }
        return Stream.of(
                        when(node.hasUsers(), "users"),
                        when(
                                node.acl().denies()
                                        || settings.hasAny("security.http.authorize.url"),
                                "access rules"),
                        when(
                                settings.shown("tls.client-certificate").equals("required"),
                                settings.describe("tls.client-certificate")))
                .flatMap(found -> found);
    }

    private static boolean hasUserNames(Installation node) {
        return node.hasUsers()
                || !node.settings().shown("tls.client-certificate").equals("none")
                || node.stored().sessions.stream()
                        .anyMatch(session -> !"".equals(session.record().username()));
    }

    private static Stream<String> inheritedHost(WrittenSettings settings) {
        return when(
                settings.isOn("websocket.enabled")
                        && !settings.isWritten("websocket.host")
                        && !settings.isLoopback("mqtt.host"),
                settings.describe("mqtt.host"));
    }

    private static boolean acceptsPagesWithoutLogin(Installation node) {
        WrittenSettings settings = node.settings();
        boolean anonymous =
                switch (settings.shown("security.allow-anonymous")) {
                    case "true" -> true;
                    case "false" -> false;
                    default -> !node.hasUsers();
                };
        boolean certificates = !settings.shown("tls.client-certificate").equals("none");
        return (settings.isOn("websocket.enabled") && anonymous)
                || (settings.isOn("wss.enabled") && (anonymous || certificates));
    }
}
