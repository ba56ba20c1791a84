package io.rotamq.core.stream.log;

import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.model.Callback;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Runs asynchronous operations on a shard one after another, in the order of submission. */
public final class OperationQueue {
    private final EventLoop loop;
    private final Deque<Runnable> queue = new ArrayDeque<>();

    public OperationQueue(EventLoop loop) {
        this.loop = loop;
    }

    /** Any thread. */
    public <T> void submit(Consumer<Callback<T>> operation, Callback<T> then) {
        Callback<T> ended =
                Callback.of(
                        result -> {
                            loop.execute(this::next);
                            then.done(result);
                        },
                        problem -> {
                            loop.execute(this::next);
                            then.failed(problem);
                        });
        loop.execute(() -> {
            queue.add(() -> operation.accept(ended));
            if (queue.size() == 1) {
                queue.element().run();
            }
        });
    }

    private void next() {
        queue.remove();
        if (!queue.isEmpty()) {
            queue.element().run();
        }
    }
}
