package io.rotamq.bench.measure;

import io.rotamq.tools.bench.report.ConnectionResult;
import io.rotamq.tools.bench.report.MessageResult;
import io.rotamq.tools.bench.report.Result;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * One run of {@code rotamq bench} with what it cost the broker. An operation is a delivery or a
 * connect.
 */
public record Sample(Result result, Usage usage) {
    public static <T> double median(List<T> samples, ToDoubleFunction<T> figure) {
        double[] sorted = samples.stream().mapToDouble(figure).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** Operations per second. */
    public double rate() {
        return result instanceof ConnectionResult opened
                ? opened.connectsPerSecond()
                : messages().throughput().deliveredPerSecond();
    }

    /** Broker CPU microseconds per operation. */
    public double cpu() {
        return usage.cpuSeconds() * 1e6 / operations();
    }

    /** Wake-ups of the broker's threads per operation. */
    public double wakeUps() {
        return usage.wakeUps() / (double) operations();
    }

    /** Heap bytes allocated per operation. */
    public double allocated() {
        return usage.allocatedBytes() / operations();
    }

    /** The result of a scenario that publishes. */
    public MessageResult messages() {
        return (MessageResult) result;
    }

    private long operations() {
        return result instanceof ConnectionResult opened
                ? opened.connections()
                : messages().throughput().delivered();
    }

    /** The median change of CPU between adjacent runs, in percent; pairing cancels slow drift. */
    public static double cpuChange(List<Sample> without, List<Sample> with) {
        return median(
                IntStream.range(0, with.size()).boxed().toList(),
                run -> 100 * (with.get(run).cpu() / without.get(run).cpu() - 1));
    }
}
