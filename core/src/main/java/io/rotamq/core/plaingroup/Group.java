package io.rotamq.core.plaingroup;

import io.rotamq.core.durablegroup.source.BacklogSink;
import io.rotamq.core.durablegroup.source.GroupSources;
import io.rotamq.core.memory.paging.PageBudget;
import io.rotamq.core.memory.paging.PagedUsage;
import io.rotamq.core.memory.paging.QueueLimit;
import io.rotamq.core.plaingroup.GroupPort.KeyOwnerResolver;
import io.rotamq.core.plaingroup.strategy.ForwardToNode;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.plaingroup.strategy.Strategy;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.worker.load.DropCounts;
import io.rotamq.core.worker.load.PendingCounts;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One shared subscription, identified by share name and topic filter. It is one of the few objects
 * that shards share: the policy and the roster are immutable snapshots replaced under the group's
 * monitor, and the counts are atomic. Only the backlog belongs to the owner shard.
 *
 * <p>Order [MQTT-4.6.0-5]: a publisher's shard increments {@link #pending()} before it posts a
 * message to the owner shard, which decrements it after posting that message to the worker's shard.
 * While anything is pending, every publish goes through the owner shard. So two messages of one
 * publisher never overtake each other on their way to one worker.
 */
public final class Group implements LogSubject {
    private final String shareName;
    private final TopicFilter filter;
    private final int owner;

    /** Replaced under the monitor when the settings or the owner of the key queues change. */
    private volatile GroupPolicy policy;

    /** Stands for the other node that owns the key queues, if any. Guarded by the monitor. */
    private @Nullable Worker keyOwner;

    /** Null on a standalone node. */
    private final @Nullable KeyOwnerResolver keyOwnerResolver;

    private final String identity;

    private volatile Roster roster = Roster.EMPTY;
    private volatile boolean ended;

    /** Set if the group has become durable, so that its backlog goes to the stream. */
    private volatile @Nullable BacklogSink sink;

    /** Switched on by any shard that finds the backlog above its high-water mark. */
    private final Backpressure backpressure = new Backpressure();

    private final AtomicBoolean drainRequested = new AtomicBoolean();

    /** The number of unmatched calls of {@link #pauseDispatch}. */
    private final AtomicInteger pauses = new AtomicInteger();

    private final GroupWorkers workers = new GroupWorkers(this);
    private final DropCounts drops = new DropCounts(this);

    final PendingCounts pending = new PendingCounts();
    final Backpressure.PerKey keyBackpressure = new Backpressure.PerKey();
    final Watermarks watermarks = new Watermarks(this);
    final GroupQuota quota = new GroupQuota(this);

    /** Owner shard only. */
    final Backlog backlog;

    public Group(String shareName, TopicFilter filter, int owner, GroupSettings settings) {
        this(shareName, filter, owner, GroupPolicy.of(settings, null), null);
    }

    private Group(
            String shareName,
            TopicFilter filter,
            int owner,
            GroupPolicy policy,
            @Nullable KeyOwnerResolver keyOwnerResolver) {
        this.keyOwnerResolver = keyOwnerResolver;
        this.shareName = shareName;
        this.filter = filter;
        this.owner = owner;
        this.policy = policy;
        this.backlog = new Backlog(policy);
        this.identity = "$share/" + shareName + "/" + filter;
    }

    /** Creates a group. In a cluster, {@code resolver} decides which node owns its key queues. */
    public static Group create(
            String shareName,
            TopicFilter filter,
            int owner,
            GroupSettings settings,
            @Nullable KeyOwnerResolver resolver) {
        GroupPolicy first = GroupPolicy.of(settings, null);
        Group group = new Group(shareName, filter, owner, first, resolver);
        if (resolver != null && first.ordersByKey()) {
            group.pauseDispatch();
            resolver.resolve(group);
        }
        return group;
    }

    public String shareName() {
        return shareName;
    }

    public TopicFilter filter() {
        return filter;
    }

    /** Index of the shard that owns the backlog. */
    public int owner() {
        return owner;
    }

    public GroupSettings settings() {
        return policy.settings();
    }

    public Roster roster() {
        return roster;
    }

    public GroupWorkers workers() {
        return workers;
    }

    public DropCounts drops() {
        return drops;
    }

    GroupPolicy policy() {
        return policy;
    }

    Strategy strategy() {
        return policy.strategy();
    }

