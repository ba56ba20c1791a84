package io.rotamq.bench.measure;

import java.util.function.ToDoubleFunction;

/** A figure that a table shows as the median of its runs. */
public record Column(String title, ToDoubleFunction<Sample> figure) {
    public static final Column RATE = new Column("Rate, /s", Sample::rate);
    public static final Column CPU = new Column("CPU", Sample::cpu);
    public static final Column JIT =
            new Column("Compiler, % of CPU", run -> run.usage().jitPercent());
    public static final Column WAKE_UPS = new Column("Wake-ups", Sample::wakeUps);
    public static final Column ALLOCATED = new Column("Allocated, B", Sample::allocated);
    public static final Column CLIENT_CPU =
            new Column("Clients' CPU", run -> run.result().cost().ownCpuMicros());
    public static final Column P50 = new Column("p50, ms", run -> run.result().latencyMs().p50());
    public static final Column P99 = new Column("p99, ms", run -> run.result().latencyMs().p99());
    public static final Column ACK_P50 =
            new Column("PUBACK p50, ms", run -> run.messages().ackLatencyMs().p50());
    public static final Column ACK_P99 =
            new Column("PUBACK p99, ms", run -> run.messages().ackLatencyMs().p99());
}
