package io.rotamq.runner.handler;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;

/** On a busy machine, a lease can end between a job's start and its first effect. */
class StopBeforeStartIT {
    private static final List<Job> JOBS = List.of(new Job(new byte[0], Map.of(), null, 0));

    /** Linux refuses to start it, so an attempt shows in the outcome, however soon it is killed. */
    private static final List<String> TOO_LONG = List.of("true", "x".repeat(1 << 20));

    private final CompletableFuture<Boolean> delayed = new CompletableFuture<>();
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

    @Test
    void aCommandThatIsStoppedWhileItIsPreparedIsNotStarted() {
        CommandHandler handler =
                new CommandHandler(
                        TOO_LONG,
                        jobs -> {
                            delayUntilStopped();
                            return jobs.getFirst();
                        },
                        _ -> {});

        assertThat(stop(handler.start(JOBS, null))).isEqualTo(Execution.STOPPED);
        assertThat(handler.start(JOBS, null).outcome().join())
                .isInstanceOf(Outcome.Ambiguous.class);
    }

    @Test
    void workThatIsStoppedBeforeItsThreadRunsDoesNotBegin() {
        ThreadFactory late =
                task ->
                        new Thread(() -> {
                            delayUntilStopped();
                            task.run();
                        });

        assertThat(stop(Execution.onThread(late, () -> Outcome.DONE, () -> "")))
                .isEqualTo(Execution.STOPPED);
    }

    private void delayUntilStopped() {
        delayed.complete(true);
        stopped.join();
    }

    private Outcome stop(Execution execution) {
        delayed.join();
        execution.stop().run();
        stopped.complete(true);
        return execution.outcome().join();
    }
}
