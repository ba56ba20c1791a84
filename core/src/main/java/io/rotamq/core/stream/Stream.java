package io.rotamq.core.stream;

import io.rotamq.core.durablegroup.conversion.TargetStream;
import io.rotamq.core.durablegroup.source.BacklogSink;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.core.plaingroup.strategy.RoutingKeys;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.stream.log.AppendListener;
import io.rotamq.core.stream.log.Fingerprint;
import io.rotamq.core.stream.log.PartitionWriter;
import io.rotamq.core.stream.log.PublishAttempt;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.Placement;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The publishers' side of a stream: chooses a message's partition and carries it to the stream's
 * shard. Any shard.
 */
public final class Stream implements TargetStream {
    /** The mailbox's limit on entries is enough to bound smaller records. */
    private static final int MIN_COUNTED_BYTES = 256;

    private final Streams streams;
    private final StreamHost host;
    private final AtomicLong postedBytes;
    private final int shard;
    private final EventLoop loop;
    private final RoutingKeys keys;
    private final List<PartitionWriter> partitions;
    private volatile boolean degraded;

    /** The stream itself, if this is its view during a {@code Cutover} or a group's change. */
    private final @Nullable Stream base;

    /** The groups of a view that get its messages from the stream alone. */
    private final Set<String> bypassed;

    /** The group that skips the records of a view, because it is changing; else 0. */
    private final long leaving;

    private volatile @Nullable Stream view;

    /** Spares the publishes that one stream captures an allocation. */
    private final Stream[] alone = {this};

    private volatile StreamDefinition definition;

    /** Guarded by the monitor. */
    private int cutovers;

    public Stream(
            StreamDefinition definition,
            StreamShard home,
            List<? extends PartitionWriter> partitions) {
        this.definition = definition;
        this.streams = home.streams();
        this.host = home.host();
        this.postedBytes = home.postedBytes();
        this.loop = home.loop();
        this.shard = loop.index();
        this.keys = new RoutingKeys(definition.key());
        this.partitions = List.copyOf(partitions);
        this.base = null;
        this.bypassed = Set.of();
        this.leaving = 0;
    }

    private Stream(
            Stream base, List<PartitionWriter> partitions, Set<String> bypassed, long leaving) {
        this.definition = base.definition;
        this.streams = base.streams;
        this.host = base.host;
        this.postedBytes = base.postedBytes;
        this.loop = base.loop;
        this.shard = base.shard;
        this.keys = base.keys;
        this.partitions = partitions;
        this.base = base;
        this.bypassed = bypassed;
        this.leaving = leaving;
    }

    void declare(StreamDefinition next) {
        definition = next;
    }

    @Override
    public long id() {
        return definition.id();
    }

    Stream[] alone() {
        return alone;
    }

    /** A copy with this stream at its end. */
    Stream[] addTo(Stream[] others) {
        Stream[] all = Arrays.copyOf(others, others.length + 1);
        all[others.length] = this;
        return all;
    }

    /** What a publish must use for all its steps: one read decides where its message goes. */
    Stream current() {
        Stream during = base == null ? view : base.view;
        if (during == null) {
            return this;
        }
        return base == null
                ? during
                : new Stream(base, during.partitions, during.bypassed, leaving);
    }

    /**
     * A view for the index of topics. So the same read tells a publish of a group's new stream, and
     * that the group skips it in this one.
     */
    Stream skippedBy(GroupDefinition group) {
        return new Stream(this, partitions, Set.of(), group.id());
    }

    /** As {@link PartitionWriter#barrier}, for all partitions; null during a cutover. */
    @Nullable BooleanSupplier barrier() {
        List<BooleanSupplier> all = partitions.stream().map(PartitionWriter::barrier).toList();
        return view == null ? () -> all.stream().allMatch(BooleanSupplier::getAsBoolean) : null;
    }

    @Override
    public synchronized List<PartitionWriter> beginCutover(
            Set<String> groups, UnaryOperator<PartitionWriter> wrap) {
        Stream before = current();
        Set<String> all = new HashSet<>(before.bypassed);
        all.addAll(groups);
        cutovers++;
        view = new Stream(this, before.partitions.stream().map(wrap).toList(), all, 0);
        return before.partitions;
    }

    @Override
    public synchronized void endCutover() {
        if (--cutovers == 0) {
            view = null;
        }
    }

    /** The routes of a captured message, without the groups that are becoming durable. */
    public Routes.Match liveRoutes(Routes.Match match) {
        if (base == null) {
            return match;
        }
        Routes.Match live = match;
        for (String group : bypassed) {
            live = live.without(group);
        }
        return live;
    }

    /**
     * Whether the append is known to fail, so that no live subscriber should get a message that its
     * publisher will repeat.
     */
    public boolean refuses(Message message) {
        return (base == null ? degraded : base.degraded)
                && message.qos() > 0
                && writerOf(keys.keyOf(message)).isRefusing();
    }

    /** Brings {@link #refuses} up to date. */
    @Override
    public void checkWriters() {
        degraded = current().partitions.stream().anyMatch(PartitionWriter::isRefusing);
    }

