package io.rotamq.tools.qualify;

import static io.rotamq.tools.qualify.scenario.CheckEndedException.violates;

import io.rotamq.tools.qualify.report.Finding;
import io.rotamq.tools.qualify.scenario.Check;
import io.rotamq.tools.qualify.scenario.Client;
import io.rotamq.tools.qualify.scenario.ReceivedPublish;
import io.rotamq.tools.qualify.scenario.Scenario;
import java.util.List;

/**
 * Checks of what happens to a delivery that a member does not acknowledge. The second member joins
 * only after that delivery, so the checks work with every selection policy.
 */
final class RedeliveryChecks {
    static final List<Check> ALL =
            List.of(
                    new Check(
                            "loss-before-commit",
                            "w1 is killed after preparing a QoS 1 record, and later resumes its"
                                    + " session.",
                            scenario -> workerLoss(scenario, false)),
                    new Check(
                            "loss-after-commit",
                            "w1 is killed between commit and PUBACK, and later resumes its"
                                    + " session.",
                            scenario -> workerLoss(scenario, true)),
                    new Check(
                            "session-end",
                            "w1's session ends with an unacknowledged QoS 1 record while w2 is"
                                    + " connected.",
                            RedeliveryChecks::sessionEnd),
                    new Check(
                            "qos1-reconnect",
                            "The only worker reconnects with an unacknowledged QoS 1 record.",
                            RedeliveryChecks::qos1Reconnect),
                    new Check(
                            "qos2-reconnect",
                            "w1 is killed before PUBREC and resumes its session while w2 is"
                                    + " connected.",
                            RedeliveryChecks::qos2Reconnect),
                    new Check(
                            "qos2-session-end",
                            "w1's session ends before PUBREC while w2 is connected.",
                            RedeliveryChecks::qos2SessionEnd),
                    new Check(
                            "negative-puback",
                            "w1 answers PUBACK 0x80 and reconnects while w2 is connected.",
                            scenario -> rejection(scenario, 1)),
                    new Check(
                            "negative-pubrec",
                            "w1 answers PUBREC 0x80 and reconnects while w2 is connected.",
                            scenario -> rejection(scenario, 2)));

    private RedeliveryChecks() {}

    private static Finding workerLoss(Scenario scenario, boolean afterCommit) {
        GatedEffects effects = new GatedEffects();
        Client first = scenario.client("w1").persistent().holding().join(1);
        ReceivedPublish held = Expectations.deliverTo(scenario, first, 1);
        Client second = scenario.client("w2").onDelivery(effects::process).join(1);
        held.prepared();
        if (afterCommit) {
            effects.offer(held);
        }
        first.kill();
        scenario.settle();
        first.onDelivery(effects::process).resume();
        scenario.await(
                () -> received(second, held) || !Expectations.afterReconnect(held).isEmpty());
        scenario.settle();
        boolean resent = !Expectations.afterReconnect(held).isEmpty();
        if (!resent && !received(second, held)) {
            throw violates(
                    Expectations.RESEND,
                    held.event() + " was neither resent to w1 nor sent to w2.");
        }
        String moved = resent ? "went to w2 and was also resent to w1" : "went to w2";
        return Finding.choice(
                        "The record %s. Deliveries: %d; commits through the worker gate: %d."
                                .formatted(
                                        received(second, held)
                                                ? moved
                                                : "waited for w1 to reconnect",
                                        Expectations.copies(held.event(), List.of(first, second))
                                                .size(),
                                        effects.committed().size()))
                .withRiskIf(!received(second, held), "delay");
    }

    private static Finding sessionEnd(Scenario scenario) {
        Client first = scenario.client("w1").holding().join(1);
        ReceivedPublish held = Expectations.deliverTo(scenario, first, 1);
        Client second = scenario.client("w2").join(1);
        first.kill();
        boolean moved = scenario.await(() -> received(second, held));
        Expectations.deliverTo(scenario, second, 1);
        return moved
                ? Finding.conforms("The record went to the other worker.")
                : Finding.choice(
                                "The record was lost. §4.8.2 recommends sending it to another"
                                        + " worker, but does not require it.")
                        .withRiskIf(true, "loss");
    }

    private static Finding qos1Reconnect(Scenario scenario) {
        Client member = scenario.client("w1").persistent().holding().join(1);
        ReceivedPublish held = Expectations.deliverTo(scenario, member, 1);
        member.kill();
        scenario.settle();
        member.onDelivery(ReceivedPublish::complete).resume();
        if (!scenario.await(() -> !Expectations.afterReconnect(held).isEmpty())) {
            throw violates(
                    Expectations.RESEND,
                    held.event() + " was not resent when w1 resumed its session.");
        }
        // §4.8.2 lets the broker take a QoS 1 record back from a disconnected member.
        ReceivedPublish copy = Expectations.afterReconnect(held).getFirst();
        return copy.dup() && copy.packetId() == held.packetId()
                ? Finding.conforms("The record was resent with its packet identifier and DUP.")
                : Finding.choice(
                        "The record came back as a new delivery, so only its event id shows that it"
                                + " is a repeat.");
    }

    private static Finding qos2Reconnect(Scenario scenario) {
        Client first = scenario.client("w1").persistent().holding().join(2);
        ReceivedPublish held = Expectations.deliverTo(scenario, first, 2);
        Client second = scenario.client("w2").join(2);
        first.kill();
        scenario.settle();
        first.onDelivery(ReceivedPublish::complete).resume();
        scenario.settle();
        if (received(second, held)) {
            throw violates(
                    "MQTT-4.8.2-4",
                    held.event() + " went to w2 although its QoS 2 delivery to w1 had begun.");
        }
        Expectations.retransmitted(scenario, held, "MQTT-4.8.2-4");
        return Finding.conforms(
                "The delivery was resumed with the same worker and went to no other.");
    }

    private static Finding qos2SessionEnd(Scenario scenario) {
        Client first = scenario.client("w1").holding().join(2);
        ReceivedPublish held = Expectations.deliverTo(scenario, first, 2);
        Client second = scenario.client("w2").join(2);
        first.kill();
        Expectations.deliveredOnce(scenario, scenario.publish("A", 2), List.of(second));
        if (received(second, held)) {
            throw violates(
                    "MQTT-4.8.2-5",
                    held.event()
                            + " went to w2 after w1's session had ended during its QoS 2"
                            + " delivery.");
        }
        return Finding.conforms("The record went to no other worker.");
    }

    private static Finding rejection(Scenario scenario, int qos) {
        Client first = scenario.client("w1").persistent().holding().join(qos);
        ReceivedPublish held = Expectations.deliverTo(scenario, first, qos);
        Client second = scenario.client("w2").join(qos);
        first.onDelivery(ReceivedPublish::complete);
        held.reject();
        scenario.settle();
        first.kill();
        first.resume();
        Expectations.deliveredOnce(scenario, scenario.publish("A", qos), List.of(first, second));
        if (received(second, held)) {
            throw violates("MQTT-4.8.2-6", held.event() + " went to w2 after w1 had rejected it.");
        }
        if (first.copies(held.event()).size() > 1) {
            throw violates(
                    "MQTT-4.4.0-2",
                    held.event() + " was sent to w1 again after w1 had rejected it.");
        }
        return Finding.conforms("The rejected record was discarded.");
    }

    private static boolean received(Client client, ReceivedPublish original) {
        return !client.copies(original.event()).isEmpty();
    }
}
