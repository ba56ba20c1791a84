package io.rotamq.core.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.Node;
import io.rotamq.core.durablegroup.JobSnapshot;
import io.rotamq.core.durablegroup.PartitionJobs;
import io.rotamq.core.durablegroup.parking.ParkingPolicy;
import io.rotamq.core.durablegroup.seek.SeekRequest;
import io.rotamq.core.durablegroup.seek.SeekResult;
import io.rotamq.core.job.failure.JobId;
import io.rotamq.core.job.request.JobFilter;
import io.rotamq.core.job.request.JobReply;
import io.rotamq.core.job.request.JobRequest;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.KeyAffinity;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.port.MemoryStore;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.port.SharingSettings.GroupRules;
import io.rotamq.core.port.Store;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.purge.LetterOrigin;
import io.rotamq.core.stream.purge.PurgeReply;
import io.rotamq.core.stream.purge.PurgeRequest;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A node with streams on fakes. Shards, logs and time advance only when the test says so. */
class StreamWorld {
    static final String STREAM = "orders";
    static final String GROUP = "$share/billing/orders/#";
    private static final int PAGE_BYTES = 256 << 10;

    final List<StreamClient> clients = new ArrayList<>();
    final Map<String, MemoryLog> logs = new TreeMap<>();
    MemoryStore store = new MemoryStore(10);
    Node node;
    long now;

    /** By how much the wall clock is wrong, unknown to the broker. */
    long wallError;

    private long skipped;
    private long skippedTo;
    private final boolean[] awake;
    private final long cacheBytes;
    private final Map<String, Integer> sequences = new HashMap<>();
    @Nullable StreamClient publisher;

    /** The user properties of the next CONNECT packets. */
    List<UserProperty> connectProperties = List.of();

    /** Those that a node starts with; null for the defaults. */
    GroupRules rules;

    /** Set by {@link #limitParking}; null for the defaults. */
    ParkingPolicy.Limits parking;

    /** An operation of {@link Streams}. */
    interface Request<T> {
        void start(Callback<T> then) throws StreamException;
    }

    StreamWorld(int shards, long cacheBytes) {
        this.awake = new boolean[shards];
        this.cacheBytes = cacheBytes;
        this.node = start();
    }

    StreamWorld() {
        this(2, 1 << 20);
    }

    /** For a subclass that starts its own nodes. */
    StreamWorld(int shards) {
        this.awake = new boolean[shards];
        this.cacheBytes = 0;
    }

    final Clock clock() {
        return new Clock() {
            @Override
            public long millis() {
                return now;
            }

            @Override
            public long wallMillis() {
                return wall();
            }

            @Override
            public long skippedSince(long wallMillis) {
                return wallMillis < skippedTo ? skipped : 0;
            }
        };
    }

    private Node start() {
        Node started =
                new Node(
                        settings(awake.length),
                        new Ports(
                                clock(),
                                shard -> awake[shard] = true,
                                authenticator(),
                                Authorizer.ALLOW_ALL,
                                store),
                        1);
        if (rules != null) {
            started.regroup(rules);
        }
        if (parking != null) {
            started.streams().parking().limit(parking);
        }
        started.streams()
                .open(
                        store,
                        name -> logs.computeIfAbsent(name, _ -> new MemoryLog()),
                        cacheBytes,
                        Callback.of(
                                _ -> {},
                                problem -> {
                                    throw new AssertionError(problem);
                                }));
        started.recover(Store.Progress.NONE);
        if (hasPresence()) {
            started.enablePresence(_ -> 1883).start();
        }
        return started;
    }

    /** Called by the constructor. */
    CoreSettings settings(int shards) {
        return CoreSettings.defaults(shards);
    }

    /** Called by the constructor. */
    boolean hasPresence() {
        return false;
    }

    /** Called by the constructor. */
    Authenticator authenticator() {
        return Authenticator.ACCEPT_ALL;
    }

    /** Applies to the running nodes and to later ones. */
    void limitParking(ParkingPolicy.Limits limits) {
        parking = limits;
        node.streams().parking().limit(limits);
    }

    long wall() {
        return 1_700_000_000_000L + now + wallError + skipped;
    }

    /** The clock adopts a jump forward, once. */
    void skip(long millis) {
        skipped = millis;
        skippedTo = wall();
    }

    static TopicFilter filter(String text) {
        return Objects.requireNonNull(TopicFilter.parse(text));
    }

    static SubscriptionFilter group() {
        return new SubscriptionFilter("billing", filter("orders/#"));
    }

