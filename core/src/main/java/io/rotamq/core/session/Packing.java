package io.rotamq.core.session;

import io.rotamq.core.durable.Content;
import io.rotamq.core.durable.DeliveryRecord;
import io.rotamq.core.durable.InboundRecord;
import io.rotamq.core.durable.Luggage;
import io.rotamq.core.durable.MessageRecord;
import io.rotamq.core.durable.SessionRecord;
import io.rotamq.core.durable.SessionRecord.Custody;
import io.rotamq.core.durable.SubscriptionRecord;
import io.rotamq.core.port.Clock;
import io.rotamq.core.session.SendQueue.Waiting;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes down a session that is to go on at another node. */
final class Packing {
    private final String clientId;
    private final Clock clock;
    private final List<SubscriptionRecord> subscriptions = new ArrayList<>();
    private final List<InboundRecord> inbound = new ArrayList<>();
    private final IdentityHashMap<Message, Long> numbers = new IdentityHashMap<>();
    private final List<MessageRecord> messages = new ArrayList<>();

    private final List<DeliveryRecord> deliveries = new ArrayList<>();

    Packing(String clientId, Clock clock) {
        this.clientId = clientId;
        this.clock = clock;
    }

    void subscription(Subscription subscription) {
        subscriptions.add(subscription.record(Luggage.SESSION));
    }

    void inbound(int packetId) {
        inbound.add(new InboundRecord(Luggage.SESSION, packetId));
    }

    /** What was sent, or may have been. */
    void inFlight(Outbound outbound) {
        DeliveryRecord.Stage stage =
                outbound.stage == Outbound.Stage.RELEASED
                        ? DeliveryRecord.Stage.RELEASED
                        : DeliveryRecord.Stage.PUBLISHED;
        add(
                outbound.message,
                Diary.terms(outbound.grant, outbound.replayed),
                Diary.group(outbound.member),
                stage,
                outbound.packetId);
    }

    void waiting(Waiting waiting) {
        add(
                waiting.message(),
                Diary.terms(waiting.grant(), false),
                Diary.group(waiting.member()),
                DeliveryRecord.Stage.WAITING,
                0);
    }

    private void add(
            Message message,
            DeliveryRecord.Terms terms,
            String group,
            DeliveryRecord.Stage stage,
            int packetId) {
        long sequence = deliveries.size() + 1L;
        deliveries.add(
                new DeliveryRecord(
                        Luggage.SESSION, sequence, number(message), terms, group, stage, packetId));
    }

    private long number(Message message) {
        Long known = numbers.get(message);
        if (known != null) {
            return known;
        }
        long number = numbers.size() + 1L;
        numbers.put(message, number);
        Content content = message.content(clock);
        messages.add(new MessageRecord(number, content, message.identity()));
        return number;
    }

    Luggage session(long expiry, long away, @Nullable Will will, Luggage.Past past) {
        return done(new SessionRecord(Luggage.SESSION, clientId, expiry, away, will), past);
    }

    /** Messages alone, of a session in that custody. */
    Luggage rest(Custody custody) {
        return done(
                new SessionRecord(Luggage.SESSION, clientId, 0, 0, null, custody),
                Luggage.Past.NONE);
    }

    private Luggage done(SessionRecord session, Luggage.Past past) {
        return new Luggage(session, subscriptions, inbound, messages, deliveries, past);
    }
}
