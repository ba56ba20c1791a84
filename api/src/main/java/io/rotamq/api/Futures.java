package io.rotamq.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Bounded waits for a shard's answer. */
public final class Futures {
    private static final int TIMEOUT_SECONDS = 5;

    private Futures() {}

    /** Starts an operation that takes a callback, and waits for its result. */
    public static <T> T call(Consumer<Consumer<T>> operation) throws ApiException {
        CompletableFuture<T> result = new CompletableFuture<>();
        operation.accept(result::complete);
        return await(result);
    }

    public static <T> T await(CompletableFuture<T> result) throws ApiException {
        try {
            return result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw ApiException.unavailable(
                    "the broker did not answer within "
                            + TIMEOUT_SECONDS
                            + " s; a change may still take effect");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiException.unavailable("the broker is stopping");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ApiException refusal) {
                throw refusal;
            }
            throw new IllegalStateException(e);
        }
    }
}
