package io.rotamq.server.apply;

import io.rotamq.config.settings.StreamOption;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.core.durablegroup.change.RetiredStreams;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.DelayedStream;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The options of a stream under their dotted keys, for comparing and writing them. */
final class StreamFields {
    private StreamFields() {}

    /** Leaves out one slot, which a cluster also reports for a stream that has asked for none. */
    static Map<String, Object> of(StreamDefinition stream) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (StreamOption<?> option : StreamOption.ALL) {
            Object value = option.describe(stream);
            if (value != null) {
                fields.put(option.key(), value);
            }
        }
        fields.remove(StreamOption.SLOTS.key(), 1);
        return fields;
    }

    /** Those that a declaration has to give to get this stream. */
    static Map<String, Object> withoutDefaults(StreamDefinition stream) {
        Map<String, Object> fields = of(stream);
        Map<String, Object> needed = new HashMap<>();
        for (StreamOption<?> option : StreamOption.ALL) {
            boolean enablesOthers = option.needs() == null && StreamOption.OF_GATE.contains(option);
            boolean ofGate = option.equals(StreamOption.KEY) && stream.gate().isOn();
            if ((option.isRequired() || enablesOthers || ofGate)
                    && fields.containsKey(option.key())) {
                needed.put(option.key(), fields.get(option.key()));
            }
        }
        try {
            Map<String, Object> defaults = of(StreamOptions.stream(Map.of(), needed));
            defaults.keySet().removeAll(needed.keySet());
            fields.entrySet().removeAll(defaults.entrySet());
            return fields;
        } catch (StreamException e) {
            throw new IllegalStateException("these fields are from a valid stream", e);
        }
    }

    /** The broker gives a stream with the default key a gate only if the patch names that key. */
    static void confirmKey(StreamDefinition present, Map<String, @Nullable Object> patch) {
        if (!present.gate().isOn() && present.key().equals(RoutingKey.BY_CLIENT_ID)) {
            patch.put(StreamOption.KEY.key(), StreamOptions.describe(present.key()));
        }
    }

    /** Whether {@code groups create} has made it for its one group, which says all about it. */
    static boolean isOwnedByItsGroup(StreamDefinition stream) {
        if (stream.groups().size() != 1
                || !stream.topics().equals(List.of(stream.groups().getFirst().filter()))) {
            return false;
        }
        return keepsOnlyJobs(stream)
                && !stream.clientSubscriptions()
                && stream.slots().wanted() <= 1;
    }

    /** Whether it has the retention that {@code groups create} gives it. */
    static boolean keepsOnlyJobs(StreamDefinition stream) {
        return stream.retention().equals(new Retention(0, 0, 0, true));
    }

    /**
     * Whether the broker has made it, for dead letters, rejected or delayed messages, or keeps it
     * after the change of a group.
     */
    static boolean isTheBrokers(StreamDefinition stream) {
        return DelayedStream.isIt(stream)
                || stream.key().equals(DefaultDeadLetters.KEY)
                || RetiredStreams.isRetired(stream);
    }
}
