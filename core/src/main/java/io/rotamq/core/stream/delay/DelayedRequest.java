package io.rotamq.core.stream.delay;

import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * What a node asks of the queue's leader. A list or a cancellation covers one page of rows.
 *
 * @param filter selects by the target topic; null for all
 * @param limit of the messages listed
 */
public record DelayedRequest(
        Action action, DelayedId from, @Nullable TopicFilter filter, int limit) {
    public static final DelayedRequest TOTALS =
            new DelayedRequest(Action.TOTALS, DelayedId.FIRST, null, 0);

    /** Sent by position. */
    public enum Action {
        TOTALS,
        LIST,
        CANCEL,
        /** Only the message whose identifier is {@code from}. */
        CANCEL_ONE
    }

    public Encoder writeTo(Encoder out) {
        out.constant(action).number(from.due()).number(from.sequence());
        return out.text(filter == null ? "" : filter.toString()).number(limit);
    }

    public static DelayedRequest read(Decoder in) {
        return new DelayedRequest(
                in.constant(Action.values()),
                new DelayedId(in.number(), in.number()),
                TopicFilter.parse(in.text()),
                in.integer());
    }

    boolean selects(DelayedMessage message) {
        return filter == null || filter.matches(message.topic().target());
    }
}
