package io.rotamq.core.stream.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Receives the result of an asynchronous operation, once. Must not block. */
public interface Callback<T> {
    void done(T result);

    void failed(StreamException problem);

    static <T> Callback<T> of(Consumer<T> onDone, Consumer<StreamException> onFailure) {
        return new Callback<>() {
            @Override
            public void done(T result) {
                onDone.accept(result);
            }

            @Override
            public void failed(StreamException problem) {
                onFailure.accept(problem);
            }
        };
    }

    /** A callback for an earlier step: its result goes to {@code next}, its failure to this one. */
    default <S> Callback<S> after(Consumer<S> next) {
        return of(next, this::failed);
    }

    /**
     * Starts an operation for each item. When all have ended, on whatever threads, {@code then}
     * gets their results in the order of the items, or the first failure.
     */
    static <I, R> void all(
            List<I> items, BiConsumer<I, Callback<R>> operation, Callback<List<R>> then) {
        Map<Integer, R> results = Collections.synchronizedMap(new TreeMap<>());
        AtomicReference<@Nullable StreamException> failure = new AtomicReference<>();
        AtomicInteger open = new AtomicInteger(items.size() + 1);
        Runnable ended =
                () -> {
                    if (open.decrementAndGet() > 0) {
                        return;
                    }
                    StreamException problem = failure.get();
                    if (problem == null) {
                        then.done(List.copyOf(results.values()));
                    } else {
                        then.failed(problem);
                    }
                };
        for (int i = 0; i < items.size(); i++) {
            int index = i;
            operation.accept(
                    items.get(i),
                    of(
                            result -> {
                                results.put(index, result);
                                ended.run();
                            },
                            problem -> {
                                failure.compareAndSet(null, problem);
                                ended.run();
                            }));
        }
        ended.run();
    }
}
