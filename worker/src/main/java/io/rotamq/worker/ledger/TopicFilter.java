package io.rotamq.worker.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.worker.event.Printable;
import java.util.Arrays;

/** Topic filter syntax and matching (MQTT 5 §4.7), ignoring the prefix of a shared subscription. */
public final class TopicFilter {
    private final String[] levels;

    public TopicFilter(String filter) {
        String[] all = filter.split("/", -1);
        levels = isShared(filter) ? Arrays.copyOfRange(all, 2, all.length) : all;
    }

    static boolean isShared(String filter) {
        return filter.startsWith("$share/");
    }

    static void validate(String filter) {
        if (filter.isEmpty() || filter.indexOf(0) >= 0 || filter.getBytes(UTF_8).length > 65_535) {
            throw invalid(filter, "it must have 1 to 65,535 bytes and no null character");
        }
        if (isShared(filter) && !filter.matches("(?s)\\$share/[^/+#]+/.+")) {
            throw invalid(filter, "expected $share/NAME/FILTER");
        }
        String[] levels = filter.split("/", -1);
        for (int i = 0; i < levels.length; i++) {
            boolean wildcard =
                    levels[i].equals("+") || (levels[i].equals("#") && i == levels.length - 1);
            if (!wildcard && (levels[i].contains("+") || levels[i].contains("#"))) {
                throw invalid(filter, "a wildcard must fill its level, and # must be last");
            }
        }
    }

    private static IllegalArgumentException invalid(String filter, String reason) {
        return new IllegalArgumentException(
                "invalid topic filter '" + Printable.of(filter) + "': " + reason);
    }

    public boolean matches(String[] topic) {
        if (topic[0].startsWith("$") && !levels[0].equals(topic[0])) {
            return false; // [MQTT-4.7.2-1]
        }
        for (int i = 0; i < levels.length; i++) {
            if (levels[i].equals("#")) {
                return true;
            }
            if (i == topic.length || !(levels[i].equals("+") || levels[i].equals(topic[i]))) {
                return false;
            }
        }
        return levels.length == topic.length;
    }
}
