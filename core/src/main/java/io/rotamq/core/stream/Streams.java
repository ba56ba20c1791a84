package io.rotamq.core.stream;

import io.rotamq.core.index.TopicTrie;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Logs;
import io.rotamq.core.port.Store;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.log.RecordCache;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The streams of a node and every operation on them. Any thread: changes are ordered by this
 * object's monitor, and the publish path reads only an index that is replaced as a whole. A request
 * that is refused at once throws; otherwise its callback is called, on some other thread.
 */
public final class Streams {
    private static final long MAX_POSTED_BYTES = 4 << 20;

    private final StreamHost host;
    private final long seed;
    private final Map<Long, Stream> running = new LinkedHashMap<>();
    private final List<RecordCache> caches = new ArrayList<>();

    /** By shard, the bytes of the records in its mailbox; filled before {@link #index} is set. */
    private final List<AtomicLong> postedBytes = new ArrayList<>();

    private @Nullable Storage storage;
    private volatile @Nullable String disabled = "streams need storage.enabled: true";
    private volatile Catalog catalog = new Catalog(List.of());
    private volatile @Nullable TopicTrie<Stream> index;
    private long lastId;
    private int nextShard;

    private record Storage(Store store, Logs logs) {}

    /** Derives the wanted catalog from the current one. */
    @FunctionalInterface
    public interface Change {
        Catalog apply(Catalog current) throws StreamException;
    }

    /** One asynchronous part of a change. */
    private interface Step {
        void start(Callback<List<Long>> then);
    }

    public Streams(StreamHost host, long seed) {
        this.host = host;
        this.seed = seed;
    }

    /** In place of {@link #open}: every declaration is refused with this reason. */
    public void disable(String reason) {
        disabled = reason;
    }

    /** What a store holds of streams. */
    public static List<CatalogRecord> stored(Store store) {
        List<CatalogRecord> records = new ArrayList<>();
        store.forEach(
                Store.Kind.META,
                (key, value) -> CatalogRecord.read(key, value).ifPresent(records::add));
        return records;
    }

    /**
     * Starts the stored streams. Call it before the shards work, so that wills published by the
     * recovery are captured, and make no change before the callback.
     *
     * @param cacheBytes for cached records, over all shards
     */
    public synchronized void open(Store store, Logs logs, long cacheBytes, Callback<Catalog> then) {
        storage = new Storage(store, logs);
        disabled = null;
        for (int i = 0; i < host.shards(); i++) {
            caches.add(new RecordCache(cacheBytes / host.shards()));
            postedBytes.add(new AtomicLong());
        }
        List<StreamDefinition> live = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        for (CatalogRecord record : stored(store)) {
            StreamDefinition definition = record.stream();
            lastId =
                    Math.max(
                            lastId,
                            definition.subscriptions().stream()
                                    .mapToLong(SubscriptionDefinition::id)
                                    .reduce(definition.id(), Math::max));
            Stream stream = create(definition);
            steps.add(stream::open);
            if (record.deleted()) {
                steps.add(done -> purge(stream, definition, done));
                continue;
            }
            live.add(definition);
            running.put(definition.id(), stream);
            definition
                    .subscriptions()
                    .forEach(each -> steps.add(done -> stream.subscribe(each, false, done)));
        }
        install(new Catalog(live));
        Callback.all(steps, Step::start, then.after(_ -> then.done(catalog)));
    }

    /** Whether other shards should stop reading until this one has taken their records. */
    public boolean isCongested(int shard) {
        return index != null && postedBytes.get(shard).get() > MAX_POSTED_BYTES;
    }

    public Catalog catalog() {
        return catalog;
    }

    /**
     * Creates, updates and deletes streams and subscriptions, all or none. The callback follows the
     * commit.
     */
    public synchronized void change(Change change, Callback<Catalog> then) throws StreamException {
        checkEnabled();
        Catalog before = catalog;
        Catalog after = change.apply(before).resolve(before, this::nextId);
        List<StreamDefinition> changed =
                after.streams().stream()
                        .filter(each -> before.find(each.name()).filter(each::equals).isEmpty())
                        .toList();
        List<StreamDefinition> deleted =
                before.streams().stream()
                        .filter(each -> after.find(each.name()).isEmpty())
                        .toList();
        Map<Long, Stream> created = prepare(changed, before);

        Batch batch = new Batch();
        List<Step> steps = new ArrayList<>();
        steps.add(done -> write(batch, done));
        created.values().forEach(stream -> steps.add(stream::open));
        running.putAll(created);
        // Groups get live messages again before capturing ends, and the reverse.
        for (StreamDefinition old : before.streams()) {
            Stream stream = stream(old);
            missing(old, after).forEach(each -> steps.add(done -> stream.unsubscribe(each, done)));
        }
        steps.add(
                done -> {
                    install(after);
                    done.done(List.of());
                });
        for (StreamDefinition next : changed) {
            new CatalogRecord(next, false).put(batch);
            missing(next, before)
                    .forEach(each -> steps.add(done -> stream(next).subscribe(each, true, done)));
            steps.add(done -> stream(next).update(next, done));
        }
        for (StreamDefinition old : deleted) {
            new CatalogRecord(old, true).put(batch);
            steps.add(done -> purge(Objects.requireNonNull(running.remove(old.id())), old, done));
        }
        Callback.all(steps, Step::start, then.after(_ -> then.done(after)));
    }

