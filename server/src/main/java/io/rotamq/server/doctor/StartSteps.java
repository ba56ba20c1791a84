package io.rotamq.server.doctor;

import static io.rotamq.server.doctor.UpgradeStep.step;
import static io.rotamq.server.doctor.UpgradeStep.when;

import java.util.List;
import java.util.stream.Stream;

/** The upgrade steps for a configuration that this release refuses. */
final class StartSteps {
    static final List<UpgradeStep> ALL =
            List.of(
                    step(
                                    "time-units",
                                    "Write a time without a unit, in a setting, a flag, the chart's"
                                            + " `drain`, a file for `apply` or a request",
                                    """
                                    Add the unit. A bare `60` meant seconds, so write `60s`. Only
                                    `0`, keep alives, message expiries and the session expiry `4294967295` need none
                                    """)
                            .shownBy(node -> node.settings().timesWithoutUnit())
                            .orPossibly(),
                    step(
                                    "offline-grace",
                                    "Set `session.offline-grace`",
                                    """
                                    Remove it. An offline session's queue now grows to its quota. To
                                    bound queues yourself, set `session.max-queued-messages`,
                                    `max-queued-bytes` or `max-queued-age`
                                    """)
                            .shownBy(node -> node.settings().written("session.offline-grace")),
                    step(
                                    "gate-key",
                                    "Use `deduplicate` or `sequence` without `key`, in a file or a"
                                            + " command",
                                    """
                                    Add `key`. For an existing stream, write the one that it has,
                                    which is `client-id`. Stored streams go on as they are
                                    """)
                            .shownBy(StartSteps::gatesWithoutKey)
                            .orPossibly(),
                    step(
                                    "admin-host",
                                    "Set `admin.host` beyond loopback without `admin.tokens-file`",
                                    """
                                    Run `rotamq token create NAME --role admin --file tokens`, set
                                    `admin.tokens-file`, and give Prometheus a viewer token
                                    """)
                            .shownBy(node -> openAdminPort(node.settings())),
                    step(
                                    "plaintext-cluster",
                                    "Run a cluster beyond loopback without certificates",
                                    """
                                    Move to a [cluster folder](#moving-to-a-cluster-folder), or set
                                    `cluster.link.plaintext: true` on each node as you upgrade it.
                                    1.2.0 does not know that key
                                    """)
                            .shownBy(node -> plaintextLink(node.settings())),
                    step(
                                    "anonymous-proxy",
                                    "Use `proxy-protocol` in a configuration that names no users",
                                    """
                                    Set `security.allow-anonymous` to `false` for the users of
                                    `rotamq users add`, or to `true`
                                    """)
                            .shownBy(StartSteps::anonymousProxies));

    private StartSteps() {}

    private static Stream<String> gatesWithoutKey(Installation node) {
        return node.settings()
                .entries("streams")
                .filter(stream -> GroupSteps.hasGate(stream) && !stream.has("key"))
                .map(WrittenSettings.Entry::describe);
    }

    private static Stream<String> openAdminPort(WrittenSettings settings) {
        return when(
                settings.isOn("admin.enabled")
                        && !settings.isLoopback("admin.host")
                        && !settings.hasAny("admin.tokens-file"),
                settings.describe("admin.host"));
    }

    private static Stream<String> plaintextLink(WrittenSettings settings) {
        return when(
                settings.isOn("cluster.enabled")
                        && !settings.isLoopback("cluster.link.host")
                        && !settings.hasAny("cluster.link.ca"),
                settings.describe("cluster.link.host"));
    }

    private static Stream<String> anonymousProxies(Installation node) {
        WrittenSettings settings = node.settings();
        boolean undecided =
                !node.configuresUsers()
                        && settings.shown("security.allow-anonymous").equals("loopback");
        return Stream.of("mqtt", "tls", "websocket", "wss")
                .filter(listener -> undecided && settings.isOn(listener + ".enabled"))
                .map(listener -> listener + ".proxy-protocol")
                .filter(settings::isOn)
                .map(settings::describe);
    }
}
