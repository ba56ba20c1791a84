package io.rotamq.core.share;

import io.rotamq.core.index.IndexedHeap;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.strategy.Candidate;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches messages from a backlog's queues to members, and drops those that no member can ever
 * take. Runs on the group's owner shard.
 */
final class Placement {
    /** The outcome of an attempt to dispatch one message. */
    enum Outcome {
        /** It has left the backlog: dispatched, dropped, or resumed by the offering member. */
        GONE,
        /** It must go to one particular member, which is connected but full. */
        AWAITS_OWNER,
        /** Any member may have it, but none can take it now. */
        AWAITS_ANYBODY
    }

    private final GroupPort port;
    private final Dispatcher dispatcher;
    private final Accounts accounts;
    private final Throttle throttle;

    private @Nullable Line placing;

    Placement(GroupPort port, Dispatcher dispatcher, Accounts accounts, Throttle throttle) {
        this.port = port;
        this.dispatcher = dispatcher;
        this.accounts = accounts;
        this.throttle = throttle;
    }

    /**
     * Whether a message of that queue is being dispatched; the queue is checked again afterwards.
     */
    @SuppressWarnings("ReferenceEquality") // compares by identity
    boolean isPlacing(Line line) {
        return placing == line;
    }

    boolean isBusy() {
        return placing != null;
    }

    /**
     * Dispatches the queues of a wait list, oldest message first, until one has to stay in the
     * list.
     */
    void serve(Group group, IndexedHeap<Line> queue) {
        while (!queue.isEmpty()) {
            Line line = queue.first();
            if (step(group, line)) {
                if (line.isReady() && !line.waitsIn(queue)) {
                    // Its key was locked and released again at once, as happens at QoS 0.
                    group.backlog.hang(line, queue);
                }
            } else if (line.waitsIn(queue)) {
                return;
            }
        }
    }

    /** Dispatches one queue, which is in no wait list, for as long as members take its messages. */
    void serve(Group group, Line line) {
        boolean goesOn = true;
        while (goesOn && line.isReady()) {
            goesOn = step(group, line);
        }
    }

    /**
     * Dispatches the head of a queue, or else moves the queue to the right wait list and returns
     * false.
     */
    private boolean step(Group group, Line line) {
        Pending first = Objects.requireNonNull(line.peek());
        Outcome outcome = place(group, line, first);
        if (outcome == Outcome.GONE) {
            group.backlog.poll(line);
            throttle.relieve(group, line);
            return true;
        }
        hang(group, line, outcome);
        return false;
    }

    /** Moves a queue to the wait list that a failed attempt calls for. */
    void hang(Group group, Line line, Outcome outcome) {
        Backlog backlog = group.backlog;
        if (outcome == Outcome.AWAITS_OWNER) {
            Candidate owner = Objects.requireNonNull(dispatcher.claim().awaited());
            backlog.hang(line, Member.of(owner).lines());
        } else {
            backlog.hang(line, backlog.unowned(line.isAtMostOnce()));
        }
    }

    /** Tries to dispatch one message, which is the head of the queue or would be its only entry. */
    Outcome place(Group group, Line line, Pending next) {
        Message message = next.message();
        if (!next.isOpen() || message.isExpired(port.now())) {
            accounts.discard(group, next, DropReason.EXPIRED);
            return Outcome.GONE;
        }
        if (group.isReturning()) {
            return Outcome.AWAITS_ANYBODY;
        }
        Member member = dispatcher.choose(group, group.backlog.regime(), message, line);
        if (group.isReturning()) {
            // A member has just disconnected, and its messages must be dispatched first.
            if (member != null) {
                dispatcher.withdraw(member, message);
            }
            return Outcome.AWAITS_ANYBODY;
        }
        if (member != null) {
            placing = line;
            hand(group, line, next, member);
            placing = null;
            return Outcome.GONE;
        }
        if (dispatcher.claim().awaited() != null) {
            return Outcome.AWAITS_OWNER;
        }
        DropReason hopeless = dispatcher.hopeless(group, message);
        if (hopeless == null) {
            return Outcome.AWAITS_ANYBODY;
        }
        accounts.discard(group, next, hopeless);
        return Outcome.GONE;
    }

    /**
     * The key lock for a new delivery, if any. A returned message that is forwarded to the owner of
     * its key queue keeps its earlier lock until that node has it.
     */
    private static @Nullable Hold hold(Group group, Line line, Pending next, Member member) {
        Backlog backlog = group.backlog;
        Hold before = next.hold();
        if (!backlog.regime().isKeyed()) {
            boolean goes = before != null && backlog.regime().lanes() != null;
            if (goes && before != null && !before.isOver()) {
                before.back = null;
                backlog.lay(before);
            }
            return goes ? before : null;
        }
        Hold hold = backlog.hold(line, group, next.message());
        hold.away = !member.recipient().isLocal();
        return hold;
    }

    private void hand(Group group, Line line, Pending next, Member member) {
        Message message = next.message();
        Grant grant = dispatcher.claim().grant();
        long epoch = dispatcher.claim().epoch();
        Backlog backlog = group.backlog;
        if (next.take()) {
            port.deliver(
                    member, grant, message, epoch, hold(group, line, next, member), next.keep());
            if (backlog.regime().lanes() == null) {
                accounts.taken(next);
            } else {
                accounts.told(next);
            }
        } else {
            // The offering member resumed it after the check in place().
            dispatcher.withdraw(member, message);
            backlog.resumed(next);
        }
        accounts.left(group, next);
    }
}
