package io.rotamq.core.memory.paging;

import io.rotamq.core.plaingroup.strategy.Message;

/**
 * Tells a full queue when it is worth searching its memory for expired messages, so that it need
 * not search for each new one. Owned by the queue's shard.
 */
public final class ExpiryWatch {
    /** Bounds the time spent searching a long queue in which messages expire all the time. */
    private static final int ENTRIES_PER_MILLISECOND = 256;

    private long nextExpiry = Long.MAX_VALUE;
    private long nextSearch = Long.MIN_VALUE;

    /** The queue holds this message. */
    public void add(Message message) {
        nextExpiry = Math.min(nextExpiry, message.deadline());
    }

    /** If true, the caller must search with {@link #isExpired}. */
    public boolean beginsSearch(long now, int entries) {
        if (now < nextExpiry || now < nextSearch) {
            return false;
        }
        nextExpiry = Long.MAX_VALUE;
        nextSearch = now + entries / ENTRIES_PER_MILLISECOND;
        return true;
    }

    /** Tests a message, and goes on watching it unless it has expired. */
    public boolean isExpired(Message message, long now) {
        boolean expired = message.isExpired(now);
        if (!expired) {
            add(message);
        }
        return expired;
    }
}