    /** Redelivers rejections after 100 ms, and gives up to {@code dead/orders}. */
    static GroupOptions policy(long ackTimeout, int attempts) {
        return GroupOptions.DEFAULTS
                .with(new RetryPolicy(ackTimeout, attempts, 2_000, TopicName.of("dead/orders")))
                .with(GroupOption.ON_REJECT, OnReject.REDELIVER);
    }

    /** Gives a {@code key_shared} group the affinity {@code none} on every second seed. */
    static GroupOptions withAffinity(GroupOptions policy, GroupType type, int seed) {
        boolean none = type == GroupType.KEY_SHARED && Integer.bitCount(seed) % 2 == 1;
        return policy.with(GroupOption.AFFINITY, none ? KeyAffinity.NONE : KeyAffinity.HASH);
    }

    /** Asks for the other affinity without waiting; a cluster may refuse that. */
    void switchAffinity() {
        try {
            node.streams().change(StreamWorld::withOtherAffinity, Callback.of(_ -> {}, _ -> {}));
        } catch (StreamException _) {
            // The next switch may succeed.
        }
    }

    private static Catalog withOtherAffinity(Catalog catalog) throws StreamException {
        StreamDefinition stream = catalog.get(STREAM);
        GroupDefinition old = stream.groups().getFirst();
        KeyAffinity other = old.usesAnyFreeWorker() ? KeyAffinity.HASH : KeyAffinity.NONE;
        return catalog.with(
                stream.with(old.withOptions(old.options().with(GroupOption.AFFINITY, other))));
    }

    static GroupDefinition group(String share, GroupType type, GroupOptions policy) {
        return new GroupDefinition(
                0, share, filter("orders/#"), type, Position.EARLIEST, policy, false);
    }

    /** In a cluster it is spread over three slots, so that a test has leaders on each node. */
    static StreamDefinition stream(int partitions, Retention retention, GroupDefinition... groups) {
        return new StreamDefinition(
                        0,
                        STREAM,
                        List.of(filter("orders/#")),
                        partitions,
                        new RoutingKey.TopicLevel(2),
                        retention,
                        true,
                        List.of(groups),
                        GateOptions.NONE,
                        SlotMap.NONE)
                .with(new SlotMap(Math.min(partitions, 3), List.of()));
    }

    void declare(GroupType type, int partitions) {
        declare(type, partitions, policy(5_000, 5));
    }

    void declare(GroupType type, int partitions, GroupOptions policy) {
        declare(stream(partitions, Retention.FOREVER, group("billing", type, policy)));
    }

    void declare(StreamDefinition stream) {
        change(catalog -> catalog.with(stream));
    }

    void change(Streams.Change change) {
        this.<Catalog>call(then -> node.streams().change(change, then));
    }

    void seek(Position position) {
        this.<List<Long>>call(then -> node.streams().seek(STREAM, group(), null, position, then));
    }

    SeekResult move(SeekRequest request) {
        return call(then -> node.streams().move(STREAM, group(), null, request, then));
    }

    /** Purges a key from one partition in one step. */
    PurgeReply purge(String stream, int partition, String key, LetterOrigin... origins) {
        PurgeRequest request =
                new PurgeRequest(key, List.of(origins), 0, Long.MAX_VALUE, null, false);
        PurgeReply reply = call(then -> node.streams().purge(stream, partition, request, then));
        assertThat(reply.next()).isGreaterThanOrEqualTo(reply.end());
        return reply;
    }

    /** What has become of the job at an offset of the first partition. */
    JobSnapshot.State stateAt(long offset) {
        JobFilter place =
                new JobFilter(
                        null, null, List.of(new JobId(PartitionJobs.ANY_STREAM_ID, 0, offset)));
        JobRequest request =
                new JobRequest(
                        JobRequest.Action.FIND, status().definition().id(), place, List.of(), 0, 1);
        return this.<JobReply>call(then -> node.streams().jobs(STREAM, 0, request, then))
                .jobs()
                .getFirst()
                .state();
    }

    /** Runs an operation to its end; a refusal is thrown as an {@link IllegalStateException}. */
    <T> T call(Request<T> request) {
        List<T> result = new ArrayList<>();
        try {
            request.start(
                    Callback.of(
                            result::add,
                            problem -> {
                                throw new IllegalStateException(problem);
                            }));
        } catch (StreamException e) {
            throw new IllegalStateException(e);
        }
        await(() -> !result.isEmpty());
        return result.getFirst();
    }

