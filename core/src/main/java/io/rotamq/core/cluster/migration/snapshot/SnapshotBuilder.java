package io.rotamq.core.cluster.migration.snapshot;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Clock;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.InboundRecord;
import io.rotamq.core.store.MessageRecord;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the records of a migrating session. A message that it holds twice is written once. */
public final class SnapshotBuilder {
    private final String clientId;
    private final Clock clock;
    private final List<SubscriptionRecord> subscriptions = new ArrayList<>();
    private final List<InboundRecord> inbound = new ArrayList<>();
    private final IdentityHashMap<Message, Long> numbers = new IdentityHashMap<>();
    private final List<MessageRecord> messages = new ArrayList<>();
    private final List<DeliveryRecord> deliveries = new ArrayList<>();

    public SnapshotBuilder(String clientId, Clock clock) {
        this.clientId = clientId;
        this.clock = clock;
    }

    public void subscription(SubscriptionRecord subscription) {
        subscriptions.add(subscription);
    }

    public void inbound(InboundRecord record) {
        inbound.add(record);
    }

    /** Deliveries are restored in the order in which they are added. */
    public void delivery(
            Message message,
            DeliveryRecord.Options terms,
            String group,
            DeliveryRecord.Stage stage,
            int packetId) {
        long sequence = deliveries.size() + 1L;
        deliveries.add(
                new DeliveryRecord(
                        SessionSnapshot.SESSION,
                        sequence,
                        number(message),
                        terms,
                        group,
                        stage,
                        packetId));
    }

    private long number(Message message) {
        Long known = numbers.get(message);
        if (known != null) {
            return known;
        }
        long number = numbers.size() + 1L;
        numbers.put(message, number);
        messages.add(new MessageRecord(number, message.content(clock), message.identity()));
        return number;
    }

    public SessionSnapshot session(
            SessionRecord current, @Nullable Will will, SessionSnapshot.History past) {
        SessionRecord record =
                new SessionRecord(
                        SessionSnapshot.SESSION,
                        clientId,
                        current.expiry(),
                        current.offlineSince(),
                        will);
        return build(record.withUsername(current.username()), past);
    }

    /** Only the messages, for a node that has the session already. */
    public SessionSnapshot messagesOnly(MigrationState custody, long gap, long copy) {
        return build(
                new SessionRecord(SessionSnapshot.SESSION, clientId, 0, 0, null, custody),
                SessionSnapshot.History.ofForwarded(gap, copy));
    }

    private SessionSnapshot build(SessionRecord session, SessionSnapshot.History past) {
        return new SessionSnapshot(session, subscriptions, inbound, messages, deliveries, past);
    }
}
