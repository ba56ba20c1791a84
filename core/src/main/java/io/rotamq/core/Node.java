package io.rotamq.core;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterPorts;
import io.rotamq.core.cluster.Crossing;
import io.rotamq.core.cluster.LocalNode;
import io.rotamq.core.cluster.RetainedTopics;
import io.rotamq.core.durable.Numbers;
import io.rotamq.core.durable.SessionRecord.Custody;
import io.rotamq.core.link.Identities;
import io.rotamq.core.owner.ClientIds;
import io.rotamq.core.owner.Owners;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OfflineMembers;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.SharingSettings.GroupRules;
import io.rotamq.core.port.Store;
import io.rotamq.core.rule.Rulebook;
import io.rotamq.core.session.Routes;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Roster;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One broker: its shards and what they share – the routes, the retained messages, the directory
 * that says which shard owns which session, the memory budget. Built once; everything but the
 * shared structures happens on the shards.
 */
public final class Node {
    /** The shards of a route are the bits of a word. */
    public static final int MAXIMUM_SHARDS = 64;

    private final CoreSettings settings;
    private final Ports ports;
    private final Routes routes;
    private final RetainedStore retained;
    private final MemoryBudget memory;
    private final MemoryBudget sessionMemory;
    private final ConcurrentMap<String, Integer> directory = new ConcurrentHashMap<>();
    private final ClientIds clientIds;
    private final Numbers numbers = new Numbers();
    private final AtomicLong durableShards = new AtomicLong();
    private long arrivalOffset;
    private final @Nullable Cluster cluster;
    private final Orphans orphans = new Orphans(this);
    private final @Nullable Owners owners;
    private final @Nullable Rulebook rulebook;
    private final Shard[] shards;
    private final Submissions submissions;

    /**
     * @param seed of the indexes; kept from clients, so that none can choose topics that collide
     */
    public Node(CoreSettings settings, Ports ports, long seed) {
        this(settings, ports, seed, null);
    }

    /**
     * @param seed of the indexes; kept from clients, so that none can choose topics that collide
     * @param others how to reach the other nodes; null for a node that is alone
     */
    public Node(CoreSettings settings, Ports ports, long seed, @Nullable ClusterPorts others) {
        this.settings = settings;
        this.ports = ports;
        this.routes = new Routes(settings.sharing(), settings.shards(), seed);
        RetainedVersions versions =
                others == null ? null : new RetainedVersions(others.node(), ports.clock());
        this.retained = new RetainedStore(settings.limits(), seed, versions);
        this.memory = new MemoryBudget(settings.limits().memory());
        this.sessionMemory = new MemoryBudget(settings.sessions().memory());
        this.clientIds = new ClientIds(seed);
        this.cluster = others == null ? null : new Cluster(others, new Side());
        if (cluster != null) {
            routes.announceTo(cluster.announcer());
        }
        this.shards = new Shard[settings.shards()];
        for (int i = 0; i < shards.length; i++) {
            shards[i] = new Shard(this, i, seed);
        }
        this.submissions = new Submissions(this);
        this.owners = cluster == null || others == null ? null : owners(cluster, others);
        this.rulebook = cluster == null || others == null ? null : rulebook(cluster, others);
    }

    private static Rulebook rulebook(Cluster joined, ClusterPorts others) {
        Rulebook agreed = new Rulebook(others.node(), others.registry());
        joined.ruleFacts(agreed);
        return agreed;
    }

    /** Sessions are owned by one node of the cluster, and move. */
    private Owners owners(Cluster joined, ClusterPorts others) {
        Owners known = new Owners(others.node(), others.incarnation(), others.registry());
        RelocationDesk desk = new RelocationDesk(this, joined, known);
        joined.ownerFacts(known);
        joined.sessionFrames(desk);
        known.listen(desk);
        for (Shard shard : shards) {
            shard.joins(desk);
        }
        return known;
    }

