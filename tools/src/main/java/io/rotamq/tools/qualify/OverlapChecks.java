package io.rotamq.tools.qualify;

import static io.rotamq.tools.qualify.scenario.CheckEndedException.violates;

import io.rotamq.tools.qualify.report.Finding;
import io.rotamq.tools.qualify.scenario.Check;
import io.rotamq.tools.qualify.scenario.Client;
import io.rotamq.tools.qualify.scenario.EventId;
import io.rotamq.tools.qualify.scenario.ReceivedPublish;
import io.rotamq.tools.qualify.scenario.Scenario;
import java.util.List;

/** Checks of Subscription Identifiers when several subscriptions of a client match one record. */
final class OverlapChecks {
    static final List<Check> ALL =
            List.of(
                    new Check(
                            "overlap-distinct",
                            "Two matching filters have the identifiers 1 and 2.",
                            scenario -> overlap(scenario, 1, 2)),
                    new Check(
                            "overlap-equal",
                            "Two matching filters both have the identifier 7.",
                            scenario -> overlap(scenario, 7, 7)),
                    new Check(
                            "overlap-removed",
                            "Of two matching filters, one is subscribed again without its"
                                    + " identifier, and then the other is unsubscribed.",
                            OverlapChecks::removed),
                    new Check(
                            "overlap-replaced",
                            "Of two matching filters, one changes its identifier from 2 to 3 while"
                                    + " records are queued.",
                            OverlapChecks::replaced),
                    new Check(
                            "overlap-reconnect",
                            "A client with two matching filters reconnects with one record"
                                    + " unacknowledged and one queued.",
                            OverlapChecks::reconnect),
                    new Check(
                            "overlap-shared",
                            "w1 has a shared subscription with identifier 1 and a non-shared one"
                                    + " with 3; w2 is in the group with 2.",
                            OverlapChecks::shared));

    private static final String IDENTIFIERS_SENT = "MQTT-3.3.4-3";
    private static final String REPLACEMENT = "MQTT-3.8.4-3";

    private OverlapChecks() {}

    private static Finding overlap(Scenario scenario, int first, int second) {
        Client client = subscribeTwice(scenario, scenario.client("w1"), first, second);
        List<ReceivedPublish> copies = receive(scenario, client, publish(scenario), 2);
        carry(copies, List.of(first, second));
        return Finding.choice(describe(copies) + ".");
    }

    private static Finding removed(Scenario scenario) {
        Client client = subscribeTwice(scenario, scenario.client("w1"), 1, 2);
        client.subscribe(scenario.topic("#"), 1, 0);
        List<ReceivedPublish> copies = receive(scenario, client, publish(scenario), 1);
        lack(copies, 2, REPLACEMENT);
        carry(copies, List.of(1));
        client.unsubscribe(scenario.topic("+"));
        copies = receive(scenario, client, publish(scenario), 0);
        lack(copies, 1, "MQTT-3.10.4-2");
        lack(copies, 2, REPLACEMENT);
        return Finding.conforms("Neither identifier was sent after its removal.");
    }

    private static Finding replaced(Scenario scenario) {
        Client client =
                subscribeTwice(scenario, scenario.client("w1").receiveMaximum(1).holding(), 1, 2);
        List<EventId> queued = scenario.publish("AAA", 1);
        client.subscribe(scenario.topic("#"), 1, 3);
        client.onDelivery(ReceivedPublish::complete)
                .deliveries()
                .forEach(ReceivedPublish::complete);
        if (!scenario.await(() -> Expectations.missing(queued, List.of(client)).isEmpty())) {
            throw violates(
                    "MQTT-3.8.4-4",
                    "Replacing the subscription lost "
                            + Expectations.join(Expectations.missing(queued, List.of(client)), ", ")
                            + ".");
        }
        List<ReceivedPublish> copies = receive(scenario, client, publish(scenario), 2);
        lack(copies, 2, REPLACEMENT);
        carry(copies, List.of(1, 3));
        if (identifiers(
                        client.deliveries().stream()
                                .dropWhile(copy -> !copy.identifiers().contains(3))
                                .toList())
                .contains(2)) {
            throw violates(
                    "§3.3.4",
                    "The broker returned to the old identifier 2 after it had sent the new"
                            + " identifier 3.");
        }
        return Finding.choice(
                "The last queued record carried %s, and a later one %s."
                        .formatted(
                                identifiers(client.copies(queued.getLast())), identifiers(copies)));
    }

