package io.rotamq.core.share;

import io.rotamq.core.durable.Keep;
import io.rotamq.core.index.IndexedHeap;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.port.Meter;
import io.rotamq.core.retry.Failure;
import io.rotamq.core.share.Placement.Outcome;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.trace.TraceEvent;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the backlogs of the groups that one shard owns. It queues the messages that no member could
 * take, and dispatches them in order of arrival when a member has credit again, a key is unlocked,
 * or a group's members or settings change.
 */
public final class GroupOwner {
    private final GroupPort port;
    private final Accounts accounts;
    private final Throttle throttle;
    private final Placement placement;
    private final RetryScheduler retries;
    private final Meter meter;
    private final KeyHolds keyHolds = new KeyHolds(this);
    private final Set<Group> waiting = new LinkedHashSet<>();

    public GroupOwner(GroupPort port, Dispatcher dispatcher, Meter meter, MemoryBudget memory) {
        this.port = port;
        this.accounts = new Accounts(port, meter, memory);
        this.throttle = new Throttle(port, accounts, memory);
        this.placement = new Placement(port, dispatcher, accounts, throttle);
        this.retries = new RetryScheduler(port, accounts, meter, this::drain);
        this.meter = meter;
    }

    /**
     * Dispatches or queues a message that could not take the fast path. It is already counted as
     * pending.
     *
     * @param keep the group's reference to the stored message; null if it is not stored
     */
    public void enqueue(Group group, Message message, @Nullable Keep keep) {
        Pending pending = Pending.fresh(message, keep);
        if (group.hasEnded()) {
            accounts.discard(group, pending, DropReason.GROUP_ENDED);
            end(group);
            return;
        }
        Backlog backlog = current(group);
        Line line = backlog.lineOf(message);
        if (!line.isFree()) {
            backlog.add(line, pending);
            // Without new credit, every member would be asked in vain.
            if (backlog.creditReturned || group.hasAffinity() || group.isFull()) {
                backlog.creditReturned = false;
                serveUnowned(group);
            }
        } else {
            Outcome outcome = placement.place(group, line, pending);
            if (outcome == Outcome.GONE) {
                backlog.close(line);
                settle(group);
                return;
            }
            backlog.add(line, pending);
            placement.hang(group, line, outcome);
        }
        if (meter.tracer().watches(message, null)) {
            meter.tracer()
                    .event(TraceEvent.Step.QUEUE)
                    .message(message)
                    .group(group.toString())
                    .record();
        }
        if (backlog.regime().hasLanes()) {
            meter.count(Counter.SHARED_BACKLOGGED);
        }
        bound(group, line);
    }

    /**
     * Requeues messages that a member did not complete, ahead of the others. They are already
     * counted as pending.
     */
    public void takeBack(Group group, List<Pending> returned) {
        meter.add(Counter.SHARED_REDISPATCHED, returned.size());
        Backlog backlog = current(group);
        IndexedHeap<Line> ready = new IndexedHeap<>(Line.Index.READY);
        for (Pending pending : returned) {
            Failure failure = pending.failure();
            if (failure != null) {
                retries.schedule(group, pending, failure);
                list(group);
                continue;
            }
            backlog.returned(pending);
            if (pending.isOpen()) {
                Line line = backlog.lineOf(pending.message());
                backlog.addReturned(line, pending);
                backlog.hang(line, ready);
            } else {
                // The offering member has already resumed it, so no drop is counted.
                accounts.discard(group, pending, DropReason.EXPIRED);
            }
        }
        if (group.hasEnded()) {
            end(group);
            return;
        }
        placement.serve(group, ready);
        list(group);
        throttle.bound(group);
        settle(group);
    }

    /**
     * Releases a key lock if that needs no dispatch. Otherwise returns false, and the caller must
     * call {@link #release} later: the next message might go to the very session that is calling.
     */
    public boolean releases(Hold hold) {
        Line line = hold.line;
        if (line != null && !line.isEmpty() && !placement.isPlacing(line)) {
            return false;
        }
        letGo(hold);
        return true;
    }

    /** The operations on key locks that span nodes. */
    public KeyHolds keyHolds() {
        return keyHolds;
    }

    /** Whether a dispatch is in progress, so that calls which may dispatch must be deferred. */
    public boolean isBusy() {
        return placement.isBusy();
    }

    /** Releases the key lock of an ended delivery, and dispatches the key's next message. */
    public void release(Hold hold) {
        Group group = hold.group();
        Line line = letGo(hold);
        if (group.hasEnded()) {
            return;
        }
        current(group);
        if (line != null && group.backlog.has(line)) {
            placement.serve(group, line);
            settle(group);
        }
    }

