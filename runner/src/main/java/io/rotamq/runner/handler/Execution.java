package io.rotamq.runner.handler;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A job or batch that a handler has started.
 *
 * @param outcome completes on any thread, also after a stop
 * @param stop gives the job up; to be called on the event loop
 * @param errorOutput the end of what it has written about its failures
 * @param progress the latest that it has reported, as compact JSON; null for none
 */
public record Execution(
        CompletableFuture<Outcome> outcome,
        Runnable stop,
        Supplier<String> errorOutput,
        Supplier<@Nullable String> progress) {
    static final Outcome STOPPED = new Outcome.Retry("stopped", null);

    Execution(CompletableFuture<Outcome> outcome, Runnable stop, Supplier<String> errorOutput) {
        this(outcome, stop, errorOutput, () -> null);
    }

    Execution withProgress(Supplier<@Nullable String> latest) {
        return new Execution(outcome, stop, errorOutput, latest);
    }

    /** Runs work that blocks on a thread of its own. A stop interrupts it. */
    public static Execution onThread(
            ThreadFactory threads, Callable<Outcome> work, Supplier<String> errorOutput) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        Runnable task =
                () -> {
                    try {
                        throwIfStopped();
                        outcome.complete(work.call());
                    } catch (InterruptedException e) {
                        outcome.complete(STOPPED);
                    } catch (Exception e) {
                        outcome.completeExceptionally(e);
                    }
                };
        Thread thread = threads.newThread(task);
        thread.start();
        return new Execution(outcome, thread::interrupt, errorOutput);
    }

    /** On that thread: a stopped job must not begin, since another worker may have its key. */
    static void throwIfStopped() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
