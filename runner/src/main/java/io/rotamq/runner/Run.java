package io.rotamq.runner;

import io.rotamq.runner.handler.Execution;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** One call of the handler, with one job or a batch. Used on the event loop only. */
final class Run {
    final long started = System.nanoTime();
    final List<ReceivedJob> deliveries;
    final Execution execution;

    /** Its place among all runs. */
    final long number;

    /** Whether it is to show that the cause of a pause is gone. */
    final boolean afterPause;

    @Nullable Future<?> deadline;
    boolean timedOut;

    /** Its deliveries that the broker has not taken back. */
    int wanted;

    Run(List<ReceivedJob> deliveries, Execution execution, long number, boolean afterPause) {
        this.deliveries = deliveries;
        this.execution = execution;
        this.number = number;
        this.afterPause = afterPause;
        wanted = deliveries.size();
    }

    void stop() {
        execution.stop().run();
    }
}
