package io.rotamq.core;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.Keep;
import io.rotamq.core.durable.Receipts;
import io.rotamq.core.durable.Stored;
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
import io.rotamq.core.share.Archive;
import io.rotamq.core.share.Brake;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.GroupOwner;
import io.rotamq.core.share.GroupPort;
import io.rotamq.core.share.Hold;
import io.rotamq.core.share.KeyHolds;
import io.rotamq.core.share.Member;
import io.rotamq.core.share.Offer;
import io.rotamq.core.share.Pending;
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
    public @Nullable Archive archive() {
        return shard.storage().archive();
    }

    @Override
    public void drop(@Nullable Keep keep) {
        Archive archive = shard.storage().archive();
        if (keep != null && archive != null) {
            archive.drop(keep);
        }
    }

    @Override
    public void durableBegins() {
        if (durableSessions++ == 0) {
            node.durableShards().getAndUpdate(bits -> bits | 1L << shard.index());
        }
    }

    @Override
    public void durableEnds() {
        if (--durableSessions == 0) {
            node.durableShards().getAndUpdate(bits -> bits & ~(1L << shard.index()));
        }
    }

    @Override
    public void awaits(Session session, Stored stored) {
        awaiting.add(session);
        if (!stored.isAwaitedBy(shard.index())) {
            shard.post(new Task.Committed(stored));
        }
    }

    @Override
    public void purges(Session session) {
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
        waiting.forEach(Session::proceed);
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
            @Nullable Hold hold,
            @Nullable Keep keep) {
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
    public void hasRoom(Session session) {
        crossing().windowReopened(session);
    }

    @Override
    public @Nullable Session session(String clientId) {
        SessionEntry entry = shard.lifecycle().find(clientId);
        return entry == null ? null : entry.session();
    }

    @Override
    public void takeBackLater(Group group, Pending pending) {
        group.rises(pending.message());
        node.memory().charge(Pending.cost(pending.message()));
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
    public void enqueue(Group group, Message message, @Nullable Keep keep) {
        if (group.owner() == shard.index() && !shard.hasMail()) {
            shard.groupOwner().enqueue(group, message, keep);
        } else {
            shard.send(group.owner(), new Task.Enqueue(group, message, keep));
        }
    }

    @Override
    public void taken(Offer offer) {
        Session holder = (Session) offer.holder();
        shard.send(holder.shard(), new Task.TakenOver(holder, offer));
    }

    @Override
    public void relieved(Brake brake) {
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
    public void giveBack(Group group, List<Pending> messages) {
        for (Pending pending : messages) {
            group.rises(pending.message());
            node.memory().charge(Pending.cost(pending.message()));
        }
        if (group.owner() == shard.index() && !shard.groupOwner().isBusy()) {
            shard.groupOwner().takeBack(group, messages);
        } else {
            shard.send(group.owner(), new Task.TakeBack(group, messages));
        }
    }

    @Override
    public void wantsWork(Group group) {
        if (group.requestsDrain()) {
            shard.signal(group.owner(), new Task.Drain(group));
        }
    }

    /** Without affinity any member does, so that one request is enough for all. */
    @Override
    public void wantsWork(Member member) {
        Group group = member.group();
        if (!group.hasAffinity()) {
            wantsWork(group);
        } else if (member.requestsDrain()) {
            shard.signal(group.owner(), new Task.Serve(member));
        }
    }

    /** The key's next delivery is deferred: it may go to the calling session. */
    @Override
    public void over(Hold hold) {
        Group group = hold.group();
        if (group.owner() != shard.index() || !shard.groupOwner().releases(hold)) {
            shard.signal(group.owner(), new Task.Unlock(hold));
        }
    }

    @Override
    public @Nullable Hold adopt(Group group, Message message) {
        if (!group.hasLanes()) {
            return null;
        }
        Hold hold = KeyHolds.of(group, message);
        if (group.owner() == shard.index()) {
            // What the session gives back does not pass the mailbox either.
            shard.groupOwner().keyHolds().adopt(hold);
        } else {
            shard.send(group.owner(), new Task.AdoptLock(hold));
        }
        return hold;
    }

    @Override
    public void depart(Hold hold) {
        shard.send(hold.group().owner(), new Task.LockMigrated(hold));
    }

    @Override
    public void freed(Group group, long identity) {
        crossing().keyQueues().sendUnlock(group, identity);
    }

    @Override
    public GroupOwner groups() {
        return shard.groupOwner();
    }

    @Override
    public void returned(Group group) {
        shard.send(group.owner(), new Task.Returned(group));
    }

    @Override
    public void ended(Group group) {
        shard.send(group.owner(), new Task.Drain(group));
    }

    @Override
    public long durableShards() {
        return node.durableShards().get();
    }

    @Override
    public boolean hasPersistentSubscriber(int target, TopicName topic) {
        return node.shard(target).plain().owesDurably(topic);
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
    public void committed(Stored stored) {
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
            case Task.TakeBack(var group, var messages) -> groups().takeBack(group, messages);
            case Task.Drain(var group) -> {
                group.drainBegins();
                groups().drain(group);
            }
            case Task.Returned(var group) -> groups().returned(group);
            case Task.Serve(var member) -> {
                member.drainBegins();
                groups().serve(member);
            }
            case Task.Unlock(var hold) -> groups().release(hold);
            case Task.AdoptLock(var hold) -> groups().keyHolds().adopt(hold);
            case Task.LockMigrated(var hold) -> groups().keyHolds().depart(hold);
            case Task.RulesChanged(var member) -> sessionOf(member).reconsider(member);
            case Task.TakenOver(var holder, var offer) -> holder.taken(offer);
            case Task.ResumePublishers(var brake) -> throttled.relieved(brake);
            case Task.Kick(var clientId) -> shard.lifecycle().kick(clientId);
            case Task.Run(var action) -> action.run();
            case Task.BatchCompleted(var flight) -> flight.settle();
            case Task.RecordsSubmitted(var commit) -> commit.complete();
            case Task.Committed(var _) -> confirmed();
        }
    }

    private void deliverPlain(Message message) {
        shard.plain().deliver(message);
        // The publisher's commit may be waiting for this shard's delivery records.
        Stored stored = message.stored();
        Archive archive = archive();
        if (stored != null && archive != null && stored.expects(index())) {
            archive.journal().afterHanding(stored::handOver);
        }
    }

    private static Session sessionOf(Member member) {
        return (Session) member.recipient();
    }
}
