package io.rotamq.core.session;

import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.worker.ExplicitDeliveries;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

/**
 * Notifies a session's groups, and other nodes, when its connection or credit changes. Owned by the
 * session's shard.
 */
final class GroupNotifier {
    private final Session session;
    private final SessionSubscriptions subscriptions;
    private final SessionPort port;
    private final Routes routes;

    /**
     * Whether other nodes were told of less credit than the session may have, and need an update.
     */
    private boolean creditUpdateDue;

    GroupNotifier(
            Session session, SessionSubscriptions subscriptions, SessionPort port, Routes routes) {
        this.session = session;
        this.subscriptions = subscriptions;
        this.port = port;
        this.routes = routes;
    }

    /** Updates the groups' rotations after the session has connected or disconnected. */
    void refreshRotations() {
        forEach(worker -> {
            worker.group().workers().refresh(worker);
            routes.workerChanged(worker);
        });
    }

    /**
     * Asks each group with a backlog to dispatch again, because its available workers have changed.
     */
    void requestDispatch() {
        forEach(worker -> {
            if (worker.group().pending() > 0) {
                port.requestDispatch(worker.group());
            }
        });
    }

    /**
     * Tells the groups with a backlog, on this node and others, that the worker has credit again.
     */
    void creditAvailable() {
        forEach(this::creditAvailable);
        sendDueCreditUpdate();
    }

    /** The largest {@code max-inflight} of the session and its groups. */
    int windowWanted() {
        int wanted = port.settings().sessions().maximumInflight();
        for (Subscription subscription : subscriptions.values()) {
            Worker worker = subscription.worker();
            wanted = worker == null ? wanted : Math.max(wanted, maximumInflight(worker));
        }
        return wanted;
    }

    /**
     * Gives each worker its group's {@code max-inflight}. A window never shrinks during a
     * connection, so in one that was widened the other workers are held to the session's limit.
     *
     * @return whether a limit has changed
     */
    boolean limitWorkers(int window) {
        boolean changed = false;
        for (Subscription subscription : subscriptions.values()) {
            Worker worker = subscription.worker();
            if (worker != null) {
                changed |= limit(worker, window);
            }
        }
        return changed;
    }

    /** The same for one worker, which a session with many groups must not visit all for. */
    void limitWorker(Worker worker, int window) {
        if (limit(worker, window)) {
            routes.workerChanged(worker);
            creditAvailable(worker);
        }
    }

    private boolean limit(Worker worker, int window) {
        int maximum = maximumInflight(worker);
        return worker.limit().set(maximum < window ? maximum : 0);
    }

    private void creditAvailable(Worker worker) {
        routes.sources().creditAvailable(worker.group().toString());
        if (worker.group().pending() > 0) {
            port.requestDispatch(worker);
        }
    }

    int maximumInflight(Worker worker) {
        int own = worker.group().settings().get(GroupOption.MAX_INFLIGHT);
        return own > 0 ? own : port.settings().sessions().maximumInflight();
    }

    /** Tells other nodes and the groups that the workers' windows have changed. */
    void windowsChanged() {
        forEach(routes::workerChanged);
        creditAvailable();
    }

    /** Publishes the workers' job times; once a second while deliveries are in flight. */
    void measureJobs(long now, InflightTable inflight) {
        ExplicitDeliveries explicit = session.outbox.sender.explicit;
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            if (o.worker != null && o.isOnWire()) {
                LongUnaryOperator silence =
                        explicit == null
                                ? LongUnaryOperator.identity()
                                : explicit.silence(o.packetId);
                o.worker.jobTimes().observe(now, (int) now - o.sentAt, o.message.age(now), silence);
            }
        }
        forEach(worker -> worker.jobTimes().publish(now));
    }

    /** Other nodes were told that the session has no credit, and must be told when it has. */
    void markCreditUpdateDue() {
        creditUpdateDue = true;
    }

    void sendDueCreditUpdate() {
        if (creditUpdateDue) {
            creditUpdateDue = false;
            port.sendCreditUpdate(session);
        }
    }

    /**
     * The groups that must get this session's messages back before they dispatch to a successor.
     * Key locks would do, but a change of strategy may void them while the messages are returning.
     */
    List<Group> orderedGroups() {
        List<Group> groups = new ArrayList<>(0);
        forEach(worker -> {
            if (worker.group().hasAffinity()) {
                groups.add(worker.group());
            }
        });
        return groups;
    }

    private void forEach(Consumer<Worker> sink) {
        subscriptions.forEachWorker(sink);
    }
}
