package io.rotamq.core.session;

import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.CoreSettings.Overlap;
import io.rotamq.core.publish.index.Ranks;
import io.rotamq.core.publish.index.TopicCache;
import io.rotamq.core.publish.index.TopicTrie;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the non-shared subscriptions of one shard's sessions. A message reaches the shard once,
 * and is fanned out here into one copy per session or per subscription, as configured. Matches are
 * cached by topic until the subscriptions change. Owned by the shard.
 */
public final class NonSharedSubscriptionIndex {
    /** Estimated bytes per session in a cached match. */
    private static final int TARGET = 32;

    private final TopicTrie<Ranks<Subscription>> trie;
    private final TopicCache<NonSharedSubscriber[]> cache = new TopicCache<>();
    private final Routes routes;
    private final int shard;
    private final Overlap overlap;

    /** Null unless the ACL applies to each delivery. */
    private final @Nullable Authorizer deliveryAcl;

    public NonSharedSubscriptionIndex(
            Routes routes, int shard, Overlap overlap, long seed, Authorizer authorizer) {
        this.deliveryAcl = authorizer.filtersDeliveries() ? authorizer : null;
        this.trie = new TopicTrie<>(seed);
        this.routes = routes;
        this.shard = shard;
        this.overlap = overlap;
    }

    /** Delivers a message to every session that has a matching non-shared subscription. */
    public void deliver(Message message) {
        for (NonSharedSubscriber target : resolve(message.topic())) {
            if (!mayReceive(target.session(), message.topic())) {
                continue;
            }
            Grant grant = target.grantFor(message);
            if (grant != null) {
                target.session().deliver(message, grant);
            } else if (target.session().state().isTraced(message)) {
                target.session().state().trace(message, target.grant(), null).excluded();
            }
        }
    }

    /**
     * Whether a QoS 1 or 2 message on the topic would have to be stored for a session of this
     * shard. Any thread may ask, since it bypasses the cache; it may miss a session that is just
     * becoming durable.
     */
    public boolean hasDurableSubscriber(TopicName topic) {
        return hasSubscriber(topic, Session::isDurable);
    }

    /**
     * Whether a matching session of this shard has no memory to queue a QoS 1 or 2 message; any
     * thread.
     */
    public boolean lacksMemory(TopicName topic) {
        return hasSubscriber(topic, session -> session.lacksMemory() && mayReceive(session, topic));
    }

    boolean mayReceive(Session session, TopicName topic) {
        return deliveryAcl == null
                || session.identity().isUnrestricted()
                || deliveryAcl.receive(session.identity(), topic)
                        instanceof Authorizer.Decision.Allowed;
    }

    private boolean hasSubscriber(TopicName topic, Predicate<Session> which) {
        boolean[] found = new boolean[1];
        trie.match(
                topic,
                all -> {
                    for (int i = 0; i < all.size() && !found[0]; i++) {
                        Subscription each = all.get(i);
                        found[0] = each.grant().qos() > 0 && which.test(each.session());
                    }
                });
        return found[0];
    }

    /**
     * Adds a subscription.
     *
     * @param replaced the client's earlier subscription to the same filter, if any
     */
    public void put(Subscription subscription, @Nullable Subscription replaced) {
        TopicFilter filter = subscription.filter().filter();
        Ranks<Subscription> after =
                trie.update(filter, before -> with(without(before, replaced), subscription));
        countPersistent(subscription, 1);
        if (replaced != null) {
            countPersistent(replaced, -1);
        }
        if (after != null && after.size() == 1) {
            routes.addShard(filter, shard);
        }
    }

    List<Grant> grants(Session session, Message message) {
        return Arrays.stream(resolve(message.topic()))
                .filter(target ->
                        target.session() == session && mayReceive(session, message.topic()))
                .map(target -> target.grantFor(message))
                .filter(Objects::nonNull)
                .toList();
    }

    /** The grants of a session's subscriptions that match a topic, before No Local is applied. */
    public List<Grant> matching(Session session, TopicName topic) {
        return Arrays.stream(resolve(topic))
                .filter(target -> target.session() == session && mayReceive(session, topic))
                .map(NonSharedSubscriber::grant)
                .toList();
    }

    public void remove(Subscription subscription) {
        TopicFilter filter = subscription.filter().filter();
        Ranks<Subscription> after = trie.update(filter, before -> without(before, subscription));
        if (after == null) {
            routes.removeShard(filter, shard);
        }
        countPersistent(subscription, -1);
    }