    private @Nullable Line letGo(Hold hold) {
        accounts.over(hold);
        Backlog backlog = hold.group().backlog;
        Line line = backlog.release(hold);
        if (line != null) {
            backlog.close(line);
        }
        return line;
    }

    /** Tries to dispatch every queue, after the members or their credit have changed. */
    public void drain(Group group) {
        if (group.hasEnded()) {
            end(group);
            return;
        }
        Backlog backlog = current(group);
        placement.serve(group, backlog.ready());
        settle(group);
    }

    /** Ends a pause begun by {@link Group#awaitReturns}, and dispatches again. */
    public void returned(Group group) {
        group.returned();
        drain(group);
    }

    /**
     * A member has credit again: dispatches the queues that wait for it, then those that wait for
     * any member.
     */
    public void serve(Member member) {
        Group group = member.group();
        if (group.hasEnded()) {
            end(group);
            return;
        }
        current(group);
        placement.serve(group, member.lines());
        serveUnowned(group);
        settle(group);
    }

    private void serveUnowned(Group group) {
        placement.serve(group, group.backlog.unowned(true));
        placement.serve(group, group.backlog.unowned(false));
    }

    /** The last member has left: drops the backlog. */
    public void end(Group group) {
        Backlog backlog = group.backlog;
        for (Line line = backlog.oldest(); line != null; line = backlog.oldest()) {
            Pending pending = backlog.poll(line);
            if (pending != null) {
                accounts.discard(group, pending, DropReason.GROUP_ENDED);
            }
        }
        throttle.releaseLanes(group);
        settle(group);
    }

    /**
     * Drops up to {@code limit} of the oldest queued messages for an operator and, once none is
     * left, those that await a retry.
     *
     * @return whether queued messages remain
     */
    public boolean discard(Group group, int limit) {
        Backlog backlog = current(group);
        for (int i = 0; i < limit && !backlog.isEmpty(); i++) {
            Line line = Objects.requireNonNull(backlog.oldest());
            accounts.discard(group, Objects.requireNonNull(backlog.poll(line)), DropReason.PURGED);
            throttle.relieve(group, line);
        }
        if (backlog.isEmpty()) {
            retries.discard(group);
        }
        serveUnowned(group);
        settle(group);
        return !backlog.isEmpty();
    }

    /**
     * Requeues due retries, drops expired messages, and ends back-pressure that has reached its
     * time limit.
     */
    public void tick() {
        for (Group group : new ArrayList<>(waiting)) {
            retries.tick(group);
            purge(group);
            throttle.tick(group);
            settle(group);
        }
    }

    /** Reports the message memory that each backlog holds. */
    public void measure(LongConsumer sizes) {
        waiting.forEach(group -> sizes.accept(group.quota.held()));
    }

    /** Applies the overflow policy of each backlog that holds more than {@code share} bytes. */
    public void trim(long share) {
        for (Group group : waiting()) {
            throttle.trim(group, share);
            settle(group);
        }
    }

    /** The node is shutting down: delayed messages rejoin their backlogs, to be handed over. */
    public void endRetryDelays() {
        retries.stop();
        waiting().forEach(retries::tick);
    }

    /** The groups of this shard that have a backlog. */
    public List<Group> waiting() {
        return List.copyOf(waiting);
    }

    /** The group's backlog, rebuilt first if the policy has changed. */
    @SuppressWarnings("ReferenceEquality") // the same instance means no change
    Backlog current(Group group) {
        Backlog backlog = group.backlog;
        Regime regime = group.regime();
        if (backlog.regime() != regime) {
            throttle.releaseLanes(group);
            if (backlog.follow(regime)) {
                placement.serve(group, backlog.ready());
            }
        }
        return backlog;
    }

    private void bound(Group group, Line line) {
        list(group);
        throttle.bound(group);
        if (group.backlog.regime().isKeyed()) {
            throttle.boundLane(group, line);
        }
        settle(group);
    }

    /** Removes expired entries, and those that the offering member has resumed. */
    private void purge(Group group) {
        Backlog backlog = group.backlog;
        for (Line line : backlog.all()) {
            for (Pending dead : backlog.purge(line, port.now())) {
                accounts.discard(group, dead, DropReason.EXPIRED);
            }
            throttle.relieve(group, line);
        }
    }

    private void list(Group group) {
        if (!group.backlog.listed) {
            group.backlog.listed = true;
            waiting.add(group);
        }
    }

    private void settle(Group group) {
        if (group.backlog.listed && group.backlog.isEmpty() && group.backlog.retrying() == 0) {
            group.backlog.listed = false;
            waiting.remove(group);
        }
        throttle.relieve(group);
    }
}
