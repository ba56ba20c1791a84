package io.rotamq.bench.worker;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.Outcome;
import io.rotamq.worker.store.MemoryStore;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** The in-memory gate's time per record: 200 devices in turn, 64-byte payloads, an empty effect. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 2, time = 1)
@Measurement(iterations = 5, time = 400, timeUnit = TimeUnit.MILLISECONDS)
@Fork(1)
public class GateBenchmark {
    private static final int DEVICES = 200;

    /** Whether each pair of records arrives reversed, so that half of all records are parked. */
    @Param({"false", "true"})
    public boolean swapped;

    private final Gate<?> gate =
            Gate.ordered(new MemoryStore(), Bootstrap.startAt(0)).build((event, tx) -> {});
    private final String[] devices =
            IntStream.range(0, DEVICES).mapToObj(i -> "device-" + i).toArray(String[]::new);
    private final Message message = new Message("meters", new byte[64], List.of());
    private long count;

    @Benchmark
    public Outcome offer() {
        long n = count++;
        return gate.offer(
                Event.of(
                        devices[(int) (n % DEVICES)],
                        0,
                        (n / DEVICES) ^ (swapped ? 1 : 0),
                        message));
    }
}
