package io.rotamq.core.stream.deadletter;

import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.mqtt.Internal;
import java.util.List;

/**
 * An operation on one group's dead letters in one partition.
 *
 * @param group as {@code $share/name/filter}
 * @param offsets the letters that are meant; if empty, those at or after {@code from}
 * @param limit of letters to handle; the reply may cover fewer
 */
@Internal
public record DeadLetterRequest(
        Action action, String group, List<Long> offsets, long from, int limit) {
    /** Asks for the counts alone. */
    public static final DeadLetterRequest COUNT =
            new DeadLetterRequest(Action.COUNT, "", List.of(), 0, 0);

    /** Sent between nodes by position, so constants may only be added at the end. */
    public enum Action {
        COUNT,
        LIST,
        REDRIVE,
        DISCARD
    }

    public DeadLetterRequest {
        offsets = offsets.stream().distinct().sorted().toList();
    }

    public Encoder writeTo(Encoder out) {
        return out.constant(action)
                .text(group)
                .list(offsets, out::number)
                .number(from)
                .number(limit);
    }

    public static DeadLetterRequest read(Decoder in) {
        return new DeadLetterRequest(
                in.constant(Action.values()),
                in.text(),
                in.list(in::number),
                in.number(),
                in.integer());
    }
}