    private void countPersistent(Subscription subscription, int change) {
        if (subscription.session().isDurable() && subscription.grant().qos() > 0) {
            routes.countPersistent(subscription.filter().filter(), change);
        }
    }

    private NonSharedSubscriber[] resolve(TopicName topic) {
        NonSharedSubscriber[] known = cache.get(topic, trie.epoch());
        if (known != null) {
            return known;
        }
        List<Subscription> matching = new ArrayList<>();
        int[] filters = new int[1];
        trie.match(
                topic,
                subscriptions -> {
                    filters[0]++;
                    subscriptions.forEach(matching::add);
                });
        // A session subscribes to a filter only once, so a single filter leaves nothing to merge.
        NonSharedSubscriber[] targets = filters[0] > 1 ? overlapping(matching) : separate(matching);
        cache.put(topic, targets, (long) TARGET * matching.size());
        return targets;
    }

    private NonSharedSubscriber[] overlapping(List<Subscription> matching) {
        Map<Session, List<Subscription>> bySession = new LinkedHashMap<>();
        for (Subscription s : matching) {
            bySession.computeIfAbsent(s.session(), session -> new ArrayList<>(2)).add(s);
        }
        List<NonSharedSubscriber> targets = new ArrayList<>(bySession.size());
        bySession.forEach((session, parts) -> {
            if (merges(session, parts)) {
                targets.add(target(session, parts));
            } else {
                parts.forEach(part -> targets.add(single(part)));
            }
        });
        return targets.toArray(NonSharedSubscriber[]::new);
    }

    /** A bridge forwards a message once, whatever the setting. */
    private boolean merges(Session session, List<Subscription> parts) {
        return BridgeSessions.isBridge(session.clientId())
                || overlap.merges(
                        parts.stream().mapToInt(part -> part.grant().identifiers().length).sum());
    }

    private static NonSharedSubscriber[] separate(List<Subscription> matching) {
        NonSharedSubscriber[] targets = new NonSharedSubscriber[matching.size()];
        for (int i = 0; i < targets.length; i++) {
            targets[i] = single(matching.get(i));
        }
        return targets;
    }

    private static NonSharedSubscriber single(Subscription subscription) {
        Grant grant = subscription.grant();
        return new NonSharedSubscriber(
                subscription.session(), grant, grant.noLocal() ? null : grant);
    }

    private static NonSharedSubscriber target(Session session, List<Subscription> parts) {
        List<Subscription> foreign = parts.stream().filter(s -> !s.grant().noLocal()).toList();
        Grant own = foreign.isEmpty() ? null : merge(foreign);
        return new NonSharedSubscriber(session, merge(parts), own);
    }

    /** One copy at the highest QoS with all identifiers [MQTT-3.3.4-2] [MQTT-3.3.4-4]. */
    private static Grant merge(List<Subscription> parts) {
        if (parts.size() == 1) {
            return parts.getFirst().grant();
        }
        List<Grant> grants = parts.stream().map(Subscription::grant).toList();
        return new Grant(
                grants.stream().mapToInt(Grant::qos).max().orElse(0),
                grants.stream().anyMatch(Grant::noLocal),
                grants.stream().anyMatch(Grant::retainAsPublished),
                grants.stream().flatMapToInt(g -> Arrays.stream(g.identifiers())).toArray(),
                grants.stream().flatMapToLong(g -> Arrays.stream(g.generations())).toArray());
    }

    private static Ranks<Subscription> with(
            @Nullable Ranks<Subscription> before, Subscription subscription) {
        Ranks<Subscription> others = before == null ? Ranks.none() : before;
        return others.with(subscription);
    }

    /** Null if no subscription remains. */
    private static @Nullable Ranks<Subscription> without(
            @Nullable Ranks<Subscription> before, @Nullable Subscription subscription) {
        int at = before == null || subscription == null ? -1 : before.find(subscription.position());
        if (before == null || at < 0) {
            return before;
        }
        return before.size() == 1 ? null : before.without(at);
    }

    /** The sessions that may receive the topic by a non-shared subscription. */
    public List<Session> subscribers(TopicName topic) {
        return Arrays.stream(resolve(topic))
                .map(NonSharedSubscriber::session)
                .distinct()
                .filter(session -> mayReceive(session, topic))
                .toList();
    }
}
