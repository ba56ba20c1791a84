package io.rotamq.core.paging;

import io.rotamq.mqtt.Internal;

/**
 * How far a queue may grow now, and why.
 *
 * @param messages {@link #NONE} if only its bytes are limited
 * @param spills whether a long queue continues on disk
 */
@Internal
public record QueueLimit(Reason reason, long messages, long bytes, boolean spills) {
    public static final long NONE = Long.MAX_VALUE;

    /** The rule that decides. */
    public enum Reason {
        /** It grows to its quota of disk. */
        DISK_QUOTA,
        /** The same, because its client has left only recently. */
        OFFLINE_GRACE,
        /** The operator has set a limit, or an overflow policy. */
        CONFIGURED,
        /** A limit per key could not be counted across pages. */
        KEY_LIMIT,
        /** Its client has been offline for longer than the grace. */
        OFFLINE,
        /** Offline sessions have used up their share of the disk. */
        OFFLINE_SHARE_FULL,
        /** It cannot page, and its client has stopped taking messages. */
        STALLED,
        NOT_PERSISTENT,
        MIGRATING,
        PAGING_OFF,
        /** Some node could not adopt or receive a paged queue. */
        OLDER_NODE,
        DISK_FULL
    }
}
