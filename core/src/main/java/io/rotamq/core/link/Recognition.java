package io.rotamq.core.link;

import io.rotamq.core.link.Frame.Verdict;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Remembers one peer's recent request ids and their answers, so that a resent message is not
 * processed twice. Each of the peer's shards has its own counter, and so its own ring buffer.
 * Shared by the link thread and the shards; guarded by the monitor.
 */
public final class Recognition {
    /** Larger than the limit on a shard's unanswered messages ({@link Ids#MOST_OPEN}). */
    private static final int RING = 1 << 14;

    private static final byte UNDER_WAY = -1;
    private static final Verdict[] VERDICTS = Verdict.values();

    private final @Nullable Ring[] rings = new @Nullable Ring[Ids.SHARDS];

    private static final class Ring {
        final long[] ids = new long[RING];
        final byte[] answers = new byte[RING];
    }

    /** The status of a request id. */
    public sealed interface Known {}

    /** Never seen, or too old to be resent. */
    public record New() implements Known {}

    /** Received but not yet answered. */
    public record UnderWay() implements Known {}

    public record Answered(Verdict verdict) implements Known {}

    private static final Known NEW = new New();
    private static final Known IS_UNDER_WAY = new UnderWay();

    /** Returns the status of a received id, and marks a new one as in progress. */
    public synchronized Known arrives(long id) {
        Ring ring = ring(id);
        int at = at(id);
        if (ring.ids[at] == id) {
            byte answer = ring.answers[at];
            return answer == UNDER_WAY ? IS_UNDER_WAY : new Answered(VERDICTS[answer]);
        }
        ring.ids[at] = id;
        ring.answers[at] = UNDER_WAY;
        return NEW;
    }

    @SuppressWarnings("EnumOrdinal") // the table never leaves the process
    public synchronized void answered(long id, Verdict verdict) {
        Ring ring = ring(id);
        int at = at(id);
        if (ring.ids[at] == id) {
            ring.answers[at] = (byte) verdict.ordinal();
        }
    }

    /** Whether a message has arrived and was not refused. */
    public synchronized boolean isTaken(long id) {
        Ring ring = ring(id);
        byte answer = ring.answers[at(id)];
        return ring.ids[at(id)] == id
                && (answer == UNDER_WAY || VERDICTS[answer] == Verdict.ACCEPTED);
    }

    /** Forgets all ids, when a new process of the peer replaces the old one. */
    public synchronized void clear() {
        Arrays.fill(rings, null);
    }

    private Ring ring(long id) {
        int shard = Ids.shard(id);
        Ring ring = rings[shard];
        if (ring == null) {
            ring = new Ring();
            rings[shard] = ring;
        }
        return ring;
    }

    private static int at(long id) {
        return (int) Ids.count(id) & RING - 1;
    }
}
