package io.rotamq.core.link;

import io.rotamq.core.link.Frame.Verdict;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The latest identifiers that one peer sent and how they were answered, so that a message which it
 * sends again is not taken twice. Each shard of the peer counts for itself, so each has a ring of
 * its own. Shared by the link's thread and the shards: everything under the monitor.
 */
public final class Recognition {
    /** More than a shard of a peer may have unanswered ({@link Ids#MOST_OPEN}). */
    private static final int RING = 1 << 14;

    private static final byte UNDER_WAY = -1;
    private static final Verdict[] VERDICTS = Verdict.values();

    private final @Nullable Ring[] rings = new @Nullable Ring[Ids.SHARDS];

    private static final class Ring {
        final long[] ids = new long[RING];
        final byte[] answers = new byte[RING];
    }

    /** What is known of an identifier. */
    public sealed interface Known {}

    /** Never seen, or so long ago that nobody sends it again. */
    public record New() implements Known {}

    /** It will be answered. */
    public record UnderWay() implements Known {}

    public record Answered(Verdict verdict) implements Known {}

    private static final Known NEW = new New();
    private static final Known IS_UNDER_WAY = new UnderWay();

    /** A message arrives; if it is new it is under way from now on. */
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

    @SuppressWarnings("EnumOrdinal") // of a table that lives as long as the process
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

    /** Another process of the peer begins, and nothing of the one before comes any more. */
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
