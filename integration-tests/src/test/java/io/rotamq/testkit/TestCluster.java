package io.rotamq.testkit;

import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/**
 * Brokers with their data directories and an etcd, for every test that needs several nodes. A node
 * runs in this process, which is cheap, or in one of its own, which can be killed. A subclass adds
 * what the tests of one subject need.
 *
 * <pre>{@code
 * try (TestCluster cluster = new TestCluster(directory, "cluster.replicas=3")) {
 *     cluster.node("n3").inOwnProcess();
 *     cluster.start("n1", "n2", "n3");
 *     cluster.awaitSettled();
 *     cluster.node("n3").kill();
 * }
 * }</pre>
 *
 * The test's thread starts and stops nodes; any thread may use those that run.
 */
public class TestCluster implements AutoCloseable {
    /** For a start, an election or a rebuild on a busy machine. */
    public static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Null if the only node is a standalone broker. */
    public final @Nullable EtcdProcess etcd;

    /** As {@code key=value}, for the nodes that start from now on. A later one wins. */
    public final List<String> settings = new ArrayList<>();

    protected final Path directory;

    private final Map<String, ClusterNode> nodes = new ConcurrentSkipListMap<>();
    private final List<Future<?>> starts = new ArrayList<>();

    /** Starts etcd, and no node yet. */
    public TestCluster(Path directory, String... settings) {
        this(directory, startEtcd(directory), List.of(settings));
    }

    /** With this etcd, which ends with the cluster; without one, for a standalone broker. */
    protected TestCluster(Path directory, @Nullable EtcdProcess etcd, List<String> settings) {
        this.directory = directory;
        this.etcd = etcd;
        if (etcd != null) {
            this.settings.add("cluster.enabled=true");
            this.settings.add(
                    "cluster.replicas=1"); // cheaper, for the tests that do not ask for three
            this.settings.add("cluster.link.port=0");
            this.settings.add("cluster.etcd.endpoints=" + etcd.endpoint());
        }
        this.settings.addAll(List.of(BrokerProcess.ADMINISTERED, "admin.port=0"));
        this.settings.addAll(settings);
    }

    protected static EtcdProcess startEtcd(Path directory) {
        try {
            return EtcdProcess.start(Files.createDirectories(directory));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits as long as a cluster may need. */
    public static ConditionFactory eventually() {
        return await().atMost(PATIENCE).pollInterval(Duration.ofMillis(200));
    }

    /** The node of this name, whether it runs or not. */
    public ClusterNode node(String name) {
        return nodes.computeIfAbsent(name, _ -> new ClusterNode(this, name));
    }

    protected <N extends ClusterNode> N add(N node) {
        nodes.put(node.name, node);
        return node;
    }

    /** In the order of their names. */
    public List<ClusterNode> running() {
        return nodes.values().stream().filter(ClusterNode::isRunning).toList();
    }

    public Path data(String node) {
        return directory.resolve(node);
    }

    /** Those that the node would start with now. */
    public String[] settingsOf(String node) {
        List<String> name = etcd == null ? List.of() : List.of("cluster.node=" + node);
        return Commands.of(settings, name, node(node).settings).toArray(String[]::new);
    }

    /** Begins to start the nodes, all at once. Each is running once it listens. */
    public void launch(String... names) {
        for (String name : names) {
            ClusterNode node = node(name);
            String[] current = settingsOf(name);
            FutureTask<?> start = new FutureTask<>(() -> node.startWith(current), null);
            starts.add(start);
            Thread.ofPlatform().daemon().start(start);
        }
    }

    /** Starts the nodes all at once, and waits for them and for those that were launched before. */
    public void start(String... names) {
        launch(names);
        try {
            while (!starts.isEmpty()) {
                starts.getFirst().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                starts.removeFirst();
            }
        } catch (ExecutionException | InterruptedException | TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Until every running node says that each store has all its replicas. */
    public void awaitSettled() {
        eventually()
                .ignoreExceptions()
                .until(() ->
                        running().stream()
                                .allMatch(node ->
                                        node.cluster().at("/replication/settled").asBoolean()));
    }

    /** SIGKILL for each of these processes. */
    public void kill(String... names) {
        List.of(names).forEach(name -> node(name).kill());
    }

    /** In an orderly way, one after the other. */
    public void stop(String... names) {
        List.of(names).forEach(name -> node(name).stop());
    }

    @Override
    public void close() {
        // An interrupted start kills its process.
        starts.forEach(start -> start.cancel(true));
        try (etcd) {
            List.copyOf(nodes.values()).reversed().forEach(ClusterNode::close);
        }
    }
}
