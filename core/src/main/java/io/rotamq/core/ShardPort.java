package io.rotamq.core;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.MessageRef;
import io.rotamq.core.durable.Receipts;
import io.rotamq.core.durable.StoredMessage;
import io.rotamq.core.lifecycle.AttachedClient;
import io.rotamq.core.lifecycle.SessionEntry;
import io.rotamq.core.link.Frame.Version;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.port.Meter;
import io.rotamq.core.publish.PendingCommit;
import io.rotamq.core.publish.PublishPort;
import io.rotamq.core.publish.ThrottledPublishers;
import io.rotamq.core.retry.DeadLetterSink;
import io.rotamq.core.session.Session;
import io.rotamq.core.share.BacklogEntry;
import io.rotamq.core.share.Backpressure;
import io.rotamq.core.share.ClusterKeyLocks;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.GroupOwner;
import io.rotamq.core.share.GroupPort;
import io.rotamq.core.share.KeyLock;
import io.rotamq.core.share.Member;
import io.rotamq.core.share.MessageStore;
import io.rotamq.core.share.RedeliveryOffer;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Routes one shard's calls to the shard that owns their target. Local calls are direct, unless they
 * would overtake the mailbox.
 */
final class ShardPort implements LocalShard, GroupPort, PublishPort {
    private static final int PURGE_STEPS = 20_000;

    private final Shard shard;
    private final Node node;
    private final ThrottledPublishers throttled;
    private final Set<Session> awaiting = new LinkedHashSet<>();

    /** Sessions in which messages wait that may have to be dropped with time. */
    private final Deque<Session> purged = new ArrayDeque<>();

    private int durableSessions;

    ShardPort(Shard shard, Node node, ThrottledPublishers throttled) {
        this.throttled = throttled;
        this.shard = shard;
        this.node = node;
    }

    @Override
    public int index() {
        return shard.index();
    }

    @Override
    public long now() {
        return shard.now();
    }

    @Override
    public @Nullable MessageStore messageStore() {
        return shard.storage().messageStore();
    }

    @Override
    public void drop(@Nullable MessageRef keep) {
        MessageStore archive = shard.storage().messageStore();
        if (keep != null && archive != null) {
            archive.drop(keep);
        }
    }

    @Override
    public void durableSessionStarted() {
        if (durableSessions++ == 0) {
            node.durableShards().getAndUpdate(bits -> bits | 1L << shard.index());
        }
    }

    @Override
    public void durableSessionEnded() {
        if (--durableSessions == 0) {
            node.durableShards().getAndUpdate(bits -> bits & ~(1L << shard.index()));
        }
    }

    @Override
    public void awaitCommit(Session session, StoredMessage stored) {
        awaiting.add(session);
        if (!stored.notifyOnCommit(shard.index())) {
            shard.post(new Task.Committed(stored));
        }
    }

    @Override
    public void schedulePurges(Session session) {
        purged.add(session);
    }

    /** Drops expired queued messages, with bounded work per call. */
    void purge(long now) {
        int steps = 0;
        for (int left = purged.size(); left > 0 && steps < PURGE_STEPS; left--) {
            Session session = purged.remove();
            steps += 1 + session.queued();
            if (session.purge(now)) {
                purged.add(session);
            }
        }
    }

    /** Resumes the sessions that wait for a commit. */
    void confirmed() {
        List<Session> waiting = List.copyOf(awaiting);
        awaiting.clear();
        waiting.forEach(Session::sendCommitted);
        if (shard.clusterShard() != null) {
            crossing().confirmed();
        }
    }

    @Override
    public @Nullable Receipts receipts() {
        Cluster cluster = node.cluster();
        return cluster == null ? null : cluster.replicated().receipts();
    }

    @Override
    public CoreSettings settings() {
        return node.settings();
    }

    @Override
    public Meter meter() {
        return shard.meter();
    }

    @Override
    public MemoryBudget memory() {
        return node.memory();
    }

    @Override
    public void deliver(
            Member member,
            Grant grant,
            Message message,
            long epoch,
            @Nullable KeyLock hold,
            @Nullable MessageRef keep) {
        if (!(member.recipient() instanceof Session session)) {
            crossing().deliver(member, grant, message, epoch, hold, keep);
        } else if (session.shard() == shard.index() && !shard.hasMail()) {
            session.deliver(member, grant, message, epoch, hold, keep);
        } else {
            shard.send(
                    session.shard(), new Task.Deliver(member, grant, message, epoch, hold, keep));
        }
    }

