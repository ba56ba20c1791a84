package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.EntryListType;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.parser.Origin;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.TopicFilterType;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Authentication and authorisation.
 *
 * @param allowAnonymous who may connect without a user name
 * @param usersFile the names and password hashes; null if there are no users
 * @param acl in file order. The first access rule that applies decides, and no match denies; an
 *     empty list allows everything
 * @param filterDeliveries whether the ACL applies to each message of a non-shared subscription
 * @param certificateLogin whether a verified client certificate needs no user name
 * @param runtimeUsers whether user names are verified against the users added while running
 */
public record SecuritySettings(
        AllowAnonymous allowAnonymous,
        @Nullable Path usersFile,
        List<AclRule> acl,
        JwtSettings jwt,
        boolean filterDeliveries,
        boolean certificateLogin,
        IdentitySettings identity,
        HttpSettings http,
        RateSettings rates,
        boolean runtimeUsers) {
    public SecuritySettings {
        acl = List.copyOf(acl);
    }

    public SecuritySettings withRuntimeUsers() {
        return new SecuritySettings(
                allowAnonymous,
                usersFile,
                acl,
                jwt,
                filterDeliveries,
                certificateLogin,
                identity,
                http,
                rates,
                true);
    }

    /** Whether a client has to prove its user name, by password, token, certificate or hook. */
    public boolean verifiesUsers() {
        return usersFile != null
                || runtimeUsers
                || jwt.enabled()
                || identity.usesCertificates()
                || http.login() != null;
    }

    /** Who may connect without a user name. */
    public enum AllowAnonymous {
        /** Anyone, provided that there are no users and all listeners are on loopback. */
        LOOPBACK,
        TRUE,
        FALSE
    }

    /** The operation that a rule applies to. */
    public enum Action {
        PUBLISH,
        SUBSCRIBE,
        ALL
    }

    /** The effect of a rule. */
    public enum Permission {
        ALLOW,
        DENY
    }

    /**
     * One ACL rule.
     *
     * @param user matches user names; only {@code *} matches a client without one
     * @param client matches client identifiers
     * @param topic a topic filter in which {@code %u} and {@code %c} stand for user name and client
     *     identifier
     * @param anonymous whether it applies only to clients without a user name
     */
    public record AclRule(
            Glob user,
            Glob client,
            Action action,
            String topic,
            Permission permission,
            boolean anonymous) {
        public AclRule(Glob user, Glob client, Action action, String topic, Permission permission) {
            this(user, client, action, topic, permission, false);
        }

        public boolean usesUserName() {
            return !user.equals(Glob.ANY) || topic.contains("%u");
        }

        /** By key, as {@link SecuritySettings#runtimeRule} reads them. */
        public Map<String, String> texts() {
            return Map.of(
                    ACL_USER.key(), user.pattern(),
                    ACL_CLIENT.key(), client.pattern(),
                    ACL_ACTION.key(), action.name().toLowerCase(Locale.ROOT),
                    ACL_TOPIC.key(), topic,
                    ACL_PERMISSION.key(), permission.name().toLowerCase(Locale.ROOT),
                    ACL_ANONYMOUS.key(), String.valueOf(anonymous));
        }
    }

    /** Whether a client without a user name may connect. */
    public boolean acceptsAnonymous() {
        return switch (allowAnonymous) {
            case TRUE -> true;
            case FALSE -> false;
            case LOOPBACK -> !verifiesUsers();
        };
    }

    /** Whether a login or a service decides what a client may do. */
    public boolean restrictsClients() {
        return verifiesUsers() || !acceptsAnonymous() || http.authorize() != null;
    }

    /** The start-up notice, if clients can connect without authentication. */
    public Optional<String> notice() {
        if (verifiesUsers() || !acceptsAnonymous()) {
            return Optional.empty();
        }
        return Optional.of(
                allowAnonymous == AllowAnonymous.TRUE
                        ? "Everybody who reaches a listener can connect: no users are configured"
                        : "No users are configured: listening on loopback only, open to everybody"
                                + " on this machine");
    }

    public static final Setting<AllowAnonymous> ALLOW_ANONYMOUS =
            Setting.of(
                    "security.allow-anonymous",
                    ValueTypes.choice(AllowAnonymous.class),
                    "loopback",
                    "Whether clients may connect without a user name. `loopback`: only if there is"
                        + " no users file, added user or JWT key; every listener must then be on a"
                        + " loopback address without a proxy, or require client certificates, or"
                        + " the broker refuses to start. `true`: always, from any address. `false`:"
                        + " never, which also lets a broker whose users all come from `rotamq users"
                        + " add` listen on any address.");
    public static final Setting<Optional<Path>> USERS_FILE =
            Setting.of(
                    "security.users-file",
                    ValueTypes.file(),
                    "",
                    "The file with user names and password hashes, written by `rotamq passwd` or"
                            + " `mosquitto_passwd`. Changes apply within two seconds, also to"
                            + " connected clients.");

    private static final Setting<Boolean> CERTIFICATE_LOGIN =
            Setting.of(
                            "security.certificate-login",
                            ValueTypes.flag(),
                            "true",
                            "Whether a verified client certificate is enough to connect without a"
                                    + " user name.")
                    .with(IdentitySettings.SHOWN);
    public static final Setting<Boolean> FILTER_DELIVERIES =
            Setting.of(
                            "security.filter-deliveries",
                            ValueTypes.flag(),
                            "false",
                            "Accept every non-shared subscription and deliver only the topics that"
                                + " the ACL allows, as Mosquitto does. A change needs a restart.")
                    .with(
                            Caveat.needs(
                                    "security.acl",
                                    "security.jwt.acl-claim",
                                    "security.http.login.url",
                                    "security.http.authorize.url"));

    private static final Setting<Glob> ACL_USER =
            Setting.of(
                    "user",
                    ValueTypes.glob(),
                    "*",
                    "The user names to which the access rule applies.");
    private static final Setting<Boolean> ACL_ANONYMOUS =
            Setting.of(
                    "anonymous",
                    ValueTypes.flag(),
                    "false",
                    "Whether it applies only to clients without a user name.");
    private static final Setting<Glob> ACL_CLIENT =
            Setting.of(
                    "client",
                    ValueTypes.glob(),
                    "*",
                    "The client identifiers to which it applies.");
    private static final Setting<Action> ACL_ACTION =
            Setting.of(
                    "action",
                    ValueTypes.choice(Action.class),
                    "all",
                    "The operation that the access rule applies to.");
    public static final Setting<String> ACL_TOPIC =
            Setting.of(
                            "topic",
                            new TopicFilterType(),
                            "#",
                            "A topic filter; `%u` and `%c` in it stand for user name and client"
                                + " identifier. A subscription is allowed if the filter covers it,"
                                + " and denied if the two overlap. `$share/NAME/FILTER` names"
                                + " groups.")
                    .with(Caveat.NOT_A_LIST);
    private static final Setting<Permission> ACL_PERMISSION =
            Setting.of(
                    "permission",
                    ValueTypes.choice(Permission.class),
                    "allow",
                    "Whether the access rule allows or denies it.");
    private static final Schema ACL_ENTRY =
            Schema.of(
                    List.of(
                            ACL_USER,
                            ACL_ANONYMOUS,
                            ACL_CLIENT,
                            ACL_ACTION,
                            ACL_TOPIC,
                            ACL_PERMISSION));
    public static final Setting<List<RawValue.Entry>> ACL =
            Setting.of(
                    "security.acl",
                    new EntryListType(ACL_ENTRY),
                    "",
                    "Who may publish and subscribe to which topics. The first access rule that"
                            + " applies decides. Without rules everything is allowed; with rules,"
                            + " anything that none allows is denied. The rules of `rotamq acl add`"
                            + " follow these.");

    public static final Section SECTION =
            new Section(
                    "Security",
                    "Without users the broker accepts every client, so it refuses to listen beyond"
                        + " loopback unless `security.allow-anonymous` is `true`. `rotamq users add"
                        + " NAME` adds a user, and `rotamq passwd FILE USER` one to the file that"
                        + " `security.users-file` names. A verified client certificate"
                        + " ([TLS](#tls)) can replace a user name. A wrong password is refused with"
                        + " 0x86, a missing user name with 0x87. See"
                        + " [Access](../operations/access.md).",
                    Stream.of(
                                    List.<Setting<?>>of(
                                            ALLOW_ANONYMOUS,
                                            USERS_FILE,
                                            CERTIFICATE_LOGIN,
                                            FILTER_DELIVERIES,
                                            ACL),
                                    IdentitySettings.ALL,
                                    JwtSettings.ALL,
                                    HttpSettings.ALL)
                            .<Setting<?>>flatMap(List::stream)
                            .toList());

    static SecuritySettings of(Values values) throws ConfigurationException {
        Optional<Path> users = values.get(USERS_FILE);
        JwtSettings jwt = JwtSettings.of(values);
        IdentitySettings identity = IdentitySettings.of(values);
        HttpSettings http = HttpSettings.of(values);
        if (http.authorize() != null && values.get(FILTER_DELIVERIES)) {
            throw values.conflict(
                    FILTER_DELIVERIES,
                    "cannot be combined with security.http.authorize.url, which decides on"
                            + " subscriptions");
        }
        boolean configuresUsers =
                users.isPresent()
                        || jwt.enabled()
                        || identity.usesCertificates()
                        || http.login() != null;
        boolean runtimeUsers = !configuresUsers && admitsOnlyRuntimeUsers(values);
        boolean hasUsers = configuresUsers || runtimeUsers;
        if (!hasUsers) {
            identity.warnOfUnverifiedNames(values);
        }
        List<AclRule> acl = new ArrayList<>();
        for (RawValue.Entry entry : values.get(ACL)) {
            acl.add(rule(entry.origin(), entry.name(), values.with(entry.assigned()), hasUsers));
        }
        return new SecuritySettings(
                values.get(ALLOW_ANONYMOUS),
                users.orElse(null),
                acl,
                jwt,
                values.get(FILTER_DELIVERIES),
                values.get(CERTIFICATE_LOGIN),
                identity,
                http,
                RateSettings.of(values, hasUsers),
                runtimeUsers);
    }

    /** A required certificate lets a client in under any name, which must stay so. */
    private static boolean admitsOnlyRuntimeUsers(Values values) {
        boolean certificates =
                values.get(CERTIFICATE_LOGIN)
                        && values.get(TlsSettings.CLIENT_CERTIFICATE)
                                == TlsSettings.ClientCertificate.REQUIRED;
        return values.get(ALLOW_ANONYMOUS) == AllowAnonymous.FALSE && !certificates;
    }

    /** Reads a rule of the admin API as one of the file is read. */
    public static AclRule runtimeRule(Map<String, String> texts) throws ConfigurationException {
        Origin origin = Origin.request();
        Map<Setting<?>, RawValue> assigned = new LinkedHashMap<>();
        for (Map.Entry<String, String> each : texts.entrySet()) {
            Setting<?> setting = ACL_ENTRY.find(each.getKey());
            if (setting == null) {
                throw ConfigurationException.at(
                        origin, each.getKey(), ACL_ENTRY.unknown(each.getKey()));
            }
            assigned.put(setting, new RawValue.Scalar(each.getKey(), each.getValue(), origin));
        }
        return rule(origin, "the rule", Values.of(assigned), true);
    }

    /** The same for an entry of the file of {@code rotamq apply}. */
    public static AclRule runtimeRule(RawValue.Entry entry) throws ConfigurationException {
        return rule(entry.origin(), entry.name(), Values.of(entry.assigned()), true);
    }

    private static AclRule rule(Origin origin, String name, Values fields, boolean hasUsers)
            throws ConfigurationException {
        if (!fields.isSet(ACL_TOPIC)) {
            throw ConfigurationException.at(origin, name, "has no topic");
        }
        AclRule rule =
                new AclRule(
                        fields.get(ACL_USER),
                        fields.get(ACL_CLIENT),
                        fields.get(ACL_ACTION),
                        fields.get(ACL_TOPIC),
                        fields.get(ACL_PERMISSION),
                        fields.get(ACL_ANONYMOUS));
        if (rule.usesUserName() && rule.anonymous()) {
            throw ConfigurationException.at(
                    origin, name, "is for anonymous clients, but depends on a user name");
        }
        if (rule.usesUserName() && !hasUsers) {
            throw ConfigurationException.at(
                    origin,
                    name,
                    "is about user names, but without security.users-file anybody can claim any");
        }
        return rule;
    }
}
