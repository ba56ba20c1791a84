package io.rotamq.core;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.cluster.forward.LocalShard;
import io.rotamq.core.cluster.link.Frame.Version;
import io.rotamq.core.job.retry.DeadLetterSink;
import io.rotamq.core.job.retry.RetryDelays;
import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.BacklogEntry;
import io.rotamq.core.plaingroup.Backpressure;
import io.rotamq.core.plaingroup.ClusterKeyLocks;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupOwner;
import io.rotamq.core.plaingroup.GroupPort;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.RedeliveryOffer;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Meter;
import io.rotamq.core.publish.MessageSequence;
import io.rotamq.core.publish.index.Replay;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.lifecycle.AttachedClient;
import io.rotamq.core.session.lifecycle.ReplacedStatus;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.WaitingSessions;
import io.rotamq.core.store.BacklogRecord;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.Receipts;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Routes the calls of one shard's sessions, groups and forwarders to the shard or node that owns
 * their target. Local calls are direct, unless they would overtake the mailbox.
 */
final class ShardPort implements LocalShard, GroupPort {

    private final Shard shard;
    private final Node node;
    private final SharedState shared;
    private final WaitingSessions waiting;
    private final Consumer<Message> retainedReplaced = this::retainedReplaced;

    private int durableSessions;