    /** Does all that can refuse a change, before anything is changed; returns the new streams. */
    private Map<Long, Stream> prepare(List<StreamDefinition> changed, Catalog before)
            throws StreamException {
        Store.State state = storage().store().state();
        if (state instanceof Store.State.Failed(String reason)) {
            throw StreamException.unavailable(reason);
        }
        Map<Long, Stream> created = new LinkedHashMap<>();
        for (StreamDefinition next : changed) {
            Stream stream = running.get(next.id());
            if (stream == null && state instanceof Store.State.NearlyFull) {
                throw StreamException.unavailable(
                        "the disk is nearly full: stream " + next.name() + " is not created");
            }
            if (stream == null) {
                stream = create(next);
                created.put(next.id(), stream);
            }
            for (SubscriptionDefinition added : missing(next, before)) {
                checkRange(stream.partitions(null), added.start());
            }
        }
        return created;
    }

    /** The subscriptions of a stream that it does not have in another catalog. */
    private static List<SubscriptionDefinition> missing(StreamDefinition stream, Catalog other) {
        Set<Long> ids = new HashSet<>();
        other.find(stream.name())
                .ifPresent(same -> same.subscriptions().forEach(each -> ids.add(each.id())));
        return stream.subscriptions().stream().filter(each -> !ids.contains(each.id())).toList();
    }

    /** Moves a subscription in one partition, or in all; the result is its position in each. */
    public synchronized void seek(
            String name,
            SubscriptionFilter group,
            @Nullable Integer partition,
            Position position,
            Callback<List<Long>> then)
            throws StreamException {
        Stream stream = stream(catalog.get(name));
        List<Partition> chosen = stream.partitions(partition);
        checkRange(chosen, position);
        stream.seek(subscription(name, group), chosen, position, then);
    }

    /**
     * Reads stored messages without consuming them: up to {@code max}, and none only at the end.
     */
    public synchronized void read(
            String name, int partition, Position from, int max, Callback<List<StreamRecord>> then)
            throws StreamException {
        Stream stream = stream(catalog.get(name));
        stream.read(stream.partitions(partition).getFirst(), from, max, then);
    }

    /** Sends dead letters back to their subscription, examining up to {@code limit} of them. */
    public synchronized void redrive(
            String name, SubscriptionFilter group, int limit, Callback<Redrive.Result> then)
            throws StreamException {
        SubscriptionDefinition subscription = subscription(name, group);
        TopicName topic = subscription.policy().deadLetterTopic();
        if (topic == null) {
            throw StreamException.conflict(group + " has no dead-letter-topic");
        }
        Stream origin = stream(catalog.get(name));
        Stream letters = stream(catalog.capturing(topic).orElseThrow());
        List<Partition> partitions = letters.partitions(null);
        letters.submit(
                done ->
                        new Redrive(origin, subscription, letters.shard(), partitions, limit, done)
                                .nextPartition(),
                then);
    }

    public synchronized void status(String name, Callback<StreamStatus> then)
            throws StreamException {
        stream(catalog.get(name)).status(then);
    }

    /** The status of every stream, by name. */
    public synchronized void status(Callback<List<StreamStatus>> then) {
        Callback.all(catalog.streams(), (each, done) -> stream(each).status(done), then);
    }

    /**
     * First step of an orderly stop: posts to each stream that it saves its cursors and stops
     * delivering.
     */
    public synchronized void stop() {
        running.values().forEach(Stream::stop);
    }

    private void checkEnabled() throws StreamException {
        String reason = disabled;
        if (reason != null) {
            throw StreamException.conflict(reason);
        }
    }

    StreamHost host() {
        return host;
    }

    /** Null without streams. */
    @Nullable TopicTrie<Stream> index() {
        return index;
    }

    private void install(Catalog next) {
        TopicTrie<Stream> topics = new TopicTrie<>(seed);
        next.streams()
                .forEach(
                        each ->
                                each.topics()
                                        .forEach(
                                                filter ->
                                                        topics.update(filter, _ -> stream(each))));
        index = topics.size() == 0 ? null : topics;
        catalog = next;
    }

    private Stream create(StreamDefinition definition) {
        int shard = nextShard++ % host.shards();
        return new Stream(
                definition,
                storage().logs(),
                host,
                shard,
                caches.get(shard),
                postedBytes.get(shard));
    }

    private void purge(Stream stream, StreamDefinition definition, Callback<List<Long>> then) {
        stream.delete(then.after(_ -> write(CatalogRecord.erase(definition), then)));
    }

    /** Essential, so that retention can be tightened and streams deleted on a nearly full disk. */
    private void write(Batch batch, Callback<List<Long>> then) {
        storage()
                .store()
                .write(
                        batch.essential(),
                        new Store.Commit() {
                            @Override
                            public void committed() {
                                then.done(List.of());
                            }

                            @Override
                            public void failed(Store.Failure failure) {
                                then.failed(
                                        StreamException.unavailable(
                                                "the change may not survive a restart: "
                                                        + failure.message()));
                            }
                        });
    }

    private static void checkRange(List<Partition> partitions, Position position)
            throws StreamException {
        for (Partition partition : partitions) {
            partition.checkRange(position);
        }
    }

    /** The wall time, so that no identifier of something deleted before a restart returns. */
    private long nextId() {
        lastId = Math.max(lastId + 1, host.loop(0).clock().wallMillis());
        return lastId;
    }

    private SubscriptionDefinition subscription(String name, SubscriptionFilter group)
            throws StreamException {
        return catalog.get(name)
                .subscription(String.valueOf(group.shareName()), group.filter().toString());
    }

    private Stream stream(StreamDefinition definition) {
        return Objects.requireNonNull(running.get(definition.id()));
    }

    private Storage storage() {
        return Objects.requireNonNull(storage);
    }
}
