package io.rotamq.server.cli.mosquitto;

import io.rotamq.config.lint.AclWarnings;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.config.settings.SecuritySettings.Action;
import io.rotamq.config.settings.SecuritySettings.Permission;
import io.rotamq.formats.text.Tokens;
import io.rotamq.mqtt.topic.SharePattern;
import io.rotamq.mqtt.topic.TopicFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates an ACL file into first-match rules. Whatever the order of the lines, Mosquitto tries a
 * user's denials, then the user's grants, then the denying patterns, then the granting ones.
 */
final class AclImport {
    private final Report report;
    private final List<AclRule> topics = new ArrayList<>();
    private final List<AclRule> patterns = new ArrayList<>();

    /** Of the current section; null in the first, which is for anonymous clients. */
    private @Nullable String user;

    private AclImport(Report report) {
        this.report = report;
    }

    /** Never empty, which would allow everything. */
    static List<AclRule> read(List<Directive> lines, Report report) throws IOException {
        AclImport acl = new AclImport(report);
        for (Directive line : lines) {
            if (line.text().contains("\t")) {
                throw line.error("Mosquitto takes a tab as part of the word; use spaces");
            }
            switch (line.key()) {
                case "user" -> acl.user = line.value();
                case "topic" -> acl.addTopic(line);
                case "pattern" -> acl.add(acl.patterns, line, parse(line));
                default -> throw line.error("an ACL line begins with user, topic or pattern");
            }
        }
        return acl.rules();
    }

    private static boolean hasPlaceholder(String topic) {
        return topic.contains("%u") || topic.contains("%c");
    }

    private void addTopic(Directive line) throws IOException {
        AclRule rule = parse(line);
        String topic = rule.topic();
        if (user != null && user.contains("*")) {
            report.add(line, "left out: an access rule cannot name a user with *");
            return;
        }
        if (hasPlaceholder(topic) && rule.permission() == Permission.ALLOW) {
            report.add(line, "left out: %u and %c are literal here; was pattern meant?");
            return;
        }
        if (hasPlaceholder(topic)) {
            topic =
                    Stream.of(topic.split("/", -1))
                            .map(level -> hasPlaceholder(level) ? "+" : level)
                            .collect(Collectors.joining("/"));
            report.add(
                    line,
                    "a literal %u or %c cannot be expressed, so all of " + topic + " is denied");
        }
        add(
                topics,
                line,
                new AclRule(
                        user == null ? Glob.ANY : new Glob(user),
                        Glob.ANY,
                        rule.action(),
                        topic,
                        rule.permission(),
                        user == null));
    }

    private void add(List<AclRule> rules, Directive line, AclRule rule) {
        if (SharePattern.hasSharePrefix(rule.topic())) {
            report.add(line, "left out: it would name a group, which it does not in Mosquitto");
        } else {
            rules.add(rule);
        }
    }

    private static AclRule parse(Directive line) throws IOException {
        String[] parts = line.value().split(" +", 2);
        String access = parts.length == 1 ? "readwrite" : parts[0];
        String topic = parts[parts.length - 1];
        Action action =
                switch (access) {
                    case "read" -> Action.SUBSCRIBE;
                    case "write" -> Action.PUBLISH;
                    case "readwrite", "deny" -> Action.ALL;
                    default -> throw line.error("the access is not read, write, readwrite or deny");
                };
        if (TopicFilter.parse(topic) == null) {
            throw line.error("\"" + Tokens.abbreviate(topic) + "\" is not a topic filter");
        }
        return new AclRule(
                Glob.ANY,
                Glob.ANY,
                action,
                topic,
                access.equals("deny") ? Permission.DENY : Permission.ALLOW);
    }

    private List<AclRule> rules() {
        Comparator<AclRule> denialsFirst =
                Comparator.comparing(rule -> rule.permission() == Permission.ALLOW);
        topics.sort(
                Comparator.comparing((AclRule rule) -> rule.user().pattern())
                        .thenComparing(denialsFirst));
        patterns.sort(denialsFirst);
        Set<AclRule> rules = new LinkedHashSet<>(topics);
        patterns.stream()
                .filter(rule -> rule.permission() == Permission.ALLOW)
                .flatMap(AclImport::wildcardGuards)
                .forEach(rules::add);
        rules.addAll(patterns);
        return rules.isEmpty()
                ? List.of(deny(Glob.ANY, Glob.ANY, "#"))
                : withoutOverridden(List.copyOf(rules));
    }

    /** A rule that never decides did not in Mosquitto either, and would cause a warning. */
    private static List<AclRule> withoutOverridden(List<AclRule> rules) {
        AclWarnings warnings = new AclWarnings(rules);
        List<AclRule> kept =
                IntStream.range(0, rules.size())
                        .filter(index -> !warnings.isOverridden(index))
                        .mapToObj(rules::get)
                        .toList();
        // Only so many rules are compared, and now others are among them.
        return kept.size() == rules.size() ? kept : withoutOverridden(kept);
    }

    /** Mosquitto grants no pattern to a client with + or # in its identifier or user name. */
    private static Stream<AclRule> wildcardGuards(AclRule pattern) {
        String first = pattern.topic().split("/", 2)[0];
        // # does not match a first level that begins with $.
        String topic = first.startsWith("$") || first.startsWith("%") ? first + "/#" : "#";
        return Stream.of(new Glob("*+*"), new Glob("*#*"))
                .flatMap(name ->
                        Stream.of(deny(Glob.ANY, name, topic), deny(name, Glob.ANY, topic)));
    }

    private static AclRule deny(Glob user, Glob client, String topic) {
        return new AclRule(user, client, Action.ALL, topic, Permission.DENY);
    }
}
