package io.rotamq.server.cli.mosquitto;

import io.rotamq.config.parser.YamlText;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A line {@code topic PATTERN [DIRECTION [QOS [LOCAL-PREFIX [REMOTE-PREFIX]]]]}, with Mosquitto's
 * defaults. An empty text is absent.
 */
record BridgeTopic(
        String pattern,
        String direction,
        int qos,
        String localPrefix,
        String remotePrefix,
        String share) {

    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"(?=[ \t]|$)|[^ \t]+");
    private static final int MAX_WORDS = 5;

    /** Null if nothing of the line is carried over. */
    static @Nullable BridgeTopic read(Directive line, Report report) throws IOException {
        List<String> words = words(line);
        String direction = words.get(1).isEmpty() ? "out" : words.get(1).toLowerCase(Locale.ROOT);
        if (!List.of("out", "in", "both").contains(direction)) {
            throw line.error("the direction of a topic must be out, in or both");
        }
        if (!words.get(2).matches("[012]?")) {
            throw line.error("the QoS of a topic must be 0, 1 or 2, and precede the prefixes");
        }
        int qos = words.get(2).isEmpty() ? 0 : Integer.parseInt(words.get(2));
        BridgeTopic topic =
                new BridgeTopic(
                        words.get(0), direction, Math.min(qos, 1), words.get(3), words.get(4), "");
        topic.check(line);
        BridgeTopic supported = topic.supportedPart(line, report);
        if (qos == 2 && supported != null) {
            report.add(line, "QoS 2 becomes QoS 1, so a message may arrive twice");
        }
        return supported;
    }

    /** Always five. The pattern may be {@code #}, which elsewhere begins a comment. */
    private static List<String> words(Directive line) throws IOException {
        List<String> words = new ArrayList<>();
        Matcher word = WORD.matcher(line.value());
        while (word.find() && (words.isEmpty() || !word.group().startsWith("#"))) {
            words.add(word.group(1) == null ? word.group() : word.group(1));
        }
        if (words.size() > MAX_WORDS) {
            throw line.error("a topic has only a pattern, a direction, a QoS and two prefixes");
        }
        while (words.size() < MAX_WORDS) {
            words.add("");
        }
        return words;
    }

    private void check(Directive line) throws IOException {
        if (pattern.isEmpty() && (localPrefix.isEmpty() || remotePrefix.isEmpty())) {
            throw line.error("a topic with the pattern \"\" needs both prefixes");
        }
        if (TopicFilter.parse(localPrefix + pattern) == null
                || TopicFilter.parse(remotePrefix + pattern) == null
                || (localPrefix + remotePrefix).matches(".*[+#].*")) {
            throw line.error("a topic's prefix and pattern do not make a topic filter");
        }
    }

    private @Nullable BridgeTopic supportedPart(Directive line, Report report) {
        SubscriptionFilter group = SubscriptionFilter.parse(remotePrefix + pattern);
        if (group != null && group.isShared()) {
            if (!direction.equals("in")) {
                report.add(
                        line, "a group can only be joined, at the remote broker; nothing goes out");
            }
            // No message's topic matches such a filter, so Mosquitto applies no prefix.
            return direction.equals("out")
                    ? null
                    : new BridgeTopic(
                            group.filter().toString(),
                            "in",
                            qos,
                            "",
                            "",
                            String.valueOf(group.shareName()));
        }
        if ((localPrefix + pattern).matches("\\$(share|queue)/.*")) {
            report.add(line, "left out: a bridge cannot join a group of this broker");
            return null;
        }
        if (!direction.equals("out") && (localPrefix + pattern).matches("\\$SYS(/.*)?")) {
            report.add(line, "nothing comes in under this broker's $SYS; give a local prefix");
            return direction.equals("in")
                    ? null
                    : new BridgeTopic(pattern, "out", qos, localPrefix, remotePrefix, "");
        }
        return this;
    }

    boolean remaps() {
        return !localPrefix.isEmpty() || !remotePrefix.isEmpty();
    }

    String toYaml() {
        StringJoiner fields = new StringJoiner(", ", "{", "}");
        add(fields, "pattern", pattern);
        fields.add("direction: " + direction).add("qos: " + qos);
        add(fields, "local-prefix", localPrefix);
        add(fields, "remote-prefix", remotePrefix);
        add(fields, "share", share);
        return fields.toString();
    }

    private static void add(StringJoiner fields, String key, String value) {
        if (!value.isEmpty()) {
            fields.add(key + ": " + YamlText.scalar(value));
        }
    }
}
