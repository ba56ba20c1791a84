package io.rotamq.bridge.local;

import io.rotamq.core.Node;
import io.rotamq.core.admin.Outcome;
import io.rotamq.core.admin.ShardAdmin;
import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.core.plaingroup.choice.JoinTerms;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Clock;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.SubscribeResult;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.SubscribeRequest;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * This node, and the sessions that its bridges have there. Any thread; futures complete on a shard.
 *
 * @param clock the node's own, since the ages of its messages are measured by it
 * @param executors the thread of each shard
 */
public record LocalNode(Node node, Clock clock, IntFunction<ScheduledExecutorService> executors) {

    /**
     * A bridge's session at one moment.
     *
     * @param messages those that the remote broker has not acknowledged
     * @param filters the QoS of each subscription, including those of its {@link BridgeState}
     */
    public record Queue(
            long messages,
            long bytes,
            long oldestMillis,
            boolean attached,
            Map<String, Integer> filters) {
        public static final Queue NONE = new Queue(0, 0, 0, false, Map.of());

        public boolean exists() {
            return !equals(NONE);
        }
    }

    /**
     * The retained state of some topics, as a bridge's session would be sent it now.
     *
     * @param drained whether the session has delivered its whole queue; if not, there is no state
     * @param messages an empty one for a topic that has none; no entry for a message that the
     *     bridge has published itself, or may not receive
     */
    public record Retained(boolean drained, Map<TopicName, Publish> messages) {
        static final Retained NOT_DRAINED = new Retained(false, Map.of());
    }

    static String clientId(String bridge) {
        return BridgeSessions.ID_PREFIX + bridge;
    }

    /** The names of the bridges that have a session here. */
    public List<String> sessions() {
        return node.admin().bridgeSessions().stream()
                .map(id -> id.substring(BridgeSessions.ID_PREFIX.length()))
                .toList();
    }

    public CompletableFuture<Queue> queue(String bridge) {
        return ask(bridge, this::describe, Queue.NONE);
    }

    private Queue describe(SessionEntry entry) {
        Session session = entry.session();
        Map<String, Integer> filters = new HashMap<>();
        session.subscriptions()
                .forEach(each -> filters.put(each.filter().toString(), each.grant().qos()));
        Message oldest = session.state().oldest();
        return new Queue(
                (long) session.queued() + session.inflight(),
                session.heldBytes() + session.state().unchargedBytes() + session.paged().bytes(),
                oldest == null ? 0 : Math.max(0, oldest.age(clock.millis())),
                entry.client() != null,
                filters);
    }

    public CompletableFuture<Retained> retained(String bridge, List<TopicName> topics) {
        return ask(bridge, entry -> retained(entry.session(), topics), Retained.NOT_DRAINED);
    }

    private Retained retained(Session session, List<TopicName> topics) {
        if (session.queued() > 0) {
            return Retained.NOT_DRAINED;
        }
        Map<TopicName, Publish> messages = new HashMap<>();
        for (TopicName topic : topics) {
            Message message = node.admin().retained(topic).orElse(null);
            List<Grant> grants = message == null ? List.of() : session.plainGrants(message);
            if (message == null) {
                messages.put(
                        topic,
                        new Publish(
                                topic, new byte[0], 0, true, false, 0, -1, Publish.NO_PROPERTIES));
            } else if (!grants.isEmpty()) {
                messages.put(topic, asDelivered(message, grants.getFirst()));
            }
        }
        return new Retained(true, messages);
    }

    private Publish asDelivered(Message message, Grant grant) {
        return new Publish(
                message.topic(),
                message.publish().payload(),
                grant.qosOf(message),
                true,
                false,
                0,
                Objects.requireNonNullElse(node.admin().remainingExpiry(message), -1L),
                message.publish().properties());
    }

    /** Lets the session have so many deliveries in flight, and describes it. */
    CompletableFuture<Queue> widen(String bridge, int window) {
        return ask(
                bridge,
                entry -> {
                    entry.session().widenWindow(window);
                    return describe(entry);
                },
                Queue.NONE);
    }

    /** Completes with whether the state is committed. */
    CompletableFuture<Boolean> save(String bridge, BridgeState state) {
        ShardAdmin shard = shardOf(bridge);
        Set<String> filters = state.filters(bridge);
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        shard.read(
                List.of(clientId(bridge)),
                entry -> entry.client() != null && replaceState(entry.session(), filters),
                written ->
                        shard.afterCommit(outcome ->
                                saved.complete(written.contains(true) && outcome == Outcome.DONE)));
        return saved;
    }

    /** Not by SUBSCRIBE, to which the ACL and the limits on subscriptions would apply. */
    private static boolean replaceState(Session session, Set<String> filters) {
        boolean complete = true;
        for (String text : filters) {
            SubscriptionFilter filter = SubscriptionFilter.parse(text);
            if (filter != null && session.subscription(filter) == null) {
                SubscribeRequest options = new SubscribeRequest(text, 0, true, false, 2);
                complete &=
                        session.subscriptionEditor()
                                        .subscribe(
                                                filter,
                                                options,
                                                0,
                                                0,
                                                KeyFilter.ALL_KEYS,
                                                false,
                                                JoinTerms.NONE)
                                != SubscribeResult.NO_MEMORY;
            }
        }
        unsubscribe(
                session,
                filter -> isState(session, filter) && !filters.contains(filter.toString()));
        return complete;
    }

    /**
     * For a bridge that is no longer configured: stops its session from queueing, and deletes it if
     * it is empty. Completes with whether it had been queueing.
     */
    public CompletableFuture<Boolean> retire(String bridge) {
        return ask(
                bridge,
                entry -> {
                    Session session = entry.session();
                    if (entry.client() != null) {
                        return false;
                    }
                    if (describe(entry).messages() == 0) {
                        node.kick(entry.clientId());
                    }
                    return unsubscribe(session, filter -> !isState(session, filter));
                },
                false);
    }

    private static boolean isState(Session session, SubscriptionFilter filter) {
        return BridgeSessions.isState(session.clientId(), filter);
    }

    private static boolean unsubscribe(Session session, Predicate<SubscriptionFilter> which) {
        List<SubscriptionFilter> filters =
                session.subscriptions().stream().map(Subscription::filter).filter(which).toList();
        filters.forEach(session.subscriptionEditor()::unsubscribe);
        return !filters.isEmpty();
    }

    private <T> CompletableFuture<T> ask(
            String bridge, Function<SessionEntry, T> question, T absent) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        shardOf(bridge)
                .read(
                        List.of(clientId(bridge)),
                        entry ->
                                entry.migrationState() == MigrationState.LOCAL
                                        ? question.apply(entry)
                                        : absent,
                        found -> answer.complete(found.isEmpty() ? absent : found.getFirst()));
        return answer;
    }

    private ShardAdmin shardOf(String bridge) {
        return node.admin().shard(node.admin().shardOf(clientId(bridge)));
    }
}