    /**
     * Stores a message, unless the partition has an earlier attempt of this publish.
     *
     * @param live its routes. A group among them that imports its backlog skips the record.
     * @param from the calling shard, on which the listener is called later
     */
    public void append(
            Message message,
            Routes.Match live,
            @Nullable PublishAttempt attempt,
            int from,
            @Nullable AppendListener listener) {
        append(message, message.publish(), -skipping(live), attempt, from, listener);
    }

    /** The group that gets a message with these routes in another way; 0 if none does. */
    private long skipping(Routes.Match live) {
        long skipping = leaving;
        for (Group group : live.groups()) {
            BacklogSink sink = group.sink();
            // An import begins before the definition has its group, so ask the sink.
            if (sink != null && sink.stream() == id()) {
                skipping = sink.groupId();
            }
        }
        return skipping;
    }

    /** The durable groups for which a message that is appended now is a job. */
    public List<SubscriptionFilter> groupsReading(TopicName topic, Routes.Match live) {
        StreamDefinition now = (base == null ? this : base).definition;
        long skipping = skipping(live);
        List<GroupDefinition> readers = new ArrayList<>(now.groups());
        readers.removeIf(each ->
                each.id() == skipping || (each.change() != null && each.change().isSealed()));
        GroupDefinition coming = streams.catalog().reservedStreams().get(now.name());
        if (coming != null) {
            readers.add(coming.changed());
        }
        return readers.stream()
                .filter(each -> each.filter().matches(topic))
                .map(GroupDefinition::group)
                .distinct()
                .toList();
    }

    public int partitionOf(Message message) {
        return partitionOf(keys.keyOf(message), partitions.size());
    }

    @Override
    public void appendFor(
            long groupId, Message message, long now, int from, AppendListener listener) {
        Publish original = message.publish();
        Publish publish =
                new Publish(
                        original.topic(),
                        original.payload(),
                        original.qos(),
                        original.retain(),
                        false,
                        0,
                        message.remainingExpiry(now),
                        original.properties());
        append(message, publish, groupId, null, from, listener);
    }

    private void append(
            Message message,
            Publish publish,
            long target,
            @Nullable PublishAttempt attempt,
            int from,
            @Nullable AppendListener listener) {
        String key = keys.keyOf(message);
        byte[] record = StreamRecord.encode(publish, message.publisher().clientId(), key, target);
        // A copy for one group passes the gate anyway, and is no new dead letter.
        if (target <= 0 && message.publisher().isExempt()) {
            StreamRecord.exempt(record);
        }
        if (attempt != null) {
            record = attempt.tag(record, fingerprint(publish, -target));
        }
        append(key, record, from, listener);
    }

    /**
     * Covers the groups that read the stream from some point on. One that has become durable since
     * the first attempt does not read that, and a crash may have taken its live copy.
     */
    private Fingerprint fingerprint(Publish publish, long skippedBy) {
        boolean joining = !bypassed.isEmpty() && !bypassed.stream().allMatch(this::isDeclared);
        long newest = 0;
        List<Long> readers = new ArrayList<>();
        for (GroupDefinition group : (base == null ? this : base).definition.groups()) {
            if (!(group.start() instanceof Position.Earliest)) {
                newest = Math.max(newest, group.id());
            }
            if (publish.dup() && group.id() != skippedBy) {
                readers.add(group.id());
            }
        }
        int payload = Arrays.hashCode(publish.payload());
        return new Fingerprint(
                Objects.hash(publish.topic().toString(), payload, newest, joining),
                skippedBy,
                readers);
    }

    /** A cutover begins just before the catalog has its group. */
    private boolean isDeclared(String group) {
        return streams.catalog().streams().stream()
                .flatMap(each -> each.groups().stream())
                .anyMatch(each -> each.group().toString().equals(group));
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    /** Stores an encoded record in the partition of its key. */
    public void append(String key, byte[] record, int from, @Nullable AppendListener listener) {
        PartitionWriter partition = writerOf(key);
        if (from == shard) {
            partition.append(record, listener);
            return;
        }
        AppendListener back = listener == null ? null : new OnShard(host.loop(from), listener);
        if (record.length < MIN_COUNTED_BYTES) {
            loop.execute(() -> partition.append(record, back));
            return;
        }
        postedBytes.addAndGet(record.length);
        loop.execute(() -> {
            postedBytes.addAndGet(-record.length);
            partition.append(record, back);
        });
    }

    private record OnShard(EventLoop loop, AppendListener listener) implements AppendListener {
        @Override
        public void appended(boolean stored) {
            loop.execute(() -> listener.appended(stored));
        }

        @Override
        public void refused() {
            loop.execute(listener::refused);
        }

        @Override
        public @Nullable Consumer<Placement> onPlaced() {
            return listener.onPlaced();
        }
    }

    public static int partitionOf(String key, int partitions) {
        return partitions == 1 ? 0 : Math.floorMod(Rendezvous.hash(key), partitions);
    }

    private PartitionWriter writerOf(String key) {
        return partitions.get(partitionOf(key, partitions.size()));
    }
}
