package io.rotamq.core.stream;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Logs;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.strategy.Rendezvous;
import io.rotamq.core.strategy.RoutingKeys;
import io.rotamq.core.stream.dispatch.ConsumerGroup;
import io.rotamq.core.stream.dispatch.DurableSubscription;
import io.rotamq.core.stream.log.AppendListener;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.log.RecordCache;
import io.rotamq.core.stream.log.RetentionEnforcer;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A running stream. One shard owns its partitions and subscriptions; the methods that are not
 * private may be called from any thread and post their work there.
 */
public final class Stream {
    /** Bounds the acknowledgements that a crash can forget, and the precision of timeouts. */
    private static final long TICK_MILLIS = 150;

    private static final long RETENTION_MILLIS = 1_000;
    private static final EventType STORAGE_FAILED = EventType.warning("stream_storage_failed");

    /** The mailbox's limit on entries is enough to bound smaller records. */
    private static final int MIN_COUNTED_BYTES = 256;

    private final StreamHost host;
    private final AtomicLong postedBytes;
    private final int shard;
    private final EventLoop loop;
    private final RoutingKeys keys;
    private final LogSubject subject;
    private final OperationQueue operations;
    private final List<Partition> partitions = new ArrayList<>();
    private final RetentionEnforcer retention;
    private final Map<Long, DurableSubscription> subscriptions = new LinkedHashMap<>();

    private StreamDefinition definition;
    private long appended;
    private long nextRetention;
    private boolean stopped;

    Stream(
            StreamDefinition definition,
            Logs logs,
            StreamHost host,
            int shard,
            RecordCache cache,
            AtomicLong postedBytes) {
        this.postedBytes = postedBytes;
        this.definition = definition;
        this.host = host;
        this.shard = shard;
        this.loop = host.loop(shard);
        this.keys = new RoutingKeys(definition.key());
        this.subject = LogSubject.of("stream", definition.name());
        this.operations = new OperationQueue(loop);
        for (int i = 0; i < definition.partitions(); i++) {
            partitions.add(
                    new Partition(i, logs.open(definition.logName(i)), loop, cache, new Events()));
        }
        this.retention = new RetentionEnforcer(partitions, new Events());
    }

    /**
     * Stores a published message.
     *
     * @param from the calling shard, on which the listener is called later
     */
    public void append(Message message, int from, @Nullable AppendListener listener) {
        String key = keys.keyOf(message);
        append(
                key,
                StreamRecord.encode(message.publish(), message.publisher().clientId(), key, 0),
                from,
                listener);
    }

    void append(String key, byte[] record, int from, @Nullable AppendListener listener) {
        Partition partition =
                partitions.get(Math.floorMod(Rendezvous.hash(key), partitions.size()));
        if (from == shard) {
            partition.append(record, listener);
            return;
        }
        AppendListener back =
                listener == null
                        ? null
                        : stored -> host.loop(from).execute(() -> listener.appended(stored));
        if (record.length < MIN_COUNTED_BYTES) {
            loop.execute(() -> partition.append(record, back));
            return;
        }
        postedBytes.addAndGet(record.length);
        loop.execute(
                () -> {
                    postedBytes.addAndGet(-record.length);
                    partition.append(record, back);
                });
    }

    int shard() {
        return shard;
    }

    /** All partitions, or the one with this index. */
    List<Partition> partitions(@Nullable Integer index) throws StreamException {
        if (index == null) {
            return partitions;
        }
        if (index < 0 || index >= partitions.size()) {
            throw StreamException.invalid(
                    "there is no partition "
                            + index
                            + "; allowed: 0 to "
                            + (partitions.size() - 1));
        }
        return List.of(partitions.get(index));
    }

    void open(Callback<List<Long>> then) {
        operations.submit(
                opened ->
                        Callback.<Partition, Long>all(
                                partitions,
                                Partition::open,
                                opened.after(
                                        ends -> {
                                            loop.schedule(loop.now(), this::tick);
                                            opened.done(ends);
                                        })),
                then);
    }

    /**
     * Starts a subscription.
     *
     * @param isNew false if it was found in the store
     */
    void subscribe(SubscriptionDefinition added, boolean isNew, Callback<List<Long>> then) {
        // Read before the group stops getting live messages, so that none falls in between.
        long[] ends = partitions.stream().mapToLong(Partition::end).toArray();
        ConsumerGroup group = GroupBinding.bind(host, added.group(), loop);
        // If a crash came before the first cursor, the identifier is the time of the declaration.
        IntFunction<Position> latest =
                index -> isNew ? new Position.Offset(ends[index]) : new Position.Time(added.id());
        DurableSubscription subscription =
                new DurableSubscription(
                        definition, added, partitions, group, loop, host.deadLetters(shard));
        // Known at once, so that retention waits for it.
        loop.execute(() -> subscriptions.put(added.id(), subscription));
        operations.submit(
                opened ->
                        subscription.open(
                                added.start() instanceof Position.Latest
                                        ? latest
                                        : _ -> added.start(),
                                opened),
                then);
    }

