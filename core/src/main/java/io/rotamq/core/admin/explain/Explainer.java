package io.rotamq.core.admin.explain;

import io.rotamq.core.admin.trace.MatchedSubscription;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.publish.ControlCharacterPolicy;
import io.rotamq.core.publish.PublishPipeline;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.core.publish.TopicPermissions;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.NonSharedSubscriptionIndex;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.session.lifecycle.AttachedClient;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Explains a message for the publishers and sessions of one shard, on that shard. Changes nothing.
 */
public final class Explainer {
    private final CoreSettings settings;
    private final SessionLifecycle sessions;
    private final Routes routes;
    private final NonSharedSubscriptionIndex plain;
    private final PublishPipeline pipeline;
    private final Authorizer authorizer;

    public Explainer(
            CoreSettings settings,
            SessionLifecycle sessions,
            Routes routes,
            NonSharedSubscriptionIndex plain,
            PublishPipeline pipeline,
            Authorizer authorizer) {
        this.settings = settings;
        this.sessions = sessions;
        this.routes = routes;
        this.plain = plain;
        this.pipeline = pipeline;
        this.authorizer = authorizer;
    }

    /** The highest QoS that a publish may have. */
    public int maximumQos() {
        return settings.protocol().maximumQos();
    }

    /** The matching groups that have a worker on any node. */
    public List<Group> groups(TopicName topic) {
        return List.of(routes.match(topic).groups());
    }

    /** The clients of this shard that a non-shared subscription gives the message to. */
    public List<String> subscribers(Message message) {
        return plain.subscribers(message.topic()).stream()
                .filter(session ->
                        !session.clientId().equals(message.publisherId())
                                || !session.plainGrants(message).isEmpty())
                .map(Session::clientId)
                .toList();
    }

    /** The client as a publisher; null if this shard has no session of it. */
    public @Nullable Publisher publisher(String clientId) {
        SessionEntry entry = find(clientId);
        if (entry == null) {
            return null;
        }
        AttachedClient client = entry.client();
        Publisher connected = client == null ? null : client.publisher();
        return connected == null ? new Publisher(clientId) : connected;
    }

    /**
     * Why the publish would be refused; null if it would not. The ACL needs the publisher's
     * session.
     */
    public @Nullable Exclusion refusal(Message message) {
        SessionEntry entry = find(message.publisherId());
        String denial =
                entry == null
                        ? null
                        : TopicPermissions.denial(
                                authorizer, entry.session().identity(), message.topic());
        if (denial != null) {
            return refused(DropReason.NOT_AUTHORIZED, denial);
        }
        if (ControlCharacterPolicy.refusal(
                        settings, message.topic(), message.publish().properties())
                != null) {
            return refused(DropReason.CONTROL_CHARACTERS, ControlCharacterPolicy.REASON);
        }
        Refused refused = pipeline.wouldRefuse(message);
        return refused == null ? null : refused(refused.dropReason(), refused.reason());
    }

    private static Exclusion refused(DropReason reason, String why) {
        return new Exclusion(reason.label(), null, "the publish is refused: " + why);
    }

    /** Null if this shard has no session of the client. */
    public @Nullable SessionExplanation session(String clientId, Message message) {
        SessionEntry entry = find(clientId);
        if (entry == null) {
            return null;
        }
        Session session = entry.session();
        List<Grant> grants = session.plainGrants(message);
        List<Exclusion> excluded = noLocal(session, message, grants);
        List<ExpectedDelivery> deliveries = new ArrayList<>();
        int credit = session.queued() > 0 ? 0 : session.window().credit();
        for (Grant grant : grants) {
            Exclusion drop = drop(session, message, grant);
            if (drop == null) {
                deliveries.add(
                        delivery(
                                session,
                                message,
                                grant,
                                grant.qosOf(message) > 0 && credit-- <= 0));
            } else {
                excluded.add(drop);
            }
        }
        Map<String, ExpectedDelivery> shared = shared(session, message);
        // The ACL acts on SUBSCRIBE, so it can only be the reason that no subscription matches.
        TopicFilter exact = Objects.requireNonNull(TopicFilter.parse(message.topic().toString()));
        if (grants.isEmpty()
                && shared.isEmpty()
                && authorizer.subscribe(session.identity(), exact)
                        instanceof Authorizer.Decision.Denied(var why)) {
            excluded.add(
                    new Exclusion(
                            DropReason.NOT_AUTHORIZED.label(),
                            null,
                            "the access rules refuse the client a subscription to this topic: "
                                    + why));
        }
        return new SessionExplanation(session.isOnline(), deliveries, shared, excluded);
    }

    private @Nullable SessionEntry find(String clientId) {
        SessionEntry entry = sessions.find(clientId);
        return entry == null || entry.isSuperseded() ? null : entry;
    }

    private List<Exclusion> noLocal(Session session, Message message, List<Grant> granted) {
        Set<MatchedSubscription> kept = new HashSet<>();
        granted.forEach(grant -> kept.addAll(session.state().subscriptionsOf(grant)));
        return plain.matching(session, message.topic()).stream()
                .flatMap(grant -> session.state().subscriptionsOf(grant).stream())
                .filter(each -> !kept.contains(each))
                .map(each ->
                        new Exclusion(
                                "no_local",
                                each.filter(),
                                each.filter() + " has No Local, and the client is the publisher"))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static @Nullable Exclusion drop(Session session, Message message, Grant grant) {
        String filter = session.state().subscriptionsOf(grant).getFirst().filter();
        if (!session.isOnline() && grant.qosOf(message) == 0) {
            return new Exclusion(
                    DropReason.OFFLINE.label(),
                    filter,
                    filter + " delivers at QoS 0, which is not queued for an offline client");
        }
        return session.fits(message, grant)
                ? null
                : new Exclusion(
                        DropReason.TOO_LARGE.label(),
                        filter,
                        "the copy for " + filter + " exceeds the client's Maximum Packet Size");
    }

    private Map<String, ExpectedDelivery> shared(Session session, Message message) {
        Map<String, ExpectedDelivery> shared = new TreeMap<>();
        for (Group group : groups(message.topic())) {
            Subscription subscription =
                    session.subscription(new SubscriptionFilter(group.shareName(), group.filter()));
            if (subscription != null) {
                Message delivered =
                        routes.sources().feeds(group.toString()) ? fromStream(message) : message;
                shared.put(
                        group.toString(),
                        delivery(session, delivered, subscription.grant(), !session.isOnline()));
            }
        }
        return shared;
    }

    /** A stream delivers at QoS 1, whatever the QoS of the publish. */
    private static Message fromStream(Message message) {
        Publish publish = message.publish();
        return new Message(
                new Publish(
                        publish.topic(),
                        publish.payload(),
                        1,
                        publish.retain(),
                        false,
                        0,
                        -1,
                        publish.properties()),
                Publisher.BROKER,
                0,
                0);
    }

    private static ExpectedDelivery delivery(
            Session session, Message message, Grant grant, boolean queued) {
        return new ExpectedDelivery(
                grant.qosOf(message),
                Arrays.stream(grant.identifiers()).boxed().toList(),
                session.state().subscriptionsOf(grant),
                grant.retains(message),
                queued);
    }
}
