package io.rotamq.core.publish;

import io.rotamq.core.cluster.link.MessageIds;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.mqtt.Publish;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Gives messages their arrival order and cluster-wide identity. Owned by one shard. */
public final class MessageSequence {
    /** An arrival number is a millisecond, followed by this many bits of counter. */
    private static final int COUNTER_BITS = 20;

    private final int shard;

    /** Null on a standalone node. */
    private final @Nullable MessageIds identities;

    private long offsetMillis;
    private long lastArrival;

    public MessageSequence(int shard, @Nullable MessageIds identities) {
        this.shard = shard;
        this.identities = identities;
    }

    Message next(Publish publish, Publisher publisher, long now) {
        return new Message(publish, publisher, nextArrival(now), nextIdentity(publish.qos()), now);
    }

    /** Strictly increasing on this shard; ordered by the millisecond between shards. */
    public long nextArrival(long now) {
        lastArrival = Math.max(lastArrival + 1, (now + offsetMillis) << COUNTER_BITS);
        return lastArrival;
    }

    /** Exceeds the arrival numbers that other shards give out in the same millisecond. */
    public static long endOfMillisecond(long arrival) {
        return ((arrival >> COUNTER_BITS) + 1) << COUNTER_BITS;
    }

    /** 0 on a standalone node. */
    public long nextIdentity(int qos) {
        return identities == null ? 0 : identities.next(shard, qos);
    }

    /** Orders new messages after the recovered ones; before the shard runs. */
    public void startAfter(long arrival, long now) {
        offsetMillis = Math.max(0, (arrival >> COUNTER_BITS) + 1 - now);
    }

    /** Reports the latest identity of each series; any thread. */
    public void forEachLatest(LongConsumer sink) {
        if (identities != null) {
            identities.forEachLatest(sink);
        }
    }
}
