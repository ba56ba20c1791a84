package io.rotamq.server;

import io.rotamq.config.settings.Configuration;
import io.rotamq.config.sharing.SharingRules;
import io.rotamq.core.Node;
import io.rotamq.core.Shard;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.replica.NodeStores;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.Store;
import io.rotamq.server.cluster.adoption.AdoptedNode;
import io.rotamq.server.cluster.adoption.Adoptions;
import io.rotamq.server.cluster.adoption.MemoryAmount;
import io.rotamq.server.group.sharing.NodeSharing;
import io.rotamq.server.listener.EventLoops;
import io.rotamq.server.stream.lifecycle.StreamLifecycle;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Assembles an adopted node as {@link Broker} assembles its own, with this node's settings. */
final class AdoptionWiring implements Adoptions.Survivor, AdoptedNode.Starter {
    private static final Duration STOP = Duration.ofSeconds(5);

    /**
     * Counted on the adopter, like all drops, because an adopted node has no metrics of its own.
     */
    private static final List<Counter> INHERITED =
            List.of(
                    Counter.CLUSTER_UNCERTAIN,
                    Counter.CLUSTER_WILLS_UNCERTAIN,
                    Counter.WILLS_PUBLISHED);

    private final Configuration configuration;
    private final Node adopter;
    private final ClusterMembership host;
    private final Cluster cluster;
    private final Ports ports;
    private final NodeSharing sharing;

    private AdoptionWiring(
            Configuration configuration,
            Node adopter,
            ClusterMembership host,
            Ports ports,
            NodeSharing sharing) {
        this.configuration = configuration;
        this.adopter = adopter;
        this.host = host;
        this.cluster = Objects.requireNonNull(adopter.cluster());
        this.ports = ports;
        this.sharing = sharing;
    }

    /** Starts watching for lost nodes; null unless node stores are replicated. */
    static @Nullable Adoptions watch(
            Configuration configuration,
            ClusterMembership membership,
            Node node,
            Ports ports,
            NodeSharing sharing) {
        NodeStores stores = membership.nodeStores();
        if (stores == null) {
            return null;
        }
        AdoptionWiring wiring = new AdoptionWiring(configuration, node, membership, ports, sharing);
        Adoptions adoptions =
                new Adoptions(
                        wiring,
                        stores,
                        wiring,
                        configuration.cluster().replication().adoptionDelay());
        adoptions.start();
        return adoptions;
    }

    @Override
    public List<String> lostNodes() {
        return cluster.replicated().lost();
    }

    @Override
    public boolean reachesRegistry() {
        return !cluster.isOutdated();
    }

    @Override
    public boolean isRegistered(String node) {
        return cluster.isLive(node);
    }

    @Override
    public Map<String, String> adopters() {
        return cluster.replicated().adopters();
    }

    @Override
    public MemoryAmount freeMemory() {
        return new MemoryAmount(
                configuration.limits().memory() - adopter.memoryUsed(),
                configuration.sessions().memory() - adopter.sessionMemoryUsed());
    }

    @Override
    public AdoptedNode start(String name, Store store) throws IOException {
        ClusterMembership membership =
                ClusterMembership.openAdopted(configuration, name, cluster.ports());
        EventLoops loops = EventLoops.create(adopter.shards());
        Ports own =
                new Ports(
                        ports.clock(),
                        loops,
                        ports.authenticator(),
                        ports.authorizer(),
                        membership.guard(store),
                        ports.events());
        Node node =
                new Node(
                        CoreConfiguration.of(configuration, adopter.shards()),
                        own,
                        new SecureRandom().nextLong(),
                        membership.ports());
        for (int i = 0; i < node.shards(); i++) {
            node.shard(i).meter().reportLossesTo(adopter.losses().get(i));
        }
        Running running = new Running(node, loops, membership);
        try {
            running.followRules();
            running.streams.openAdopted(Objects.requireNonNull(own.store()));
            node.recover(new RecoveryProgress());
            if (configuration.sys().presence()) {
                // It has no clients, but gives etcd the records of its connections if they were
                // lost.
                node.enablePresence(_ -> 0);
            }
            loops.start(node);
            membership.join(node, host::statefulNodes);
            return running;
        } catch (RuntimeException e) {
            running.close();
            throw e;
        }
    }

    private final class Running implements AdoptedNode {
        private final Node node;
        private final EventLoops loops;
        private final ClusterMembership membership;
        private final StreamLifecycle streams;
        private @Nullable SharingRules rules;

        Running(Node node, EventLoops loops, ClusterMembership membership) {
            this.node = node;
            this.loops = loops;
            this.membership = membership;
            this.streams = new StreamLifecycle(node.streams(), node.cluster());
        }

        void followRules() {
            SharingRules current = sharing.rules();
            if (!current.equals(rules)) {
                rules = current;
                node.regroup(current);
            }
        }

        @Override
        public boolean handOver() throws InterruptedException {
            followRules();
            CountDownLatch ran = new CountDownLatch(node.shards());
            AtomicInteger done = new AtomicInteger();
            for (int i = 0; i < node.shards(); i++) {
                Shard shard = node.shard(i);
                shard.execute(() -> {
                    done.addAndGet(shard.handOver() ? 1 : 0);
                    ran.countDown();
                });
            }
            return ran.await(1, TimeUnit.SECONDS) && done.get() == node.shards();
        }

        @Override
        public int sessions() {
            return node.sessions();
        }

        @Override
        public long bytes() {
            return node.memoryUsed();
        }

        @Override
        public void close() {
            if (loops.areStarted()) {
                streams.close();
            }
            membership.close();
            loops.stop(STOP);
            Shard first = adopter.shard(0);
            first.execute(() -> {
                INHERITED.forEach(counter -> first.meter().add(counter, node.total(counter)));
                for (DropReason reason : DropReason.values()) {
                    // Its losses were reported as they happened.
                    first.meter()
                            .dropWithoutLoss(reason, node.dropped(reason), LogSubject.NODE, null);
                }
            });
        }
    }
}
