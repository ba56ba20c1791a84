package io.rotamq.server.monitoring.resources;

import com.sun.management.OperatingSystemMXBean;
import io.rotamq.config.settings.Configuration;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterSnapshot.PeerSnapshot;
import io.rotamq.formats.address.Peer;
import io.rotamq.replication.ReplicationStatus;
import io.rotamq.server.cluster.digest.FileMonitor;
import io.rotamq.server.listener.tls.NodeCertificates;
import io.rotamq.server.monitoring.status.Membership;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Samples the processor time and the other nodes on a thread of its own. Thread-safe. */
public final class NodeMonitor implements AutoCloseable {
    /** Several samples fall within the shortest lease of a node. */
    private static final long PERIOD_MILLIS = 400;

    private static final int CPU_SAMPLES = 12;

    private final Configuration configuration;
    private final @Nullable Cluster cluster;
    private final Membership membership;
    private final NodeCertificates certificates;
    private final FileMonitor files;
    private final DownNodes down = new DownNodes(this::hasLeft);
    private final Deque<CpuTime> cpu = new ArrayDeque<>();
    private final ScheduledExecutorService sampler =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofVirtual().name("rotamq-monitor").factory());

    private record CpuTime(long atNanos, long usedNanos) {}

    public NodeMonitor(
            Configuration configuration,
            @Nullable Cluster cluster,
            Membership membership,
            NodeCertificates certificates,
            FileMonitor files) {
        this.files = files;
        this.certificates = certificates;
        this.configuration = configuration;
        this.cluster = cluster;
        this.membership = membership;
        var _ =
                sampler.scheduleWithFixedDelay(
                        this::sample, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sample() {
        down.sample(registered(), Instant.now());
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
            addCpuTime(system.getProcessCpuTime());
        }
    }

    private synchronized void addCpuTime(long nanos) {
        cpu.addLast(new CpuTime(System.nanoTime(), nanos));
        if (cpu.size() > CPU_SAMPLES) {
            cpu.removeFirst();
        }
    }

    private synchronized @Nullable Double cores() {
        if (cpu.size() < 2) {
            return null;
        }
        long used = cpu.getLast().usedNanos() - cpu.getFirst().usedNanos();
        long elapsed = cpu.getLast().atNanos() - cpu.getFirst().atNanos();
        return Math.round(100.0 * used / elapsed) / 100.0;
    }

    public Resources resources() {
        return Resources.read(
                cores(), configuration.storage().enabled() ? configuration.node().data() : null);
    }

    public List<NodeCertificates.Status> certificates() {
        return certificates.status(Instant.now());
    }

    public FileMonitor files() {
        return files;
    }

    /** The nodes that should run and do not, as far as this one can tell. */
    public List<DownNodes.Down> down() {
        List<String> expected = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        if (cluster != null) {
            configuration.cluster().peers().listed().stream()
                    .map(Peer::name)
                    .forEach(expected::add);
        }
        for (ReplicationStatus.Node each :
                membership.replicationStatus().map(ReplicationStatus::nodes).orElse(List.of())) {
            (each.state() == ReplicationStatus.NodeState.REMOVED ? removed : expected)
                    .add(each.node());
        }
        expected.removeAll(List.of(membership.node()));
        return down.find(registered(), expected, removed, Instant.now());
    }

    private boolean hasLeft(String node) {
        return cluster != null && cluster.membership().peer(node).hasLeft();
    }

    /** A node that another runs in its place is dead, although it has a link. */
    private Map<String, Boolean> registered() {
        return cluster == null
                ? Map.of()
                : cluster.snapshot().peers().stream()
                        .collect(
                                Collectors.toMap(
                                        PeerSnapshot::node,
                                        peer -> peer.reachable() && !peer.record().isAdopted()));
    }

    @Override
    public void close() {
        sampler.shutdownNow();
        files.close();
    }
}