    void unsubscribe(SubscriptionDefinition removed, Callback<List<Long>> then) {
        host.routes().sources().unbind(removed.group().toString());
        operations.submit(
                deleted ->
                        Objects.requireNonNull(subscriptions.remove(removed.id())).delete(deleted),
                then);
    }

    /** Applies the settings of the stream and of its running subscriptions. */
    void update(StreamDefinition next, Callback<List<Long>> then) {
        operations.submit(
                updated -> {
                    definition = next;
                    next.subscriptions().forEach(each -> running(each).update(each));
                    updated.done(List.of());
                },
                then);
    }

    void seek(
            SubscriptionDefinition subscription,
            List<Partition> chosen,
            Position position,
            Callback<List<Long>> then) {
        operations.submit(moved -> running(subscription).seek(chosen, position, moved), then);
    }

    /** Runs an operation on the stream's shard when all earlier ones have ended. */
    <T> void submit(Consumer<Callback<T>> operation, Callback<T> then) {
        operations.submit(operation, then);
    }

    void read(Partition partition, Position from, int max, Callback<List<StreamRecord>> then) {
        loop.execute(
                () ->
                        partition.resolve(
                                from, then.after(offset -> partition.read(offset, max, then))));
    }

    void status(Callback<StreamStatus> then) {
        loop.execute(
                () ->
                        then.done(
                                new StreamStatus(
                                        definition,
                                        appended,
                                        partitions.stream()
                                                .map(
                                                        each ->
                                                                new StreamStatus.PartitionStatus(
                                                                        each.index(),
                                                                        each.start(),
                                                                        each.end(),
                                                                        retention.bytes(each)))
                                                .toList(),
                                        subscriptions.values().stream()
                                                .map(DurableSubscription::status)
                                                .toList())));
    }

    /** Stops delivering; publishes are still stored. */
    void stop() {
        loop.execute(
                () -> {
                    stopped = true;
                    subscriptions.values().forEach(DurableSubscription::stop);
                });
    }

    void delete(Callback<List<Long>> then) {
        operations.submit(
                deleted -> {
                    stopped = true;
                    subscriptions.values().forEach(DurableSubscription::close);
                    partitions.forEach(Partition::close);
                    Callback.all(
                            partitions, (partition, each) -> partition.log().delete(each), deleted);
                },
                then);
    }

    private DurableSubscription running(SubscriptionDefinition subscription) {
        return Objects.requireNonNull(subscriptions.get(subscription.id()));
    }

    private void tick() {
        if (stopped) {
            return;
        }
        long now = loop.now();
        loop.schedule(now + TICK_MILLIS, this::tick);
        subscriptions.values().forEach(DurableSubscription::tick);
        if (now >= nextRetention) {
            nextRetention = now + RETENTION_MILLIS;
            retention.enforce(definition.retention(), loop.clock().wallMillis());
            subscriptions.values().forEach(DurableSubscription::refreshAges);
        }
    }

    private final class Events implements Partition.Listener, RetentionEnforcer.Readers {
        @Override
        public void committed(int records) {
            appended += records;
            subscriptions.values().forEach(DurableSubscription::wake);
        }

        @Override
        public long neededFrom(Partition partition) {
            long needed = partition.end();
            for (DurableSubscription subscription : subscriptions.values()) {
                needed = Math.min(needed, subscription.neededFrom(partition));
            }
            return needed;
        }

        @Override
        public void failed(int unawaited, StreamException problem) {
            if (unawaited > 0) {
                loop.meter().drop(DropReason.STORAGE, unawaited, subject, null);
            }
            failed(problem);
        }

        @Override
        public void failed(StreamException problem) {
            loop.meter().event(STORAGE_FAILED, subject, problem.getMessage());
        }

        /** A stream without subscriptions keeps everything for the first one. */
        @Override
        public long acknowledged(Partition partition) {
            return subscriptions.values().stream()
                    .mapToLong(each -> each.acknowledged(partition))
                    .min()
                    .orElse(0);
        }

        @Override
        public void trimmed(Partition partition) {
            subscriptions.values().forEach(each -> each.trimmed(partition));
        }
    }
}
