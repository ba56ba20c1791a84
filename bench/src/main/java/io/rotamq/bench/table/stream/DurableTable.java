package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Comparison;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Nats;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Rival;
import io.rotamq.bench.process.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Saturated delivery from disk: streams, a persistent share group beside Mosquitto's, a stream with
 * three replicas, and NATS JetStream and Kafka with their own clients.
 */
public final class DurableTable implements Table {
    private static final List<String> TYPES = List.of("shared", "key_shared");
    private static final String GROUP = "Persistent share group";

    /**
     * The load is closed-loop, so the number of clients decides how many messages share a commit.
     */
    private static final List<Integer> CLIENTS = List.of(StreamSetup.CLIENTS, 64);

    /** Three JVMs compile the replicated path at once, on the cores that the load needs. */
    private static final int REPLICATED_WARMUP_FACTOR = 5;

    @Override
    public void measure(Harness harness) throws IOException {
        Comparison table = StreamSetup.table(harness);
        if (Stream.concat(TYPES.stream().map(DurableTable::streamLabel), Stream.of(GROUP))
                .anyMatch(harness::wants)) {
            standalone(harness, table);
        }
        List<Integer> clients =
                CLIENTS.stream().filter(each -> harness.wants(replicatedLabel(each))).toList();
        if (!clients.isEmpty()) {
            replicated(harness, table, clients);
        }
        if (harness.wantsRivals()) {
            rivals(harness);
        }
    }

    private static void standalone(Harness harness, Comparison table) throws IOException {
        List<Node> nodes = new ArrayList<>();
        for (Build build : harness.builds()) {
            nodes.add(build.withHeap("1g").node());
        }
        for (String type : TYPES) {
            if (!harness.wants(streamLabel(type))) {
                continue; // a baseline may have no streams
            }
            String load = "";
            for (Node node : nodes) {
                load = StreamSetup.declare(node, type, StreamSetup.PARTITIONS, type);
            }
            table.add(streamLabel(type), nodes, load);
        }
        List<Target> brokers = new ArrayList<>(nodes);
        List<Rival> rivals =
                harness.wantsRivals() && harness.wants(GROUP)
                        ? harness.rivals().persistentMosquittos()
                        : List.of();
        brokers.addAll(rivals);
        table.add(GROUP, brokers, "share --persistent --topics 100000");
        rivals.forEach(Rival::close);
        for (Node node : nodes) {
            node.wipe();
        }
    }

    private static void replicated(Harness harness, Comparison table, List<Integer> clients)
            throws IOException {
        List<Cluster> clusters = new ArrayList<>();
        String load = "";
        for (Build build : harness.builds()) {
            Cluster cluster = build.clusterFromFolder();
            clusters.add(cluster);
            load = StreamSetup.declare(cluster, "t", StreamSetup.PARTITIONS, "shared");
            harness.warmUp(cluster, load, REPLICATED_WARMUP_FACTOR);
        }
        for (int count : clients) {
            table.add(
                    replicatedLabel(count),
                    clusters,
                    load + " --publishers " + count + " --subscribers " + count);
        }
        clusters.forEach(Cluster::kill);
    }

    private static void rivals(Harness harness) throws IOException {
        nats(harness, "One server", 1, StreamSetup.CLIENTS);
        List<String> kafka = List.of("No fsync", "`flush.messages=1`");
        for (String label : kafka) {
            if (harness.wants(label)) {
                StreamSetup.addRival(
                        harness,
                        label,
                        harness.rivals().kafka(),
                        "Kafka",
                        StreamSetup.CLIENTS,
                        "fsync=" + kafka.indexOf(label));
            }
        }
        for (int clients : CLIENTS) {
            nats(harness, "Three servers, " + clients + " clients", 3, clients);
        }
    }

    private static void nats(Harness harness, String label, int servers, int clients)
            throws IOException {
        if (harness.wants(label)) {
            for (Nats nats : harness.rivals().nats().variants()) {
                StreamSetup.addRival(
                        harness,
                        label,
                        nats.start(servers),
                        "Nats",
                        clients,
                        "replicas=" + servers);
            }
        }
    }

    private static String streamLabel(String type) {
        return "Stream, `" + type + "`";
    }

    private static String replicatedLabel(int clients) {
        return "Three replicas, " + clients + " clients";
    }
}
