package io.rotamq.tools.qualify;

import static io.rotamq.tools.qualify.scenario.CheckEndedException.violates;

import io.rotamq.tools.qualify.scenario.Client;
import io.rotamq.tools.qualify.scenario.EventId;
import io.rotamq.tools.qualify.scenario.ReceivedPublish;
import io.rotamq.tools.qualify.scenario.Scenario;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Requirements that several checks share. Each ends the check with a violation if it fails. */
final class Expectations {
    /** The section on shared subscriptions, many of whose rules have no statement id. */
    static final String SHARING = "§4.8.2";

    /** An accepted message must be added to the sessions with a matching subscription. */
    static final String NO_LOSS = "MQTT-4.5.0-1";

    /** Unacknowledged packets must be resent on reconnect with their packet identifiers. */
    static final String RESEND = "MQTT-4.4.0-1";

    private Expectations() {}

    static List<ReceivedPublish> copies(EventId event, List<Client> clients) {
        return clients.stream().flatMap(client -> client.copies(event).stream()).toList();
    }

    static List<EventId> missing(List<EventId> events, List<Client> clients) {
        return events.stream().filter(event -> copies(event, clients).isEmpty()).toList();
    }

    /** Waits until each record has reached one of the clients. */
    static void delivered(Scenario scenario, List<EventId> events, List<Client> clients) {
        if (!scenario.await(() -> missing(events, clients).isEmpty())) {
            throw violates(
                    NO_LOSS,
                    "The broker accepted %s, which did not reach %s within the timeout."
                            .formatted(
                                    join(missing(events, clients), ", "), join(clients, " or ")));
        }
    }

    /** Waits until each record has reached a member, and then watches for second copies. */
    static void deliveredOnce(Scenario scenario, List<EventId> events, List<Client> members) {
        delivered(scenario, events, members);
        scenario.settle();
        notDuplicated(events, members);
    }

    /** No record has reached two members. QoS 1 allows a second copy to the same member. */
    static void notDuplicated(List<EventId> events, List<Client> members) {
        for (EventId event : events) {
            List<Client> receivers =
                    copies(event, members).stream()
                            .map(ReceivedPublish::client)
                            .distinct()
                            .toList();
            if (receivers.size() > 1) {
                throw violates(
                        SHARING,
                        "%s went to %s, which are workers of one group."
                                .formatted(event, join(receivers, " and ")));
            }
        }
    }

    /** Publishes a record that only this client can get, and returns its first delivery. */
    static ReceivedPublish deliverTo(Scenario scenario, Client client, int qos) {
        List<EventId> events = scenario.publish("A", qos);
        delivered(scenario, events, List.of(client));
        ReceivedPublish delivery = client.copies(events.getFirst()).getFirst();
        hasQos(delivery, qos);
        return delivery;
    }

    /** The delivery has the granted QoS; the record was published with at least that QoS. */
    static void hasQos(ReceivedPublish delivery, int granted) {
        if (delivery.qos() != granted) {
            throw violates(
                    delivery.qos() > granted ? "MQTT-4.8.2-3" : "MQTT-3.8.4-8",
                    "%s was granted QoS %d and received %s at QoS %d."
                            .formatted(
                                    delivery.client(), granted, delivery.event(), delivery.qos()));
        }
    }

    /** The copies of a delivery's record on later connections of the same client. */
    static List<ReceivedPublish> afterReconnect(ReceivedPublish original) {
        return original.client().copies(original.event()).stream()
                .filter(copy -> copy.connection() > original.connection())
                .toList();
    }

    /** Waits for the retransmission of a delivery; its absence violates the given statement. */
    static ReceivedPublish retransmitted(
            Scenario scenario, ReceivedPublish original, String statement) {
        Supplier<Optional<ReceivedPublish>> match =
                () ->
                        afterReconnect(original).stream()
                                .filter(copy -> copy.packetId() == original.packetId())
                                .findFirst();
        scenario.await(() -> match.get().isPresent());
        List<ReceivedPublish> copies = afterReconnect(original);
        if (copies.isEmpty()) {
            throw violates(
                    statement,
                    "%s was not resent when %s resumed its session."
                            .formatted(original.event(), original.client()));
        }
        ReceivedPublish copy =
                match.get()
                        .orElseThrow(() ->
                                violates(
                                        RESEND,
                                        "%s was resent with packet identifier %d instead of %d."
                                                .formatted(
                                                        original.event(),
                                                        copies.getFirst().packetId(),
                                                        original.packetId())));
        if (!copy.dup()) {
            throw violates("MQTT-3.3.1-1", original.event() + " was resent without the DUP flag.");
        }
        return copy;
    }

    static String join(List<?> items, String separator) {
        return items.stream().map(String::valueOf).collect(Collectors.joining(separator));
    }
}
