package io.rotamq.core.stream.purge;

import io.rotamq.core.choice.RoutingKeyText;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.mqtt.Internal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of purging a key from a partition.
 *
 * @param origins empty for the records of the key; otherwise the streams and groups whose dead
 *     letters and rejected messages of that key are meant
 * @param end the offset before which it ends; a later one stands for the end of the partition
 * @param rule by which the key is taken from each message; null for the key that it was stored with
 */
@Internal
public record PurgeRequest(
        String key, List<String> origins, long from, long end, @Nullable RoutingKey rule) {
    /** An older node would deliver purged records. */
    public static final int FEATURE_LEVEL = 4;

    public PurgeRequest(String key, List<String> origins, long from, long end) {
        this(key, origins, from, end, null);
    }

    public Encoder writeTo(Encoder out) {
        return out.text(key)
                .list(origins, out::text)
                .number(from)
                .number(end)
                .text(rule == null ? "" : RoutingKeyText.of(rule));
    }

    public static PurgeRequest read(Decoder in) {
        return new PurgeRequest(
                in.text(),
                in.list(in::text),
                in.number(),
                in.number(),
                RoutingKeyText.parse(in.text()));
    }
}
