package io.rotamq.core.stream.dispatch;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.retry.DeadLetterSink;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.model.SubscriptionStatus;
import io.rotamq.core.stream.model.SubscriptionType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;

/**
 * One durable subscription: a dispatcher for each partition, served in turn. Owned by the stream's
 * shard, which starts {@link #open}, {@link #seek} and {@link #delete} one at a time.
 */
public final class DurableSubscription {
    /** Dispatcher turns before the shard gets to do other work. */
    private static final int MAX_TURNS = 64;

    private final SubscriptionContext context;
    private final List<Partition> partitions;
    private final ConsumerGroup group;
    private final InFlight deliveries;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** By partition; empty until it is open. */
    private final List<PartitionDispatcher> dispatchers = new ArrayList<>();

    private final Deque<PartitionDispatcher> turns = new ArrayDeque<>();
    private int firstTurn;
    private boolean awaitsBacklog;
    private boolean closed;

    public DurableSubscription(
            StreamDefinition stream,
            SubscriptionDefinition definition,
            List<Partition> partitions,
            ConsumerGroup group,
            EventLoop loop,
            DeadLetterSink sink) {
        this.context = new SubscriptionContext(stream, definition, loop, this::wake);
        this.partitions = partitions;
        this.group = group;
        this.deliveries = new InFlight(context, new DeadLetters(context, sink));
    }

    /**
     * Loads the cursors and begins to deliver. If that fails it reports so and keeps trying.
     *
     * @param start by partition, for those without a cursor
     */
    public void open(IntFunction<Position> start, Callback<List<Long>> then) {
        Callback.<Partition, Cursor>all(
                partitions,
                (partition, loaded) ->
                        loadCursor(partition, start.apply(partition.index()), loaded),
                Callback.of(
                        cursors -> {
                            for (int i = 0; i < cursors.size() && !closed; i++) {
                                dispatchers.add(
                                        dispatcher(
                                                new PartitionReader(
                                                        context,
                                                        partitions.get(i),
                                                        cursors.get(i))));
                            }
                            group.onChange(context.wake);
                            save(then);
                        },
                        problem -> {
                            if (!closed) {
                                context.after(
                                        PartitionReader.RETRY_MILLIS,
                                        () ->
                                                open(
                                                        start,
                                                        Callback.of(
                                                                _ -> {}, context::storageFailed)));
                            }
                            then.failed(problem);
                        }));
    }

    private void loadCursor(Partition partition, Position start, Callback<Cursor> then) {
        partition
                .log()
                .cursor(
                        PartitionReader.cursorName(context.definition()),
                        then.after(
                                saved ->
                                        saved.ifPresentOrElse(
                                                cursor -> then.done(Cursor.decode(cursor)),
                                                () ->
                                                        partition.resolve(
                                                                start,
                                                                then.after(
                                                                        offset ->
                                                                                then.done(
                                                                                        new Cursor(
                                                                                                offset)))))));
    }

    private PartitionDispatcher dispatcher(PartitionReader reader) {
        Runnable fetched =
                () -> {
                    firstTurn = reader.partition.index();
                    dispatch();
                };
        PartitionDispatcher dispatcher =
                context.definition().type() == SubscriptionType.KEY_SHARED
                        ? new KeyDispatcher(context, reader, deliveries, fetched)
                        : new OffsetDispatcher(context, reader, deliveries, fetched);
        reader.followTrim();
        dispatcher.rebalance();
        wake();
        return dispatcher;
    }

    /** A change of type delivers what is in flight again. */
    public void update(SubscriptionDefinition definition) {
        boolean retyped = definition.type() != context.definition().type();
        context.define(definition);
        if (retyped) {
            dispatchers.replaceAll(
                    old -> {
                        old.close();
                        old.reader.cursor.rewind();
                        return dispatcher(old.reader);
                    });
        }
        dispatchers.forEach(PartitionDispatcher::rebalance);
        wake();
    }

