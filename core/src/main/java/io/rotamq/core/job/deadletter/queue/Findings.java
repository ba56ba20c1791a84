package io.rotamq.core.job.deadletter.queue;

import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.List;

/**
 * What a search of one partition's dead letters has found, apart from the letters that it lists.
 *
 * @param next the {@code from} with which the search goes on; negative at its end
 * @param decision about the letter that was found for a job
 */
public record Findings(
        long next, List<Long> offsets, List<DeadLetterCause> causes, Decision decision) {
    static final Findings NONE = new Findings(-1, List.of(), List.of(), Decision.AWAITING);

    /** Sent between nodes by position, so constants may only be added at the end. */
    public enum Decision {
        AWAITING,
        REDRIVEN,
        DISCARDED
    }

    Encoder writeTo(Encoder out) {
        out.number(next).list(offsets, out::number);
        out.list(
                causes,
                each ->
                        out.text(each.cause())
                                .text(each.example())
                                .number(each.count())
                                .number(each.first())
                                .number(each.last()));
        return out.constant(decision);
    }

    static Findings read(Decoder in) {
        return new Findings(
                in.number(),
                in.list(in::number),
                in.list(() ->
                        new DeadLetterCause(
                                in.text(), in.text(), in.number(), in.number(), in.number())),
                in.constant(Decision.values()));
    }
}
