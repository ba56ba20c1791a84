package io.rotamq.core.stream.model;

import io.rotamq.mqtt.topic.TopicFilter;
import java.util.List;

/** Set relations between topic filters. */
public final class TopicFilters {
    private TopicFilters() {}

    /** Whether {@code outer} matches every topic that {@code inner} matches. */
    public static boolean covers(TopicFilter outer, TopicFilter inner) {
        List<String> wide = outer.levels();
        // Every topic has a first level.
        List<String> narrow = inner.toString().equals("#") ? List.of("+", "#") : inner.levels();
        if (excludes(wide, narrow)) {
            return false;
        }
        for (int i = 0; i < wide.size(); i++) {
            String level = wide.get(i);
            if (level.equals("#")) {
                return true;
            }
            if (i == narrow.size()
                    || narrow.get(i).equals("#")
                    || !(level.equals("+") || level.equals(narrow.get(i)))) {
                return false;
            }
        }
        return wide.size() == narrow.size();
    }

    /** Whether some topic matches both. */
    public static boolean overlap(TopicFilter one, TopicFilter other) {
        List<String> a = one.levels();
        List<String> b = other.levels();
        if (excludes(a, b) || excludes(b, a)) {
            return false;
        }
        int common = Math.min(a.size(), b.size());
        for (int i = 0; i < common; i++) {
            if (a.get(i).equals("#") || b.get(i).equals("#")) {
                return true;
            }
            if (!a.get(i).equals("+") && !b.get(i).equals("+") && !a.get(i).equals(b.get(i))) {
                return false;
            }
        }
        return a.size() == b.size() || (a.size() > common ? a : b).get(common).equals("#");
    }

    /** A leading wildcard matches no topic that begins with a dollar sign [MQTT-4.7.2-1]. */
    private static boolean excludes(List<String> filter, List<String> other) {
        return other.getFirst().startsWith("$")
                && (filter.getFirst().equals("#") || filter.getFirst().equals("+"));
    }
}
