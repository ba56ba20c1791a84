package io.rotamq.storage.cold;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Blocking calls of the asynchronous ports. Never for a shard or a thread of the store. */
final class Blocking {
    private Blocking() {}

    /** The result of a read, with the end of the log. */
    record Page(List<Log.Entry> entries, long end) {}

    static void write(Store store, Batch batch) throws IOException {
        CompletableFuture<Batch> result = new CompletableFuture<>();
        store.write(
                batch,
                new Store.Commit() {
                    @Override
                    public void committed() {
                        result.complete(batch);
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        fail(result, failure.message());
                    }
                });
        join(result);
    }

    static Page read(Log log, long from, int max) throws IOException {
        CompletableFuture<Page> result = new CompletableFuture<>();
        log.read(
                from,
                max,
                SegmentWriter.BLOCK_BYTES,
                new Log.Reading() {
                    @Override
                    public void read(List<Log.Entry> entries, long end) {
                        result.complete(new Page(entries, end));
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        fail(result, failure.message());
                    }
                });
        return join(result);
    }

    /** The position of a cursor; 0 if it was never saved. */
    static long position(Log log, String name) throws IOException {
        CompletableFuture<Long> result = new CompletableFuture<>();
        log.cursor(
                name,
                new Log.CursorReading() {
                    @Override
                    public void read(Log.@Nullable Cursor cursor) {
                        result.complete(cursor == null ? 0 : cursor.position());
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        fail(result, failure.message());
                    }
                });
        return join(result);
    }

    static long call(Consumer<Log.Answer> request) throws IOException {
        CompletableFuture<Long> result = new CompletableFuture<>();
        request.accept(
                new Log.Answer() {
                    @Override
                    public void done(long offset) {
                        result.complete(offset);
                    }

                    @Override
                    public void refused(Log.Refusal refusal) {
                        fail(
                                result,
                                switch (refusal) {
                                    case Log.Refusal.Fenced _ -> "the log has another owner";
                                    case Log.Refusal.Failed(Store.Failure failure) ->
                                            failure.message();
                                });
                    }
                });
        return join(result);
    }

    private static void fail(CompletableFuture<?> result, String message) {
        result.completeExceptionally(new IOException(message));
    }

    private static <T> T join(CompletableFuture<T> result) throws IOException {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw new IOException(result.exceptionNow().getMessage(), e);
        }
    }
}