    /**
     * Makes the node what its store says; before the shards work, and at once without a store. Time
     * that passed counts: what is due happens on the first turn of each shard, which comes before
     * any connection that is accepted afterwards.
     *
     * @throws io.rotamq.core.port.StoreException when the store cannot be used
     */
    public void recover(Store.Progress progress) {
        Store store = ports.store();
        if (store == null) {
            return;
        }
        Recovery recovery = new Recovery(this, store, ports.clock(), progress);
        List<Residence> restored = recovery.run();
        store.write(recovery.mended().essential(), Mended.INSTANCE);
        // Before those of later connections of the same clients.
        recovery.publishWills();
        for (Residence residence : restored) {
            Shard home = shards[residence.session.shard()];
            if (residence.custody() == Custody.OFFERED) {
                residence.session.relocation().wasOffered();
                // It rests until the registry has said whether another node took it.
                continue;
            }
            Runnable lost = residence.session.lost();
            home.execute(() -> home.residences().resume(residence, lost));
        }
        recovery.fillBacklogs();
    }

    /**
     * Begins to be one of several nodes, if it is to be: after {@link #recover}, when the shards
     * work.
     */
    public void joinCluster() {
        if (cluster != null) {
            cluster.begin();
        }
    }

    /** For the messages of a shard; null on a node that is alone. */
    @Nullable Identities identities(int shard) {
        return cluster == null
                ? null
                : Identities.of(cluster.ports().node(), cluster.ports().incarnation(), shard);
    }

    /** Of each series of messages, the last that this node has had for its plain subscribers. */
    List<Long> horizon() {
        List<Long> latest = new ArrayList<>();
        for (Shard shard : shards) {
            shard.publishing().forEachLatest(latest::add);
        }
        if (cluster != null) {
            cluster.forEachLatest(latest::add);
        }
        return latest;
    }

    /** Sessions of which it knows on which node they are. */
    public int knownOwners() {
        return owners == null ? 0 : owners.size();
    }

    /** The rules of groups that hold in the whole cluster; null for a node that is alone. */
    public @Nullable Rulebook rulebook() {
        return rulebook;
    }

    /** Its part in a cluster; null for a node that is alone. */
    public @Nullable Cluster cluster() {
        return cluster;
    }

    /** The node as its part in the cluster sees it. */
    private final class Side implements LocalNode {
        @Override
        public int shards() {
            return settings.shards();
        }

        @Override
        public void execute(int shard, Runnable action) {
            shards[shard].execute(action);
        }

        @Override
        public Routes routes() {
            return routes;
        }

        @Override
        public void wantsWork(Group group) {
            if (group.requestsDrain()) {
                shards[group.owner()].post(new Task.Drain(group));
            }
        }

        @Override
        public void wantsWork(Member member) {
            if (!member.group().hasAffinity()) {
                wantsWork(member.group());
            } else if (member.requestsDrain()) {
                shards[member.group().owner()].post(new Task.Serve(member));
            }
        }

        @Override
        public void ended(Group group) {
            shards[group.owner()].post(new Task.Drain(group));
        }

        @Override
        public RetainedTopics retained() {
            return retained;
        }

        @Override
        public int shardOf(String clientId) {
            return directory.getOrDefault(clientId, -1);
        }

        @Override
        public Crossing crossing(int shard) {
            return Objects.requireNonNull(shards[shard].crossing());
        }
    }

    /** Nobody waits for it: what fails shows with the next commit. */
    private enum Mended implements Store.Commit {
        INSTANCE;

        @Override
        public void committed() {}

        @Override
        public void failed(Store.Failure failure) {}
    }

    public int shards() {
        return shards.length;
    }

    public Shard shard(int index) {
        return shards[index];
    }

    /** To publish without being a client. */
    public Submissions submissions() {
        return submissions;
    }

