package io.rotamq.core.stream.purge;

import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.mqtt.Internal;

/**
 * The committed result of a {@link PurgeRequest}.
 *
 * @param jobs the unfinished jobs among the records, over all subscriptions
 * @param next where the next step begins; at or after {@code end} if none is needed
 */
@Internal
public record PurgeReply(long records, long jobs, long next, long end) {
    public Encoder writeTo(Encoder out) {
        return out.number(records).number(jobs).number(next).number(end);
    }

    public static PurgeReply read(Decoder in) {
        return new PurgeReply(in.number(), in.number(), in.number(), in.number());
    }
}
