package io.rotamq.tools.qualify;

import static io.rotamq.tools.qualify.scenario.CheckEndedException.notRun;
import static io.rotamq.tools.qualify.scenario.CheckEndedException.violates;

import io.rotamq.tools.qualify.report.Finding;
import io.rotamq.tools.qualify.scenario.Check;
import io.rotamq.tools.qualify.scenario.Client;
import io.rotamq.tools.qualify.scenario.EventId;
import io.rotamq.tools.qualify.scenario.ReceivedPublish;
import io.rotamq.tools.qualify.scenario.Scenario;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/** Checks of the order in which a pool of workers commits each device's records. */
final class OrderChecks {
    static final List<Check> ALL =
            List.of(
                    new Check(
                            "order-without-gate",
                            "One slow and two fast workers commit each record as soon as it is"
                                    + " prepared. A non-shared subscriber checks the broker's own"
                                    + " order.",
                            OrderChecks::withoutGate),
                    new Check(
                            "order-with-gate",
                            "One slow and two fast workers commit through the worker gate.",
                            OrderChecks::withGate,
                            true),
                    new Check(
                            "missing-predecessor",
                            "A2 is published only after A3, B1 and B2 have reached workers that"
                                    + " commit through the worker gate.",
                            OrderChecks::missingPredecessor,
                            true));

    /** Two devices over three workers, so that a rotation spreads each device over all of them. */
    private static final String RECORDS = "AB".repeat(6);

    private static final Duration SLOW = Duration.ofMillis(100);
    private static final Duration FAST = Duration.ofMillis(5);

    private OrderChecks() {}

    private static Finding withoutGate(Scenario scenario) {
        Client plain = scenario.client("plain").connect().subscribe(scenario.filter(), 1, 0);
        List<EventId> committed = new ArrayList<>();
        List<EventId> events =
                runPool(
                        scenario,
                        delivery -> {
                            delivery.complete();
                            committed.add(delivery.event());
                        },
                        committed);
        Expectations.delivered(scenario, events, List.of(plain));
        List<EventId> late =
                overtaken(
                        plain.deliveries().stream()
                                .map(ReceivedPublish::event)
                                .distinct()
                                .toList());
        if (!late.isEmpty()) {
            throw violates(
                    "MQTT-4.6.0-5",
                    "The non-shared subscriber received %s after a later record of the same topic."
                            .formatted(late.getFirst()));
        }
        return Finding.choice(describe(committed) + " MQTT promises no order across workers.")
                .withRiskIf(!overtaken(committed).isEmpty(), "reordering");
    }

    private static Finding withGate(Scenario scenario) {
        GatedEffects effects = new GatedEffects();
        runPool(scenario, effects::process, effects.committed());
        return Finding.conforms(describe(effects.committed()));
    }

    private static Finding missingPredecessor(Scenario scenario) {
        GatedEffects effects = new GatedEffects();
        List<Client> members = scenario.members(2);
        members.forEach(member -> member.onDelivery(effects::process));
        Expectations.delivered(scenario, scenario.publish("A", 1), members);
        EventId withheld = scenario.next("A");
        Expectations.deliveredOnce(scenario, scenario.publish("ABB", 1), members);
        String before = Expectations.join(effects.committed(), ", ");
        int count = effects.committed().size();
        scenario.note(scenario.publisher(), "publishes the missing " + withheld);
        scenario.publish(scenario.publisher(), withheld, 1);
        Expectations.delivered(scenario, List.of(withheld), members);
        return Finding.conforms(
                "The worker gate committed %s during the gap, and %s once it was filled."
                        .formatted(
                                before,
                                Expectations.join(
                                        effects.committed().stream().skip(count).toList(), ", ")));
    }

    private static List<EventId> runPool(
            Scenario scenario, Consumer<ReceivedPublish> commit, List<EventId> committed) {
        List<Client> members = scenario.members(3);
        for (Client member : members) {
            member.onDelivery(
                    new SerialWorker(scenario, member == members.getFirst() ? SLOW : FAST, commit)
                            ::accept);
        }
        List<EventId> events = scenario.publish(RECORDS, 1);
        // The timeout restarts with each commit, so that preparation does not count against it.
        while (!committed.containsAll(events)) {
            int before = committed.size();
            if (!scenario.await(() -> committed.size() > before)) {
                Expectations.delivered(scenario, events, members);
                throw notRun("the workers did not finish within the timeout");
            }
        }
        Expectations.notDuplicated(events, members);
        return events;
    }

    private static String describe(List<EventId> committed) {
        return "%d of %d records were committed out of device order."
                .formatted(overtaken(committed).size(), committed.size());
    }

    /** The records that come after a later record of their device. */
    private static List<EventId> overtaken(List<EventId> events) {
        Map<String, Long> highest = new HashMap<>();
        List<EventId> late = new ArrayList<>();
        for (EventId event : events) {
            if (highest.merge(event.device(), event.sequence(), Math::max) > event.sequence()) {
                late.add(event);
            }
        }
        return late;
    }

    /** Prepares one record at a time, in order of arrival. */
    private static final class SerialWorker {
        private final Queue<ReceivedPublish> queue = new ArrayDeque<>();
        private final Scenario scenario;
        private final Duration preparation;
        private final Consumer<ReceivedPublish> commit;

        SerialWorker(Scenario scenario, Duration preparation, Consumer<ReceivedPublish> commit) {
            this.scenario = scenario;
            this.preparation = preparation;
            this.commit = commit;
        }

        void accept(ReceivedPublish delivery) {
            queue.add(delivery);
            if (queue.size() == 1) {
                scenario.schedule(preparation, this::finish);
            }
        }

        private void finish() {
            commit.accept(queue.remove());
            if (!queue.isEmpty()) {
                scenario.schedule(preparation, this::finish);
            }
        }
    }
}
