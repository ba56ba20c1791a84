package io.rotamq.server.admin;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A route's path. {@code {name}} stands for one segment, and {@code {+name}} for all the rest. */
record PathPattern(List<String> segments) {
    static PathPattern of(String path) {
        return new PathPattern(split(path));
    }

    static List<String> split(String path) {
        return List.of(path.split("/", -1));
    }

    /** The values of the variables, none of them empty; null if the path is another. */
    @Nullable Map<String, String> match(List<String> path) {
        boolean open = segments.getLast().startsWith("{+");
        if (open ? path.size() < segments.size() : path.size() != segments.size()) {
            return null;
        }
        Map<String, String> variables = new HashMap<>();
        for (int i = 0; i < segments.size(); i++) {
            String segment = segments.get(i);
            boolean rest = segment.startsWith("{+");
            String value = rest ? String.join("/", path.subList(i, path.size())) : path.get(i);
            if (segment.startsWith("{") && !value.isEmpty()) {
                variables.put(segment.substring(rest ? 2 : 1, segment.length() - 1), value);
            } else if (!segment.equals(value)) {
                return null;
            }
        }
        return variables;
    }
}