    /**
     * Changes the settings from the next message on. The caller must request a drain, so that the
     * owner shard rebuilds the backlog.
     *
     * @return false if nothing changed
     */
    public synchronized boolean reconfigure(GroupSettings settings) {
        GroupPolicy before = policy;
        if (settings.equals(before.settings())) {
            return false;
        }
        GroupPolicy next = before.next(settings, keyOwner);
        KeyOwnerResolver resolver =
                next.ordersByKey() && !before.ordersByKey() ? keyOwnerResolver : null;
        if (resolver != null) {
            // Nothing is dispatched until it is known which node owns the key queues.
            pauseDispatch();
        }
        switchPolicy(next);
        if (resolver != null) {
            resolver.resolve(this);
        }
        return true;
    }

    /**
     * Sets the node that owns the key queues. The caller must request a drain.
     *
     * @param remote a worker that forwards every message to that node; null for this node
     */
    public synchronized void setKeyOwner(@Nullable Worker remote) {
        keyOwner = remote;
        GroupPolicy next = policy.next(policy.settings(), remote);
        if (!next.choosesLike(policy)) {
            switchPolicy(next);
        }
    }

    /** Forwards the whole backlog to another node, because this one is shutting down. */
    public synchronized void handOverTo(Worker successor) {
        switchPolicy(new GroupPolicy(policy.settings(), new ForwardToNode(successor), successor));
    }

    private void switchPolicy(GroupPolicy next) {
        GroupPolicy before = policy;
        boolean same = next.choosesLike(before);
        if (!same) {
            next.strategy().rosterChanges(Roster.EMPTY, roster);
        }
        policy = next;
        // The rotation may have changed, and a new roster invalidates the shards' cached hash
        // owners.
        replaceRoster(roster.refreshed());
        if (!same) {
            before.strategy().retire();
        }
    }

    public @Nullable BacklogSink sink() {
        return sink;
    }

    public synchronized void takeSinkFrom(GroupSources sources) {
        sink = sources.sink(identity);
    }

    /**
     * The deliveries, retries and pauses that keep parts of the backlog waiting. Owner shard only.
     */
    public int blockers() {
        return backlog.lockCount() + backlog.retrying() + pauses.get();
    }

    /** Whether messages may be on their way to or from another node. Owner shard only. */
    public boolean isInTransit() {
        Worker remote = policy.keyOwner();
        return pauses.get() > 0
                || backlog.handOver != HandOverStage.NONE
                || (remote != null && remote.recipient().awaitsAnswers());
    }

    /** Whether the group orders by key, whichever node owns the key queues. */
    public boolean ordersByKey() {
        return policy.ordersByKey();
    }

    /** The other node that owns the key queues; null if this node does, or there are none. */
    public @Nullable String keyOwnerNode() {
        Worker remote = policy.keyOwner();
        return remote == null ? null : remote.recipient().node();
    }

    /** Whether messages may wait for one worker though others could take them. */
    public boolean hasAffinity() {
        return strategy().hasAffinity();
    }

    /**
     * Whether a lost worker's messages must be returned before its successor gets newer ones. Key
     * locks make that unnecessary.
     */
    public boolean ordersAcrossWorkers() {
        GroupPolicy now = policy;
        return now.strategy().hasAffinity() && !now.locksKeysLocally();
    }

    /**
     * Pauses dispatch until a matching {@link GroupOwner#resumeDispatch}. A session calls this
     * before it appears offline, so any shard that chooses its successor also sees the pause.
     */
    public void pauseDispatch() {
        pauses.incrementAndGet();
    }

    /** Ends one pause. Owner shard only. */
    void resumeDispatch() {
        int remaining = pauses.decrementAndGet();
        assert remaining >= 0 : "dispatch was resumed more often than paused";
    }

    /**
     * An operator's pause stops deliveries to workers, but not forwarding to the backlog's owner.
     */
    boolean isPaused() {
        GroupPolicy now = policy;
        return pauses.get() > 0
                || (now.settings().get(GroupOption.PAUSED)
                        && now.keyOwner() == null
                        && sink == null);
    }

    /** Whether messages can leave the backlog, so that slowing its publishers may help. */
    boolean isConsuming() {
        return roster.hasOnlineWorker() && !settings().get(GroupOption.PAUSED);
    }

    /**
     * The number of messages that are on their way to the backlog, in it, or being dispatched from
     * it.
     */
    public int pending() {
        return pending.messages();
    }

    /** Whether a message of this QoS would have to wait behind others. */
    public boolean hasPending(int qos) {
        return (policy.ordersByKey() ? pending() : pending.messages(qos)) > 0;
    }

    public long pendingBytes() {
        return pending.bytes();
    }

    /** Counts a message as pending; call before posting it to the owner shard. */
    public void addPending(Message message) {
        pending.add(message);
    }

    /** Counts pending messages as they enter and leave the owner shard's mailbox. */
    public void addInTransit(int change) {
        pending.addInTransit(change);
    }

    /** Whether the backlog can take the message without dropping another. */
    public boolean hasRoomFor(Message message) {
        return !isFull()
                && pending.bytes() + message.size() <= quota.maximumBytes(settings().backlog());
    }

