package io.rotamq.tools.bench.load;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.rotamq.tools.bench.report.Latency;
import io.rotamq.tools.client.Connection;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The event loops of a run, as the thread that directs the run uses them. */
final class LoadLoops implements AutoCloseable {
    private static final long POLL_NANOS = 10_000_000;

    private final EventLoopGroup group;
    private final List<LoadLoop> loops;
    private final int concurrency;
    private int turn;

    LoadLoops(ClientSettings settings) {
        group = new MultiThreadIoEventLoopGroup(settings.threads(), NioIoHandler.newFactory());
        loops =
                Stream.generate(() -> new LoadLoop(group.next(), settings))
                        .limit(settings.threads())
                        .toList();
        concurrency = settings.concurrency();
    }

    static void pause() {
        LockSupport.parkNanos(POLL_NANOS);
    }

    LoadLoop next() {
        return loops.get(turn++ % loops.size());
    }

    /** Runs the action on each loop in turn, and waits for it. */
    void visit(Consumer<LoadLoop> action) {
        loops.forEach(
                loop -> loop.executor.submit(() -> action.accept(loop)).syncUninterruptibly());
    }

    Counters totals() {
        Counters totals = new Counters();
        visit(loop -> totals.add(loop.counters));
        return totals;
    }

    /** Merges and resets one histogram of each loop. */
    Histogram take(Function<LoadLoop, Histogram> which) {
        Histogram merged = Latency.histogram();
        visit(loop -> {
            merged.add(which.apply(loop));
            which.apply(loop).reset();
        });
        return merged;
    }

    Set<String> collect(Function<LoadLoop, Set<String>> which) {
        Set<String> texts = new LinkedHashSet<>();
        visit(loop -> texts.addAll(which.apply(loop)));
        return texts;
    }

    /**
     * Applies an asynchronous step to the clients, a limited number at a time. The step is started
     * on the calling thread.
     *
     * @throws IOException the first failure, after which no further step is started
     */
    <C> void forEach(List<C> clients, Function<C, CompletableFuture<?>> step) throws IOException {
        Semaphore slots = new Semaphore(concurrency);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        for (int i = 0; i < clients.size() && failure.get() == null; i++) {
            slots.acquireUninterruptibly();
            step.apply(clients.get(i))
                    .whenComplete((_, cause) -> {
                        failure.compareAndSet(null, cause);
                        slots.release();
                    });
        }
        slots.acquireUninterruptibly(concurrency);
        Throwable cause = failure.get();
        if (cause != null) {
            throw new IOException(Connection.describe(cause), cause);
        }
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
