package io.rotamq.core;

import io.rotamq.core.durable.BacklogRecord;
import io.rotamq.core.durable.DeliveryRecord;
import io.rotamq.core.durable.DeliveryRecord.Stage;
import io.rotamq.core.durable.InboundRecord;
import io.rotamq.core.durable.Keep;
import io.rotamq.core.durable.MessageRecord;
import io.rotamq.core.durable.ReplayRecord;
import io.rotamq.core.durable.RetainedRecord;
import io.rotamq.core.durable.SessionRecord;
import io.rotamq.core.durable.SessionRecord.Custody;
import io.rotamq.core.durable.StartsRecord;
import io.rotamq.core.durable.Stored;
import io.rotamq.core.durable.SubscriptionRecord;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.Store.Progress;
import io.rotamq.core.session.Restoration;
import io.rotamq.core.share.Archive;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.Pending;
import io.rotamq.core.share.StoredMessages;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes of a store the node that it was: before the shards work, on one thread. What depends on the
 * time, and what is to be sent to other shards, is left for the first turn of each shard.
 *
 * <p>A reference to a message that is not there belongs to a publish that was never acknowledged,
 * and is dropped; so is a message that nobody refers to.
 */
final class Recovery {
    /**
     * Lets subscriptions get the rest of the retained messages after a crash: all that match now,
     * but for those that were sent.
     */
    private static final class UnfinishedReplays {
        private final RetainedStore retained;
        private final Map<Long, Residence> residences;
        private final Batch mended;

        /** The replay whose records are being read: its own comes first. */
        private @Nullable ReplayRecord current;

        private Set<TopicName> passed = new HashSet<>();

        UnfinishedReplays(RetainedStore retained, Map<Long, Residence> residences, Batch mended) {
            this.retained = retained;
            this.residences = residences;
            this.mended = mended;
        }

        /** A record, in the order of the store. */
        void entry(byte[] key, byte[] value) {
            ReplayRecord record = ReplayRecord.read(key, value);
            TopicName topic = record.passed();
            if (topic == null) {
                finish();
                current = record;
            } else {
                passed.add(topic);
            }
        }

        /** There are no more records. */
        void finish() {
            ReplayRecord record = current;
            SubscriptionFilter filter = record == null ? null : record.filter();
            if (record != null && filter != null) {
                Residence residence = residences.get(record.session());
                boolean goesOn =
                        residence != null
                                && residence
                                        .session
                                        .restoration()
                                        .replay(record, retained.matching(filter.filter()), passed);
                if (!goesOn) {
                    ReplayRecord.delete(mended, record.session(), record.number());
                }
            }
            current = null;
            passed = new HashSet<>();
        }
    }

    private final Node node;
    private final Store store;
    private final Clock clock;
    private final Progress progress;
    private final Batch mended = new Batch();
    private final Map<Long, Residence> residences = new HashMap<>();
    private final StoredMessages messages;
    private final List<Waiting> waiting = new ArrayList<>();
    private final List<SessionRecord> wills = new ArrayList<>();
    private final Set<String> clientIds = new HashSet<>();

    /** Sessions that had been sent to their new owners, which may have got them. */
    private final Set<Long> given = new HashSet<>();

    private @Nullable Residence restoring;
    private @Nullable Restoration restoration;

    /** Of retained messages. */
    private long lastArrival;

    Recovery(Node node, Store store, Clock clock, Progress progress) {
        this.node = node;
        this.store = store;
        this.clock = clock;
        this.progress = progress;
        this.messages = new StoredMessages(clock, () -> node.shard(0).publishing().identity(1));
    }

