package io.rotamq.core.plaingroup;

import io.rotamq.core.plaingroup.strategy.Candidate;
import io.rotamq.core.plaingroup.strategy.DispatchAttempt;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Recipient;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.Meter;
import io.rotamq.core.publish.index.IndexedHeap;
import io.rotamq.core.worker.load.JobTimes;
import io.rotamq.core.worker.load.WorkerLoad;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One session's subscription in a group. The grant is replaced when the client subscribes again.
 */
public final class Worker extends Candidate {
    private static final Pattern REPLACEABLE = Pattern.compile("work-[0-9a-f]{16}");

    private final Group group;
    private final boolean replaceableId;
    private final DeliveryCounters counters = new DeliveryCounters();
    private final JobTimes jobTimes = new JobTimes();
    private volatile @Nullable WorkerLoad worker;
    private volatile boolean left;
    private volatile long joined;

    /** The wait list of the backlog queues that wait for this worker. Owner shard only. */
    private @Nullable IndexedHeap<BacklogQueue> waitList;

    private final AtomicBoolean drainRequested = new AtomicBoolean();

    public Worker(Group group, Recipient recipient, Grant grant) {
        super(recipient, grant);
        this.group = group;
        replaceableId = isReplaceable(recipient.clientId());
        if (recipient.isLocal()) {
            // Holds from the first message on; another node enforces it for its own workers.
            limit().set(group.settings().get(GroupOption.MAX_INFLIGHT));
        }
    }

    /** Every candidate in a group's roster is a worker. */
    public static Worker of(Candidate chosen) {
        return (Worker) chosen;
    }

    public Group group() {
        return group;
    }

    /** Counts for operators; written by the shard of the session. */
    public DeliveryCounters counters() {
        return counters;
    }

    /** How long its jobs take; written by the shard of the session. */
    public JobTimes jobTimes() {
        return jobTimes;
    }

    /** Null unless its current connection is on this node, and takes jobs from a stream. */
    @Nullable WorkerLoad worker() {
        WorkerLoad latest = worker;
        return latest != null && latest.isCurrent() ? latest : null;
    }

    /** Set by the binding of a durable group. */
    public void worker(@Nullable WorkerLoad load) {
        worker = load;
    }

    /** The registry revision at which other nodes could first see it; 0 while that is unknown. */
    public long joined() {
        return joined;
    }

    /** Sets the registry revision at which other nodes could first see it. */
    public void joined(long revision) {
        joined = revision;
    }

    /** The wait list of the backlog queues that wait for this worker. Owner shard only. */
    IndexedHeap<BacklogQueue> waitList() {
        IndexedHeap<BacklogQueue> queues = waitList;
        if (queues == null) {
            queues = new IndexedHeap<>(BacklogQueue.Index.READY);
            waitList = queues;
        }
        return queues;
    }

    /**
     * Backlog messages that wait for room in this worker's window; the group's owner shard only.
     */
    public long backlog() {
        return waitList == null ? 0 : waitList.sum(BacklogQueue::size);
    }

    /**
     * The number of backlog queues that wait for it; approximate on other shards than the owner.
     */
    int waitingQueues() {
        IndexedHeap<BacklogQueue> queues = waitList;
        return queues == null ? 0 : queues.size();
    }

    @Override
    public boolean isAwaitedBefore(DispatchAttempt.SourceQueue queue) {
        IndexedHeap<BacklogQueue> queues = waitList;
        return queues != null && !queues.isEmpty() && !queue.waitsIn(queues);
    }

    /**
     * Requests a drain of its wait list; true if the caller must post it, because none is pending.
     */
    public boolean requestDrain() {
        return !drainRequested.get() && drainRequested.compareAndSet(false, true);
    }

    /** Called by the owner shard before it reads the wait list. */
    public void beginDrain() {
        drainRequested.set(false);
    }

    /** Whether the worker unsubscribed or its session ended. */
    public boolean hasLeft() {
        return left;
    }

    void leave() {
        left = true;
        counters.transferTo(group.workers().formerCounts);
    }

    @Override
    public boolean queuesWhileOffline() {
        return groupQueuesOffline() && recipient().isPersistent() && !replaceableId;
    }

    /**
     * Whether its session is only there to keep the group. While offline, such a worker has neither
     * a share of the messages nor a place under the worker limit.
     */
    public boolean isReplaceable() {
        return replaceableId && recipient().isPersistent();
    }

    /** Whether a newcomer may treat the group as if this worker were not in it. */
    public boolean isVacant() {
        return !hasSession() || isTentative() || (isReplaceable() && !recipient().isOnline());
    }

    /** False for a placeholder without a node, which only keeps the group from ending. */
    public boolean hasSession() {
        return !recipient().isPlaceholder() || recipient().node() != null;
    }

    /** Whether it counts towards the worker limit. */
    public boolean takesPlace() {
        return !isVacant() && !recipient().isPlaceholder();
    }

    /** The identifier marks such a session, so every node knows it, also after a restart. */
    public static boolean isReplaceable(String clientId) {
        return clientId.startsWith("work-") && REPLACEABLE.matcher(clientId).matches();
    }

    /** Whether the group's policy queues messages for offline workers. */
    public boolean groupQueuesOffline() {
        return group.settings().offlineWorkers() == OfflineWorkers.KEEP;
    }

    /** Counts the drop of a message that was dispatched to this worker. */
    public void drop(DropReason reason, Meter meter, Message message) {
        group.drops().dropMessage(reason, meter, message, recipient().clientId(), message.topic());
    }
}
