package io.rotamq.core.cluster.link;

import io.rotamq.core.cluster.link.Frame.Verdict;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Remembers one peer's recent request ids and their answers, so that a resent message is not
 * processed twice. Each of the peer's shards has its own counter, and so its own ring buffer.
 * Shared by the link thread and the shards; guarded by the monitor.
 */
public final class DuplicateFilter {
    /**
     * Larger than the limit on a shard's unanswered messages ({@link
     * RequestIds#MAXIMUM_IN_FLIGHT}).
     */
    private static final int RING = 1 << 14;

    private static final byte IN_PROGRESS = -1;
    private static final Verdict[] VERDICTS = Verdict.values();

    private final @Nullable Ring[] rings = new @Nullable Ring[RequestIds.SHARDS];

    private static final class Ring {
        final long[] ids = new long[RING];
        final byte[] answers = new byte[RING];
    }

    /** The status of a request id. */
    public sealed interface Status {}

    /** Never seen, or too old to be resent. */
    public record New() implements Status {}

    /** Received but not yet answered. */
    public record InProgress() implements Status {}

    public record Answered(Verdict verdict) implements Status {}

    private static final Status NEW = new New();
    private static final Status IS_IN_PROGRESS = new InProgress();

    /** Returns the status of a received id, and marks a new one as in progress. */
    public synchronized Status register(long id) {
        Ring ring = ring(id);
        int at = at(id);
        if (ring.ids[at] == id) {
            byte answer = ring.answers[at];
            return answer == IN_PROGRESS ? IS_IN_PROGRESS : new Answered(VERDICTS[answer]);
        }
        ring.ids[at] = id;
        ring.answers[at] = IN_PROGRESS;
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
    public synchronized boolean isAccepted(long id) {
        Ring ring = ring(id);
        byte answer = ring.answers[at(id)];
        return ring.ids[at(id)] == id
                && (answer == IN_PROGRESS || VERDICTS[answer] == Verdict.ACCEPTED);
    }

    /** Forgets all ids, when a new process of the peer replaces the old one. */
    public synchronized void clear() {
        Arrays.fill(rings, null);
    }

    private Ring ring(long id) {
        int shard = RequestIds.shard(id);
        Ring ring = rings[shard];
        if (ring == null) {
            ring = new Ring();
            rings[shard] = ring;
        }
        return ring;
    }

    private static int at(long id) {
        return (int) RequestIds.count(id) & RING - 1;
    }
}