    private static Finding reconnect(Scenario scenario) {
        Client client =
                subscribeTwice(scenario, scenario.client("w1").persistent().holding(), 1, 2);
        List<ReceivedPublish> held = receive(scenario, client, publish(scenario), 2);
        client.kill();
        scenario.settle();
        EventId queued = publish(scenario);
        client.onDelivery(ReceivedPublish::complete).resume();
        held.forEach(
                original -> Expectations.retransmitted(scenario, original, Expectations.RESEND));
        List<ReceivedPublish> queuedCopies = receive(scenario, client, queued, 2);
        carry(Expectations.afterReconnect(held.getFirst()), List.of(1, 2));
        carry(queuedCopies, List.of(1, 2));
        carry(receive(scenario, client, publish(scenario), 2), List.of(1, 2));
        return Finding.conforms(
                "The resent, the queued and a new record carried both identifiers.");
    }

    private static Finding shared(Scenario scenario) {
        Client first =
                scenario.client("w1")
                        .connect()
                        .subscribe(scenario.sharedFilter(), 1, 1)
                        .subscribe(scenario.filter(), 1, 3);
        Client second = scenario.client("w2").connect().subscribe(scenario.sharedFilter(), 1, 2);
        List<Client> both = List.of(first, second);
        List<EventId> events = scenario.publish("ABCD", 1);
        Expectations.delivered(scenario, events, List.of(first));
        scenario.await(() ->
                events.stream()
                        .allMatch(event ->
                                identifiers(Expectations.copies(event, both)).size() >= 2));
        scenario.settle();
        for (EventId event : events) {
            if (second.copies(event).isEmpty()) {
                carry(first.copies(event), List.of(1, 3));
            } else {
                carry(first.copies(event), List.of(3));
                carry(second.copies(event), List.of(2));
            }
        }
        return Finding.conforms(
                "Each delivery carried only the identifiers of its receiver's subscriptions.");
    }

    private static Client subscribeTwice(Scenario scenario, Client client, int first, int second) {
        return client.connect()
                .subscribe(scenario.topic("+"), 1, first)
                .subscribe(scenario.topic("#"), 1, second);
    }

    private static EventId publish(Scenario scenario) {
        return scenario.publish("A", 1).getFirst();
    }

    /** All copies of a record, after waiting for the expected number of identifiers. */
    private static List<ReceivedPublish> receive(
            Scenario scenario, Client client, EventId event, int expected) {
        Expectations.delivered(scenario, List.of(event), List.of(client));
        scenario.await(() -> identifiers(client.copies(event)).size() >= expected);
        scenario.settle();
        return client.copies(event);
    }

    /** Together the copies carry exactly these identifiers, given in ascending order. */
    private static void carry(List<ReceivedPublish> copies, List<Integer> expected) {
        List<Integer> actual = identifiers(copies);
        if (!actual.equals(expected)) {
            String byCopies = copies.size() == 1 ? "MQTT-3.3.4-4" : "MQTT-3.3.4-5";
            throw violates(
                    actual.isEmpty() ? IDENTIFIERS_SENT : byCopies,
                    describe(copies) + "; the matching subscriptions have " + expected + ".");
        }
    }

    private static void lack(List<ReceivedPublish> copies, int identifier, String statement) {
        if (identifiers(copies).contains(identifier)) {
            throw violates(
                    statement,
                    "%s, although it was published after identifier %d was removed."
                            .formatted(describe(copies), identifier));
        }
    }

    private static List<Integer> identifiers(List<ReceivedPublish> copies) {
        return copies.stream().flatMap(copy -> copy.identifiers().stream()).sorted().toList();
    }

    private static String describe(List<ReceivedPublish> copies) {
        return "%s reached %s as %s with identifiers %s"
                .formatted(
                        copies.getFirst().event(),
                        copies.getFirst().client(),
                        copies.size() == 1 ? "one copy" : copies.size() + " copies",
                        Expectations.join(
                                copies.stream().map(ReceivedPublish::identifiers).toList(),
                                " and "));
    }
}
