package io.rotamq.core.session.lifecycle;

import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupWorkers;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.UserProperty;
import java.util.Objects;

/**
 * The sessions of workers that have a new client identifier at every start. Such a session only
 * keeps a plain group, and so its backlog, while no worker runs. It ends as soon as another does
 * that, so that restarts leave no sessions behind. See {@link Worker#isReplaceable}.
 */
public final class ReplaceableSessions {
    /** The user property of CONNECT that asks for one. Its value is the group to be joined. */
    public static final String PROPERTY = "rotamq-keep-group";

    /** The Session Expiry Interval that is granted: the group's jobs wait for any time. */
    public static final long EXPIRY = Session.NEVER;

    /** How often an offline one is checked. */
    static final long CHECK_MILLIS = 1_000;

    private ReplaceableSessions() {}

    /** Whether the client asks for one, and its group needs it: a durable group keeps itself. */
    public static boolean isWanted(Connect connect, Routes routes) {
        for (UserProperty property : connect.properties().userProperties()) {
            if (property.name().equals(PROPERTY)) {
                return Worker.isReplaceable(connect.clientId())
                        && !routes.sources().feeds(property.value());
            }
        }
        return false;
    }

    /** Whether an offline one can end without loss. */
    static boolean isRedundant(Session session, Routes routes) {
        return session.subscriptions().stream()
                .map(Subscription::worker)
                .allMatch(worker -> worker != null && isRedundant(worker, routes));
    }

    /**
     * Whether others have filled one of its groups or changed its type, so that it must ask to join
     * again.
     */
    static boolean hasLostItsPlace(Session session, Routes routes) {
        for (Subscription subscription : session.subscriptions()) {
            Worker worker = subscription.worker();
            if (worker == null) {
                continue;
            }
            GroupWorkers workers = worker.group().workers();
            if (!workers.accepts(session.clientId(), isDurable(worker.group(), routes))
                    || !Objects.equals(workers.choice(), worker.grant().terms().choice())) {
                return true;
            }
        }
        return false;
    }

    /**
     * The latest to join never yields, so two that stop together on different nodes cannot each
     * rely on the other. One must be online, since the latest may be about to expire.
     */
    private static boolean isRedundant(Worker worker, Routes routes) {
        Group group = worker.group();
        if (isDurable(group, routes)) {
            return group.pending() == 0;
        }
        Roster roster = group.roster();
        boolean later = false;
        boolean online = false;
        for (int i = 0; i < roster.size() && !(later && online); i++) {
            Worker other = Worker.of(roster.worker(i));
            if (other.isReplaceable()) {
                later |= joinedBefore(worker, other);
                online |= other.recipient().isOnline();
            }
        }
        return later && online;
    }

    /** In a cluster, by the registry's order, on which all nodes agree. */
    private static boolean joinedBefore(Worker worker, Worker other) {
        if (worker.joined() == other.joined() && other.recipient().isLocal()) {
            return worker.position() < other.position();
        }
        return worker.joined() > 0 && worker.joined() < other.joined();
    }

    private static boolean isDurable(Group group, Routes routes) {
        return routes.sources().feeds(group.toString());
    }
}
