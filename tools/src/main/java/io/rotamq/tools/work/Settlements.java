package io.rotamq.tools.work;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.channel.EventLoop;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.rotamq.tools.client.Packets;
import io.rotamq.tools.work.handler.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Tells the broker what became of one connection's deliveries. Used on the event loop only.
 *
 * <p>PUBACKs must follow the order of arrival [MQTT-4.6.0-2]. Without explicit settlement each
 * therefore waits for its own job and all earlier ones. With it, a PUBACK only makes room for
 * another delivery, so the oldest is sent whenever any job ends: Receive Maximum then bounds the
 * jobs held, and a long job delays no other.
 */
final class Settlements {
    private static final String EXTEND = "extend";
    private static final long MIN_EXTENSION_MILLIS = 20;

    private final EventLoop loop;
    private final Consumer<MqttMessage> out;
    private final Dispatcher dispatcher;
    private final WorkStatus status;
    private final int brokerReceiveMaximum;

    private final SequencedSet<Delivery> unsettled = new LinkedHashSet<>();
    private final Map<Delivery, Future<?>> extensions = new HashMap<>();
    private final Queue<Delivery> unacknowledged = new ArrayDeque<>();
    private final Set<Delivery> rejected = new HashSet<>();
    private final Queue<Request> unsent = new ArrayDeque<>();
    private final Map<Integer, Request> inFlight = new HashMap<>();
    private int credit;
    private int lastPacketId = BrokerSession.CONTROL_PACKET_ID;

    private record Request(Delivery delivery, String topic, String text) {}

    Settlements(
            EventLoop loop,
            Consumer<MqttMessage> out,
            Dispatcher dispatcher,
            WorkStatus status,
            int brokerReceiveMaximum) {
        this.loop = loop;
        this.out = out;
        this.dispatcher = dispatcher;
        this.status = status;
        this.brokerReceiveMaximum =
                Math.min(brokerReceiveMaximum, 65_535 - BrokerSession.CONTROL_PACKET_ID);
    }

    /** Waiting jobs are extended too, since a deadline counts from the delivery. */
    void received(Delivery delivery) {
        unsettled.add(delivery);
        if (delivery.packetId != 0) {
            unacknowledged.add(delivery);
        }
        if (delivery.ackTimeoutMillis > 0) {
            long period = Math.max(delivery.ackTimeoutMillis / 3, MIN_EXTENSION_MILLIS);
            extensions.put(
                    delivery,
                    loop.scheduleWithFixedDelay(
                            () -> request(delivery, EXTEND), period, period, MILLISECONDS));
        }
    }

    void settle(Delivery delivery, Outcome outcome) {
        if (delivery.settleTopic != null) {
            request(
                    delivery,
                    switch (outcome) {
                        case Outcome.Done _ -> "done";
                        case Outcome.Dead(String cause) -> "dead " + cause;
                        case Outcome.Retry(_, Duration delay, _) ->
                                delay == null ? "retry" : "retry " + delay.toMillis() + "ms";
                        case Outcome.Unavailable _ ->
                                throw new IllegalArgumentException("not an end");
                    });
        } else if (outcome instanceof Outcome.Dead && delivery.packetId != 0) {
            rejected.add(delivery);
        }
        forget(delivery);
    }

    /** Takes the PUBACK of a settlement. */
    void answered(MqttMessage pubAck) {
        Request request = inFlight.remove(Packets.packetId(pubAck));
        if (request != null && Packets.reasonCode(pubAck) >= Packets.FAILURE) {
            Delivery delivery = request.delivery();
            status.refusedSettlements.incrementAndGet();
            status.log(
                    "the broker refused '"
                            + request.text()
                            + "' for "
                            + delivery
                            + ": "
                            + BrokerSession.reason(pubAck));
            if (unsettled.contains(delivery)) {
                dispatcher.abandon(List.of(delivery));
                forget(delivery);
            }
        }
        sendRequests();
    }

    /** Deliveries whose job has not ended. */
    int unsettled() {
        return unsettled.size();
    }

    /** Whether the broker has answered every settlement. */
    boolean isConfirmed() {
        return inFlight.isEmpty();
    }

    /** Ends with the connection, and returns the deliveries whose job has not ended. */
    List<Delivery> close() {
        extensions.values().forEach(timer -> timer.cancel(false));
        return List.copyOf(unsettled);
    }

    private void forget(Delivery delivery) {
        unsettled.remove(delivery);
        Future<?> extension = extensions.remove(delivery);
        if (extension != null) {
            extension.cancel(false);
        }
        credit += delivery.settleTopic == null ? 0 : 1;
        for (Delivery oldest = unacknowledged.peek();
                oldest != null;
                oldest = unacknowledged.peek()) {
            if (oldest.settleTopic == null ? unsettled.contains(oldest) : credit == 0) {
                return;
            }
            credit -= oldest.settleTopic == null ? 0 : 1;
            unacknowledged.remove();
            out.accept(
                    Packets.acknowledgement(
                            MqttMessageType.PUBACK,
                            oldest.packetId,
                            rejected.remove(oldest) ? Packets.FAILURE : 0));
        }
    }

    private void request(Delivery delivery, String text) {
        unsent.add(new Request(delivery, Objects.requireNonNull(delivery.settleTopic), text));
        sendRequests();
    }

    private void sendRequests() {
        while (inFlight.size() < brokerReceiveMaximum && !unsent.isEmpty()) {
            Request request = unsent.remove();
            do {
                lastPacketId =
                        lastPacketId == 65_535
                                ? BrokerSession.CONTROL_PACKET_ID + 1
                                : lastPacketId + 1;
            } while (inFlight.putIfAbsent(lastPacketId, request) != null);
            out.accept(Packets.publish(lastPacketId, request.topic(), request.text(), 1, false, 0));
        }
    }
}
