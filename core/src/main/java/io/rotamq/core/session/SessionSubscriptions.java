package io.rotamq.core.session;

import io.rotamq.core.admin.trace.MatchedSubscription;
import io.rotamq.core.memory.budget.SessionMemory;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds one session's subscriptions in order of creation, and keeps the node's indexes and groups
 * in step with them. Owned by the session's shard.
 */
final class SessionSubscriptions {
    private final Session session;
    private final SessionPort port;
    private final Routes routes;
    private final NonSharedSubscriptionIndex plain;
    private final SessionMemory memory;

    /** Its subscription until there is a second; a map would be several times its size. */
    private @Nullable Subscription only;

    private @Nullable Map<SubscriptionFilter, Subscription> several;

    SessionSubscriptions(
            Session session,
            SessionPort port,
            Routes routes,
            NonSharedSubscriptionIndex plain,
            SessionMemory memory) {
        this.session = session;
        this.port = port;
        this.routes = routes;
        this.plain = plain;
        this.memory = memory;
    }

    @Nullable Subscription get(SubscriptionFilter filter) {
        if (several != null) {
            return several.get(filter);
        }
        return only != null && only.filter().equals(filter) ? only : null;
    }

    /** Valid until the next change. */
    Collection<Subscription> values() {
        if (several != null) {
            return several.values();
        }
        return only == null ? List.of() : List.of(only);
    }

    void forEachWorker(Consumer<Worker> sink) {
        if (several != null) {
            for (Subscription each : several.values()) {
                acceptWorker(each, sink);
            }
        } else if (only != null) {
            acceptWorker(only, sink);
        }
    }

    private static void acceptWorker(Subscription subscription, Consumer<Worker> sink) {
        Worker worker = subscription.worker();
        if (worker != null) {
            sink.accept(worker);
        }
    }

    private void store(Subscription subscription) {
        if (only != null && !only.filter().equals(subscription.filter())) {
            several = LinkedHashMap.newLinkedHashMap(2);
            several.put(only.filter(), only);
            only = null;
        }
        if (several == null) {
            only = subscription;
        } else {
            several.put(subscription.filter(), subscription);
        }
    }

    /**
     * The session's worker in a group or, if it has unsubscribed, a stand-in that has already left.
     * Null if the group does not exist.
     */
    @Nullable Worker workerOrFormer(SubscriptionFilter filter, Grant grant) {
        Subscription subscription = get(filter);
        if (subscription != null) {
            return subscription.worker();
        }
        Group group = group(filter);
        return group == null ? null : group.workers().formerWorker(session, grant);
    }

    private @Nullable Group group(SubscriptionFilter filter) {
        String shareName = filter.shareName();
        return shareName == null ? null : routes.group(shareName, filter.filter());
    }

    /** Whether there is memory for a subscription, which may replace another. */
    boolean hasMemoryFor(SubscriptionFilter filter, KeyFilter keys) {
        return get(filter) != null
                ? memory.hasRoomFor(keys.size())
                : memory.hasRoomFor(filter, keys.size());
    }

    /** Whether the filter's group, if there is one, accepts another worker. */
    boolean groupAccepts(SubscriptionFilter filter) {
        Group group = group(filter);
        return group == null || group.workers().accepts(session.clientId(), isSourced(group));
    }

    private boolean isSourced(Group group) {
        return routes.sources().feeds(group.toString());
    }

    /**
     * Whether the current settings would refuse the subscription if it were new. A restored one is
     * kept anyway, so that lowering a limit loses neither queued messages nor a group.
     */
    boolean exceedsLimits(SubscriptionFilter filter) {
        CoreSettings settings = port.settings();
        Group group = group(filter);
        return routes.permission().refuses(filter)
                || (filter.filter().hasWildcard() && !settings.protocol().wildcardsAvailable())
                || (group != null && group.workers().isAtLimit(isSourced(group)))
                || values().size() >= settings.limits().maximumSubscriptions()
                || memory.isOverBudget();
    }

    /** Adds or replaces a subscription without checking limits. */
    void put(SubscriptionRecord record) {
        SubscriptionRecord.Options options = record.options();
        Grant grant =
                Grant.of(
                                options.qos(),
                                options.noLocal(),
                                options.retainAsPublished(),
                                record.identifier(),
                                record.generation())
                        .withExplicitSettlement(options.explicitSettlement())
                        .withJobDetails(options.jobDetails())
                        .withEnrollment(options.terms());
        SubscriptionFilter filter = record.filter();
        KeyFilter keys = KeyFilter.of(record.keys());
        Subscription before = get(filter);
        if (before == null) {
            memory.add(filter);
        }
        memory.add(keys.size());
        Worker worker = before == null ? null : before.worker();
        if (worker != null) {
            memory.remove(worker.keys().size());
            worker.group().workers().resubscribe(worker, grant, keys);
            routes.workerChanged(worker);
        } else if (filter.isShared()) {
            worker = routes.join(filter, session, grant, keys);
        }
        index(new Subscription(session, filter, grant, worker, record.since()), before);
        if (worker != null) {
            session.applyInflightLimit(worker);
        }
    }

    private void index(Subscription subscription, @Nullable Subscription before) {
        store(subscription);
        Worker worker = subscription.worker();
        if (worker == null) {
            plain.put(subscription, before);
        } else if (worker.group().pending() > 0) {
            port.requestDispatch(worker.group());
        }
        if (before == null) {
            port.meter().count(Counter.SUBSCRIBED);
        }
    }

    /** Removes a subscription, also from its index or group. */
    void remove(SubscriptionFilter filter) {
        Subscription subscription = Objects.requireNonNull(get(filter));
        only = null;
        if (several != null) {
            several.remove(filter);
        }
        port.meter().count(Counter.UNSUBSCRIBED);
        memory.remove(subscription.filter());
        Worker worker = subscription.worker();
        if (worker != null) {
            memory.remove(worker.keys().size());
        }
        if (worker == null) {
            plain.remove(subscription);
        } else if (routes.leave(worker)) {
            port.groupEnded(worker.group());
        } else if (worker.group().pending() > 0) {
            // Messages that waited for this worker can now go to others.
            port.requestDispatch(worker.group());
        }
    }

    boolean mayReceive(Message message) {
        return plain.mayReceive(session, message.topic());
    }

    List<Grant> plainGrants(Message message) {
        return plain.grants(session, message);
    }

    List<MatchedSubscription> describe(Grant grant) {
        return Arrays.stream(grant.generations()).mapToObj(this::describe).toList();
    }

    private MatchedSubscription describe(long generation) {
        for (Subscription each : values()) {
            if (each.generation() == generation) {
                int[] identifiers = each.grant().identifiers();
                return new MatchedSubscription(
                        each.filter().toString(),
                        identifiers.length == 0 ? null : identifiers[0],
                        generation,
                        each.grant().qos());
            }
        }
        return new MatchedSubscription(null, null, generation, null);
    }

    boolean matchesNonShared(Message message) {
        return values().stream()
                .anyMatch(each ->
                        each.worker() == null && each.filter().filter().matches(message.topic()));
    }
}