    /**
     * Moves the cursors of some partitions; the result is the saved position in every partition.
     */
    public void seek(List<Partition> chosen, Position position, Callback<List<Long>> then) {
        Callback.<Partition, Long>all(
                chosen,
                (partition, resolved) -> partition.resolve(position, resolved),
                then.after(
                        offsets -> {
                            if (dispatchers.isEmpty()) {
                                then.failed(
                                        StreamException.unavailable(
                                                "the subscription is not running"));
                                return;
                            }
                            for (int i = 0; i < chosen.size(); i++) {
                                Partition partition = chosen.get(i);
                                PartitionReader reader =
                                        new PartitionReader(
                                                context, partition, new Cursor(offsets.get(i)));
                                dispatchers.set(partition.index(), dispatcher(reader)).close();
                            }
                            save(then);
                        }));
    }

    /** Asks for a round of dispatching; any thread. */
    public void wake() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            context.loop.execute(
                    () -> {
                        scheduled.set(false);
                        dispatch();
                    });
        }
    }

    private void dispatch() {
        refreshConsumers();
        awaitsBacklog = group.hasBacklog();
        if (dispatchers.isEmpty() || context.definition().paused() || awaitsBacklog) {
            return;
        }
        context.readClocks();
        int count = dispatchers.size();
        for (int i = 0; i < count; i++) {
            turns.add(dispatchers.get((firstTurn + i) % count));
        }
        for (int i = 0; i < MAX_TURNS + count && !turns.isEmpty(); i++) {
            PartitionDispatcher next = turns.remove();
            int before = next.inFlight();
            if (next.dispatch()) {
                turns.add(next);
            }
            // Scarce credit goes to the partitions in rotation.
            if (next.inFlight() > before) {
                firstTurn = next.reader.partition.index() + 1;
            }
        }
        if (!turns.isEmpty()) {
            turns.clear();
            wake();
        }
    }

    private void refreshConsumers() {
        if (context.consumers.update(group.consumers())) {
            dispatchers.forEach(PartitionDispatcher::rebalance);
        }
    }

    /** Applies timeouts and saves changed cursors. */
    public void tick() {
        context.readClocks();
        deliveries.expire();
        dispatchers.forEach(each -> each.reader.saveIfChanged());
        if (awaitsBacklog) {
            wake();
        }
    }

    /**
     * Keeps the age of the oldest unacknowledged records current between two requests for the
     * status.
     */
    public void refreshAges() {
        dispatchers.forEach(each -> each.reader.oldestAge());
    }

    /** Retention has moved the start of a partition. */
    public void trimmed(Partition partition) {
        if (!dispatchers.isEmpty() && dispatchers.get(partition.index()).reader.followTrim()) {
            dispatchers.get(partition.index()).rebalance();
            wake();
        }
    }

    /** Everything before this offset is durably acknowledged. */
    public long acknowledged(Partition partition) {
        return dispatchers.isEmpty()
                ? 0
                : dispatchers.get(partition.index()).reader.savedPosition();
    }

    /** The first offset that it may read soon; the end if it is not delivering. */
    public long neededFrom(Partition partition) {
        boolean idle =
                dispatchers.isEmpty()
                        || context.consumers.all().isEmpty()
                        || context.definition().paused();
        return idle ? partition.end() : dispatchers.get(partition.index()).reader.cursor.position();
    }

    public SubscriptionStatus status() {
        refreshConsumers();
        return new SubscriptionStatus(
                context.definition(),
                context.consumers.all().stream().map(each -> each.consumer.clientId()).toList(),
                dispatchers.stream().map(PartitionDispatcher::progress).toList(),
                context.counts());
    }

    /** Saves the cursors and stops, so that the disconnects of a shutdown count as no attempts. */
    public void stop() {
        save(Callback.of(_ -> {}, context::storageFailed));
        close();
    }

    public void delete(Callback<List<Long>> then) {
        close();
        String name = PartitionReader.cursorName(context.definition());
        Callback.all(
                partitions,
                (partition, deleted) -> partition.log().deleteCursor(name, deleted),
                then);
    }

    /** Stops without saving. */
    public void close() {
        closed = true;
        dispatchers.forEach(PartitionDispatcher::close);
        dispatchers.clear();
    }

    private void save(Callback<List<Long>> then) {
        Callback.all(dispatchers, (each, saved) -> each.reader.save(saved), then);
    }
}