    /** Restores everything; returns what each session's shard has to look after first. */
    List<Residence> run() {
        start();
        store.forEach(Kind.SESSION, this::session, progress);
        subscriptions();
        store.forEach(Kind.INBOUND, this::inbound, progress);
        store.forEach(Kind.RETAINED, this::retained, progress);
        UnfinishedReplays replays = new UnfinishedReplays(node.retainedStore(), residences, mended);
        store.forEach(Kind.REPLAY, replays::entry, progress);
        replays.finish();
        store.forEach(
                Kind.MESSAGE,
                (key, value) -> messages.add(MessageRecord.read(key, value)),
                progress);
        store.forEach(Kind.DELIVERY, this::delivery, progress);
        store.forEach(Kind.BACKLOG, this::backlog, progress);
        messages.forEachOrphan(number -> MessageRecord.delete(mended, number));
        long latest = Math.max(lastArrival, messages.lastArrival());
        node.arrivalOffset(Math.max(0, (latest >> 20) + 1 - clock.millis()));
        return new ArrayList<>(residences.values());
    }

    /** What has to be written before anything else is. */
    Batch mended() {
        return mended;
    }

    private void start() {
        long[] starts = new long[1];
        store.forEach(
                Kind.META,
                (key, value) -> {
                    if (StartsRecord.isKey(key)) {
                        starts[0] = StartsRecord.read(value).starts();
                    }
                });
        StartsRecord next = new StartsRecord(starts[0] + 1);
        next.put(mended);
        node.numbers().start(next.starts());
        node.routes().startGenerations(node.numbers().next());
    }

    private void session(byte[] key, byte[] value) {
        SessionRecord record = SessionRecord.read(key, value);
        if (record.isWill()) {
            wills.add(record);
            return;
        }
        if (record.custody() == Custody.GIVEN) {
            given.add(record.id());
            SessionRecord.delete(mended, record.id(), true);
            return;
        }
        if (!clientIds.add(record.clientId())) {
            // Cannot be: the old one is erased in the same batch at the latest.
            SessionRecord.delete(mended, record.id(), true);
            SessionRecord.deleteDeliveries(mended, record.id());
            return;
        }
        int home = home(record);
        node.claim(record.clientId(), home);
        residences.put(record.id(), node.shard(home).residences().restore(record));
    }

    private int home(SessionRecord record) {
        return Math.floorMod(record.clientId().hashCode(), node.shards());
    }

    /** Publishes the wills that the process before this one was about to publish. */
    void publishWills() {
        for (SessionRecord will : wills) {
            Shard home = node.shard(home(will));
            home.execute(() -> home.residences().publish(will));
        }
    }

    /** In the order in which they were made, which is that of the members of a group. */
    private void subscriptions() {
        List<SubscriptionRecord> records = new ArrayList<>();
        store.forEach(
                Kind.SUBSCRIPTION,
                (key, value) -> records.add(SubscriptionRecord.read(key, value)),
                progress);
        records.sort(
                Comparator.comparingLong(
                        record ->
                                record.filter().isShared() ? record.since() : record.generation()));
        for (SubscriptionRecord record : records) {
            Residence residence = residences.get(record.session());
            if (residence == null) {
                SubscriptionRecord.delete(mended, record.session(), record.filter());
            } else {
                residence.session.restoration().restore(record);
            }
        }
    }

    private void inbound(byte[] key, byte[] value) {
        InboundRecord record = InboundRecord.read(key, value);
        Residence residence = residences.get(record.session());
        if (residence == null) {
            record.delete(mended);
        } else {
            residence.session.state().own(record.packetId());
        }
    }

    private void retained(byte[] key, byte[] value) {
        RetainedRecord record = RetainedRecord.read(value);
        Message message = Message.restored(record.content(), clock);
        lastArrival = Math.max(lastArrival, message.arrival());
        if (!node.retainedStore().restore(record, message)) {
            RetainedRecord.delete(mended, message.topic());
        }
    }

    private void delivery(byte[] key, byte[] value) {
        DeliveryRecord record = DeliveryRecord.read(key, value);
        Residence residence = residences.get(record.session());
        Message message = messages.get(record.message());
        if (residence != null && message != null) {
            restoration(residence).restore(record, message);
            return;
        }
        DeliveryRecord.delete(mended, record.session(), record.sequence());
        if (message == null
                || (given.contains(record.session()) && !mayComeTwice(record, message))) {
            return;
        }
        if (isGroups(record, message)) {
            // It was given to another member, who had not written that down.
            BacklogRecord back = new BacklogRecord(record.group(), record.message(), false);
            back.put(mended);
            backlog(back, message);
        }
    }

