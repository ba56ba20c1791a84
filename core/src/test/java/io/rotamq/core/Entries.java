package io.rotamq.core;

import io.rotamq.core.port.MemoryStore;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.Store.Progress;
import io.rotamq.core.store.BacklogRecord;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.InboundRecord;
import io.rotamq.core.store.MessageRecord;
import io.rotamq.core.store.PageRecord;
import io.rotamq.core.store.RetainedRecord;
import io.rotamq.core.store.SegmentRecord;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a store holds, and which of the obligations that the simulation knows that is. */
final class Entries {
    final Map<Long, SessionRecord> sessions = new HashMap<>();
    final List<SubscriptionRecord> subscriptions = new ArrayList<>();
    final List<DeliveryRecord> deliveries = new ArrayList<>();
    final List<BacklogRecord> backlogs = new ArrayList<>();
    final Set<InboundRecord> inbound = new HashSet<>();
    final Map<TopicName, Integer> retained = new HashMap<>();

    /** Which message of the simulation has which number in the store. */
    final Map<Long, Integer> messages = new HashMap<>();

    final Map<ExpectedDelivery, DeliveryRecord> delivered = new HashMap<>();
    final Map<ExpectedDelivery, BacklogRecord> waiting = new HashMap<>();

    private final Map<Long, SegmentRecord.Owner> segments = new HashMap<>();
    private final Simulation simulation;

    Entries(Simulation simulation) {
        this.simulation = simulation;
        MemoryStore store = simulation.machine.store();
        store.forEach(
                Kind.SESSION, (key, value) -> add(SessionRecord.read(key, value)), Progress.NONE);
        store.forEach(
                Kind.SUBSCRIPTION,
                (key, value) -> subscriptions.add(SubscriptionRecord.read(key, value)),
                Progress.NONE);
        store.forEach(
                Kind.INBOUND,
                (key, value) -> inbound.add(InboundRecord.read(key, value)),
                Progress.NONE);
        store.forEach(
                Kind.RETAINED, (key, value) -> add(RetainedRecord.read(value)), Progress.NONE);
        store.forEach(
                Kind.MESSAGE, (key, value) -> add(MessageRecord.read(key, value)), Progress.NONE);
        store.forEach(
                Kind.DELIVERY, (key, value) -> add(DeliveryRecord.read(key, value)), Progress.NONE);
        store.forEach(Kind.BACKLOG, this::addBacklog);
        store.forEach(
                Kind.LOG,
                (key, value) -> add(PageRecord.read(PageRecord.Position.read(key), value)));
    }

    private void addBacklog(byte[] key, byte[] value) {
        if (SegmentRecord.isKey(key)) {
            SegmentRecord segment = SegmentRecord.read(key, value);
            segments.put(segment.id(), segment.owner());
        } else {
            add(BacklogRecord.read(key, value));
        }
    }

    /** A paged message counts as the records that loading it would write. */
    private void add(PageRecord record) {
        SegmentRecord.Owner owner = segments.get(record.position().segment());
        simulation.check(owner != null, "a page of nobody: %s", record);
        long id = -1L - messages.size();
        add(new MessageRecord(id, record.content(), 0));
        DeliveryRecord.Options options = record.options();
        if (options == null) {
            add(new BacklogRecord(Objects.requireNonNull(owner).name(), id, false));
        } else {
            add(
                    new DeliveryRecord(
                            Objects.requireNonNull(owner).session(),
                            0,
                            id,
                            options,
                            "",
                            DeliveryRecord.Stage.QUEUED,
                            0));
        }
    }

    private void add(SessionRecord record) {
        sessions.put(record.id(), record);
    }

    private void add(RetainedRecord record) {
        retained.put(
                record.content().publish().topic(), Published.numberOf(record.content().publish()));
    }

    private void add(MessageRecord record) {
        messages.put(record.id(), Published.numberOf(record.content().publish()));
    }

    private void add(DeliveryRecord record) {
        deliveries.add(record);
        Published message = message(record.message());
        ModelSession session = simulation.stored(record.session());
        if (message == null || session == null) {
            return;
        }
        for (ExpectedDelivery obligation : message.obligations) {
            boolean meant =
                    record.group().isEmpty()
                            ? isTo(obligation, session, record)
                            : isOf(obligation, record.group());
            if (meant && !delivered.containsKey(obligation)) {
                delivered.put(obligation, record);
                return;
            }
        }
        simulation.check(record.group().isEmpty(), "twice in the store: %s, %s", message, record);
    }

    private static boolean isTo(
            ExpectedDelivery obligation, ModelSession session, DeliveryRecord record) {
        int[] identifiers = record.options().identifiers();
        boolean same =
                obligation.identifier == 0
                        || Arrays.stream(identifiers).anyMatch(i -> i == obligation.identifier);
        return obligation.session == session
                && same
                && obligation.replayed == record.options().replayed();
    }

    private static boolean isOf(ExpectedDelivery obligation, String group) {
        return obligation.group != null && obligation.group.toString().equals(group);
    }

    private void add(BacklogRecord record) {
        backlogs.add(record);
        Published message = message(record.message());
        if (message == null) {
            return;
        }
        for (ExpectedDelivery obligation : message.obligations) {
            if (isOf(obligation, record.group())) {
                simulation.check(
                        !delivered.containsKey(obligation),
                        "waits, and is delivered: %s",
                        obligation);
                waiting.put(obligation, record);
            }
        }
    }

    /** Null if it is not there. */
    @Nullable Published message(long stored) {
        Integer number = messages.get(stored);
        return number == null ? null : simulation.ledger.message((int) number);
    }

    boolean holds(ExpectedDelivery obligation) {
        return delivered.containsKey(obligation) || waiting.containsKey(obligation);
    }

    /** Whether the message is there, for whomever. */
    boolean hasMessage(Published message) {
        return messages.containsValue(message.number);
    }
}
