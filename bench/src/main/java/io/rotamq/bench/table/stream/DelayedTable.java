package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToLongFunction;

/**
 * A million delayed messages under a heap of 256 MiB: the restart with and without them, and how
 * late further ones arrive that fall due at 5,000 a second. Lateness counts from the publish plus
 * the delay, so it includes the time of storing.
 */
public final class DelayedTable implements Table {
    private static final int RATE = 5_000;
    private static final int PUBLISHERS = 200;
    private static final long HOUR_MILLIS = 3_600_000;

    @Override
    public void measure(Harness harness) throws IOException {
        int stored = harness.scaled(1_000_000);
        int released = harness.scaled(30 * RATE);
        Node node = harness.build().withHeap("256m").node();
        double emptyRestart = restart(harness, node);

        long began = System.nanoTime();
        long later = System.currentTimeMillis() + HOUR_MILLIS;
        publish(harness, node, stored, i -> later + 1_000L * i / RATE);
        double storedPerSecond = stored / Wait.secondsSince(began);
        double heap = node.jvm().liveMebibytes();
        // This one also replays the write-ahead log, as after any load.
        double firstRestart = node.restart();
        double fullRestart = restart(harness, node);

        long[] late = lateness(harness, node, released, storedPerSecond);
        harness.header(
                "Stored",
                "Stored/s",
                "Heap, MiB",
                "Restart with none, s",
                "Killed while storing, s",
                "Restart with all, s",
                "Released",
                "Late: least, ms",
                "Median",
                "Most");
        harness.row(
                stored,
                storedPerSecond,
                heap,
                emptyRestart,
                firstRestart,
                fullRestart,
                released,
                late[0],
                late[released / 2],
                late[released - 1]);
        node.wipe();
    }

    private static double restart(Harness harness, Node node) throws IOException {
        List<Double> seconds = new ArrayList<>();
        for (int run = 0; run < harness.runs(); run++) {
            seconds.add(node.restart());
            harness.progress("restarted in %.2f s".formatted(seconds.getLast()));
        }
        return Sample.median(seconds, Double::doubleValue);
    }

    /** Sorted, in milliseconds. */
    private static long[] lateness(Harness harness, Node node, int count, double storedPerSecond)
            throws IOException {
        long[] late = new long[count];
        try (Probe subscriber = Probe.connect(node.address(), "subscriber", 0)) {
            subscriber.subscribe(List.of("jobs/#"));
            // The subscriber reads only once all are published, and the new JVM is slower.
            long first =
                    System.currentTimeMillis() + 5_000 + (long) (2_000 * count / storedPerSecond);
            publish(harness, node, count, i -> first + 1_000L * i / RATE);
            for (int i = 0; i < count; i++) {
                String due = subscriber.receive(Duration.ofMinutes(2));
                if (due == null) {
                    throw new IOException("only " + i + " of " + count + " were released");
                }
                late[i] = System.currentTimeMillis() - Long.parseLong(due.strip());
                if (i % (5 * RATE) == 0) {
                    harness.progress("released %d, the last %d ms late".formatted(i, late[i]));
                }
            }
        }
        Arrays.sort(late);
        return late;
    }

    /** The payload, of 64 bytes, is the time at which the message is due. */
    private static void publish(Harness harness, Node node, int count, IntToLongFunction dueAt) {
        Probe.inParallel(
                PUBLISHERS,
                index -> {
                    try (Probe publisher =
                            Probe.connectWithRetries(node.address(), "p" + index, 0)) {
                        for (int i = index; i < count; i += PUBLISHERS) {
                            long now = System.currentTimeMillis();
                            long seconds =
                                    Math.max(0, Math.ceilDiv(dueAt.applyAsLong(i) - now, 1_000));
                            publisher.publish(
                                    "$delayed/" + seconds + "/jobs/" + index,
                                    "%-64d".formatted(now + 1_000 * seconds));
                            if (i % 100_000 == 0) {
                                harness.progress("stored " + i + " of " + count);
                            }
                        }
                    }
                });
    }
}
