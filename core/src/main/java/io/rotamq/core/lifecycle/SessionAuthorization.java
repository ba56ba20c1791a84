package io.rotamq.core.lifecycle;

import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Authorizer.Decision;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.Meter;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.share.Member;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks existing sessions and wills against the current users and rules. It runs when a session's
 * user or node changes, or the rules do. In between, every subscription and queued message is known
 * to be allowed, or the authorizer filters each delivery. Owned by one shard.
 */
public final class SessionAuthorization {
    private static final EventType REVOKED = EventType.warning("subscription_revoked");

    private final Meter meter;
    private final Authenticator authenticator;
    private final Authorizer authorizer;

    public SessionAuthorization(Meter meter, Authenticator authenticator, Authorizer authorizer) {
        this.meter = meter;
        this.authenticator = authenticator;
        this.authorizer = authorizer;
    }

    /** Disconnects a client whose login was revoked. */
    void checkLogin(SessionEntry entry) {
        if (entry.client == null) {
            return;
        }
        String reason =
                new Login(entry.session().identity(), entry.credentialVersion)
                        .revocation(authenticator);
        if (reason != null) {
            entry.client.disconnect(ReasonCode.NOT_AUTHORIZED, reason);
        } else {
            entry.client.accessChanged();
        }
    }

    /** Removes the subscriptions and deliveries that the session's user may not have. */
    void checkSession(SessionEntry entry) {
        checkSession(entry, true);
    }

    /**
     * The same. What an authorization service once allowed stays with {@code sameUser}, and is not
     * passed on to another.
     */
    void checkSession(SessionEntry entry, boolean sameUser) {
        Session session = entry.session();
        Identity client = session.identity();
        boolean identified =
                client.hasConnection()
                        || (authorizer.decidesByName()
                                && session.state().record().username() != null);
        boolean deleted = isDeleted(client);
        if (!identified || session.hasEnded() || (!deleted && authorizer.allowsEverything())) {
            return;
        }
        Set<SubscriptionFilter> revoked = new HashSet<>();
        for (Subscription subscription : session.subscriptions()) {
            String reason =
                    deleted && withholdsMessages(subscription.member())
                            ? "the user no longer has access"
                            : denial(
                                    authorizer.subscribeOrJoin(
                                            client,
                                            subscription.filter(),
                                            subscription.grant().qos()),
                                    sameUser);
            if (reason != null) {
                revoked.add(subscription.filter());
                meter.event(REVOKED, client, reason + ": " + subscription.filter());
            }
        }
        session.subscriptionEditor()
                .revoke(
                        filter ->
                                revoked.contains(filter)
                                        || denial(
                                                        authorizer.subscribeOrJoin(client, filter),
                                                        sameUser)
                                                != null,
                        topic -> !mayReceive(session, client, topic, sameUser));
        entry.checkOnDisconnect =
                session.isOnline() && (entry.checkOnDisconnect || !revoked.isEmpty());
    }

    /** Whether a due will may be published; if not, it is counted as dropped. */
    boolean admitWill(Will will, String clientId) {
        if (will.username() == null || !authorizer.decidesByName()) {
            return true;
        }
        Identity client = Identity.offline(clientId, will.username());
        if (isDeleted(client)
                || denial(authorizer.publish(client, will.topic(), will.qos(), will.retain()), true)
                        != null) {
            meter.drop(DropReason.NOT_AUTHORIZED, 1, client, "will for " + will.topic());
            return false;
        }
        return true;
    }

    private boolean isDeleted(Identity client) {
        return authenticator.reauthenticate(client) instanceof Authenticator.Result.Refused;
    }

    /**
     * A deleted user's session stays, for a client that returns under a new name, but must not
     * collect messages that other members could take.
     */
    private static boolean withholdsMessages(@Nullable Member member) {
        return member != null && member.queuesWhileOffline() && member.group().roster().size() > 1;
    }

    private static @Nullable String denial(Decision decision, boolean sameUser) {
        if (decision.equals(Decision.ASK)) {
            return sameUser ? null : "it was allowed for another user";
        }
        return decision instanceof Decision.Denied(var reason) ? reason : null;
    }

    /** A message can outlive its subscription, and then its own topic decides. */
    private boolean mayReceive(
            Session session, Identity client, TopicName topic, boolean sameUser) {
        if (denial(authorizer.receive(client, topic), sameUser) == null) {
            return true;
        }
        return !authorizer.filtersDeliveries()
                && session.subscriptions().stream()
                        .anyMatch(s -> s.member() == null && s.filter().filter().matches(topic));
    }
}
