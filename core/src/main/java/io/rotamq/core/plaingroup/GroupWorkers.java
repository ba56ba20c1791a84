package io.rotamq.core.plaingroup;

import io.rotamq.core.plaingroup.choice.CarriedChoices;
import io.rotamq.core.plaingroup.choice.ClientChoice;
import io.rotamq.core.plaingroup.choice.JoinTerms;
import io.rotamq.core.plaingroup.choice.OperatorRules;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.plaingroup.strategy.Recipient;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.port.GroupOption;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds, updates and removes the workers of one group. Any shard may call it: each change publishes
 * a new {@link Roster} under the group's monitor, which also guards changes of policy.
 */
public final class GroupWorkers {
    /** The sum of the counters of all workers that have left. */
    final AtomicReference<DeliveryCounters.Counts> formerCounts =
            new AtomicReference<>(DeliveryCounters.Counts.NONE);

    private final Group group;

    /** The number of workers with durable sessions. */
    private final AtomicInteger durable = new AtomicInteger();

    /** The last position given to a local worker. Guarded by the group's monitor. */
    private long lastPosition;

    private final CarriedChoices choices = new CarriedChoices();

    /** Null for a group whose settings are fixed. */
    private volatile @Nullable Supplier<OperatorRules> rules;

    GroupWorkers(Group group) {
        this.group = group;
    }

    /** The type and key that its workers have chosen, whether or not a rule overrides them. */
    public @Nullable ClientChoice choice() {
        return choices.latest();
    }

    /** Why the group has its {@code strategy} or its {@code key}, for operators. */
    public @Nullable String originOf(GroupOption<?> option) {
        Supplier<OperatorRules> current = rules;
        return current == null ? null : current.get().origin(option, choice());
    }

    /** From now on the group's settings follow these rules and its workers' choice. */
    public void follow(Supplier<OperatorRules> current) {
        rules = current;
        applyRules();
    }

    /** As {@link Group#reconfigure}, with the current rules and choice. */
    public boolean applyRules() {
        synchronized (group) {
            Supplier<OperatorRules> current = rules;
            return current != null && group.reconfigure(current.get().settings(choice()));
        }
    }

    /**
     * Precedes the new roster, so that a worker gets no message under another type than its own.
     */
    private void carry(JoinTerms before, JoinTerms after) {
        ClientChoice old = choice();
        choices.add(after);
        choices.remove(before);
        if (!Objects.equals(old, choice())) {
            applyRules();
        }
    }

    boolean hasDurable() {
        return durable.get() > 0;
    }

    /**
     * Whether the worker limit allows this client to join.
     *
     * @param sourced whether a stream feeds the group
     */
    public boolean accepts(String clientId, boolean sourced) {
        synchronized (group) {
            return !isAtLimit(sourced)
                    || otherWorkers(clientId) < group.policy().workerLimit(sourced);
        }
    }

    /** Whether the group has reached its worker limit. */
    public boolean isAtLimit(boolean sourced) {
        return group.roster().size() >= group.policy().workerLimit(sourced);
    }

    /** Does not count the same client's session on another node, which is about to end. */
    private int otherWorkers(String clientId) {
        int others = 0;
        for (int i = 0; i < group.roster().size(); i++) {
            Worker worker = Worker.of(group.roster().worker(i));
            others +=
                    worker.takesPlace() && !worker.recipient().clientId().equals(clientId) ? 1 : 0;
        }
        return others;
    }

    /** Adds a local worker without checking the worker limit. */
    public void join(Worker worker) {
        synchronized (group) {
            admit(worker, ++lastPosition);
        }
    }

    /**
     * Adds a worker at the first free position from {@code position} on. The worker limit is not
     * checked, since the worker's own node has done that.
     */
    public void admit(Worker worker, long position) {
        synchronized (group) {
            long free = position;
            while (group.roster().has(free)) {
                free++;
            }
            worker.position(free);
            if (worker.recipient().isDurable()) {
                durable.incrementAndGet();
            }
            carry(JoinTerms.NONE, worker.grant().terms());
            group.replaceRoster(group.roster().with(worker));
        }
    }

    /** A stand-in for a worker that has left but still has deliveries. */
    public Worker formerWorker(Recipient recipient, Grant grant) {
        Worker worker = new Worker(group, recipient, grant);
        worker.leave();
        return worker;
    }

    /** Removes the worker; true if it was the last, which ends the group. */
    public boolean leave(Worker worker) {
        synchronized (group) {
            worker.leave();
            if (worker.recipient().isDurable()) {
                durable.decrementAndGet();
            }
            group.replaceRoster(group.roster().without(worker));
            if (group.endIfEmpty()) {
                return true;
            }
            carry(worker.grant().terms(), JoinTerms.NONE);
            return false;
        }
    }

    /** Updates the rotation after a worker has connected or disconnected. */
    public void refresh(Worker worker) {
        synchronized (group) {
            group.replaceRoster(group.roster().refreshed(worker));
        }
    }

    /** Recomputes the rotation for all workers. */
    public void refresh() {
        synchronized (group) {
            group.replaceRoster(group.roster().refreshed());
        }
    }

    /** Replaces the options of a worker that has subscribed again. */
    public void resubscribe(Worker worker, Grant grant, KeyFilter keys) {
        synchronized (group) {
            boolean wasTentative = worker.isTentative();
            carry(worker.grant().terms(), grant.terms());
            worker.grant(grant);
            worker.keys(keys);
            Roster roster = group.roster();
            group.replaceRoster((wasTentative ? roster.refreshed(worker) : roster).restamped());
        }
    }

    DeliveryCounters.Counts totals() {
        synchronized (group) {
            DeliveryCounters.Counts sum = Objects.requireNonNull(formerCounts.get());
            for (int i = 0; i < group.roster().size(); i++) {
                sum = sum.plus(Worker.of(group.roster().worker(i)).counters().counts());
            }
            return sum;
        }
    }
}
