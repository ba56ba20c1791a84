package io.rotamq.core.strategy;

import io.rotamq.core.flow.Window;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to dispatch a message. The strategy tries members in its own order; the attempt
 * claims a credit from the first that can take the message, and records those that were skipped.
 * Each shard reuses one instance, so an attempt allocates nothing; {@link #result()} makes an
 * immutable copy of the result.
 */
public final class DispatchAttempt {
    /**
     * Replaces the epoch when no credit was claimed, because the message is queued for an offline
     * member.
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
     * Chooses the member and claims its credit if it can take the message; otherwise records why
     * not.
     */
    public boolean tryMember(Candidate member) {
        Recipient recipient = member.recipient();
        // Read once: the client may replace it meanwhile, and the credit has to match the QoS.
        Grant offered = member.grant();
        if (!recipient.fits(message, offered)) {
            return skip(member, SkipReason.TOO_LARGE);
        }
        if (queue != null && isAwaited(member, queue)) {
            return skip(member, SkipReason.WINDOW_FULL);
        }
        boolean usesCredit = offered.qosOf(message) > 0;
        long answer = usesCredit ? credit(member) : member.window().peek();
        if (answer == Window.OFFLINE && usesCredit && member.queuesWhileOffline()) {
            answer = recipient.hasOfflineRoom() ? QUEUED_OFFLINE : Window.FULL;
        }
        if (answer < 0 && answer != QUEUED_OFFLINE) {
            return skip(member, SkipReason.of(answer));
        }
        chosen = member;
        grant = offered;
        epoch = answer;
        return true;
    }

    private long credit(Candidate member) {
        return dryRun ? member.peek() : member.claim();
    }

    /** A returned credit belongs to the queues that already wait for this member. */
    private static boolean isAwaited(Candidate member, SourceQueue queue) {
        return member.isAwaitedBefore(queue)
                && member.recipient().window().peek() != Window.OFFLINE;
    }

    /** The outcome of trying the member that a message has affinity to. */
    public enum Answer {
        ACCEPTED,
        /** It is connected but full. The message waits for it, to preserve affinity and order. */
        FULL,
        /** It is offline or can never take the message, so the next member may be tried. */
        UNAVAILABLE
    }

    /**
     * Like {@link #tryMember}, for a member that the message waits for as long as it is connected.
     */
    public Answer tryOwner(Candidate member) {
        if (tryMember(member)) {
            return Answer.ACCEPTED;
        }
        SkipReason reason = lastReason();
        if (reason != SkipReason.WINDOW_FULL && reason != SkipReason.SOCKET_FULL) {
            return Answer.UNAVAILABLE;
        }
        awaited = member;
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

    /** Records that no member in the rotation accepts the message's routing key. */
    void keyFiltered() {
        keyFiltered = true;
    }

    /** Whether the message is to be dropped, because no member accepts its routing key. */
    public boolean isKeyFiltered() {
        return keyFiltered;
    }

    /**
     * The member that the message must wait for, though others might have credit; null if there is
     * none.
     */
    public @Nullable Candidate awaited() {
        return awaited;
    }

    /** The window epoch of the claimed credit, or {@link #QUEUED_OFFLINE}. */
    public long epoch() {
        return epoch;
    }

    /** The chosen member's grant at the time of the choice, which determines the delivery's QoS. */
    public Grant grant() {
        Grant granted = grant;
        if (granted == null) {
            throw new IllegalStateException("no member was chosen");
        }
        return granted;
    }

    /** Why the member tried last was skipped. */
    SkipReason lastReason() {
        return reasons[count - 1];
    }

    /** Whether the member, which was tried last, is offline and out of the rotation. */
    boolean isGone(Candidate member) {
        return lastReason() == SkipReason.DISCONNECTED && !member.queuesWhileOffline();
    }

    public int skippedCount() {
        return count;
    }

    /** One of the {@link #skippedCount} skipped members. */
    public Candidate skipped(int index) {
        return skipped[index];
    }

    public SkipReason reason(int index) {
        return reasons[index];
    }

    /**
     * Whether the message exceeds the Maximum Packet Size of every connected member that was tried.
     * Offline members do not count: one that could queue the message would have been chosen.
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
        Candidate member = chosen;
        if (member != null) {
            return new DispatchResult.Chosen(member, List.copyOf(list));
        }
        Candidate owner = awaited;
        if (owner != null) {
            // The awaited member was tried last, and does not count as skipped.
            return new DispatchResult.AwaitsOwner(owner, List.copyOf(list.subList(0, count - 1)));
        }
        return keyFiltered
                ? new DispatchResult.KeyFiltered()
                : new DispatchResult.NoMember(List.copyOf(list));
    }

    boolean skip(Candidate member, SkipReason reason) {
        if (count == skipped.length) {
            skipped = Arrays.copyOf(skipped, 2 * count);
            reasons = Arrays.copyOf(reasons, 2 * count);
        }
        skipped[count] = member;
        reasons[count++] = reason;
        return false;
    }
}
