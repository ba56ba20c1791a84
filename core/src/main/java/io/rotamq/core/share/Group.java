package io.rotamq.core.share;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import io.rotamq.core.strategy.ForwardToNode;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.KeyFilter;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.strategy.Recipient;
import io.rotamq.core.strategy.Roster;
import io.rotamq.core.strategy.Strategy;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One shared subscription, identified by share name and topic filter. It is one of the few objects
 * that shards share: the policy and the roster are immutable snapshots replaced under the group's
 * monitor, and the counts are atomic. Only the backlog belongs to the owner shard.
 *
 * <p>Order [MQTT-4.6.0-5]: a publisher's shard increments {@link #pending()} before it posts a
 * message to the owner shard, which decrements it after posting that message to the member's shard.
 * While anything is pending, every publish goes through the owner shard. So two messages of one
 * publisher never overtake each other on their way to one member.
 */
public final class Group implements LogSubject {
    private final String shareName;
    private final TopicFilter filter;
    private final int owner;

    /** Replaced under the monitor when the settings or the owner of the key queues change. */
    private volatile GroupPolicy policy;

    /** Stands for the other node that owns the key queues, if any. Guarded by the monitor. */
    private @Nullable Member keyOwner;

    /** Null on a standalone node. */
    private final @Nullable KeyOwnerResolver keyOwnerResolver;

    private final String identity;

    /** The number of members with durable sessions. While there is one, the backlog is stored. */
    private volatile int durableMembers;

    private volatile Roster roster = Roster.EMPTY;
    private volatile boolean ended;

    /** The last position given to a local member. Guarded by the group's monitor. */
    private long lastPosition;

    /** QoS 1 and 2 messages. */
    private final AtomicInteger pending = new AtomicInteger();

    /** QoS 0 messages. */
    private final AtomicInteger pendingAtMostOnce = new AtomicInteger();

    private final AtomicLong pendingBytes = new AtomicLong();

    /** Switched on by any shard that finds the backlog above its high-water mark. */
    private final Backpressure backpressure = new Backpressure();

    /** Created on first use. Written by the owner shard, read by all. */
    private volatile @Nullable ConcurrentMap<Object, Backpressure> keyBackpressures;

    private final AtomicBoolean drainRequested = new AtomicBoolean();

    /** The number of unmatched calls of {@link #pauseDispatch}. */
    private final AtomicInteger pauses = new AtomicInteger();

    private final DropCounts drops = new DropCounts();

    final AtomicReference<Tally.Counts> formerCounts = new AtomicReference<>(Tally.Counts.NONE);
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

