package io.rotamq.core.port;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The configuration of the core. */
public record CoreSettings(
        int shards,
        Protocol protocol,
        Limits limits,
        Sessions sessions,
        SharingSettings sharing,
        Tolerance tolerance,
        Paging paging) {
    /** Without paging. */
    public CoreSettings(
            int shards,
            Protocol protocol,
            Limits limits,
            Sessions sessions,
            SharingSettings sharing,
            Tolerance tolerance) {
        this(shards, protocol, limits, sessions, sharing, tolerance, Paging.OFF);
    }

    public CoreSettings(
            int shards,
            Protocol protocol,
            Limits limits,
            Sessions sessions,
            SharingSettings sharing) {
        this(shards, protocol, limits, sessions, sharing, Tolerance.DEFAULTS);
    }

    public CoreSettings with(Paging next) {
        return new CoreSettings(shards, protocol, limits, sessions, sharing, tolerance, next);
    }

    /** The documented defaults with modest limits, for this number of shards. */
    public static CoreSettings defaults(int shards) {
        return new CoreSettings(
                shards,
                Protocol.DEFAULTS,
                Limits.DEFAULTS,
                Sessions.DEFAULTS,
                SharingSettings.DEFAULTS);
    }

    /**
     * What the broker tells clients about itself.
     *
     * @param serverKeepAlive seconds that replace the client's value; 0 leaves it
     * @param maximumKeepAlive longest keep alive accepted, in seconds; 0 for no limit
     * @param clientIdPattern client identifiers that are accepted; null for all
     * @param overlap one copy for all matching subscriptions of a client, or one for each
     */
    public record Protocol(
            int receiveMaximum,
            int maximumPacketSize,
            int topicAliasMaximum,
            int outboundTopicAliasMaximum,
            int maximumQos,
            boolean retainAvailable,
            boolean wildcardsAvailable,
            boolean identifiersAvailable,
            int serverKeepAlive,
            int maximumKeepAlive,
            @Nullable String responseInformation,
            @Nullable Pattern clientIdPattern,
            Overlap overlap) {
        public static final Protocol DEFAULTS =
                new Protocol(
                        100, 1 << 20, 32, 16, 2, true, true, true, 0, 0, null, null, Overlap.AUTO);
    }

    /** How many copies of a message a client gets that several of its subscriptions match. */
    public enum Overlap {
        /** One, unless it would have several identifiers, which some clients cannot take. */
        AUTO,
        /** One, at the highest QoS, with all subscription identifiers. */
        MERGE,
        /** One for each subscription. */
        SEPARATE;

        /** Whether subscriptions that have so many identifiers between them share one copy. */
        public boolean merges(int identifiers) {
            return this == MERGE || (this == AUTO && identifiers <= 1);
        }
    }

    /**
     * Limits of the whole node.
     *
     * @param memory bytes of messages in queues and backlogs
     * @param mailbox messages queued for another shard before reading pauses
     * @param connectTimeout milliseconds within which a CONNECT must arrive
     * @param maximumSubscriptions per session, including shared ones
     * @param maximumClientIdLength in bytes
     * @param sysInterval milliseconds between two publications of {@code $SYS}; 0 for none
     */
    public record Limits(
            long memory,
            int mailbox,
            long connectTimeout,
            int maximumSubscriptions,
            int maximumClientIdLength,
            int retainedMessages,
            long retainedBytes,
            long sysInterval) {
        public static final Limits DEFAULTS =
                new Limits(
                        512L << 20, 65_536, 10_000, 10_000, 65_535, 1_000_000, 512L << 20, 10_000);
    }

    /**
     * Limits of each session.
     *
     * @param maximumExpiry longest session expiry granted, in seconds; 0xFFFFFFFF for never
     * @param maximumInflight deliveries in flight, whatever Receive Maximum the client announces
     * @param maximumQueuedAge milliseconds that a message may stay queued; 0 for no limit
     * @param dropOldest whether a full queue drops its oldest or its newest message
     * @param memory bytes of all sessions together, excluding their messages
     */
    public record Sessions(
            long maximumExpiry,
            int maximumInflight,
            int maximumQueued,
            long maximumQueuedBytes,
            long maximumQueuedAge,
            boolean dropOldest,
            long memory) {
        public static final Sessions DEFAULTS =
                new Sessions(0xFFFF_FFFFL, 100, 1_000, 64L << 20, 0, true, 256L << 20);
    }

    /**
     * How the broker treats clients that stretch the standard.
     *
     * @param slowOnOverrun throttle, not disconnect, a client that exceeds the Receive Maximum
     * @param refuseControlCharacters in topics and names
     */
    public record Tolerance(boolean slowOnOverrun, boolean refuseControlCharacters) {
        public static final Tolerance DEFAULTS = new Tolerance(false, true);
    }

    /**
     * How queues grow beyond their default limits.
     *
     * @param maximumBytes of all queues on disk; 0 keeps them in memory
     * @param pageBytes how much of a queue is read at a time
     * @param residentMessages the most messages that a queue keeps in memory
     * @param fixedLength whether the operator has set {@link Sessions#maximumQueued}, so that it
     *     always holds
     * @param fixedBytes the same for {@link Sessions#maximumQueuedBytes}
     * @param fixedDisk whether the operator has set {@code maximumBytes}, so that its quotas may be
     *     below a queue's own limit
     * @param fixedOverflow whether the operator has chosen {@link Sessions#dropOldest}, so that a
     *     session at its quota drops messages and does not end
     */
    public record Paging(
            long maximumBytes,
            int pageBytes,
            int residentMessages,
            boolean fixedLength,
            boolean fixedBytes,
            boolean fixedDisk,
            boolean fixedOverflow) {
        /** Below the lengths at which a backlog nears a default limit. */
        public static final int RESIDENT_MESSAGES = 8_192;

        public static final int PAGE_BYTES = 512 << 10;

        public static final Paging OFF =
                new Paging(0, PAGE_BYTES, RESIDENT_MESSAGES, true, true, true, true);
    }
}
