package io.rotamq.bench.worker;

import io.rotamq.worker.Worker;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.Outcome;
import io.rotamq.worker.jdbc.JdbcOptions;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.store.CheckpointStore;
import io.rotamq.worker.store.MemoryStore;
import java.lang.management.ManagementFactory;

/**
 * A worker's live heap as it meets a million devices. The argument is a JDBC URL, or none for
 * memory.
 */
public final class DeviceMemory {
    private static final int DEVICES = 1_000_000;
    private static final int STEP = DEVICES / 4;

    private DeviceMemory() {}

    public static void main(String[] args) throws InterruptedException {
        if (args.length == 0) {
            measure(new MemoryStore());
            return;
        }
        try (JdbcStore store =
                JdbcStore.open(args[0], JdbcOptions.DEFAULT.withTablePrefix("million_"))) {
            measure(store);
        }
    }

    private static void measure(CheckpointStore<?> store) throws InterruptedException {
        Gate<?> gate = Gate.ordered(store, Bootstrap.startAt(0)).build((event, tx) -> {});
        SyntheticSource source = new SyntheticSource("device-", DEVICES);
        Worker worker = source.worker().receiveMaximum(4096).batchSize(1024).start(gate);
        try (worker) {
            for (int devices = 0; devices < DEVICES; devices += STEP) {
                source.send(count -> count < STEP);
                System.gc();
                long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
                System.out.printf(
                        "%-12s %,9d devices: %.1f MB live heap%n",
                        store.getClass().getSimpleName(),
                        gate.count(Outcome.COMMITTED),
                        heap / 1e6);
            }
        }
    }
}
