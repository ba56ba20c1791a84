package io.rotamq.streams;

import io.rotamq.testkit.FullCheck;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.process.Commands;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Three brokers with three replicas and a shared cold tier, on a real etcd. In a full run the last
 * is a process, so that it can be killed.
 */
public final class StreamNodes extends TestCluster {
    static final boolean FULL = FullCheck.IS_ON;

    public StreamNodes(Path directory) {
        super(
                directory,
                "cluster.replicas=3",
                "cluster.replication.slots=3",
                // Only a full run waits for a lease to expire.
                "cluster.etcd.lease-ttl=" + (FULL ? "3s" : "20s"));
        settings.addAll(coldTier());
        if (FULL) {
            node("n2").inOwnProcess();
        }
    }

    private List<String> coldTier() {
        return List.of(
                "storage.cold.directory=" + directory.resolve("cold"),
                "storage.cold.segment-size=1KiB",
                "storage.cold.local-size=0",
                "storage.cold.streams=archive");
    }

    /** A broker on a node's data that is no part of the cluster. */
    public TestBroker standalone(String name) {
        return TestBroker.durable(
                data(name),
                Commands.of(coldTier(), "admin.enabled=true", "admin.port=0")
                        .toArray(String[]::new));
    }

    /** A further node, which the caller closes. */
    TestBroker member(String name) {
        return TestBroker.durable(data(name), settingsOf(name));
    }

    /** Only the settings with which a node joins. */
    String[] cluster(String name, int replicas) {
        return Stream.concat(
                        Stream.of(settingsOf(name)).filter(each -> each.startsWith("cluster.")),
                        Stream.of("cluster.replicas=" + replicas))
                .toArray(String[]::new);
    }

    /** One after the other, so that the first founds the cluster. */
    public void start() {
        List.of("n0", "n1", "n2").forEach(name -> node(name).start());
        awaitSettled();
    }

    public int port(int node) {
        return running().get(node % running().size()).port();
    }

    public String adminUrl(int node) {
        return running().get(node).admin().url();
    }

    public StreamOperator operator(int node) {
        return new StreamOperator(adminUrl(node));
    }

    double sum(String metric) {
        return running().stream().mapToDouble(each -> each.admin().metric(metric)).sum();
    }

    public void loseLast() {
        running().getLast().close();
    }
}