    /** A standalone node needs no time for anything. */
    void await(BooleanSupplier condition) {
        settle();
        assertThat(condition.getAsBoolean()).isTrue();
    }

    StreamStatus streamStatus() {
        return call(then -> node.streams().status(STREAM, then));
    }

    GroupStatus status() {
        return streamStatus().groups().getFirst();
    }

    /** All retained records. One read ends once it has a page's bytes. */
    List<StreamRecord> read(String stream, int partition) {
        List<StreamRecord> page = read(stream, partition, Position.EARLIEST);
        List<StreamRecord> all = new ArrayList<>(page);
        while (page.stream().mapToLong(StreamRecord::size).sum() >= PAGE_BYTES) {
            page = read(stream, partition, new Position.Offset(page.getLast().offset() + 1));
            all.addAll(page);
        }
        return all;
    }

    private List<StreamRecord> read(String stream, int partition, Position from) {
        return call(then -> node.streams().read(stream, partition, from, Integer.MAX_VALUE, then));
    }

    List<StreamRecord> deadLetters() {
        return read("orders-dead", 0);
    }

    static String payload(StreamRecord record) {
        return new String(record.payload(), UTF_8);
    }

    StreamClient connect(String id, int window, long expiry) {
        StreamClient client =
                new StreamClient(this, id, Math.floorMod(id.hashCode(), awake.length));
        clients.removeIf(each -> each.isClosed());
        clients.add(client);
        client.connect(window, expiry);
        return client;
    }

    /**
     * A worker that answers only when told to; its SUBSCRIBE has these user properties, names and
     * values in turn.
     */
    StreamClient worker(String id, int window, String... properties) {
        StreamClient client = connect(id, window, 0);
        client.subscribe(GROUP, 1, properties);
        settle();
        return client;
    }

    /** A worker that acknowledges everything. */
    StreamClient worker(String id, String... properties) {
        return worker(id, 32, properties).work();
    }

    /** Publishes {@code key:n} for each key, counting from 0, so many times. */
    void publish(int rounds, String... keys) {
        StreamClient client =
                publisher == null || publisher.isClosed() ? connect("publisher", 1, 0) : publisher;
        publisher = client;
        for (int i = 0; i < rounds * keys.length; i++) {
            String key = keys[i % keys.length];
            client.publish("orders/" + key, next(key), 1, -1);
            if (i % 30 == 29) {
                settle();
            }
        }
        settle();
        assertThat(client.unconfirmed).isEmpty();
    }

    /** The next message of each key, from the client of the last {@link #publish}. */
    void publishWithoutWaiting(String... keys) {
        for (String key : keys) {
            publisher.publish("orders/" + key, next(key), 1, -1);
        }
    }

    /**
     * Lets one shard or disk take a step.
     *
     * @param lagging in a cluster, the node whose first shard does not run
     */
    void step(Random random, String lagging) {
        int lot = random.nextInt(10);
        if (lot < 8) {
            run(random.nextInt(awake.length));
        } else if (lot < 9 || logs.isEmpty()) {
            store.run();
        } else {
            List.copyOf(logs.values()).get(random.nextInt(logs.size())).run();
        }
    }

    String next(String key) {
        return key + ":" + (sequences.merge(key, 1, Integer::sum) - 1);
    }

    static String[] keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> "k" + i).toArray(String[]::new);
    }

    /** Runs a shard only if it was woken, so that a lost wake-up shows. */
    boolean run(int shard) {
        boolean woken = awake[shard];
        awake[shard] = false;
        if (woken) {
            node.shard(shard).run();
        }
        return woken;
    }

    void settle() {
        for (int round = 0; round < 100_000; round++) {
            boolean busy = store.run() > 0;
            for (int i = 0; i < awake.length; i++) {
                busy |= run(i);
            }
            for (MemoryLog log : logs.values()) {
                busy |= log.run() > 0;
            }
            for (StreamClient client : clients) {
                busy |= client.answer();
            }
            if (!busy) {
                return;
            }
        }
        throw new AssertionError("the node does not come to rest");
    }

    void tick(long millis) {
        now += millis;
        for (int i = 0; i < awake.length; i++) {
            node.shard(i).tick();
        }
    }

    void pass(long millis) {
        settle();
        for (long left = millis; left > 0; left -= 50) {
            tick(50);
            settle();
        }
    }

    /** Loses everything that is not committed, and starts again. */
    void crash() {
        clients.forEach(StreamClient::close);
        store = store.crash();
        logs.replaceAll((_, log) -> log.crash());
        now++;
        node = start();
        settle();
    }
}
