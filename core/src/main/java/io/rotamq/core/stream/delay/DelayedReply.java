package io.rotamq.core.stream.delay;

import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link DelayedRequest}.
 *
 * @param cancelled removed before anything received them
 * @param next where the request continues; null at the end
 * @param uncertain removed too, but an earlier attempt may have delivered them
 */
public record DelayedReply(
        Totals totals,
        List<Listed> listed,
        int cancelled,
        @Nullable DelayedId next,
        int uncertain) {
    public static final DelayedReply EMPTY =
            new DelayedReply(new Totals(0, 0, 0, 0, 0), List.of(), 0, null, 0);

    /**
     * The whole queue.
     *
     * @param overdueMillis how long the oldest due message has waited
     * @param time of the {@link QueueClock} in that {@code term}
     */
    public record Totals(long messages, long bytes, long overdueMillis, long term, long time) {}

    /**
     * A delayed message, with times by the leader's wall clock.
     *
     * @param bytes the size of the payload, which begins with {@code preview}
     */
    public record Listed(
            DelayedId id,
            long due,
            long published,
            String topic,
            String publisher,
            int qos,
            boolean retain,
            int bytes,
            byte[] preview) {
        private static final int PREVIEW_BYTES = 512;

        static Listed of(DelayedMessage message, QueueClock clock) {
            StreamRecord record = message.record();
            byte[] payload = record.payload();
            return new Listed(
                    message.id(),
                    clock.wallMillisAt(message.id().due()),
                    record.time(),
                    message.topic().target().toString(),
                    record.publisher(),
                    record.qos(),
                    record.retain(),
                    payload.length,
                    Arrays.copyOf(payload, Math.min(payload.length, PREVIEW_BYTES)));
        }

        private void writeTo(Encoder out) {
            write(id, out).number(due).number(published).text(topic).text(publisher);
            out.number(qos).flag(retain).number(bytes).bytes(preview);
        }

        private static Listed read(Decoder in) {
            return new Listed(
                    readId(in),
                    in.number(),
                    in.number(),
                    in.text(),
                    in.text(),
                    in.integer(),
                    in.flag(),
                    in.integer(),
                    in.bytes());
        }
    }

    public Encoder writeTo(Encoder out) {
        out.number(totals.messages()).number(totals.bytes()).number(totals.overdueMillis());
        out.number(totals.term()).number(totals.time());
        out.list(listed, each -> each.writeTo(out)).number(cancelled).flag(next != null);
        return (next == null ? out : write(next, out)).number(uncertain);
    }

    public static DelayedReply read(Decoder in) {
        return new DelayedReply(
                new Totals(in.number(), in.number(), in.number(), in.number(), in.number()),
                in.list(() -> Listed.read(in)),
                in.integer(),
                in.flag() ? readId(in) : null,
                in.hasMore() ? in.integer() : 0);
    }

    private static Encoder write(DelayedId id, Encoder out) {
        return out.number(id.due()).number(id.sequence());
    }

    private static DelayedId readId(Decoder in) {
        return new DelayedId(in.number(), in.number());
    }
}