    /** Ends the session of a client and closes its connection; false if there is none. */
    public boolean kick(String clientId) {
        Integer home = directory.get(clientId);
        if (home == null) {
            return false;
        }
        shards[home].post(new Task.Kick(clientId));
        return true;
    }

    /** Sum over all shards. */
    public long total(Counter counter) {
        return sum(meter -> meter.value(counter));
    }

    /** Messages that this strategy chose a member for, over all shards. */
    public long dispatched(StrategyName strategy) {
        return sum(meter -> meter.value(strategy));
    }

    /** Messages discarded for a reason, over all shards. */
    public long dropped(DropReason reason) {
        return sum(meter -> meter.dropped(reason));
    }

    public int sessions() {
        return directory.size();
    }

    public int groups() {
        return routes.groups();
    }

    public int retained() {
        return retained.size();
    }

    /** Bytes of the retained messages. */
    public long retainedBytes() {
        return retained.bytes();
    }

    /** Bytes of messages that wait in queues and backlogs. */
    public long memoryUsed() {
        return memory.used();
    }

    /** Bytes of all sessions, their messages aside. */
    public long sessionMemoryUsed() {
        return sessionMemory.used();
    }

    /** The group of that identity, if it has a session. */
    public @Nullable Group group(String shareName, TopicFilter filter) {
        return routes.group(shareName, filter);
    }

    public void forEachGroup(Consumer<Group> sink) {
        routes.forEachGroup(sink);
    }

    /**
     * Other rules for all groups, present and future; any thread. When it returns the next publish
     * obeys; what waits is laid anew and what is under way ends as it began, so that nothing is
     * lost or doubled.
     */
    public synchronized void regroup(GroupRules rules) {
        routes.regroup(rules, this::regrouped);
    }

    private void regrouped(Group group, GroupSettings before) {
        if (group.pending() > 0) {
            shards[group.owner()].post(new Task.Drain(group));
        }
        if (before.offlineMembers() == OfflineMembers.KEEP
                && group.settings().offlineMembers() == OfflineMembers.SKIP) {
            Roster roster = group.roster();
            for (int i = 0; i < roster.size(); i++) {
                Member member = Member.of(roster.member(i));
                if (member.recipient().isLocal()) {
                    shards[member.recipient().shard()].post(new Task.Reconsider(member));
                }
            }
        }
    }

    /** What waits for groups of which this node has not heard yet. */
    Orphans orphans() {
        return orphans;
    }

    CoreSettings settings() {
        return settings;
    }

    Ports ports() {
        return ports;
    }

    Routes routes() {
        return routes;
    }

    RetainedStore retainedStore() {
        return retained;
    }

    MemoryBudget memory() {
        return memory;
    }

    MemoryBudget sessionMemory() {
        return sessionMemory;
    }

    /** Numbers for what is stored. */
    Numbers numbers() {
        return numbers;
    }

    /** Bit set of the shards that have durable sessions. */
    AtomicLong durableShards() {
        return durableShards;
    }

    /** Milliseconds by which arrivals are put behind those of stored messages. */
    long arrivalOffset() {
        return arrivalOffset;
    }

    /** Before the shards work. */
    void arrivalOffset(long millis) {
        arrivalOffset = millis;
    }

    /** The shard that owns the client's session; null if there is none. */
    @Nullable Integer home(String clientId) {
        return directory.get(clientId);
    }

    /** The shard that owns the client's session; {@code shard} from now on if there is none. */
    int claim(String clientId, int shard) {
        Integer home = directory.putIfAbsent(clientId, shard);
        return home == null ? shard : home;
    }

    /** An identifier that no session has. */
    String newClientId() {
        return clientIds.next(directory::containsKey);
    }

    void release(String clientId) {
        directory.remove(clientId);
    }

    private long sum(ToLongFunction<Meter> value) {
        return Arrays.stream(shards).map(Shard::meter).mapToLong(value).sum();
    }
}
