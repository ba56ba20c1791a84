package io.rotamq.api;

import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Lets a thread outside the core wait for an operation on streams. */
public final class BlockingCall<T> implements Callback<T> {
    /** Shorter than the command line's patience, so that the reason reaches the operator. */
    private static final long PATIENCE_SECONDS = 25;

    private final CompletableFuture<T> future = new CompletableFuture<>();

    /** Starts an operation. */
    public interface Request<T> {
        void start(Callback<T> then) throws StreamException;
    }

    public static <T> T of(Request<T> request) throws StreamException {
        return start(request).await();
    }

    /** Does not wait, so that several can run at once. */
    public static <T> BlockingCall<T> start(Request<T> request) {
        BlockingCall<T> result = new BlockingCall<>();
        try {
            request.start(result);
        } catch (StreamException e) {
            result.failed(e);
        }
        return result;
    }

    @Override
    public void done(T result) {
        future.complete(result);
    }

    @Override
    public void failed(StreamException problem) {
        future.completeExceptionally(problem);
    }

    public T await() throws StreamException {
        try {
            return future.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw (StreamException) Objects.requireNonNull(e.getCause());
        } catch (TimeoutException e) {
            throw StreamException.unavailable(
                    "storage did not answer within "
                            + PATIENCE_SECONDS
                            + " s; the operation may still complete");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw StreamException.unavailable("interrupted; the operation may still complete");
        }
    }
}
