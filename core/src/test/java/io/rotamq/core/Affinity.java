package io.rotamq.core;

import static io.rotamq.core.port.GroupSettings.StrategyName.STICKY;

import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.session.Subscription;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Who is given what, for the strategies that promise it: {@code sticky} one worker per publishing
 * connection, {@code failover} and {@code exclusive} one for all, as long as it is there; the
 * hashes and {@code key_shared} one owner per key as long as the group's workers are the same.
 */
final class Affinity {
    private final Simulation simulation;
    private final Map<Object, Owner> owners = new HashMap<>();

    /** When the workers of a group that are there last changed: a step. */
    private final Map<SubscriptionFilter, Integer> changes = new HashMap<>();

    /** How often they did. */
    private final Map<SubscriptionFilter, Integer> changed = new HashMap<>();

    /** Deliveries of which the owner was known. */
    int tried;

    Affinity(Simulation simulation) {
        this.simulation = simulation;
    }

    private record Of(Group group, int rules, @Nullable Object what) {}

    /**
     * @param epoch of the worker's window: another one means another connection
     * @param since step at which its latest message was published
     * @param counted whether that was of QoS 1 or 2
     */
    private record Owner(Worker worker, long epoch, int since, boolean counted) {
        boolean stays() {
            return !worker.hasLeft() && worker.recipient().window().epoch() == epoch;
        }
    }

    /** A worker comes, goes, or subscribes anew. */
    void changes(SubscriptionFilter filter) {
        changes.put(filter, simulation.step);
        changed.merge(filter, 1, Integer::sum);
    }

    /** A connection of a client begins or ends. */
    void changes(ModelSession session) {
        session.subscriptions.keySet().forEach(this::changes);
    }

    /** Another process knows nothing of who owned what. */
    void restart() {
        owners.clear();
        List.copyOf(changes.keySet()).forEach(this::changes);
    }

    int changed(Group group) {
        return changed.getOrDefault(filter(group), 0);
    }

    private static SubscriptionFilter filter(Group group) {
        return new SubscriptionFilter(group.shareName(), group.filter());
    }

    void sent(Published message, Group group, ModelSession to) {
        PolicyModel regime = simulation.regimes.of(group);
        if (!regime.isLatest(message)
                || !simulation.fitsAll(message)
                || isKept(regime, group, message)) {
            return;
        }
        Of stable = new Of(group, regime.changes, simulation);
        switch (regime.strategy()) {
            case STICKY ->
                    checkStays(regime, new Of(group, regime.changes, message.link), message, to);
            case FAILOVER, EXCLUSIVE -> checkStays(regime, stable, message, to);
            case HASH_CLIENTID ->
                    checkSame(new Of(group, regime.changes, message.publisher), message, to);
            case HASH_TOPIC -> checkSame(new Of(group, regime.changes, message.topic), message, to);
            case KEY_SHARED ->
                    checkSame(new Of(group, regime.changes, regime.key(message)), message, to);
            case ROUND_ROBIN, ROUND_ROBIN_PER_GROUP, RANDOM, LOCAL, LEAST_INFLIGHT -> {}
        }
    }

    /** A worker that is away and keeps its turn owns what it can keep, others the rest. */
    private boolean isKept(PolicyModel regime, Group group, Published message) {
        if (regime.isSkipping()) {
            return false;
        }
        // Of sessions that ended without a connection nobody has told yet.
        simulation.endSessions();
        if (changes.getOrDefault(filter(group), -1) >= message.acceptedStep) {
            return true;
        }
        for (int i = 0; i < group.roster().size(); i++) {
            if (!group.roster().worker(i).recipient().isOnline()) {
                return true;
            }
        }
        return false;
    }

    private void checkStays(PolicyModel regime, Of of, Published message, ModelSession to) {
        Owner owner = owners.get(of);
        if (owner != null) {
            tried++;
            boolean other = owner.worker().recipient() != to.core && owner.stays();
            if (other && regime.strategy() == STICKY && owner.counted() != message.qos > 0) {
                // Its first messages of QoS 0 and of QoS 1, picked for by two shards at once.
                owners.remove(of);
                return;
            }
            if (other && isLate(of.group(), message)) {
                return;
            }
            simulation.check(
                    !other,
                    "%s goes to %s although %s is there",
                    message,
                    to,
                    owner.worker().recipient().clientId());
        }
        if (!isLate(of.group(), message)) {
            owns(of, message, to);
        }
    }

    /**
     * Whether it may have been chosen for by who was a worker before, and waited since for the disk
     * to have the record of a QoS 2 delivery in front of it.
     */
    private boolean isLate(Group group, Published message) {
        return simulation.machine.hasStore()
                && changes.getOrDefault(filter(group), -1) >= message.acceptedStep;
    }

    private void checkSame(Of of, Published message, ModelSession to) {
        Owner owner = owners.get(of);
        int change = changes.getOrDefault(filter(of.group()), -1);
        if (owner != null && change < Math.min(owner.since(), message.acceptedStep)) {
            tried++;
            simulation.check(
                    owner.worker().recipient() == to.core,
                    "%s goes to %s although %s owns it",
                    message,
                    to,
                    owner.worker().recipient().clientId());
        }
        owns(of, message, to);
    }

    private void owns(Of of, Published message, ModelSession to) {
        Subscription subscription = to.core.subscription(filter(of.group()));
        Worker worker = subscription == null ? null : subscription.worker();
        if (worker != null) {
            owners.put(
                    of,
                    new Owner(
                            worker,
                            to.core.window().epoch(),
                            message.acceptedStep,
                            message.qos > 0));
        }
    }
}
