package io.rotamq.core.stream;

import io.rotamq.core.durablegroup.DispatchPreview;
import io.rotamq.core.durablegroup.change.ChangePlan;
import io.rotamq.core.durablegroup.change.OtherEdits;
import io.rotamq.core.durablegroup.change.RunningChanges;
import io.rotamq.core.durablegroup.conversion.BacklogImports;
import io.rotamq.core.durablegroup.memory.DispatchBudget;
import io.rotamq.core.durablegroup.parking.ParkingPolicy;
import io.rotamq.core.durablegroup.seek.SeekRequest;
import io.rotamq.core.durablegroup.seek.SeekResult;
import io.rotamq.core.job.deadletter.queue.DeadLetterReply;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest;
import io.rotamq.core.job.request.JobReply;
import io.rotamq.core.job.request.JobRequest;
import io.rotamq.core.port.Logs;
import io.rotamq.core.port.Store;
import io.rotamq.core.publish.index.TopicTrie;
import io.rotamq.core.stream.gate.GapRequest;
import io.rotamq.core.stream.gate.GateBudget;
import io.rotamq.core.stream.gate.WaitingKey;
import io.rotamq.core.stream.log.RecordCache;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.SlotStatus;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.purge.PurgeReply;
import io.rotamq.core.stream.purge.PurgeRequest;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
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
    private final BacklogImports imports;
    private final PausedWorkers pausedWorkers = new PausedWorkers();
    private final RunningChanges changes;
    private final DelayedStore delayed = new DelayedStore(this);
    private final ParkingPolicy parking = new ParkingPolicy();

    /** Filled before {@link #index} is set. */
    private final List<StreamShard> shards = new ArrayList<>();

    private volatile @Nullable StreamBackend backend;
    private volatile Catalog catalog = new Catalog(List.of());
    private volatile @Nullable TopicTrie<Stream[]> index;

    private volatile Map<Long, Stream> running = Map.of();

    private volatile long deadLetterBytes;
    private @Nullable GateBudget gateBudget;
    private int nextShard;

    /** Derives the wanted catalog from the current one. */
    @FunctionalInterface
    public interface Change {
        Catalog apply(Catalog current) throws StreamException;
    }

    public Streams(StreamHost host, long seed) {
        this.host = host;
        this.seed = seed;
        this.imports = new BacklogImports(host, (change, then) -> change(change::apply, then));
        this.changes = new RunningChanges(host, this::takeStep);
    }

    /** A copy whose changes are checked like any other, and go no further. */
    public Streams dryRun() {
        Streams copy = new Streams(host, seed);
        copy.catalog = catalog;
        copy.backend = backend == null ? null : new DryRunBackend(copy, this);
        return copy;
    }

    /** The room for undecided letters in the default store; 0 until that is enabled. */
    public long deadLetterBytes() {
        return deadLetterBytes;
    }

    public void deadLetterBytes(long bytes) {
        deadLetterBytes = bytes;
    }

    public boolean isDryRun() {
        return backend instanceof DryRunBackend;
    }

    /** For a dry run, which captures nothing. */
    void adopt(Catalog next) {
        catalog = next;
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
        StandaloneStreams standalone = new StandaloneStreams(this, store, logs);
        open(standalone, cacheBytes);
        standalone.open(then);
    }

    /** Hands all operations to a backend, which then {@linkplain #install installs} its streams. */
    public synchronized void open(StreamBackend chosen, long cacheBytes) {
        for (int i = 0; i < host.shards(); i++) {
            shards.add(
                    new StreamShard(
                            this,
                            host.loop(i),
                            new RecordCache(cacheBytes / host.shards()),
                            new AtomicLong()));
        }
        long memory = host.loop(0).settings().limits().memory();
        gateBudget = new GateBudget(memory);
        parking.budget(DispatchBudget.of(memory));
        backend = chosen;
    }

    /** The shard for a new stream. */
    public synchronized StreamShard nextShard() {
        return shards.get(nextShard++ % shards.size());
    }

    /** Whether all shards should stop reading until this one has taken their records. */
    public boolean isCongested(int shard) {
        return index != null && shards.get(shard).postedBytes().get() > MAX_POSTED_BYTES;
    }

    /** Secret, and different in each process. */
    long seed() {
        return seed;
    }

    public ParkingPolicy parking() {
        return parking;
    }

    public Catalog catalog() {
        return catalog;
    }

    /** Whether it is a durable group's filter, or one that such a group changes to or from. */
    public boolean isDurable(SubscriptionFilter filter) {
        Catalog now = catalog;
        return filter.isShared()
                && (now.serving(filter).isPresent() || now.reserving(filter).isPresent());
    }

    /**
     * Creates, updates and deletes streams and groups, all or none. The callback follows the
     * commit.
     */
    public synchronized void change(Change change, Callback<Catalog> then) throws StreamException {
        if (backend == null) {
            throw StreamException.conflict("streams need storage.enabled: true");
        }
        long now = wallMillis();
        backend()
                .change(
                        current ->
                                OtherEdits.carry(
                                        imports.mark(
                                                change.apply(current).withStartsAt(now, current),
                                                current),
                                        current),
                        then);
    }

    /** The steps of a group's change are the edits that {@link #change} would undo or refuse. */
    private synchronized void takeStep(RunningChanges.Step step, Callback<Catalog> then)
            throws StreamException {
        backend().change(step::apply, then);
    }

    /** Moves a group in one partition, or in all; the result is its position in each. */
    public synchronized void seek(
            String name,
            SubscriptionFilter group,
            @Nullable Integer partition,
            Position position,
            Callback<List<Long>> then)
            throws StreamException {
        StreamDefinition stream = catalog.get(name);
        long id = group(name, group).id();
        Callback<StreamStatus> positions = then.after(status -> then.done(positions(status, id)));
        move(
                name,
                group,
                partition,
                SeekRequest.seek(position),
                then.after(_ -> status(stream, positions)));
    }

    private synchronized void status(StreamDefinition stream, Callback<StreamStatus> then) {
        if (running.containsKey(stream.id())) {
            backend().status(stream, then);
        } else {
            then.failed(StreamException.notFound("the stream has been deleted"));
        }
    }

    private static List<Long> positions(StreamStatus status, long groupId) {
        return status.groups().stream()
                .filter(each -> each.definition().id() == groupId)
                .flatMap(each -> each.partitions().stream())
                .map(GroupStatus.Progress::position)
                .toList();
    }

    /** Seeks or replays in one partition, or in all. */
    public synchronized void move(
            String name,
            SubscriptionFilter group,
            @Nullable Integer partition,
            SeekRequest request,
            Callback<SeekResult> then)
            throws StreamException {
        StreamDefinition stream = catalog.get(name);
        if (request.replay()) {
            ChangePlan.checkReplay(group(name, group));
        }
        Position position = Position.forCursor(request.position(), wallMillis());
        backend()
                .seek(
                        stream,
                        group(name, group),
                        stream.select(partition),
                        new SeekRequest(position, request.replay(), request.dryRun()),
                        then);
    }

    /** Takes one step of a purge in one partition, at its leader. */
    public synchronized void purge(
            String name, int partition, PurgeRequest request, Callback<PurgeReply> then)
            throws StreamException {
        StreamDefinition stream = catalog.get(name);
        backend().purge(stream, stream.select(partition).getFirst(), request, then);
    }

    /**
     * Reads stored messages without consuming them: up to {@code max}, and none only at the end.
     */
    public synchronized void read(
            String name, int partition, Position from, int max, Callback<List<StreamRecord>> then)
            throws StreamException {
        StreamDefinition stream = catalog.get(name);
        backend()
                .read(
                        stream,
                        stream.select(partition).getFirst(),
                        Position.absolute(from, wallMillis()),
                        max,
                        then);
    }

    /** Lists, counts or decides the dead letters in one partition, at its leader. */
    public synchronized void deadLetters(
            String name, int partition, DeadLetterRequest request, Callback<DeadLetterReply> then)
            throws StreamException {
        StreamDefinition stream = catalog.get(name);
        backend().deadLetters(stream, stream.select(partition).getFirst(), request, then);
    }

    /** Lists or releases the waiting keys of one partition, at its leader. */
    public synchronized void gaps(
            String name, int partition, GapRequest request, Callback<List<WaitingKey>> then)
            throws StreamException {
        StreamDefinition stream = catalog.get(name);
        if (stream.gate().sequence() == null) {
            throw StreamException.conflict(
                    "stream %1$s has no option sequence; add it with rotamq streams update %1$s --sequence SOURCE"
                            .formatted(name));
        }
        backend().gaps(stream, stream.select(partition).getFirst(), request, then);
    }

    /** Lists, retries or skips a group's jobs in one partition, at its leader. */
    public synchronized void jobs(
            String name, int partition, JobRequest request, Callback<JobReply> then)
            throws StreamException {
        StreamDefinition stream = catalog.get(name);
        backend().jobs(stream, stream.select(partition).getFirst(), request, then);
    }

    /** The counts of dead letters in this node's partitions of a stream. */
    public synchronized void localDeadLetters(String name, Callback<List<DeadLetterReply>> then)
            throws StreamException {
        StreamDefinition stream = catalog.get(name);
        backend().owned(stream).countDeadLetters(then);
    }

    public synchronized void status(String name, Callback<StreamStatus> then)
            throws StreamException {
        StreamDefinition stream = catalog.get(name);
        backend().status(stream, then);
    }

    /**
     * What each durable group would do with a new record; nothing unless this node leads its
     * partition.
     */
    public synchronized void preview(
            StreamDefinition stream, String key, Consumer<List<DispatchPreview>> then) {
        if (catalog.streams().contains(stream)) {
            backend()
                    .owned(stream)
                    .preview(Stream.partitionOf(key, stream.partitions()), key, then);
        } else {
            then.accept(List.of());
        }
    }

    /** False on a standalone broker. */
    public boolean hasSlots() {
        return backend == null || backend.hasSlots();
    }

    /** Where a stream's partitions are in a cluster; asks no other node. */
    public synchronized SlotStatus slotStatus(String name) {
        return catalog.find(name).map(each -> backend().slotStatus(each)).orElse(SlotStatus.NONE);
    }

    /** The status of every stream, by name. */
    public synchronized void status(Callback<List<StreamStatus>> then) {
        Callback.all(catalog.streams(), (each, done) -> backend().status(each, done), then);
    }

    /** The same for this node's partitions alone, without asking other nodes. */
    public synchronized void localStatus(Callback<List<StreamStatus>> then) {
        Callback.all(catalog.streams(), (each, done) -> backend().localStatus(each, done), then);
    }

    /**
     * First step of an orderly stop: posts to each stream that it saves its cursors and stops
     * delivering.
     */
    public synchronized void stop() {
        delayed.releasing(false);
        if (backend != null) {
            backend().stop();
        }
    }

    public BacklogImports imports() {
        return imports;
    }

    public PausedWorkers pausedWorkers() {
        return pausedWorkers;
    }

    public RunningChanges changes() {
        return changes;
    }

    public DelayedStore delayed() {
        return delayed;
    }

    synchronized GateBudget gateBudget() {
        return Objects.requireNonNull(gateBudget);
    }

    boolean isOpen() {
        return backend != null;
    }

    public StreamHost host() {
        return host;
    }

    /** Where one stream's records go, past any others on the same topics; null if it is deleted. */
    @Nullable Stream capture(StreamDefinition definition) {
        Stream stream = running.get(definition.id());
        return stream == null ? null : stream.current();
    }

    /** Null without streams. */
    @Nullable TopicTrie<Stream[]> index() {
        return index;
    }

    /** Makes a catalog the current one; its streams capture from now on. */
    public synchronized void install(Catalog next, Function<StreamDefinition, Stream> captures) {
        TopicTrie<Stream[]> topics = new TopicTrie<>(seed);
        Map<Long, Stream> byId = new HashMap<>();
        for (StreamDefinition definition : next.streams()) {
            Stream stream = captures.apply(definition);
            stream.declare(definition);
            byId.put(definition.id(), stream);
            Stream entry = definition.leaving().map(stream::skippedBy).orElse(stream);
            for (TopicFilter filter :
                    definition.isRetiring() ? List.<TopicFilter>of() : definition.topics()) {
                topics.update(
                        filter, others -> others == null ? entry.alone() : entry.addTo(others));
            }
        }
        running = byId;
        index = topics.size() == 0 ? null : topics;
        Catalog before = catalog;
        catalog = next;
        next.streams().stream()
                .flatMap(stream -> before.missing(stream).stream())
                .forEach(added -> host.becameDurable(added.group()));
    }

    private GroupDefinition group(String name, SubscriptionFilter group) throws StreamException {
        return catalog.get(name)
                .group(String.valueOf(group.shareName()), group.filter().toString());
    }

    private long wallMillis() {
        return host.loop(0).clock().wallMillis();
    }

    /** Whether every node of the cluster has that feature level; true without a cluster. */
    public boolean allNodesHave(int featureLevel) {
        return backend == null || backend.allNodesHave(featureLevel);
    }

    public boolean hasStreams() {
        return index != null;
    }

    StreamBackend backend() {
        return Objects.requireNonNull(backend);
    }
}
