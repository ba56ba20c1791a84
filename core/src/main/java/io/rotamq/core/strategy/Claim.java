package io.rotamq.core.strategy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to dispatch a message. The strategy tries members in its own order; the attempt
 * claims a credit from the first that can take the message, and records those that were skipped.
 * Each shard reuses one instance, so an attempt allocates nothing; {@link #verdict()} makes an
 * immutable copy of the result.
 */
public final class Claim {
    /**
     * Replaces the epoch when no credit was claimed, because the message is queued for an offline
     * member.
     */
    public static final long KEPT = -4;

    /** The backlog queue that a message is dispatched from. */
    public interface Queued {
        /** Whether it is in that wait list. */
        boolean waitsIn(Object queue);
    }

    private final Owners owners = new Owners();
    private final Chance chance;
    private Message message;
    private @Nullable Candidate chosen;
    private @Nullable Grant grant;
    private @Nullable Candidate awaited;
    private long epoch;
    private Candidate[] passed = new Candidate[8];
    private PassOver[] reasons = new PassOver[8];
    private int count;
    private boolean keyFiltered;
    private boolean dryRun;

    /** The message's backlog queue; null if it was just published. */
    private @Nullable Queued line;

    /**
     * @param seed for the strategies' random choices
     */
    public Claim(Message first, long seed) {
        message = first;
        chance = new Chance(seed);
    }

    /** An attempt that takes no credit, and for which strategies move no cursor. */
    public static Claim dryRun(Message message) {
        Claim claim = new Claim(message, 0);
        claim.dryRun = true;
        return claim;
    }

    boolean isDryRun() {
        return dryRun;
    }

    /** For a dry run: whether the strategy drew a random number. */
    public boolean wasRandom() {
        return !chance.isAt(0);
    }

    /** Begins an attempt for a newly published message. */
    public Claim reset(Message next) {
        return reset(next, null);
    }

    /**
     * Begins an attempt.
     *
     * @param from the message's backlog queue; null if it was just published
     */
    public Claim reset(Message next, @Nullable Queued from) {
        message = next;
        line = from;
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
    public boolean asks(Candidate member) {
        Recipient recipient = member.recipient();
        // Read once: the client may replace it meanwhile, and the credit has to match the QoS.
        Grant offered = member.grant();
        if (!recipient.fits(message, offered)) {
            return passOver(member, PassOver.TOO_LARGE);
        }
        if (line != null && isAwaited(member, line)) {
            return passOver(member, PassOver.WINDOW_FULL);
        }
        boolean counted = offered.qosOf(message) > 0;
        long answer = counted && !dryRun ? member.window().claim() : member.window().peek();
        if (answer == Window.OFFLINE && counted && member.keepsTurn()) {
            answer = KEPT;
        } else if (answer < 0) {
            return passOver(member, PassOver.of(answer));
        }
        chosen = member;
        grant = offered;
        epoch = answer;
        return true;
    }

    /** A returned credit belongs to the queues that already wait for this member. */
    private static boolean isAwaited(Candidate member, Queued line) {
        return member.isAwaitedBefore(line) && member.recipient().window().peek() != Window.OFFLINE;
    }

    /** The outcome of trying the member that a message has affinity to. */
    public enum Answer {
        TAKES,
        /** It is connected but full. The message waits for it, to preserve affinity and order. */
        IS_FULL,
        /** It is offline or can never take the message, so the next member may be tried. */
        CANNOT
    }

    /** Like {@link #asks}, for a member that the message waits for as long as it is connected. */
    public Answer asksOwner(Candidate member) {
        if (asks(member)) {
            return Answer.TAKES;
        }
        PassOver reason = lastReason();
        if (reason != PassOver.WINDOW_FULL && reason != PassOver.SOCKET_FULL) {
            return Answer.CANNOT;
        }
        awaited = member;
        return Answer.IS_FULL;
    }

    /** This shard's random number generator. */
    Chance chance() {
        return chance;
    }

    /** This shard's cache of hash owners. */
    Owners owners() {
        return owners;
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

    /** The window epoch of the claimed credit, or {@link #KEPT}. */
    public long epoch() {
        return epoch;
    }

    /** The chosen member's grant at the time of the choice, which determines the delivery's QoS. */
    public Grant grant() {
        Grant granted = grant;
        if (granted == null) {
            throw new IllegalStateException("nobody was chosen");
        }
        return granted;
    }

    /** Why the member tried last was skipped. */
    PassOver lastReason() {
        return reasons[count - 1];
    }

    /** Whether the member, which was tried last, is offline and out of the rotation. */
    boolean hasLost(Candidate member) {
        return lastReason() == PassOver.DISCONNECTED && !member.keepsTurn();
    }

    public int passedOver() {
        return count;
    }

    /** One of the {@link #passedOver} skipped members. */
    public Candidate passed(int index) {
        return passed[index];
    }

    public PassOver reason(int index) {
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

    public Verdict verdict() {
        List<Verdict.Passed> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(new Verdict.Passed(passed[i], reasons[i]));
        }
        Candidate member = chosen;
        if (member != null) {
            return new Verdict.Chosen(member, List.copyOf(list));
        }
        Candidate owner = awaited;
        if (owner != null) {
            // The awaited member was tried last, and does not count as skipped.
            return new Verdict.Awaits(owner, List.copyOf(list.subList(0, count - 1)));
        }
        return keyFiltered ? new Verdict.KeyFiltered() : new Verdict.Nobody(List.copyOf(list));
    }

    boolean passOver(Candidate member, PassOver reason) {
        if (count == passed.length) {
            passed = Arrays.copyOf(passed, 2 * count);
            reasons = Arrays.copyOf(reasons, 2 * count);
        }
        passed[count] = member;
        reasons[count++] = reason;
        return false;
    }
}