    /** Creates a group. In a cluster, {@code keeper} decides which node owns its key queues. */
    public static Group create(
            String shareName,
            TopicFilter filter,
            int owner,
            GroupSettings settings,
            @Nullable KeyOwnerResolver keeper) {
        GroupPolicy first = GroupPolicy.of(settings, null);
        Group group = new Group(shareName, filter, owner, first, keeper);
        if (keeper != null && first.ordersByKey()) {
            group.pauseDispatch();
            keeper.resolve(group);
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
     * @param remote a member that forwards every message to that node; null for this node
     */
    public synchronized void setKeyOwner(@Nullable Member remote) {
        keyOwner = remote;
        GroupPolicy next = policy.next(policy.settings(), remote);
        if (!next.choosesLike(policy)) {
            switchPolicy(next);
        }
    }

    /** Forwards the whole backlog to another node, because this one is shutting down. */
    public synchronized void handOverTo(Member successor) {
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
        replace(roster.refreshed());
        if (!same) {
            before.strategy().retire();
        }
    }

    /** Whether the group orders by key, whichever node owns the key queues. */
    public boolean ordersByKey() {
        return policy.ordersByKey();
    }

    /** The other node that owns the key queues; null if this node does, or there are none. */
    public @Nullable String keyOwnerNode() {
        Member remote = policy.keyOwner();
        return remote == null ? null : remote.recipient().node();
    }

    /** Whether messages may wait for one member though others could take them. */
    public boolean hasAffinity() {
        return strategy().hasAffinity();
    }

    /**
     * Whether a lost member's messages must be returned before its successor gets newer ones. Key
     * locks make that unnecessary.
     */
    public boolean ordersAcrossMembers() {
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
        pauses.decrementAndGet();
    }

    boolean isPaused() {
        return pauses.get() > 0;
    }

    /**
     * The number of messages that are on their way to the backlog, in it, or being dispatched from
     * it.
     */
    public int pending() {
        return pending.get() + pendingAtMostOnce.get();
    }

    int pending(int qos) {
        return qos == 0 ? pendingAtMostOnce.get() : pending.get();
    }

    /** Whether a message of this QoS would have to wait behind others. */
    public boolean hasPending(int qos) {
        return (policy.ordersByKey() ? pending() : pending(qos)) > 0;
    }

    public long pendingBytes() {
        return pendingBytes.get();
    }

    public void addPending(Message message) {
        (message.qos() == 0 ? pendingAtMostOnce : pending).incrementAndGet();
        pendingBytes.addAndGet(message.size());
    }

    void removePending(Message message) {
        (message.qos() == 0 ? pendingAtMostOnce : pending).decrementAndGet();
        pendingBytes.addAndGet(-message.size());
    }

    /** Whether the backlog can take the message without dropping another. */
    public boolean hasRoomFor(Message message) {
        return !isFull()
                && pendingBytes.get() + message.size() <= settings().backlog().maximumBytes();
    }

    boolean isFull() {
        return pending() >= settings().backlog().maximumMessages()
                || pendingBytes.get() >= settings().backlog().maximumBytes();
    }

    /** Whether publishers that feed the group are being slowed. */
    public boolean isBehind() {
        return backpressure.isOn();
    }

    /** The back-pressure on all publishers that feed the group. */
    public Backpressure backpressure() {
        return backpressure;
    }

    /** Whether any routing key has back-pressure. */
    boolean hasKeyBackpressure() {
        Map<Object, Backpressure> brakes = keyBackpressures;
        return brakes != null && !brakes.isEmpty();
    }

    /** The back-pressure of one routing key; null if there is none. */
    @Nullable Backpressure keyBackpressure(Object key) {
        Map<Object, Backpressure> brakes = keyBackpressures;
        return brakes == null ? null : brakes.get(key);
    }

    /** Owner shard only. */
    ConcurrentMap<Object, Backpressure> keyBackpressures() {
        ConcurrentMap<Object, Backpressure> brakes = keyBackpressures;
        if (brakes == null) {
            brakes = new ConcurrentHashMap<>();
            keyBackpressures = brakes;
        }
        return brakes;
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
     * Whether the last member has left. An ended group stores nothing and is never joined again.
     */
    public boolean hasEnded() {
        return ended;
    }

    /** Whether the member limit allows this client to join. */
    public synchronized boolean acceptsMember(String clientId) {
        return !isAtMemberLimit() || otherMembers(clientId) < policy.memberLimit();
    }

    /** Whether the group has reached its member limit. */
    public boolean isAtMemberLimit() {
        return roster.size() >= policy.memberLimit();
    }

    /** Adds a local member without checking the member limit. */
    public synchronized void join(Member member) {
        admit(member, ++lastPosition);
    }

    /** Does not count the same client's session on another node, which is about to end. */
    private int otherMembers(String clientId) {
        int others = 0;
        for (int i = 0; i < roster.size(); i++) {
            Recipient other = roster.member(i).recipient();
            others += other.isPlaceholder() || other.clientId().equals(clientId) ? 0 : 1;
        }
        return others;
    }

    /**
     * Adds a member at the first free position from {@code position} on. The member limit is not
     * checked, since the member's own node has done that.
     */
    public synchronized void admit(Member member, long position) {
        long free = position;
        while (roster.has(free)) {
            free++;
        }
        member.place(free);
        if (member.recipient().isDurable()) {
            countDurable(1);
        }
        replace(roster.with(member));
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // under the monitor
    private void countDurable(int more) {
        durableMembers += more;
    }

    /** Whether its QoS 1 and 2 messages are stored, and so survive a restart. */
    public boolean isDurable() {
        return durableMembers > 0;
    }

    /**
     * Locks the routing key of a recovered delivery; null unless this node orders the group by key.
     */
    public @Nullable KeyLock restoreLock(Message message) {
        return backlog.policy().locksKeysLocally()
                ? backlog.lock(backlog.queueOf(message), this, message)
                : null;
    }

    /** A stand-in for a member that has left but still has deliveries. */
    public Member formerMember(Recipient recipient, Grant grant) {
        Member member = new Member(this, recipient, grant);
        member.leave();
        return member;
    }

    /** Removes the member; true if it was the last, which ends the group. */
    public synchronized boolean leave(Member member) {
        member.leave();
        if (member.recipient().isDurable()) {
            countDurable(-1);
        }
        replace(roster.without(member));
        ended = roster.isEmpty();
        if (ended) {
            strategy().retire();
        }
        return ended;
    }

    /** Updates the rotation after a member has connected or disconnected. */
    public synchronized void refresh(Member member) {
        replace(roster.refreshed(member));
    }

    /** Recomputes the rotation for all members. */
    public synchronized void refresh() {
        replace(roster.refreshed());
    }

    /** Replaces the options of a member that has subscribed again. */
    public synchronized void resubscribe(Member member, Grant grant, KeyFilter keys) {
        member.grant(grant);
        member.keys(keys);
        replace(roster.restamped());
    }

    @SuppressWarnings("ReferenceEquality") // the same instance means no change
    private void replace(Roster next) {
        if (next != roster) {
            strategy().rosterChanges(roster, next);
            roster = next;
        }
    }

    /** Counts a dropped message, for the group and in the calling shard's meter. */
    public void drop(DropReason reason, Meter meter) {
        drop(reason, meter, null);
    }

    /** Counts a dropped message, with its topic or another detail for the log. */
    public void drop(DropReason reason, Meter meter, @Nullable Object detail) {
        drops.count(reason);
        meter.drop(reason, 1, this, detail);
    }

    /** Counts a dropped message and shows it in traces; {@code client} is its recipient, if any. */
    public void dropMessage(
            DropReason reason,
            Meter meter,
            Message message,
            @Nullable String client,
            Object detail) {
        drops.count(reason);
        meter.dropMessage(reason, this, message, client, detail);
    }

    @Override
    public void logFields(BiConsumer<String, String> fields) {
        fields.accept("group", identity);
    }

    /**
     * Counts a publish that was refused because of this group. The caller counts it once for the
     * node.
     */
    public void countRefusal(DropReason reason) {
        drops.count(reason);
    }

    /** The counts of present and former members, which never decrease; any thread. */
    public synchronized Tally.Counts totals() {
        Tally.Counts sum = Objects.requireNonNull(formerCounts.get());
        for (int i = 0; i < roster.size(); i++) {
            sum = sum.plus(Member.of(roster.member(i)).tally().counts());
        }
        return sum;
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