    @Override
    public void unclaim(Member member, long epoch) {
        if (!member.recipient().isLocal()) {
            crossing().unclaim(member, epoch);
            return;
        }
        shard.send(member.recipient().shard(), new Task.Unclaim(member, epoch));
    }

    private ClusterShard crossing() {
        return Objects.requireNonNull(shard.clusterShard());
    }

    @Override
    public void sendCreditUpdate(Session session) {
        crossing().windowReopened(session);
    }

    @Override
    public @Nullable Session session(String clientId) {
        SessionEntry entry = shard.lifecycle().find(clientId);
        return entry == null ? null : entry.session();
    }

    @Override
    public void takeBackLater(Group group, BacklogEntry pending) {
        group.addPending(pending.message());
        node.memory().charge(BacklogEntry.cost(pending.message()));
        shard.send(group.owner(), new Task.TakeBack(group, List.of(pending)));
    }

    @Override
    public void deliverPlain(Message message, PlainCallback taken) {
        shard.pipeline().publishForwarded(message, taken);
    }

    @Override
    public boolean retain(Message message, Version version) {
        return shard.retained().replicate(message, version);
    }

    @Override
    public long nextArrival() {
        return shard.sequence().nextArrival(shard.now());
    }

    @Override
    public long written() {
        return shard.storage().written();
    }

    @Override
    public void afterCommit(long since, Journal.Action action) {
        if (shard.storage().written() == since) {
            action.committed();
        } else {
            shard.storage().afterCommit(action);
        }
    }

    @Override
    public boolean canStore() {
        return shard.storage().canStore();
    }

    @Override
    public void flushJournal() {
        shard.flush();
    }

    @Override
    public void later(Runnable action) {
        shard.execute(action);
    }

    @Override
    public void enqueue(Group group, Message message, @Nullable MessageRef keep) {
        if (group.owner() == shard.index() && !shard.hasMail()) {
            shard.groupOwner().enqueue(group, message, keep);
        } else {
            shard.send(group.owner(), new Task.Enqueue(group, message, keep));
        }
    }

    @Override
    public void offerTaken(RedeliveryOffer offer) {
        Session holder = (Session) offer.holder();
        shard.send(holder.shard(), new Task.TakenOver(holder, offer));
    }

    @Override
    public void backpressureReleased(Backpressure brake) {
        Task relieved = new Task.ResumePublishers(brake);
        for (int i = 0; i < node.shards(); i++) {
            shard.send(i, relieved);
        }
    }

    /**
     * Counted as pending before anything else, so that nothing newer overtakes it. At once if the
     * group is of this shard, so that it comes before what waits in the mailbox.
     */
    @Override
    public void returnToGroup(Group group, List<BacklogEntry> messages) {
        for (BacklogEntry pending : messages) {
            group.addPending(pending.message());
            node.memory().charge(BacklogEntry.cost(pending.message()));
        }
        if (group.owner() == shard.index() && !shard.groupOwner().isBusy()) {
            shard.groupOwner().requeue(group, messages);
        } else {
            shard.send(group.owner(), new Task.TakeBack(group, messages));
        }
    }

    @Override
    public void requestDispatch(Group group) {
        if (group.requestDrain()) {
            shard.signal(group.owner(), new Task.Drain(group));
        }
    }

    /** Without affinity any member does, so that one request is enough for all. */
    @Override
    public void requestDispatch(Member member) {
        Group group = member.group();
        if (!group.hasAffinity()) {
            requestDispatch(group);
        } else if (member.requestDrain()) {
            shard.signal(group.owner(), new Task.Serve(member));
        }
    }

    /** The key's next delivery is deferred: it may go to the calling session. */
    @Override
    public void unlock(KeyLock hold) {
        Group group = hold.group();
        if (group.owner() != shard.index() || !shard.groupOwner().tryUnlock(hold)) {
            shard.signal(group.owner(), new Task.Unlock(hold));
        }
    }

