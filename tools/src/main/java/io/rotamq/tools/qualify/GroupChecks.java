package io.rotamq.tools.qualify;

import static io.rotamq.tools.qualify.scenario.CheckEndedException.violates;

import io.rotamq.tools.qualify.SelectionPolicy.Selection;
import io.rotamq.tools.qualify.report.Finding;
import io.rotamq.tools.qualify.scenario.Check;
import io.rotamq.tools.qualify.scenario.Client;
import io.rotamq.tools.qualify.scenario.EventId;
import io.rotamq.tools.qualify.scenario.ReceivedPublish;
import io.rotamq.tools.qualify.scenario.Scenario;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Checks of which members of a share group get which records. */
final class GroupChecks {
    static final List<Check> ALL =
            List.of(
                    new Check(
                            "selection",
                            "Eight publishers send one record at a time on eight topics to three"
                                    + " idle workers.",
                            GroupChecks::selection),
                    new Check(
                            "group-identity",
                            "w1 and w2 form a group; w3 differs in share name, w4 in filter, and"
                                    + " plain does not share.",
                            GroupChecks::identity),
                    new Check(
                            "membership-change",
                            "Records flow to two workers, then a third joins, then the busiest"
                                    + " unsubscribes.",
                            GroupChecks::membershipChange),
                    new Check(
                            "granted-qos",
                            "A QoS 0 and a QoS 1 worker join in turn; records are published at the"
                                    + " highest QoS.",
                            GroupChecks::grantedQos),
                    new Check(
                            "retained-on-join",
                            "Two workers join a group whose filter matches a retained message.",
                            GroupChecks::retainedOnJoin),
                    new Check(
                            "offline-member",
                            "Records are published while w1 is offline with a persistent session;"
                                    + " then it returns.",
                            GroupChecks::offlineMember),
                    new Check(
                            "all-offline",
                            "Records are published while the only worker is offline; then it"
                                    + " returns.",
                            GroupChecks::allOffline),
                    new Check(
                            "full-member",
                            "Records are published while w1, with Receive Maximum 1, withholds an"
                                    + " acknowledgement.",
                            GroupChecks::fullMember),
                    new Check(
                            "receive-maximum",
                            "The only worker has Receive Maximum 4 and a backlog, and acknowledges"
                                    + " one record.",
                            GroupChecks::receiveMaximum));

    private static final String DEVICES = "ABCDEFGH";
    private static final int PUBLISHERS = 8;

    private GroupChecks() {}

    private static Finding selection(Scenario scenario) {
        List<Client> members = scenario.members(3);
        List<EventId> events = new ArrayList<>();
        List<Selection> sample = new ArrayList<>();
        for (int n = 1; n <= PUBLISHERS; n++) {
            Client publisher = scenario.client("p" + n).connect();
            for (int i = 0; i < DEVICES.length(); i++) {
                // Each publisher starts at another topic, or a rotation would look like affinity.
                String device = String.valueOf(DEVICES.charAt((i + n) % DEVICES.length()));
                EventId event = scenario.publish(publisher, scenario.next(device), 1);
                Expectations.delivered(scenario, List.of(event), members);
                events.add(event);
                sample.add(
                        new Selection(
                                publisher.toString(), device, receiver(event, members).toString()));
            }
        }
        Expectations.deliveredOnce(scenario, events, members);
        List<Integer> shares = members.stream().map(member -> member.deliveries().size()).toList();
        return Finding.choice(
                "%s: the workers received %s records."
                        .formatted(
                                SelectionPolicy.infer(sample, members.size()),
                                Expectations.join(shares, ", ")));
    }

    private static Finding identity(Scenario scenario) {
        List<Client> group = scenario.members(2);
        Client otherName =
                scenario.client("w3")
                        .connect()
                        .subscribe(scenario.shared("2", scenario.filter()), 1, 0);
        Client otherFilter =
                scenario.client("w4")
                        .connect()
                        .subscribe(scenario.shared("", scenario.topic("#")), 1, 0);
        Client plain = scenario.client("plain").connect().subscribe(scenario.filter(), 1, 0);
        List<EventId> events = scenario.publish("ABCDEF", 1);
        Expectations.delivered(scenario, events, List.of(plain));
        for (List<Client> each : List.of(List.of(otherName), List.of(otherFilter), group)) {
            if (!scenario.await(() -> Expectations.missing(events, each).isEmpty())) {
                throw violates(
                        Expectations.SHARING,
                        "The group of %s missed %s; each pair of share name and filter must get its own copy."
                                .formatted(
                                        Expectations.join(each, " and "),
                                        Expectations.join(
                                                Expectations.missing(events, each), ", ")));
            }
        }
        Expectations.deliveredOnce(scenario, events, group);
        return Finding.conforms(
                "Each pair of share name and filter got its own copy of every record.");
    }

    private static Finding membershipChange(Scenario scenario) {
        List<Client> members = new ArrayList<>(scenario.members(2));
        List<Client> atFirst = receiversOfRound(scenario, members);
        members.add(scenario.client("w3").join(1));
        List<Client> afterJoin = receiversOfRound(scenario, members);
        Client leaver =
                Collections.max(
                        members,
                        Comparator.comparingInt(
                                member -> Collections.frequency(afterJoin, member)));
        leaver.unsubscribe(scenario.sharedFilter());
        List<Client> afterLeave = receiversOfRound(scenario, members);
        if (afterLeave.contains(leaver)) {
            throw violates(
                    "MQTT-3.10.4-2",
                    leaver + " received records that were published after its UNSUBACK.");
        }
        return Finding.conforms(
                "No record was lost. Of %d devices, %d changed worker after the join and %d after the leave."
                        .formatted(
                                DEVICES.length(),
                                differences(atFirst, afterJoin),
                                differences(afterJoin, afterLeave)));
    }

