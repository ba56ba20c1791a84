package io.rotamq.storage.cold;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Blocking calls of the asynchronous ports. Never for a shard or a thread of the store. */
public final class Blocking {
    private Blocking() {}

    /** The result of a read, with the end of the log. */
    record Page(List<Log.Entry> entries, long end) {}

    public static void write(Store store, Batch batch) throws IOException {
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
        return join(startRead(log, from, max, SegmentWriter.BLOCK_BYTES));
    }

    /** For a later {@link #join}. */
    static CompletableFuture<Page> startRead(Log log, long from, int max, int maxBytes) {
        CompletableFuture<Page> result = new CompletableFuture<>();
        log.read(
                from,
                max,
                maxBytes,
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
        return result;
    }

    /** The first rows of a range. */
    static List<Log.Row> rows(Log log, Log.RowRange range) throws IOException {
        CompletableFuture<List<Log.Row>> result = new CompletableFuture<>();
        log.scanRows(
                range,
                Integer.MAX_VALUE,
                SegmentWriter.BLOCK_BYTES,
                new Log.RowReading() {
                    @Override
                    public void read(List<Log.Row> rows) {
                        result.complete(rows);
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
        return cursor(log, name).map(Log.Cursor::position).orElse(0L);
    }

    /** Becomes the owner of an idle log; returns the epoch. */
    static long takeover(Log log) throws IOException {
        // Epoch 0 is always fenced, and the refusal names the owner.
        long owner = call(answer -> log.takeover(0, new OwnerQuery(answer)));
        call(answer -> log.takeover(owner + 1, answer));
        return owner + 1;
    }

    private record OwnerQuery(Log.Answer answer) implements Log.Answer {
        @Override
        public void done(long end) {
            answer.done(0);
        }

        @Override
        public void refused(Log.Refusal refusal) {
            if (refusal instanceof Log.Refusal.Fenced(long owner)) {
                answer.done(owner);
            } else {
                answer.refused(refusal);
            }
        }
    }

    static Optional<Log.Cursor> cursor(Log log, String name) throws IOException {
        CompletableFuture<Optional<Log.Cursor>> result = new CompletableFuture<>();
        log.cursor(
                name,
                new Log.CursorReading() {
                    @Override
                    public void read(Log.@Nullable Cursor cursor) {
                        result.complete(Optional.ofNullable(cursor));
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

    static <T> T join(CompletableFuture<T> result) throws IOException {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw new IOException(result.exceptionNow().getMessage(), e);
        }
    }
}
