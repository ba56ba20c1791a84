package io.rotamq.core.stream.log;

import io.rotamq.core.plaingroup.strategy.RoutingKeys;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.KeySample;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.Collection;
import java.util.Set;

/**
 * Looks whether a stream's latest messages have its key. It takes a few from the cache now and
 * then, so that publishing pays nothing. Owned by the stream's shard.
 */
public final class KeySampler {
    /** Every message has the first two. The others are defaults that a message may do without. */
    private static final Set<RoutingKey> NEVER_MISSED =
            Set.of(
                    RoutingKey.BY_CLIENT_ID,
                    RoutingKey.BY_TOPIC,
                    RoutingKey.BY_KEY_PROPERTY,
                    DefaultDeadLetters.KEY);

    private static final int RECORDS_PER_PARTITION = 16;

    private final RoutingKeys keys;
    private final boolean needed;

    /** By partition, its end at the latest sample. */
    private final long[] sampledBefore;

    /** A bit for each of the latest 64 messages, set if it lacks the key. */
    private long missing;

    private int sampled;

    public KeySampler(StreamDefinition stream) {
        keys = new RoutingKeys(stream.key());
        needed = !NEVER_MISSED.contains(stream.key());
        sampledBefore = new long[stream.partitions()];
    }

    /** Samples what has been stored since the last call; the result covers earlier calls too. */
    public KeySample sample(Collection<Partition> partitions) {
        if (needed) {
            partitions.forEach(this::sample);
        }
        return new KeySample(sampled, Long.bitCount(missing));
    }

    private void sample(Partition partition) {
        long end = partition.end();
        long from = Math.max(sampledBefore[partition.index()], end - RECORDS_PER_PARTITION);
        sampledBefore[partition.index()] = end;
        for (long offset = from; offset < end; offset++) {
            StreamRecord record = partition.cached(offset);
            if (record != null && !record.isExempt()) {
                missing = missing << 1 | (lacksKey(record) ? 1 : 0);
                sampled = Math.min(Long.SIZE, sampled + 1);
            }
        }
    }

    /** A device may well have its key as its client identifier. */
    private boolean lacksKey(StreamRecord record) {
        return record.key().equals(record.publisher())
                && keys.isMissingIn(record.topic(), record.properties(), record.payload());
    }
}