    /** Counts a delivery that another node may have: QoS 1 of a group goes back to it, no other. */
    private boolean mayComeTwice(DeliveryRecord record, Message message) {
        boolean may =
                !record.group().isEmpty() && Math.min(record.terms().qos(), message.qos()) == 1;
        Meter meter = node.shard(0).meter();
        if (may) {
            meter.count(Counter.CLUSTER_UNCERTAIN);
        } else {
            meter.drop(DropReason.UNCERTAIN);
        }
        return may;
    }

    /** The deliveries of a session come one after another. */
    private Restoration restoration(Residence residence) {
        Restoration known = restoration;
        if (known != null && residence.equals(restoring)) {
            return known;
        }
        Restoration next = residence.session.restoration();
        restoration = next;
        restoring = residence;
        return next;
    }

    /** Whether the group may give it to another, once the session that had it is over. */
    private static boolean isGroups(DeliveryRecord record, Message message) {
        int qos = Math.min(record.terms().qos(), message.qos());
        return !record.group().isEmpty() && (qos == 1 || record.stage() == Stage.WAITING);
    }

    private void backlog(byte[] key, byte[] value) {
        BacklogRecord record = BacklogRecord.read(key, value);
        Message message = messages.get(record.message());
        if (message == null) {
            BacklogRecord.delete(mended, record.group(), record.message());
        } else {
            backlog(record, message);
        }
    }

    private void backlog(BacklogRecord record, Message message) {
        SubscriptionFilter filter = SubscriptionFilter.parse(record.group());
        Group group =
                filter == null || filter.shareName() == null
                        ? null
                        : node.group(filter.shareName(), filter.filter());
        boolean mayBeElsewhere = group == null && node.cluster() != null;
        if (filter != null && mayBeElsewhere && !record.begun()) {
            node.orphans().add(filter, message, replay(record, message));
            return;
        }
        if (group == null || record.begun()) {
            BacklogRecord.delete(mended, record.group(), record.message());
            DropReason reason =
                    record.begun() ? DropReason.QOS2_SESSION_ENDED : DropReason.GROUP_ENDED;
            node.shard(0).meter().drop(reason);
            return;
        }
        waiting.add(new Waiting(group, message, replay(record, message)));
    }

    private static Keep replay(BacklogRecord record, Message message) {
        Stored stored = Objects.requireNonNull(message.stored());
        stored.restored();
        return Archive.replay(record, stored);
    }

    private record Waiting(Group group, Message message, Keep keep) {}

    /**
     * Gives the groups what they are owed. Sessions give back what they held at the same time: as
     * returned like that, all of it is in order of arrival. But what waits for a routing key stands
     * behind what was given out and holds it, though the shards that they came to may count their
     * arrival the other way round: so it comes as new.
     */
    void fillBacklogs() {
        Map<Group, List<Pending>> byGroup = new LinkedHashMap<>();
        for (Waiting next : waiting) {
            next.group().rises(next.message());
            node.memory().charge(Pending.cost(next.message()));
            byGroup.computeIfAbsent(next.group(), group -> new ArrayList<>())
                    .add(new Pending(next.message(), null, null, next.keep()));
        }
        byGroup.forEach(
                (group, messages) -> {
                    messages.sort(Comparator.comparingLong(next -> next.message().arrival()));
                    Shard owner = node.shard(group.owner());
                    if (group.settings().choice().strategy() == StrategyName.KEY_SHARED) {
                        messages.forEach(
                                next ->
                                        owner.post(
                                                new Task.Enqueue(
                                                        group, next.message(), next.keep())));
                    } else {
                        owner.post(new Task.TakeBack(group, messages));
                    }
                });
    }
}
