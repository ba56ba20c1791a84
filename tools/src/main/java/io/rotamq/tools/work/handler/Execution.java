package io.rotamq.tools.work.handler;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * A job that a handler has started.
 *
 * @param outcome completes on any thread, also after a stop
 * @param stop gives the job up; to be called on the event loop
 */
public record Execution(CompletableFuture<Outcome> outcome, Runnable stop) {
    static final Outcome STOPPED = new Outcome.Retry("stopped", null);

    /** Runs work that blocks on a thread of its own. A stop interrupts it. */
    static Execution onThread(Callable<Outcome> work) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        Runnable task =
                () -> {
                    try {
                        outcome.complete(work.call());
                    } catch (InterruptedException e) {
                        outcome.complete(STOPPED);
                    } catch (Exception e) {
                        outcome.completeExceptionally(e);
                    }
                };
        return new Execution(outcome, Thread.ofVirtual().name("job").start(task)::interrupt);
    }
}
