package io.rotamq.core.link;

import io.rotamq.core.durable.Luggage;
import io.rotamq.core.strategy.Message;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The time after a client came from another node: a message for its plain subscriptions may go
 * there and be sent on, come here by itself, or both, and is delivered once. Owned by the session's
 * shard.
 *
 * <p>What that node had when it packed the session is that node's business, however late it comes
 * here: the horizon. Of later messages the identities are remembered, as long as something is sent
 * on.
 */
public final class Meeting {
    private static final int REMEMBERED = 100_000;

    /**
     * For how long after the latest word of that node identities are remembered, in milliseconds.
     */
    public static final long MEMORY = 10_000;

    private final long begun;
    private final Horizon horizon = new Horizon();

    /** Up to where identities had to make room. */
    private final Horizon forgotten = new Horizon();

    /** From where on each series has come here by itself; mirrored, so that it reaches forward. */
    private final Horizon direct = new Horizon();

    private SequencedSet<Long> seen = new LinkedHashSet<>();

    /** Whether what comes by itself is remembered, and whether anything is any more. */
    private boolean recording = true;

    private boolean over;
    private long heard;

    /** Whether the session has received messages on other nodes. */
    private boolean travelled;

    /** Whether all that it received here is remembered. */
    private boolean complete = true;

    /** Where overlapping subscriptions get a copy each, all share the fate of the first. */
    private @Nullable Message admitted;

    public Meeting(long now) {
        begun = now;
        heard = now;
    }

    /** Goes on from what the node before knew. */
    public void resume(Luggage.Past past) {
        travelled = true;
        past.seen().forEach(this::remember);
        past.horizon().forEach(horizon::extend);
    }

    /**
     * What the next node has to know.
     *
     * @param latest of each series, the last message that this node has had
     */
    public Luggage.Past past(List<Long> latest) {
        Horizon next = new Horizon();
        horizon.marks().forEach(next::extend);
        latest.forEach(next::extend);
        return new Luggage.Past(List.copyOf(seen), next.marks());
    }

    /** Whether a message that came here by itself is to be delivered. */
    public boolean admitsDirect(Message message) {
        if (over) {
            return true;
        }
        long identity = message.identity();
        if (horizon.covers(identity)) {
            return false;
        }
        direct.extend(-identity);
        return message.qos() == 0 || (recording ? admits(message) : !seen.contains(identity));
    }

    /** Whether a message is not known to have been here. */
    @SuppressWarnings("ReferenceEquality") // the same arrival, not another of the same message
    public boolean admits(Message message) {
        if (over || admitted == message) {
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
     * Whether {@link #admits} can be trusted for a message that was sent on.
     *
     * @param following whether it comes from where the session came from; else from a session of
     *     the client that was left behind at any time
     */
    public boolean isSureOf(Message message, boolean following, long now) {
        if (following) {
            return recording && !forgotten.covers(message.identity());
        }
        boolean earlier = message.age(now) > now - begun && !direct.covers(-message.identity());
        return !travelled && (complete || earlier);
    }

    /** More may be sent on. */
    public void heard(long now) {
        heard = now;
    }

    /**
     * Forgets what is of no use any more; false if nothing is left.
     *
     * @param held milliseconds for which a node holds messages for one that it cannot reach
     */
    public boolean fade(long now, long held) {
        if (now - heard >= MEMORY) {
            recording = false;
            complete = false;
        }
        if (now - heard >= MEMORY + held) {
            over = true;
            horizon.clear();
            seen = new LinkedHashSet<>();
            admitted = null;
        }
        return !over;
    }
}
