package io.rotamq.bench.table;

import io.rotamq.bench.measure.Column;
import io.rotamq.bench.measure.Comparison;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Target;
import java.io.IOException;
import java.util.List;

/** Saturated and paced loads of clean sessions, beside Mosquitto. */
final class CleanSessionsTable implements Table {
    @Override
    public void measure(Harness harness) throws IOException {
        List<Target> brokers = harness.nodePerBuild();
        if (harness.wantsRivals()) {
            brokers.add(harness.rivals().mosquitto());
        }
        Column missing = new Column("Missing", run -> (double) run.messages().counts().missing());
        Comparison table =
                new Comparison(
                        harness,
                        Column.RATE,
                        Column.CPU,
                        Column.JIT,
                        Column.P50,
                        Column.P99,
                        missing);
        table.add("Shared QoS 1", brokers, "share");
        table.add("Shared QoS 0", brokers, "share --qos 0 --timeout 5s");
        table.add("Shared QoS 2", brokers, "share --qos 2");
        table.add("Shared QoS 1, 16 KiB", brokers, "share --size 16KiB");
        table.add("Four groups, QoS 1", brokers, "share --groups 4");
        table.add("Shared QoS 0, paced", brokers, "share --qos 0 --rate 10000");
        table.add("Shared QoS 1, paced", brokers, "share --rate 5000");
        table.add("Fan-out to 50, QoS 0, paced", brokers, "fanout --qos 0 --rate 500");
    }
}
