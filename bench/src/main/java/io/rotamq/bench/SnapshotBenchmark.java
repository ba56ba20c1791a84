package io.rotamq.bench;

import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;

/** What it takes to look at one of ten thousand groups, as a dashboard does each second. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class SnapshotBenchmark {
    private static final int GROUPS = 10_000;

    @Param({"4", "100"})
    private int members;

    private final Group[] groups = new Group[GROUPS];

    @Setup
    public void fill() {
        for (int i = 0; i < GROUPS; i++) {
            TopicFilter filter = Objects.requireNonNull(TopicFilter.parse("t/" + i + "/#"));
            groups[i] = new Group("g", filter, 0, GroupSettings.DEFAULTS);
            for (int j = 0; j < members; j++) {
                WorkerSession worker = new WorkerSession("worker-" + i + "-" + j);
                groups[i]
                        .workers()
                        .join(new Worker(groups[i], worker, Grant.of(1, false, false, 0, i)));
            }
        }
    }

    @Benchmark
    @OperationsPerInvocation(GROUPS)
    public void look(Blackhole sink) {
        for (Group group : groups) {
            sink.consume(group.snapshot());
        }
    }
}
