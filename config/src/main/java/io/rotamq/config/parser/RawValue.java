package io.rotamq.config.parser;

import java.util.List;
import java.util.Map;

/** The unparsed value assigned to a setting. */
public sealed interface RawValue {

    /** The key as messages show it: {@code mqtt.port}, {@code sharing.rules[2].share}. */
    String key();

    Origin origin();

    /** Adds this assignment, unless the same source has assigned the setting already. */
    default void assignOnce(Setting<?> setting, Map<Setting<?>, RawValue> assigned)
            throws ConfigurationException {
        RawValue earlier = assigned.put(setting, this);
        if (earlier != null) {
            throw ConfigurationException.at(
                    origin(), key(), "set twice, first at " + earlier.origin().describe());
        }
    }

    /** The text of one value. */
    record Scalar(String key, String text, Origin origin) implements RawValue {}

    /** The entries of a list of mappings, such as {@code sharing.rules}; only a file has them. */
    record Table(String key, List<Entry> entries, Origin origin) implements RawValue {
        public Table {
            entries = List.copyOf(entries);
        }
    }

    /**
     * One entry of a table.
     *
     * @param name its name in messages: {@code sharing.rules[2]}, counted from 1
     */
    record Entry(String name, Origin origin, Map<Setting<?>, RawValue> assigned) {
        public Entry {
            assigned = Map.copyOf(assigned);
        }
    }
}
