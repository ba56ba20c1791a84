package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.session.flow.Window;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to dispatch a message. The strategy tries workers in its own order; the attempt
 * claims a credit from the first that can take the message, and records those that were skipped.
 * Each shard reuses one instance, so an attempt allocates nothing; {@link #result()} makes an
 * immutable copy of the result.
 */
public final class DispatchAttempt {
    /**
     * Replaces the epoch when no credit was claimed, because the message is queued for an offline
     * worker.
     */
    public static final long QUEUED_OFFLINE = -4;

    /** The backlog queue that a message is dispatched from. */
    public interface SourceQueue {
        /** Whether it is in that wait list. */
        boolean waitsIn(Object waitList);
    }

    private final HashOwnerCache hashOwners = new HashOwnerCache();
    private final SeededRandom random;
    private Message message;
    private @Nullable Candidate chosen;
    private @Nullable Grant grant;
    private @Nullable Candidate awaited;
    private long epoch;
    private Candidate[] skipped = new Candidate[8];
    private SkipReason[] reasons = new SkipReason[8];
    private int count;
    private boolean keyFiltered;
    private boolean dryRun;

    /** The message's backlog queue; null if it was just published. */
    private @Nullable SourceQueue queue;

    /**
     * @param seed for the strategies' random choices
     */
    public DispatchAttempt(Message first, long seed) {
        message = first;
        random = new SeededRandom(seed);
    }

    /** An attempt that takes no credit, and for which strategies move no cursor. */
    public static DispatchAttempt dryRun(Message message) {
        DispatchAttempt attempt = new DispatchAttempt(message, 0);
        attempt.dryRun = true;
        return attempt;
    }

    boolean isDryRun() {
        return dryRun;
    }

    /** For a dry run: whether the strategy drew a random number. */
    public boolean wasRandom() {
        return !random.isAt(0);
    }

    /** Begins an attempt for a newly published message. */
    public DispatchAttempt reset(Message next) {
        return reset(next, null);
    }

    /**
     * Begins an attempt.
     *
     * @param from the message's backlog queue; null if it was just published
     */
    public DispatchAttempt reset(Message next, @Nullable SourceQueue from) {
        message = next;
        queue = from;
        chosen = null;
        grant = null;
        awaited = null;
        epoch = 0;
        count = 0;
        keyFiltered = false;
        return this;
    }

    /**
     * Chooses the worker and claims its credit if it can take the message; otherwise records why
     * not.
     */
    public boolean tryWorker(Candidate worker) {
        Recipient recipient = worker.recipient();
        // Read once: the client may replace it meanwhile, and the credit has to match the QoS.
        Grant offered = worker.grant();
        if (!recipient.fits(message, offered)) {
            return skip(worker, SkipReason.TOO_LARGE);
        }
        if (queue != null && isAwaited(worker, queue)) {
            return skip(worker, SkipReason.WINDOW_FULL);
        }
        boolean usesCredit = offered.qosOf(message) > 0;
        long answer = usesCredit ? credit(worker) : worker.window().peek();
        if (answer == Window.OFFLINE && usesCredit && worker.queuesWhileOffline()) {
            answer = recipient.hasOfflineRoom() ? QUEUED_OFFLINE : Window.FULL;
        }
        if (answer < 0 && answer != QUEUED_OFFLINE) {
            return skip(worker, SkipReason.of(answer));
        }
        chosen = worker;
        grant = offered;
        epoch = answer;
        return true;
    }

    private long credit(Candidate worker) {
        return dryRun ? worker.peek() : worker.claim();
    }

    /** A returned credit belongs to the queues that already wait for this worker. */
    private static boolean isAwaited(Candidate worker, SourceQueue queue) {
        return worker.isAwaitedBefore(queue)
                && worker.recipient().window().peek() != Window.OFFLINE;
    }

    /** The outcome of trying the worker that a message has affinity to. */
    public enum Answer {
        ACCEPTED,
        /** It is connected but full. The message waits for it, to preserve affinity and order. */
        FULL,
        /** It is offline or can never take the message, so the next worker may be tried. */
        UNAVAILABLE
    }

    /**
     * Like {@link #tryWorker}, for a worker that the message waits for as long as it is connected.
     */
    public Answer tryOwner(Candidate worker) {
        if (tryWorker(worker)) {
            return Answer.ACCEPTED;
        }
        SkipReason reason = lastReason();
        if (reason != SkipReason.WINDOW_FULL && reason != SkipReason.SOCKET_FULL) {
            return Answer.UNAVAILABLE;
        }
        awaited = worker;
        return Answer.FULL;
    }

    /** This shard's random number generator. */
    SeededRandom random() {
        return random;
    }

    /** This shard's cache of hash owners. */
    HashOwnerCache hashOwners() {
        return hashOwners;
    }

    /** Records that no worker in the rotation accepts the message's routing key. */
    void keyFiltered() {
        keyFiltered = true;
    }

    /** Whether the message is to be dropped, because no worker accepts its routing key. */
    public boolean isKeyFiltered() {
        return keyFiltered;
    }

    /**
     * The worker that the message must wait for, though others might have credit; null if there is
     * none.
     */
    public @Nullable Candidate awaited() {
        return awaited;
    }

    /** The window epoch of the claimed credit, or {@link #QUEUED_OFFLINE}. */
    public long epoch() {
        return epoch;
    }

    /** The chosen worker's grant at the time of the choice, which determines the delivery's QoS. */
    public Grant grant() {
        Grant granted = grant;
        if (granted == null) {
            throw new IllegalStateException("no member was chosen");
        }
        return granted;
    }

    /** Why the worker tried last was skipped. */
    SkipReason lastReason() {
        return reasons[count - 1];
    }

    /** Whether the worker, which was tried last, is offline and out of the rotation. */
    boolean isGone(Candidate worker) {
        return lastReason() == SkipReason.DISCONNECTED && !worker.queuesWhileOffline();
    }

    public int skippedCount() {
        return count;
    }

    /** One of the {@link #skippedCount} skipped workers. */
    public Candidate skipped(int index) {
        return skipped[index];
    }

    public SkipReason reason(int index) {
        return reasons[index];
    }

    /**
     * Whether the message exceeds the Maximum Packet Size of every connected worker that was tried.
     * Offline workers do not count: one that could queue the message would have been chosen.
     */
    public boolean isTooLargeForAll() {
        boolean tooLarge = false;
        for (int i = 0; i < count; i++) {
            switch (reasons[i]) {
                case TOO_LARGE -> tooLarge = true;
                case DISCONNECTED, QOS_TOO_LOW -> {}
                case WINDOW_FULL, SOCKET_FULL -> {
                    return false;
                }
            }
        }
        return tooLarge;
    }

    public DispatchResult result() {
        List<DispatchResult.Skipped> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(new DispatchResult.Skipped(skipped[i], reasons[i]));
        }
        Candidate worker = chosen;
        if (worker != null) {
            return new DispatchResult.Chosen(worker, List.copyOf(list));
        }
        Candidate owner = awaited;
        if (owner != null) {
            // The awaited worker was tried last, and does not count as skipped.
            return new DispatchResult.AwaitsOwner(owner, List.copyOf(list.subList(0, count - 1)));
        }
        return keyFiltered
                ? new DispatchResult.KeyFiltered()
                : new DispatchResult.NoWorker(List.copyOf(list));
    }

    boolean skip(Candidate worker, SkipReason reason) {
        if (count == skipped.length) {
            skipped = Arrays.copyOf(skipped, 2 * count);
            reasons = Arrays.copyOf(reasons, 2 * count);
        }
        skipped[count] = worker;
        reasons[count++] = reason;
        return false;
    }
}