    boolean isFull() {
        return pending() >= maximumPending()
                || pending.bytes() >= quota.maximumBytes(settings().backlog());
    }

    /** The limit on {@link #pending()} that is in force; a backlog on disk has no default one. */
    public int maximumPending() {
        return quota.maximumMessages(settings().backlog());
    }

    /** What its backlog has on disk. */
    public PagedUsage paged() {
        return quota.paged();
    }

    /** How far its backlog may grow, and why. */
    public QueueLimit backlogLimit(PageBudget budget) {
        return quota.limit(budget);
    }

    /** Whether publishers that feed the group are being slowed. */
    public boolean isBehind() {
        return backpressure.isOn();
    }

    /** The back-pressure on all publishers that feed the group. */
    public Backpressure backpressure() {
        return backpressure;
    }

    /** Requests a drain; true if the caller must post it, because none is pending. */
    public boolean requestDrain() {
        backlog.creditReturned = true;
        return !drainRequested.get() && drainRequested.compareAndSet(false, true);
    }

    /** Called by the owner shard before it reads the backlog. */
    public void beginDrain() {
        drainRequested.set(false);
    }

    /**
     * Whether the last worker has left. An ended group stores nothing and is never joined again.
     */
    public boolean hasEnded() {
        return ended;
    }

    /**
     * Whether its QoS 1 and 2 messages are stored, which they are while any worker's session is.
     */
    public boolean isDurable() {
        return workers.hasDurable();
    }

    /**
     * Locks the routing key of a recovered delivery; null unless this node orders the group by key.
     */
    public @Nullable KeyLock restoreLock(Message message) {
        // The recovered workers may have changed the type, and no shard has run since.
        backlog.switchPolicy(policy);
        return backlog.policy().locksKeysLocally()
                ? backlog.lock(backlog.queueOf(message), this, message)
                : null;
    }

    /**
     * Whether a worker of a {@code key_shared} group is waiting for work. The backlog then belongs
     * to other workers' keys, and slowing the whole group's publishers would delay this one's too.
     */
    boolean hasIdleKeyOwner() {
        if (!policy.locksKeysLocally() || settings().get(GroupOption.PAUSED)) {
            return false;
        }
        Roster workers = roster;
        for (int i = 0; i < workers.rotationSize(); i++) {
            Worker worker = Worker.of(workers.inRotation(i));
            if (worker.credit() > 0 && worker.waitingQueues() == 0 && worker.grant().qos() > 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a worker waits for its keys, and the backlog could take that many more messages of
     * any one key without coming near a limit.
     */
    public boolean wantsMoreKeys(int messages) {
        BacklogLimits limits = settings().backlog();
        return pending() + (long) messages < maximumPending() / 100L * Watermarks.HIGH
                && backlog.longestQueue() + (long) messages
                        < quota.maximumKeyMessages(limits) / 100L * Watermarks.HIGH
                && pendingBytes() < quota.maximumBytes(limits) / 2
                && hasIdleKeyOwner();
    }

    /** Publishes the backlog's statistics; once a second on the owner shard while there is one. */
    void measureBacklog(long now) {
        BacklogQueue queue = backlog.oldest();
        BacklogEntry first = queue == null ? null : queue.peek();
        long oldest = first == null ? 0 : first.message().age(now);
        for (RetryScheduler.Retry retry : backlog.retries()) {
            oldest = Math.max(oldest, retry.entry.message().age(now));
        }
        int ready = backlog.unassigned(false).size() + backlog.unassigned(true).size();
        Roster workers = roster;
        for (int i = 0; i < workers.size(); i++) {
            ready += Worker.of(workers.worker(i)).waitingQueues();
        }
        pending.measured(oldest, ready);
    }

    /** Ends the group if its last worker has left. The caller holds the monitor. */
    boolean endIfEmpty() {
        ended = roster.isEmpty();
        if (ended) {
            strategy().retire();
        }
        return ended;
    }

    /** Publishes a new roster. The caller holds the monitor. */
    @SuppressWarnings("ReferenceEquality") // the same instance means no change
    void replaceRoster(Roster next) {
        if (next != roster) {
            strategy().rosterChanges(roster, next);
            roster = next;
        }
    }

    @Override
    public void logFields(BiConsumer<String, String> fields) {
        fields.accept("group", identity);
    }

    /** The counts of present and former workers, which never decrease; any thread. */
    public DeliveryCounters.Counts totals() {
        return workers.totals();
    }

    /** The group's approximate current state; any thread. */
    public GroupSnapshot snapshot() {
        return GroupSnapshot.of(this, drops);
    }

    @Override
    public String toString() {
        return identity;
    }
}