    ShardPort(Shard shard, Node node, WaitingSessions waiting) {
        this.shared = node.shared();
        this.waiting = waiting;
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
    public void schedule(long at, Runnable action) {
        shard.loop().schedule(at, action);
    }

    @Override
    public long wallMillis() {
        return shard.loop().clock().wallMillis();
    }

    @Override
    public RetryDelays retryDelays() {
        return shared.routes().failures().delays();
    }

    @Override
    public void storeDelay(MessageRef ref, Message message, long due) {
        MessageStore store = messageStore();
        if (store != null) {
            int failures = shared.routes().failures().failures(ref.group(), message);
            new BacklogRecord(ref.group(), ref.stored().id(), false, due, failures)
                    .put(store.journal().record());
        }
    }

    @Override
    public @Nullable MessageStore messageStore() {
        return shard.storage().messageStore();
    }

    @Override
    public void drop(@Nullable MessageRef ref) {
        MessageStore messageStore = shard.storage().messageStore();
        if (ref != null && messageStore != null) {
            messageStore.drop(ref);
        }
    }

    @Override
    public String nodeName() {
        Cluster cluster = node.cluster();
        return cluster == null ? "" : cluster.ports().node();
    }

    @Override
    public boolean streamsKeepReceipts() {
        return node.streams().hasStreams();
    }

    @Override
    public void durableSessionStarted() {
        if (durableSessions++ == 0) {
            shared.durableShards().getAndUpdate(bits -> bits | 1L << shard.index());
        }
    }

    @Override
    public void durableSessionEnded() {
        if (--durableSessions == 0) {
            shared.durableShards().getAndUpdate(bits -> bits & ~(1L << shard.index()));
        }
    }

    @Override
    public void awaitCommit(Session session, StoredMessage stored) {
        waiting.awaitCommit(session);
        if (!stored.notifyOnCommit(shard.index())) {
            shard.post(new Task.Committed(stored));
        }
    }

    @Override
    public void schedulePurges(Session session) {
        waiting.awaitExpiry(session);
    }

    @Override
    public @Nullable Receipts sessionReceipts() {
        Cluster cluster = node.cluster();
        return cluster == null ? null : cluster.replicated().receipts();
    }

    @Override
    public boolean hasAllReceipts(String clientId) {
        Cluster cluster = node.cluster();
        return cluster != null && cluster.transfers().hasAllReceipts(clientId);
    }

    @Override
    public Replay<Message> retained(TopicFilter filter) {
        return shared.retained().matching(filter);
    }

    /** Whether another node may adopt this one. */
    boolean isReplicated() {
        Cluster cluster = node.cluster();
        return cluster != null && cluster.settings().replicated();
    }

    @Override
    public boolean isAway(LongPredicate peer) {
        Cluster cluster = node.cluster();
        return cluster != null && cluster.replicated().isAway(peer);
    }

    @Override
    public CoreSettings settings() {
        return shared.settings();
    }

    @Override
    public Meter meter() {
        return shard.meter();
    }

    @Override
    public MemoryBudget memory() {
        return shared.memory();
    }

    @Override
    public MemoryBudget claimMemory() {
        return shared.claimMemory();
    }

    @Override
    public void deliver(
            Worker worker,
            Grant grant,
            Message message,
            long epoch,
            @Nullable KeyLock lock,
            @Nullable MessageRef ref) {
        if (!(worker.recipient() instanceof Session session)) {
            cluster().deliver(worker, grant, message, epoch, lock, ref);
        } else if (session.shard() == shard.index() && !shard.hasMail()) {
            session.deliver(worker, grant, message, epoch, lock, ref);
        } else {
            shard.send(session.shard(), new Task.Deliver(worker, grant, message, epoch, lock, ref));
        }
    }

    @Override
    public void unclaim(Worker worker, long epoch) {
        if (!worker.recipient().isLocal()) {
            cluster().unclaim(worker, epoch);
            return;
        }
        shard.send(worker.recipient().shard(), new Task.Unclaim(worker, epoch));
    }

    private ClusterShard cluster() {
        return Objects.requireNonNull(shard.clusterShard());
    }

    @Override
    public void sendCreditUpdate(Session session) {
        cluster().windowReopened(session);
    }

    @Override
    public @Nullable Session session(String clientId) {
        SessionEntry entry = shard.lifecycle().find(clientId);
        return entry == null ? null : entry.session();
    }

    @Override
    public void requeueLater(Group group, BacklogEntry pending) {
        group.addPending(pending.message());
        shared.memory().charge(BacklogEntry.cost(pending.message()));
        shard.send(group.owner(), new Task.Requeue(group, List.of(pending)));
    }

    @Override
    public void deliverNonShared(Message message, NonSharedCallback callback) {
        shard.pipeline().publishForwarded(message, callback);
    }

    @Override
    public boolean retain(Message message, Version version) {
        return shard.retained().replicate(message, version, retainedReplaced);
    }

    private void retainedReplaced(Message before) {
        String clientId = before.publisher().clientId();
        int index = shared.directory().shardOf(clientId);
        if (index >= 0) {
            Shard home = node.shard(index);
            home.execute(() -> ReplacedStatus.review(home.lifecycle().find(clientId), before));
        }
    }

    @Override
    public long nextArrival() {
        return shard.sequence().nextArrival(shard.now());
    }

    @Override
    public long arrivalsEnd() {
        return MessageSequence.endOfMillisecond(nextArrival());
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
    public void enqueue(Group group, Message message, @Nullable MessageRef ref) {
        if (group.owner() == shard.index() && !shard.hasMail()) {
            shard.groupOwner().enqueue(group, message, ref);
        } else {
            group.addInTransit(1);
            shard.send(group.owner(), new Task.Enqueue(group, message, ref));
        }
    }

    @Override
    public void offerTaken(RedeliveryOffer offer) {
        Session holder = (Session) offer.holder();
        shard.send(holder.shard(), new Task.TakenOver(holder, offer));
    }

    @Override
    public void backpressureReleased(Backpressure backpressure) {
        Task resume = new Task.ResumePublishers(backpressure);
        for (int i = 0; i < node.shards(); i++) {
            shard.send(i, resume);
        }
    }

    /**
     * The messages are counted as pending first, so that no newer message overtakes them. A group
     * of this shard gets them at once, ahead of the mailbox.
     */
    @Override
    public void returnToGroup(Group group, List<BacklogEntry> messages) {
        for (BacklogEntry pending : messages) {
            group.addPending(pending.message());
            shared.memory().charge(BacklogEntry.cost(pending.message()));
        }
        if (group.owner() == shard.index() && !shard.groupOwner().isBusy()) {
            shard.groupOwner().requeue(group, messages);
        } else {
            shard.send(group.owner(), new Task.Requeue(group, messages));
        }
    }

    @Override
    public void requestDispatch(Group group) {
        if (group.requestDrain()) {
            shard.signal(group.owner(), new Task.Drain(group));
        }
    }

    /** Without affinity any worker can take any message, so one request serves them all. */
    @Override
    public void requestDispatch(Worker worker) {
        Group group = worker.group();
        if (!group.hasAffinity()) {
            requestDispatch(group);
        } else if (worker.requestDrain()) {
            shard.signal(group.owner(), new Task.DispatchTo(worker));
        }
    }

    /** The key's next delivery is deferred: it may go to the calling session. */
    @Override
    public void unlock(KeyLock lock) {
        Group group = lock.group();
        if (group.owner() != shard.index() || !shard.groupOwner().tryUnlock(lock)) {
            shard.signal(group.owner(), new Task.Unlock(lock));
        }
    }

    @Override
    public @Nullable KeyLock adoptLock(Group group, Message message) {
        if (!group.ordersByKey()) {
            return null;
        }
        KeyLock lock = ClusterKeyLocks.of(group, message);
        if (group.owner() == shard.index()) {
            // Direct, because the messages that the session returns bypass the mailbox too.
            shard.groupOwner().keyLocks().adopt(lock);
        } else {
            shard.send(group.owner(), new Task.AdoptLock(lock));
        }
        return lock;
    }

    @Override
    public void migrateLock(KeyLock lock) {
        shard.send(lock.group().owner(), new Task.LockMigrated(lock));
    }

    @Override
    public void reportUnlocked(Group group, long identity) {
        cluster().keyQueues().sendUnlock(group, identity);
    }

    @Override
    public GroupOwner groups() {
        return shard.groupOwner();
    }

    @Override
    public void resumeDispatch(Group group) {
        shard.send(group.owner(), new Task.ResumeDispatch(group));
    }

    @Override
    public void groupEnded(Group group) {
        shard.send(group.owner(), new Task.Drain(group));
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
    public DeadLetterSink deadLetters() {
        return shard.deadLetters();
    }
}
