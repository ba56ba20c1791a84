package io.rotamq.config.lint;

import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.BridgeSettings;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.Values;
import io.rotamq.config.settings.AdminAccess;
import io.rotamq.config.settings.AdminSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.Listener;
import io.rotamq.config.settings.RetainedSettings;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.SessionSettings;
import io.rotamq.config.settings.Settings;
import io.rotamq.config.settings.StreamSettings;
import io.rotamq.config.sharing.OptionSettings;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.config.sharing.SharingSettings;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings.Settle;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.TopicFilters;
import io.rotamq.formats.text.Tokens;
import io.rotamq.mqtt.topic.TopicFilter;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Warns of values that are valid but probably unintended. */
public final class Lint {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{\\w+[:}]|^\\$[A-Z_]+(/|$)");

    private final Values values;

    private Lint(Values values) {
        this.values = values;
    }

    public static void check(Configuration configuration, Values values)
            throws ConfigurationException {
        Lint lint = new Lint(values);
        lint.acl(configuration.security());
        for (Setting<?> setting : Settings.ALL) {
            lint.literalText(setting);
        }
        CaveatCheck.check(values, Settings.ALL);
        lint.zeroLimits();
        lint.rules();
        lint.bridges(configuration);
        lint.deadLetters(configuration);
        lint.exposedAdmin(configuration.admin(), configuration.node().adminAccess());
    }

    /** Warns of the values in a file that consists of these lists. */
    public static void checkLists(Values values, List<Setting<List<RawValue.Entry>>> lists)
            throws ConfigurationException {
        CaveatCheck.check(values, List.copyOf(lists));
        strayCharacters(values, lists);
    }

    /** The warning for a path that a shell would have expanded. */
    static Optional<String> unexpanded(String path) {
        if (path.startsWith("~")) {
            return Optional.of("~ is not expanded to a home directory");
        }
        return VARIABLE.matcher(path).find()
                ? Optional.of("environment variables are not expanded")
                : Optional.empty();
    }

    private void acl(SecuritySettings security) {
        AclWarnings warnings = new AclWarnings(security.acl());
        List<RawValue.Entry> entries = values.get(SecuritySettings.ACL);
        for (int i = 0; i < entries.size(); i++) {
            RawValue.Entry entry = entries.get(i);
            warnings.of(i).ifPresent(warning -> values.warn(entry, warning));
        }
    }

    /** The messages do not repeat text values, which may be secrets. */
    private void literalText(Setting<?> setting) {
        String typed = values.text(setting);
        Object value = values.get(setting);
        if (value instanceof Path path) {
            String effect = ", so this means " + path.toAbsolutePath() + "; write the full path";
            unexpanded(typed).ifPresent(cause -> values.warn(setting, cause + effect));
        } else if (typed.equals(value) && typed.contains("${")) {
            values.warn(setting, "${...} is not expanded; set " + setting.variable() + " instead");
        }
        strayCharacters(values, setting);
    }

    private static void strayCharacters(Values scope, Setting<?> setting) {
        String kept =
                switch (scope.get(setting)) {
                    case String text -> text;
                    case Glob glob -> glob.pattern();
                    case RoutingKey.UserProperty(String name) -> name;
                    case RoutingKey.Json(String field) -> field;
                    case Path _ -> Tokens.strip(scope.text(setting));
                    default -> "";
                };
        if (!Tokens.unquote(kept).equals(kept)) {
            scope.warn(setting, "the spaces or quotes around the value are taken as part of it");
        }
        if (!(scope.get(setting) instanceof Path)
                && !Normalizer.isNormalized(kept, Normalizer.Form.NFC)) {
            scope.warn(
                    setting,
                    "has decomposed accents, which do not match the same text in Unicode NFC");
        }
    }

    /** Other brokers read 0 as "unlimited". */
    private void zeroLimits() {
        String noQueue = "messages for a busy or offline client are dropped";
        zero(SessionSettings.MAX_QUEUED_MESSAGES, noQueue);
        zero(SessionSettings.MAX_QUEUED_BYTES, noQueue);
        zero(RetainedSettings.MAX_MESSAGES, "no message is retained");
        zero(RetainedSettings.MAX_BYTES, "no message is retained");
        if (values.get(SessionSettings.MAX_EXPIRY).isZero()) {
            notUnlimited(SessionSettings.MAX_EXPIRY, "every session ends with its connection");
        }
    }

    private void zero(Setting<?> limit, String effect) {
        if (CaveatCheck.number(values, limit) == 0) {
            notUnlimited(limit, effect);
        }
    }

