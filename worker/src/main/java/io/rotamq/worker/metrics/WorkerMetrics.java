package io.rotamq.worker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.rotamq.worker.Worker;
import io.rotamq.worker.WorkerCounter;
import io.rotamq.worker.gate.GateCounter;
import io.rotamq.worker.gate.Outcome;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Publishes the counts of a worker and its gate as {@code rotamq.worker.*}. The registry reads them
 * when it reports, so processing costs nothing more. Needs {@code io.micrometer:micrometer-core}.
 */
public final class WorkerMetrics implements MeterBinder {
    private static final String PREFIX = "rotamq.worker.";
    private static final List<WorkerCounter> VERDICTS =
            List.of(
                    WorkerCounter.DONE,
                    WorkerCounter.RETRY,
                    WorkerCounter.DEAD,
                    WorkerCounter.EXTEND);

    private final Worker worker;
    private final Tags tags;

    /**
     * The metrics of one worker.
     *
     * @param tags names and values in turn, which tell the workers of one registry apart
     */
    public WorkerMetrics(Worker worker, String... tags) {
        this.worker = worker;
        this.tags = Tags.of(tags);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge("connected", "1 while connected", w -> w.isConnected() ? 1 : 0).register(registry);
        gauge("unacknowledged", "Messages in progress", Worker::unacknowledged).register(registry);
        FunctionTimer.builder(
                        PREFIX + "transactions",
                        worker,
                        w -> w.count(WorkerCounter.TRANSACTIONS),
                        w -> w.count(WorkerCounter.TRANSACTION_NANOS),
                        TimeUnit.NANOSECONDS)
                .description("Transactions of the gate")
                .tags(tags)
                .register(registry);
        for (Outcome outcome : Outcome.values()) {
            counter("records", "Records by outcome", w -> w.gate().count(outcome))
                    .tag("outcome", label(outcome))
                    .register(registry);
        }
        for (WorkerCounter verdict : VERDICTS) {
            counter("settlements", "Explicit settlements sent", verdict)
                    .tag("verdict", label(verdict))
                    .register(registry);
        }
        List.of(
                        counter("reconnects", "Reconnects", WorkerCounter.RECONNECTS),
                        counter(
                                "handler.failures",
                                "Failed attempts",
                                WorkerCounter.HANDLER_FAILURES),
                        counter("store.failures", "Failed calls", WorkerCounter.STORE_FAILURES),
                        counter("slow.effects", "Effects of over 2 s", WorkerCounter.SLOW_EFFECTS),
                        counter("gaps", "Gaps that timed out", GateCounter.GAPS),
                        counter("stops", "Devices stopped", GateCounter.STOPS),
                        counter("reboots", "Probable reboots of devices", GateCounter.REBOOTS),
                        counter("out.of.order", "Records applied late", GateCounter.OUT_OF_ORDER))
                .forEach(counter -> counter.register(registry));
    }

    private Gauge.Builder<Worker> gauge(
            String name, String description, ToDoubleFunction<Worker> value) {
        return Gauge.builder(PREFIX + name, worker, value).description(description).tags(tags);
    }

    private FunctionCounter.Builder<Worker> counter(
            String name, String description, WorkerCounter counter) {
        return counter(name, description, w -> w.count(counter));
    }

    private FunctionCounter.Builder<Worker> counter(
            String name, String description, GateCounter counter) {
        return counter(name, description, w -> w.gate().count(counter));
    }

    private FunctionCounter.Builder<Worker> counter(
            String name, String description, ToDoubleFunction<Worker> value) {
        return FunctionCounter.builder(PREFIX + name, worker, value)
                .description(description)
                .tags(tags);
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