    private static Finding grantedQos(Scenario scenario) {
        int highest = Math.max(1, scenario.capabilities().maximumQos());
        List<Client> members = new ArrayList<>();
        for (int qos = 0; qos <= 1; qos++) {
            members.add(scenario.client("qos" + qos).join(qos));
            Expectations.delivered(scenario, scenario.publish("ABCDEF", highest), members);
        }
        for (int qos = 0; qos <= 1; qos++) {
            for (ReceivedPublish delivery : members.get(qos).deliveries()) {
                Expectations.hasQos(delivery, qos);
            }
        }
        return Finding.conforms("Every delivery had the QoS granted to its worker.");
    }

    private static Finding retainedOnJoin(Scenario scenario) {
        EventId retained = scenario.retain("A");
        scenario.settle();
        Client plain = scenario.client("plain").connect().subscribe(scenario.filter(), 1, 0);
        if (!scenario.await(() -> !plain.copies(retained).isEmpty())) {
            throw violates(
                    "MQTT-3.3.1-9",
                    "A new non-shared subscription did not get the retained message.");
        }
        List<Client> members = scenario.members(2);
        Expectations.deliveredOnce(scenario, scenario.publish("A", 1), members);
        if (!Expectations.copies(retained, members).isEmpty()) {
            throw violates(
                    Expectations.SHARING,
                    receiver(retained, members)
                            + " received the retained message on joining the group.");
        }
        return Finding.conforms("Only the non-shared subscription received the retained message.");
    }

    private static Finding offlineMember(Scenario scenario) {
        Client offline = scenario.client("w1").persistent().join(1);
        Client online = scenario.client("w2").join(1);
        offline.kill();
        return whileUnavailable(scenario, offline, online, "offline", offline::resume);
    }

    private static Finding allOffline(Scenario scenario) {
        Client member = scenario.client("w1").persistent().join(1);
        member.kill();
        List<EventId> events = scenario.publish("AAB", 1);
        member.resume();
        Expectations.delivered(scenario, events, List.of(member));
        return Finding.conforms("The records were queued and delivered when the worker returned.");
    }

    private static Finding fullMember(Scenario scenario) {
        Client full = scenario.client("w1").receiveMaximum(1).holding().join(1);
        ReceivedPublish held = Expectations.deliverTo(scenario, full, 1);
        Client free = scenario.client("w2").join(1);
        return whileUnavailable(
                scenario,
                full,
                free,
                "full",
                () -> {
                    full.onDelivery(ReceivedPublish::complete);
                    held.complete();
                });
    }

    /** The client itself ends the check when a delivery exceeds its Receive Maximum. */
    private static Finding receiveMaximum(Scenario scenario) {
        Client member = scenario.client("w1").receiveMaximum(4).holding().join(1);
        ReceivedPublish first = Expectations.deliverTo(scenario, member, 1);
        List<EventId> backlog = scenario.publish(DEVICES, 1);
        first.complete();
        scenario.settle();
        member.onDelivery(ReceivedPublish::complete).deliveries().stream()
                .skip(1)
                .forEach(ReceivedPublish::complete);
        Expectations.delivered(scenario, backlog, List.of(member));
        return Finding.conforms("The worker never had more than 4 unacknowledged deliveries.");
    }

    private static Finding whileUnavailable(
            Scenario scenario,
            Client unavailable,
            Client available,
            String state,
            Runnable recover) {
        List<EventId> events = scenario.publish(DEVICES, 1);
        scenario.await(() -> Expectations.missing(events, List.of(available)).isEmpty());
        int waiting = Expectations.missing(events, List.of(available)).size();
        recover.run();
        List<Client> both = List.of(unavailable, available);
        boolean stalled = !scenario.await(() -> Expectations.missing(events, both).isEmpty());
        if (stalled) {
            scenario.publish("A", 1); // tells a queue that needs a wake-up from a loss
        }
        Expectations.deliveredOnce(scenario, events, both);
        if (stalled) {
            return Finding.choice(
                            "Records stalled until the next publish, even after the worker was no longer %s."
                                    .formatted(state))
                    .withRiskIf(true, "delay");
        }
        return Finding.choice(
                        waiting == 0
                                ? "The %s worker was skipped: the other received all %d records."
                                        .formatted(state, events.size())
                                : "%d of %d records waited for the %s worker while the other was idle."
                                        .formatted(waiting, events.size(), state))
                .withRiskIf(waiting > 0, "delay");
    }

    private static List<Client> receiversOfRound(Scenario scenario, List<Client> members) {
        List<EventId> events = scenario.publish(DEVICES, 1);
        Expectations.deliveredOnce(scenario, events, members);
        return events.stream().map(event -> receiver(event, members)).toList();
    }

    private static Client receiver(EventId event, List<Client> members) {
        return Expectations.copies(event, members).getFirst().client();
    }

    private static long differences(List<Client> before, List<Client> after) {
        return IntStream.range(0, before.size()).filter(i -> before.get(i) != after.get(i)).count();
    }
}
