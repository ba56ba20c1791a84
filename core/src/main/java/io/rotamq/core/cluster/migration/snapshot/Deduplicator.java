package io.rotamq.core.cluster.migration.snapshot;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.store.SessionSnapshot;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a non-shared message once after a migration, when it may arrive directly, forwarded by
 * the previous owner, or both. Owned by the session's shard.
 *
 * <p>Messages up to that node's high-water marks at the snapshot are its responsibility, however
 * late they arrive here. The identities of later ones are remembered while it forwards.
 *
 * <p>An owner before that one may still be forwarding too. Whenever identities go unrecorded or are
 * lost in a crash, the history therefore gets a new {@linkplain SessionSnapshot.History#gap gap}
 * number, which moves with the session. Whoever forwards with another number left before the gap.
 */
public final class Deduplicator {
    private static final int REMEMBERED = 100_000;

    /**
     * How long identities are remembered after the previous owner's last forward, in milliseconds.
     */
    public static final long MEMORY = 10_000;

    private final long begun;
    private final HighWaterMarks horizon = new HighWaterMarks();

    /** The identities evicted at the limit. */
    private final HighWaterMarks forgotten = new HighWaterMarks();

    /** The first direct arrival of each sequence; negated, so that it covers later ones. */
    private final HighWaterMarks direct = new HighWaterMarks();

    private SequencedSet<Long> seen = new LinkedHashSet<>();

    /** Whether direct arrivals are remembered. */
    private boolean recording = true;

    private boolean over;
    private long heard;

    /** Whether the session has received messages on other nodes. */
    private boolean migrated;

    /** Whether all that it received here is remembered. */
    private boolean complete = true;

    /** The latest gap before this deduplicator began, or before its last snapshot. */
    private long earlierGap;

    /** Whether the session has since received a message that is not remembered. */
    private boolean missed;

    /** Where overlapping subscriptions get a copy each, all share the fate of the first. */
    private @Nullable Message admitted;

    public Deduplicator(long now) {
        begun = now;
        heard = now;
    }

    /** For a session that was recovered from a store, which does not hold what it had seen. */
    public static Deduplicator afterRecovery(long now) {
        Deduplicator blank = new Deduplicator(now);
        // The earlier number is lost too; the time differs from it, and from 0.
        blank.earlierGap = now | Long.MIN_VALUE;
        return blank;
    }

    /** Continues from the previous owner's state. */
    public void resume(SessionSnapshot.History past) {
        migrated = true;
        earlierGap = past.gap();
        past.seen().forEach(this::remember);
        past.highWaterMarks().forEach(horizon::extend);
    }

    /**
     * What the next node has to know.
     *
     * @param latest of each series, the last message that this node has had
     */
    public SessionSnapshot.History past(List<Long> latest) {
        HighWaterMarks next = new HighWaterMarks();
        horizon.marks().forEach(next::extend);
        latest.forEach(next::extend);
        // If the move fails, its copy must differ from a later one by what is missed in between.
        earlierGap = gap();
        missed = false;
        return new SessionSnapshot.History(List.copyOf(seen), next.marks(), earlierGap);
    }

    private long gap() {
        return missed ? earlierGap + 1 : earlierGap;
    }

    /** Whether no gap came after the snapshot of the node that forwards with this number. */
    public boolean hasNoGapSince(long gap) {
        return gap() == 0 || gap() == gap;
    }

    /** Whether a message that arrived directly is to be delivered. */
    public boolean admitsDirect(Message message) {
        if (over) {
            missed = true;
            return true;
        }
        long identity = message.identity();
        if (horizon.covers(identity)) {
            return false;
        }
        direct.extend(-identity);
        missed |= !recording;
        return message.qos() == 0 || (recording ? admits(message) : !seen.contains(identity));
    }

    /** Whether a message is not known to have been here. */
    @SuppressWarnings("ReferenceEquality") // the same arrival, not another of the same message
    public boolean admits(Message message) {
        if (admitted == message) {
            return true;
        }
        admitted = remember(message.identity()) ? message : null;
        return admitted != null;
    }

    private boolean remember(long identity) {
        if (identity == 0) {
            return true;
        }
        if (seen.size() >= REMEMBERED) {
            forgotten.extend(seen.removeFirst());
            complete = false;
        }
        return seen.add(identity);
    }

    /**
     * Whether {@link #admits} can be trusted for a forwarded message.
     *
     * @param following whether it comes from where the session came from; else from a session of
     *     the client that was left behind at any time
     */
    public boolean isSureOf(Message message, boolean following, long now) {
        if (following) {
            return recording && !forgotten.covers(message.identity());
        }
        boolean earlier = message.age(now) > now - begun && !direct.covers(-message.identity());
        return !migrated && (complete || earlier);
    }

    /** The previous owner is still forwarding. */
    public void heard(long now) {
        heard = now;
    }

    /**
     * Expires old state; false if nothing is left.
     *
     * @param held milliseconds for which a node holds messages for one that it cannot reach
     */
    public boolean expire(long now, long held) {
        if (now - heard >= MEMORY) {
            recording = false;
            complete = false;
        }
        if (now - heard >= MEMORY + held) {
            over = true;
            missed = true;
            horizon.clear();
            seen = new LinkedHashSet<>();
            admitted = null;
        }
        return !over;
    }
}
