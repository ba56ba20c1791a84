package io.rotamq.core;

import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Order by publisher, topic and QoS: for each plain subscription, for each worker of a group, and
 * where one worker is active at a time, for the group. Messages that were given back are exempt.
 */
final class Orders {
    private static final Set<StrategyName> ONE_ACTIVE =
            EnumSet.of(StrategyName.FAILOVER, StrategyName.EXCLUSIVE);

    private final Simulation simulation;
    private final Map<Stream, ExpectedDelivery> last = new HashMap<>();
    private final Map<SubscriptionFilter, Integer> disturbances = new HashMap<>();

    /** When the present process began: a step. */
    private int restarted;

    Orders(Simulation simulation) {
        this.simulation = simulation;
    }

    /** One sequence in which order is kept. */
    private record Stream(
            @Nullable ModelSession receiver,
            @Nullable Group group,
            int identifier,
            String publisher,
            TopicName topic,
            int qos,
            int delivered) {}

    /** Workers of the session's groups may have to be replaced: order is not kept across that. */
    void disturbed(@Nullable ModelSession session) {
        if (session != null) {
            session.subscriptions.keySet().forEach(this::disturbed);
        }
    }

    void disturbed(SubscriptionFilter filter) {
        disturbances.put(filter, simulation.step);
        simulation.affinity.changes(filter);
    }

    /** Another process sends what is not finished, in order, and then what is new. */
    void restart() {
        last.clear();
        restarted = simulation.step;
        List.copyOf(disturbances.keySet()).forEach(this::disturbed);
    }

    /** A message is sent for the first time. */
    void check(ExpectedDelivery obligation, ModelSession session, int qos) {
        Published message = obligation.message;
        Group group = obligation.group;
        PolicyModel regime = group == null ? null : simulation.regimes.of(group);
        if (regime != null && regime.wasKeyedSince(message.acceptedStep)) {
            // Each key has a line of its own.
            return;
        }
        check(obligation, stream(obligation, session, qos));
        if (regime != null
                && ONE_ACTIVE.contains(regime.strategy())
                && regime.isNew(message)
                && simulation.fitsAll(message)) {
            check(obligation, stream(obligation, null, qos));
        }
    }

    private static Stream stream(
            ExpectedDelivery obligation, @Nullable ModelSession receiver, int delivered) {
        Published message = obligation.message;
        return new Stream(
                receiver,
                obligation.group,
                obligation.identifier,
                message.publisher,
                message.topic,
                message.qos,
                delivered);
    }

    private void check(ExpectedDelivery obligation, Stream stream) {
        ExpectedDelivery before = last.get(stream);
        if (before != null && obligation.message.accepted < before.message.accepted) {
            simulation.endSessions();
            simulation.check(
                    obligation.group != null && isDisturbed(obligation, before),
                    "out of order: %s after %s",
                    obligation,
                    before);
        } else {
            last.put(stream, obligation);
        }
    }

    /**
     * Whether the message may have been given back: a worker lost its connection or left since, or
     * its socket was full when a delivery at QoS 0 reached it, or nothing is kept any more.
     */
    private boolean isDisturbed(ExpectedDelivery obligation, ExpectedDelivery before) {
        Group group = Objects.requireNonNull(obligation.group);
        SubscriptionFilter filter = new SubscriptionFilter(group.shareName(), group.filter());
        int since = since(obligation, before);
        return disturbances.getOrDefault(filter, -1) >= since
                || simulation.regimes.of(group).gaveUpKeeping >= since
                || simulation.scenario.slowReaders() > 0;
    }

    /**
     * From when on. A crash disturbs nothing among messages of one connection that waited in the
     * backlog, nor between these and what came later.
     */
    private int since(ExpectedDelivery obligation, ExpectedDelivery before) {
        int latest = simulation.machine.crashes;
        boolean waited =
                latest > 0
                        && obligation.backlogOf == latest
                        && (before.backlogOf == latest || before.message.acceptedStep > restarted)
                        && obligation.message.link == before.message.link;
        return waited ? restarted + 1 : obligation.message.acceptedStep;
    }
}