    private void notUnlimited(Setting<?> limit, String effect) {
        values.warn(
                limit,
                "0 does not mean unlimited: " + effect + "; allowed: " + limit.type().allowed());
    }

    /** A bridge's queue is that of a session. */
    private void bridges(Configuration configuration) {
        if (configuration.bridges().isEmpty()) {
            return;
        }
        if (!configuration.storage().enabled()) {
            values.warn(
                    BridgeSettings.BRIDGES,
                    "without storage.enabled, a restart loses their queues and generated client"
                            + " identifiers");
        }
        if (configuration.cluster().enabled()
                && configuration.cluster().replication().replicas() == 1) {
            values.warn(
                    BridgeSettings.BRIDGES,
                    "without cluster.replicas: 3, the loss of a bridge's node can lose its queue");
        }
        if (configuration.sessions().limitsQueues()) {
            values.warn(
                    BridgeSettings.BRIDGES,
                    "the session.max-queued limits bound their queues too, so a long outage loses"
                            + " messages");
        }
        for (StreamDefinition stream : configuration.streams().declared()) {
            if (stream.gate().isOn() && stream.key().equals(RoutingKey.BY_CLIENT_ID)) {
                configuration.bridges().forEach(bridge -> bridgeIntoGate(bridge, stream));
            }
        }
    }

    private void bridgeIntoGate(BridgeDefinition bridge, StreamDefinition stream) {
        if (bridge.inbound().stream().anyMatch(each -> captures(stream, each.local().filter()))) {
            values.warn(
                    StreamSettings.STREAMS,
                    stream.name()
                            + ": all messages of bridge "
                            + bridge.name()
                            + " have one key, so equal ids or numbers of different devices count"
                            + " as repeats; take the key from the topic or a user property");
        }
    }

    private static boolean captures(StreamDefinition stream, TopicFilter filter) {
        return stream.topics().stream().anyMatch(each -> TopicFilters.overlap(each, filter));
    }

    private void rules() throws ConfigurationException {
        for (RawValue.Entry entry : values.get(SharingSettings.RULES)) {
            Values rule = values.with(entry.assigned());
            RulePatternWarnings.warnings(rule.get(SharingRule.SHARE), rule.get(SharingRule.FILTER))
                    .forEach(warning -> values.warn(entry, warning));
        }
        strayCharacters(values, List.of(SharingSettings.RULES, SecuritySettings.ACL));
    }

    private static void strayCharacters(Values values, List<Setting<List<RawValue.Entry>>> lists)
            throws ConfigurationException {
        for (Setting<List<RawValue.Entry>> list : lists) {
            for (RawValue.Entry entry : values.get(list)) {
                Values rule = values.with(entry.assigned());
                entry.assigned().keySet().forEach(setting -> strayCharacters(rule, setting));
            }
        }
    }

    /**
     * Rejections that are discarded are left to the running broker, which knows whether any occur.
     */
    private void deadLetters(Configuration configuration) throws ConfigurationException {
        unusedDeadLetterTopic(values)
                .filter(_ -> values.get(SharingSettings.RULES).isEmpty())
                .ifPresent(warning ->
                        values.warn(OptionSettings.of(GroupOption.DEAD_LETTER_TOPIC), warning));
        for (RawValue.Entry entry : values.get(SharingSettings.RULES)) {
            if (entry.assigned().containsKey(OptionSettings.of(GroupOption.DEAD_LETTER_TOPIC))) {
                unusedDeadLetterTopic(values.with(entry.assigned()))
                        .ifPresent(warning -> values.warn(entry, warning));
            }
        }
        for (StreamDefinition stream : configuration.streams().declared()) {
            for (GroupDefinition each : stream.groups()) {
                DeadLetterProblems.unused(each.options())
                        .filter(_ -> each.get(GroupOption.SETTLE) != Settle.EXPLICIT)
                        .ifPresent(problem ->
                                values.warn(
                                        StreamSettings.STREAMS,
                                        each.group() + ": " + problem.line()));
            }
        }
    }

    private static Optional<String> unusedDeadLetterTopic(Values scope) {
        return DeadLetterProblems.unused(OptionSettings.read(scope)).map(Problem::line);
    }

    private void exposedAdmin(Listener admin, AdminAccess access) {
        if (admin.enabled() && !admin.isLoopback() && access.tls() == null) {
            values.warn(
                    AdminSettings.HOST,
                    "admin tokens cross the network unencrypted; set admin.tls.enabled");
        }
    }
}
