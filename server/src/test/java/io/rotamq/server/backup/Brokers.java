package io.rotamq.server.backup;

import static org.awaitility.Awaitility.await;

import io.rotamq.launcher.EtcdProcess;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import tools.jackson.databind.json.JsonMapper;

/** A cluster of brokers in this process, with data directories and an etcd prefix of its own. */
final class Brokers implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Map<String, TestBroker> running = new ConcurrentSkipListMap<>();
    private final String id = UUID.randomUUID().toString();
    private final EtcdProcess etcd;
    private final Path directory;
    private final int replicas;

    Brokers(EtcdProcess etcd, Path parent, int replicas) {
        this.etcd = etcd;
        this.directory = parent.resolve(id);
        this.replicas = replicas;
    }

    static ConditionFactory eventually() {
        return await().atMost(PATIENCE).pollInSameThread();
    }

    Path data(String node) {
        return directory.resolve(node);
    }

    private List<String> settings(String node) {
        return List.of(
                "admin.enabled=true",
                "admin.port=0",
                "cluster.enabled=true",
                "cluster.node=" + node,
                "cluster.prefix=/" + id + "/",
                "cluster.link.port=0",
                "cluster.replicas=" + replicas,
                "cluster.replication.slots=2",
                "cluster.bootstrap-wait=" + (replicas > 1 ? "365d" : "0s"),
                "cluster.etcd.lease-ttl=10s",
                "cluster.etcd.endpoints=" + etcd.endpoint());
    }

    void start(String... nodes) throws Exception {
        List<FutureTask<?>> starts = new ArrayList<>();
        for (String node : nodes) {
            String[] settings = settings(node).toArray(String[]::new);
            starts.add(
                    new FutureTask<>(
                            () -> running.put(node, TestBroker.durable(data(node), settings))));
            Thread.ofPlatform().daemon().start(starts.getLast());
        }
        for (FutureTask<?> start : starts) {
            start.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** Until every store has all its replicas. */
    void awaitSettled() {
        for (TestBroker broker : running.values()) {
            try (Admin admin = broker.admin()) {
                eventually()
                        .until(
                                () ->
                                        JsonMapper.shared()
                                                .readTree(admin.cluster())
                                                .at("/replication/settled")
                                                .asBoolean());
            }
        }
    }

    TestBroker get(String node) {
        return running.get(node);
    }

    /** Runs a command against a node's admin port. */
    Cli rotamq(String node, String... arguments) {
        try (Admin admin = get(node).admin()) {
            return Cli.run(
                    Stream.concat(Stream.of(arguments), Stream.of("--admin=" + admin.url()))
                            .toArray(String[]::new));
        }
    }

    /** With the node's configuration. */
    Cli restore(Path backup, String node, String... more) {
        List<String> command =
                new ArrayList<>(List.of("restore", backup.toString(), "--data=" + data(node)));
        settings(node).forEach(setting -> command.add("--set=" + setting));
        command.addAll(List.of(more));
        return Cli.run(command.toArray(String[]::new));
    }

    void stop(String node) {
        running.remove(node).close();
    }

    /** All at once, so that none waits for a majority that has gone. */
    @Override
    public void close() {
        List<Thread> stops =
                List.copyOf(running.keySet()).stream()
                        .map(node -> Thread.ofPlatform().daemon().start(() -> stop(node)))
                        .toList();
        eventually().until(() -> stops.stream().noneMatch(Thread::isAlive));
    }
}
