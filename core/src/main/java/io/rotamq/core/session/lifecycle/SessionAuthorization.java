package io.rotamq.core.session.lifecycle;

import io.rotamq.core.connection.access.AccessRequest;
import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Authorizer.Decision;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.Operation;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.TopicPermissions;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks existing sessions and wills against the current users and rules. It runs when a session's
 * user or node changes, or the rules do. In between, every subscription and queued message is known
 * to be allowed, or the authorizer filters each delivery. Owned by one shard.
 */
public final class SessionAuthorization {
    private static final EventType REVOKED = EventType.warning("subscription_revoked");

    private final EventLoop loop;
    private final Meter meter;
    private final Authenticator authenticator;
    private final Authorizer authorizer;
    private final Predicate<SubscriptionFilter> isDurable;

    public SessionAuthorization(
            EventLoop loop,
            Authenticator authenticator,
            Authorizer authorizer,
            Predicate<SubscriptionFilter> isDurable) {
        this.isDurable = isDurable;
        this.loop = loop;
        this.meter = loop.meter();
        this.authenticator = authenticator;
        this.authorizer = authorizer;
    }

    /** Disconnects a client whose login was revoked. */
    void checkLogin(SessionEntry entry) {
        if (entry.client == null) {
            return;
        }
        Authenticator.Result.Refused reason =
                new Login(entry.session().identity(), entry.credentialVersion)
                        .revocation(authenticator);
        if (reason != null) {
            entry.client.revoked(reason);
        } else {
            entry.client.accessChanged();
        }
    }

    /** Removes the subscriptions and deliveries that the session's user may not have. */
    void checkSession(SessionEntry entry) {
        checkSession(entry, entry.session().identity());
    }

    /** The same, for a session whose client was {@code previous} until now. */
    void checkSession(SessionEntry entry, Identity previous) {
        Session session = entry.session();
        Identity client = session.identity();
        boolean identified =
                client.hasConnection()
                        || (authorizer.decidesByName()
                                && session.state().record().username() != null);
        boolean deleted = isDeleted(client);
        if (!identified
                || client.isUnrestricted()
                || session.hasEnded()
                || (!deleted && authorizer.allowsEverything())) {
            return;
        }
        Map<SubscriptionFilter, Subscription> revoked = new LinkedHashMap<>();
        for (Subscription subscription : session.subscriptions()) {
            AccessRequest.Subscribing request = requestOf(subscription);
            String reason =
                    deleted && withholdsMessages(subscription.worker())
                            ? "the user no longer has access"
                            : denial(client, previous, who -> authorizer.decide(who, request));
            if (reason != null
                    && !BridgeSessions.isState(client.clientId(), subscription.filter())) {
                revoked.put(subscription.filter(), subscription);
                meter.reject(
                        Operation.SUBSCRIBE,
                        REVOKED,
                        client,
                        reason + ": " + subscription.filter());
            }
        }
        session.subscriptionEditor()
                .removeUnauthorized(
                        filter ->
                                revoked.containsKey(filter)
                                        || !BridgeSessions.isState(client.clientId(), filter)
                                                && denial(
                                                                client,
                                                                previous,
                                                                who ->
                                                                        authorizer.subscribeOrJoin(
                                                                                who, filter))
                                                        != null,
                        topic -> !mayReceive(session, client, topic, previous));
        checkPages(session, client, previous);
        LostSubscriptions.revoked(loop, entry, revoked.values());
        entry.checkOnDisconnect =
                session.isOnline() && (entry.checkOnDisconnect || !revoked.isEmpty());
    }

    private AccessRequest.Subscribing requestOf(Subscription subscription) {
        SubscriptionFilter filter = subscription.filter();
        return new AccessRequest.Subscribing(
                filter, subscription.grant().qos(), isDurable.test(filter));
    }

    private void checkPages(Session session, Identity client, Identity previous) {
        boolean loginChanged =
                !authorizer.isSameLogin(previous, client)
                        || !Objects.equals(previous.grant().rules(), client.grant().rules());
        session.subscriptionEditor()
                .reauthorizePaged(
                        loginChanged,
                        (topic, inherited) ->
                                !mayReceive(session, client, topic, inherited ? null : client));
    }

    /** Whether a due will may be published; if not, it is counted as dropped. */
    boolean admitWill(Will will, String clientId) {
        if (will.username() == null || !authorizer.decidesByName()) {
            return true;
        }
        Identity client = Identity.offline(clientId, will.username());
        if (isDeleted(client)
                || denial(
                                client,
                                client,
                                who ->
                                        authorizer.publish(
                                                who,
                                                TopicPermissions.judged(will.topic()),
                                                will.qos(),
                                                will.retain()))
                        != null) {
            meter.dropWithoutLoss(DropReason.NOT_AUTHORIZED, 1, client, "will for " + will.topic());
            return false;
        }
        return true;
    }

    private boolean isDeleted(Identity client) {
        return !client.isInternal()
                && authenticator.reauthenticate(client) instanceof Authenticator.Result.Refused;
    }

    /**
     * A deleted user's session stays, for a client that returns under a new name, but must not
     * collect messages that other workers could take.
     */
    private static boolean withholdsMessages(@Nullable Worker worker) {
        if (worker == null || !worker.queuesWhileOffline()) {
            return false;
        }
        Roster roster = worker.group().roster();
        return IntStream.range(0, roster.size())
                .mapToObj(i -> Worker.of(roster.worker(i)))
                .anyMatch(other -> !other.equals(worker) && other.hasSession());
    }

    /**
     * What an authorization service once allowed stays with the same login. It is not passed on to
     * another, and does not stand in for the rules of an earlier login.
     *
     * @param previous null for an unknown login
     */
    private @Nullable String denial(
            Identity client, @Nullable Identity previous, Function<Identity, Decision> request) {
        Decision decision = request.apply(client);
        if (decision.equals(Decision.ASK)) {
            boolean stays =
                    previous != null
                            && authorizer.isSameLogin(previous, client)
                            && request.apply(previous).equals(Decision.ASK);
            return stays ? null : "it was allowed for another login";
        }
        return decision instanceof Decision.Denied(var reason) ? reason : null;
    }

    /** A message can outlive its subscription, and then its own topic decides. */
    private boolean mayReceive(
            Session session, Identity client, TopicName topic, @Nullable Identity previous) {
        if (denial(client, previous, who -> authorizer.receive(who, topic)) == null) {
            return true;
        }
        return !authorizer.filtersDeliveries()
                && session.subscriptions().stream()
                        .anyMatch(s -> s.worker() == null && s.filter().filter().matches(topic));
    }
}