    @Override
    public @Nullable KeyLock adoptLock(Group group, Message message) {
        if (!group.ordersByKey()) {
            return null;
        }
        KeyLock hold = ClusterKeyLocks.of(group, message);
        if (group.owner() == shard.index()) {
            // What the session gives back does not pass the mailbox either.
            shard.groupOwner().keyLocks().adopt(hold);
        } else {
            shard.send(group.owner(), new Task.AdoptLock(hold));
        }
        return hold;
    }

    @Override
    public void migrateLock(KeyLock hold) {
        shard.send(hold.group().owner(), new Task.LockMigrated(hold));
    }

    @Override
    public void reportUnlocked(Group group, long identity) {
        crossing().keyQueues().sendUnlock(group, identity);
    }

    @Override
    public GroupOwner groups() {
        return shard.groupOwner();
    }

    @Override
    public void resumeDispatch(Group group) {
        shard.send(group.owner(), new Task.Returned(group));
    }

    @Override
    public void groupEnded(Group group) {
        shard.send(group.owner(), new Task.Drain(group));
    }

    @Override
    public long durableShards() {
        return node.durableShards().get();
    }

    @Override
    public boolean hasPersistentSubscriber(int target, TopicName topic) {
        return node.shard(target).plain().hasDurableSubscriber(topic);
    }

    @Override
    public void post(int target, Message message) {
        shard.send(target, message);
    }

    @Override
    public void completeLater(PendingCommit commit) {
        shard.post(new Task.RecordsSubmitted(commit));
    }

    @Override
    public void committed(StoredMessage stored) {
        for (long rest = stored.confirm(); rest != 0; rest &= rest - 1) {
            shard.send(Long.numberOfTrailingZeros(rest), new Task.Committed(stored));
        }
    }

    @Override
    public void disconnect(Session session, ReasonCode code, String reason) {
        SessionEntry entry = shard.lifecycle().find(session.clientId());
        AttachedClient client =
                entry != null && entry.session().equals(session) ? entry.client() : null;
        if (client != null) {
            client.disconnect(code, reason);
        }
    }

    @Override
    public boolean lacksMemory(int target, TopicName topic) {
        return node.shard(target).plain().lacksMemory(topic);
    }

    @Override
    public DeadLetterSink deadLetters() {
        return shard.deadLetters();
    }

    /** Carries out a call that came through the mailbox. */
    void receive(Object entry) {
        if (entry instanceof Message message) {
            deliverPlain(message);
            return;
        }
        switch ((Task) entry) {
            case Task.Deliver(var member, var grant, var message, var epoch, var hold, var keep) ->
                    sessionOf(member).deliver(member, grant, message, epoch, hold, keep);
            case Task.Unclaim(var member, var epoch) -> sessionOf(member).unclaim(epoch);
            case Task.Enqueue(var group, var message, var keep) ->
                    groups().enqueue(group, message, keep);
            case Task.TakeBack(var group, var messages) -> groups().requeue(group, messages);
            case Task.Drain(var group) -> {
                group.beginDrain();
                groups().drain(group);
            }
            case Task.Returned(var group) -> groups().resumeDispatch(group);
            case Task.Serve(var member) -> {
                member.beginDrain();
                groups().dispatchTo(member);
            }
            case Task.Unlock(var hold) -> groups().unlock(hold);
            case Task.AdoptLock(var hold) -> groups().keyLocks().adopt(hold);
            case Task.LockMigrated(var hold) -> groups().keyLocks().migrated(hold);
            case Task.RulesChanged(var member) -> sessionOf(member).policyChanged(member);
            case Task.TakenOver(var holder, var offer) -> holder.offerTaken(offer);
            case Task.ResumePublishers(var brake) -> throttled.backpressureReleased(brake);
            case Task.Kick(var clientId) -> shard.lifecycle().kick(clientId);
            case Task.Run(var action) -> action.run();
            case Task.BatchCompleted(var flight) -> flight.complete();
            case Task.RecordsSubmitted(var commit) -> commit.complete();
            case Task.Committed(var _) -> confirmed();
        }
    }

    private void deliverPlain(Message message) {
        shard.plain().deliver(message);
        // The publisher's commit may be waiting for this shard's delivery records.
        StoredMessage stored = message.stored();
        MessageStore archive = messageStore();
        if (stored != null && archive != null && stored.expects(index())) {
            archive.journal().afterSubmit(stored::shardSubmitted);
        }
    }

    private static Session sessionOf(Member member) {
        return (Session) member.recipient();
    }
}
