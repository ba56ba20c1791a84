package io.rotamq.core.stream.delay;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.AppendFilter;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The delayed messages while this node leads their partition. It takes the partition's appends, and
 * lets them, releases, deletions and requests take turns. Owned by the stream's shard.
 */
public final class DelayedQueue implements AppendFilter {
    /** Shorter than a shard's tick, so that none is missed. */
    private static final long TICK_MILLIS = 50;

    private static final long RETRY_MILLIS = 1_000;
    private static final long MAX_COMMIT_BYTES = 1 << 20;
    private static final int RECORD_OVERHEAD = 32;

    private final Partition partition;
    private final EventLoop loop;
    private final Host host;
    private final Turns turns;
    private final Consumer<StreamException> onFailure;
    private final Deque<Pending> pending = new ArrayDeque<>();
    private long pendingBytes;
    private volatile @Nullable Open open;
    private boolean started;
    private boolean resigned;
    private boolean adding;
    private boolean releasing;
    private boolean deleting;
    private long pausedUntil;

    /** What the queue needs from its node. Any thread. */
    public interface Host {
        DelayedSink sink(int shard);

        /** False while the node starts or stops, and may not know all subscribers. */
        boolean isReleasing();

        DelayLimits limits();

        QueueClock.@Nullable Reading latestReading();
    }

    /** Runs asynchronous operations one after another. */
    public interface Turns {
        <T> void submit(Consumer<Callback<T>> operation, Callback<T> then);
    }

    private record Open(DelayedRows rows, Releaser releaser, DelayedOperations operations) {}

    private record Pending(Log.Append append, long bytes, Callback<BitSet> then) {}

    public DelayedQueue(
            Partition partition,
            EventLoop loop,
            Host host,
            Turns turns,
            Consumer<StreamException> onFailure) {
        this.partition = partition;
        this.loop = loop;
        this.host = host;
        this.turns = turns;
        this.onFailure = onFailure;
    }

    /** Releases messages from now until the partition, which must be open, is closed. */
    public void start() {
        if (!started) {
            started = true;
            tick();
        }
    }

    /** Before an orderly change of that partition's leader, so that its releases can finish. */
    public void resign(Partition leaving) {
        if (leaving.equals(partition)) {
            resigned = true;
            Open queue = open;
            if (queue != null) {
                queue.releaser().stop();
            }
        }
    }

    private void tick() {
        if (partition.isClosed()) {
            return;
        }
        loop.schedule(loop.now() + TICK_MILLIS, this::tick);
        if (loop.now() < pausedUntil) {
            return;
        }
        delete();
        if (!releasing && !resigned) {
            releasing = true;
            this.<Boolean>submit(this::release, background(() -> releasing = false));
        }
    }

    private void release(Open queue, Callback<Boolean> then) {
        if (queue.rows().hasDrifted()) {
            queue.rows().commitTime(then.after(_ -> then.done(true)));
        } else if (host.isReleasing() && !resigned) {
            queue.releaser().round(then);
        } else {
            then.done(false);
        }
    }

    private void delete() {
        if (!deleting && open != null && open.releaser().hasDeletable()) {
            deleting = true;
            this.<Long>submit(
                    (queue, done) -> queue.releaser().delete(done),
                    background(() -> deleting = false));
        }
    }

    private <T> Callback<T> background(Runnable ended) {
        return Callback.of(
                _ -> {
                    ended.run();
                    delete();
                },
                problem -> {
                    ended.run();
                    pausedUntil = loop.now() + RETRY_MILLIS;
                    if (!partition.isClosed()) {
                        onFailure.accept(problem);
                    }
                });
    }

    @Override
    public void append(Log.Append append, Callback<BitSet> then) {
        long bytes =
                append.records().stream().mapToLong(each -> each.length + RECORD_OVERHEAD).sum();
        pending.add(new Pending(append, bytes, then));
        pendingBytes += bytes;
        add();
    }

    /** What arrives during one commit shares the next. */
    private void add() {
        if (adding || pending.isEmpty()) {
            return;
        }
        adding = true;
        List<Pending> taken = new ArrayList<>();
        this.<List<BitSet>>submit(
                (queue, done) -> queue.rows().add(take(taken), host.limits(), done),
                Callback.of(
                        refused -> {
                            adding = false;
                            for (int i = 0; i < taken.size(); i++) {
                                taken.get(i).then().done(refused.get(i));
                            }
                            add();
                        },
                        problem -> {
                            adding = false;
                            // No later batch may overtake them.
                            taken.addAll(pending);
                            pending.clear();
                            pendingBytes = 0;
                            taken.forEach(each -> each.then().failed(problem));
                        }));
    }

    private List<Log.Append> take(List<Pending> taken) {
        long limit = pendingBytes - MAX_COMMIT_BYTES;
        while (!pending.isEmpty() && pendingBytes > limit) {
            taken.add(pending.remove());
            pendingBytes -= taken.getLast().bytes();
        }
        return taken.stream().map(Pending::append).toList();
    }

    @Override
    public boolean isIdle() {
        return !adding && pending.isEmpty();
    }

    /** Whether a change of leader now would release a message twice. Any thread. */
    public boolean isReleasing() {
        Open queue = open;
        return queue != null && queue.releaser().hasUndeleted() && !partition.isClosed();
    }

    /** Any thread. */
    public void handle(DelayedRequest request, Callback<DelayedReply> then) {
        submit((queue, done) -> queue.operations().handle(request, done), then);
    }

    private <T> void submit(BiConsumer<Open, Callback<T>> operation, Callback<T> then) {
        turns.submit(done -> open(done.after(queue -> operation.accept(queue, done))), then);
    }

    private void open(Callback<Open> then) {
        if (partition.isClosed()) {
            then.failed(
                    StreamException.unavailable(
                            "the leader of the delayed messages has changed; try again"));
        } else if (open != null) {
            then.done(open);
        } else {
            DelayedRows.open(
                    partition, loop, host.latestReading(), then.after(rows -> opened(rows, then)));
        }
    }

    private void opened(DelayedRows rows, Callback<Open> then) {
        Releaser releaser = new Releaser(rows, host, loop, this::delete);
        open = new Open(rows, releaser, new DelayedOperations(rows, releaser, loop.meter()));
        then.done(open);
    }
}
