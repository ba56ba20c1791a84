package io.rotamq.core.cluster.adoption;

import io.rotamq.core.publish.index.TopicCache;
import io.rotamq.core.publish.index.TopicTrie;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;

/**
 * The filters for which other nodes have non-shared subscribers with stored sessions. Any thread.
 */
public final class PersistentRoutes {
    private final TopicTrie<Long> slots;

    public PersistentRoutes(long seed) {
        slots = new TopicTrie<>(seed);
    }

    public void set(TopicFilter filter, int slot, boolean persistent) {
        if (!persistent && slots.get(filter) == null) {
            return;
        }
        slots.update(
                filter,
                before -> {
                    long others = before == null ? 0 : before & ~(1L << slot);
                    long after = persistent ? others | 1L << slot : others;
                    return after == 0 ? null : Long.valueOf(after);
                });
    }

    /** The bit set of the route slots that match, through the calling shard's cache. */
    public long match(TopicName topic, TopicCache<Long> cache) {
        if (slots.size() == 0) {
            return 0;
        }
        Long cached = cache.get(topic, slots.epoch());
        if (cached != null) {
            return cached;
        }
        long[] all = new long[1];
        slots.match(topic, each -> all[0] |= each);
        cache.put(topic, all[0], Long.BYTES);
        return all[0];
    }
}
