package io.rotamq.bench.table;

import io.rotamq.bench.measure.Column;
import io.rotamq.bench.measure.Comparison;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Target;
import java.io.IOException;
import java.util.List;

/** CPU and allocation on the hot path, a saturated share group at QoS 1. */
final class SpeedTable implements Table {
    @Override
    public void measure(Harness harness) throws IOException {
        List<Target> brokers = harness.nodePerBuild();
        Comparison table =
                new Comparison(
                        harness,
                        Column.RATE,
                        Column.CPU,
                        Column.JIT,
                        Column.ALLOCATED,
                        Column.CLIENT_CPU);
        table.add("128 B", brokers, "share");
        table.add("16 KiB", brokers, "share --size 16KiB");
    }
}
