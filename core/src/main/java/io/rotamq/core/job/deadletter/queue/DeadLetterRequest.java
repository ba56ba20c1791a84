package io.rotamq.core.job.deadletter.queue;

import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.List;

/**
 * An operation on one group's dead letters in one partition.
 *
 * @param group as {@code $share/name/filter}
 * @param offsets the letters that are meant; if empty, those at or after {@code from}
 * @param limit of letters to handle; the reply may cover fewer
 * @param filter for the actions that search
 */
public record DeadLetterRequest(
        Action action,
        String group,
        List<Long> offsets,
        long from,
        int limit,
        DeadLetterFilter filter) {

    /** Asks for the counts alone. */
    public static final DeadLetterRequest COUNT =
            new DeadLetterRequest(Action.COUNT, "", List.of(), 0, 0);

    /** Sent between nodes by position, so constants may only be added at the end. */
    public enum Action {
        COUNT,
        LIST,
        REDRIVE,
        DISCARD,
        /** Like a list, with a filter. This one and those below are the actions that search. */
        OLDEST,
        /** The same backwards, beginning at or before {@code from}. */
        NEWEST,
        /** Only the offsets of the matching letters. */
        SELECT,
        CAUSES,
        /** Like {@link #NEWEST}, but also among the letters that have been decided. */
        FIND
    }

    public DeadLetterRequest(
            Action action, String group, List<Long> offsets, long from, int limit) {
        this(action, group, offsets, from, limit, DeadLetterFilter.NONE);
    }

    public DeadLetterRequest {
        offsets = offsets.stream().distinct().sorted().toList();
    }

    public Encoder writeTo(Encoder out) {
        out.constant(action).text(group).list(offsets, out::number).number(from).number(limit);
        return filter.writeTo(out);
    }

    public static DeadLetterRequest read(Decoder in) {
        return new DeadLetterRequest(
                in.constant(Action.values()),
                in.text(),
                in.list(in::number),
                in.number(),
                in.integer(),
                in.hasMore() ? DeadLetterFilter.read(in) : DeadLetterFilter.NONE);
    }
}
