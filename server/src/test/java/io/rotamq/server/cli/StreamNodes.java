package io.rotamq.server.cli;

import static org.awaitility.Awaitility.await;

import io.rotamq.launcher.EtcdProcess;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Three brokers with three replicas and a shared cold tier, on a real etcd. In a full run the last
 * is a process, so that it can be killed.
 */
final class StreamNodes implements AutoCloseable {
    static final boolean FULL = Boolean.getBoolean("rotamq.full");

    private final Path directory;
    private final EtcdProcess etcd;
    private final List<Running> nodes = new ArrayList<>();

    private record Running(int port, Admin admin, Runnable stop) {}

    StreamNodes(Path directory) throws IOException {
        this.directory = directory;
        this.etcd = EtcdProcess.start(Files.createDirectory(directory.resolve("etcd")));
    }

    TestBroker standalone(String name, String... more) {
        return TestBroker.durable(directory.resolve(name), settings(more));
    }

    TestBroker member(String name) {
        return standalone(name, cluster(name, 3));
    }

    String[] cluster(String name, int replicas) {
        return new String[] {
            "cluster.enabled=true",
            "cluster.node=" + name,
            "cluster.link.port=0",
            "cluster.replicas=" + replicas,
            "cluster.replication.slots=3",
            // Only a full run waits for a lease to expire.
            "cluster.etcd.lease-ttl=" + (FULL ? "3s" : "20s"),
            "cluster.etcd.endpoints=" + etcd.endpoint()
        };
    }

    private String[] settings(String... more) {
        return Stream.concat(
                        Stream.of(
                                "admin.enabled=true",
                                "admin.port=0",
                                "storage.cold.directory=" + directory.resolve("cold"),
                                "storage.cold.segment-size=1KiB",
                                "storage.cold.local-size=0",
                                "storage.cold.streams=archive"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    void start() throws IOException {
        for (String name : List.of("n0", "n1", "n2")) {
            if (FULL && name.equals("n2")) {
                BrokerProcess process =
                        BrokerProcess.start(directory.resolve(name), settings(cluster(name, 3)));
                nodes.add(new Running(process.port(), process.admin(), process::kill));
            } else {
                TestBroker broker = member(name);
                nodes.add(new Running(broker.port(), broker.admin(), broker::close));
            }
        }
        await().atMost(Duration.ofMinutes(2))
                .until(
                        () ->
                                nodes.stream()
                                        .allMatch(
                                                each ->
                                                        JsonMapper.shared()
                                                                .readTree(each.admin().cluster())
                                                                .at("/replication/settled")
                                                                .asBoolean()));
    }

    int port(int node) {
        return nodes.get(node % nodes.size()).port();
    }

    String adminUrl(int node) {
        return nodes.get(node).admin().url();
    }

    StreamOperator operator(int node) {
        return new StreamOperator(nodes.get(node).admin().url());
    }

    double sum(String metric) {
        return nodes.stream().mapToDouble(each -> each.admin().metric(metric)).sum();
    }

    void loseLast() {
        Running last = nodes.removeLast();
        last.admin().close();
        last.stop().run();
    }

    @Override
    public void close() {
        try (etcd) {
            while (!nodes.isEmpty()) {
                loseLast();
            }
        }
    }
}
