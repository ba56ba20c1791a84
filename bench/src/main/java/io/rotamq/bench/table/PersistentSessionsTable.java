package io.rotamq.bench.table;

import io.rotamq.bench.measure.Column;
import io.rotamq.bench.measure.Comparison;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Rival;
import io.rotamq.bench.process.Target;
import io.rotamq.tools.bench.report.Figure;
import java.io.IOException;
import java.util.List;

/**
 * Connected persistent subscribers with unlimited queues, beside Mosquitto, Artemis and HiveMQ CE.
 */
final class PersistentSessionsTable implements Table {
    private static final List<Load> LOADS =
            List.of(
                    new Load(1, 16, 100, false),
                    new Load(1, 1, 1, false),
                    new Load(1, 256, 1, false),
                    new Load(100, 16, 10, false),
                    new Load(1_000, 16, 1, false),
                    new Load(1_000, 256, 100, true));

    private record Load(int sessions, int publishers, int window, boolean ownTopics) {
        String label() {
            return Figure.format(sessions)
                    + (ownTopics ? " (own topics), " : ", ")
                    + publishers
                    + "×"
                    + window;
        }

        String arguments() {
            return "durable --subscribers "
                    + sessions
                    + " --publishers "
                    + publishers
                    + " --inflight "
                    + window
                    + (ownTopics ? " --own-topics" : "");
        }
    }

    @Override
    public void measure(Harness harness) throws IOException {
        Comparison table =
                new Comparison(
                        harness,
                        Column.RATE,
                        Column.CPU,
                        new Column(
                                "Published/s",
                                run -> run.messages().throughput().publishedPerSecond()),
                        Column.ACK_P50,
                        Column.ACK_P99,
                        new Column(
                                "Written per publish, B",
                                run ->
                                        (double) run.usage().writtenBytes()
                                                / run.messages().throughput().published()));
        for (String sync : List.of("commit", "os")) {
            Node node =
                    harness.build()
                            .named("RotaMQ `" + sync + "`")
                            .node(
                                    "storage.sync=" + sync,
                                    "session.max-queued-messages=20000000",
                                    "session.max-queued-bytes=16GiB");
            addRows(table, node, "");
            node.wipe();
        }
        if (harness.wantsRivals()) {
            for (Rival mosquitto : harness.rivals().persistentMosquittos()) {
                addRival(table, mosquitto);
            }
            addRival(table, harness.rivals().embedded("Artemis"));
            addRival(table, harness.rivals().embedded("Hivemq"));
        }
    }

    /** Under overload, a rival can accept in seconds what takes it minutes to deliver. */
    private static void addRival(Comparison table, Rival rival) throws IOException {
        try (rival) {
            addRows(table, rival, " --drain-limit 5s");
        }
    }

    /** One broker after another, because stores go on compacting between runs. */
    private static void addRows(Comparison table, Target broker, String options)
            throws IOException {
        for (Load load : LOADS) {
            table.add(load.label(), List.of(broker), load.arguments() + options);
        }
    }
}
