package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Comparison;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Target;
import java.io.IOException;
import java.util.List;

/** A stream with three replicas beside a standalone one, and NATS JetStream with three replicas. */
public final class ReplicatedStreamsTable implements Table {
    /**
     * The load is closed-loop, so the number of clients decides how many messages share a commit.
     */
    private static final List<Integer> CLIENTS = List.of(64, StreamSetup.CLIENTS);

    @Override
    public void measure(Harness harness) throws IOException {
        Comparison table = StreamSetup.table(harness);
        if (wants(harness, "Standalone")) {
            add(table, "Standalone", harness.rotamq());
        }
        if (wants(harness, "Three replicas")) {
            add(table, "Three replicas", harness.cluster("cluster.replicas=3"));
        }
        for (int clients : CLIENTS) {
            String label = label("Three replicas, periodic fsync", clients);
            if (harness.wantsRivals() && harness.wants(label)) {
                StreamSetup.addRival(
                        harness, label, harness.rivals().nats(3), "Nats", clients, "replicas=3");
            }
        }
    }

    private static void add(Comparison table, String setup, Target broker) throws IOException {
        String load = StreamSetup.declare(broker, "t", StreamSetup.PARTITIONS, "shared");
        for (int clients : CLIENTS) {
            table.add(
                    label(setup, clients),
                    List.of(broker),
                    load + " --publishers " + clients + " --subscribers " + clients);
        }
        broker.nodes().forEach(Node::kill);
    }

    private static boolean wants(Harness harness, String setup) {
        return CLIENTS.stream().anyMatch(clients -> harness.wants(label(setup, clients)));
    }

    private static String label(String setup, int clients) {
        return setup + ", " + clients + " clients";
    }
}
