package io.rotamq.core.connection;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.connection.GroupAdmission.Accepted;
import io.rotamq.core.connection.GroupAdmission.JoinRequest;
import io.rotamq.core.connection.GroupAdmission.Refused;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.choice.JoinTerms;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.core.session.Session;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Settles the joins of one SUBSCRIBE that may race with joins on other nodes. Once the watch has
 * shown a worker's own record, this node knows every worker that registered earlier. It waits for
 * those that are still tentative, and then {@link GroupAdmission} decides as on a single node. So
 * the registry's order picks one winner, and a loser gets no message. Owned by the client's shard.
 *
 * <p>A lock in etcd would save the second write, but every first worker would have to take it, and
 * none could join while etcd is down.
 */
final class AdmissionRace {
    private static final Refused UNCONFIRMED =
            new Refused(
                    ReasonCode.QUOTA_EXCEEDED,
                    "the cluster has not confirmed that no other worker came first; try again");

    private record PendingJoin(int position, JoinRequest request, Worker worker) {}

    private final EventLoop loop;
    private final GroupAdmission admission;
    private final Session session;
    private final List<PendingJoin> undecided = new ArrayList<>(0);
    private final Map<Integer, Refused> refusals = new TreeMap<>();
    private @Nullable Runnable whenDecided;
    private @Nullable Timer deadline;
    private long registered;

    AdmissionRace(EventLoop loop, GroupAdmission admission, Session session) {
        this.loop = loop;
        this.admission = admission;
        this.session = session;
    }

    /** Adds the worker that the filter at this position of the SUBSCRIBE has made. */
    void enter(int position, JoinRequest request, Worker worker) {
        undecided.add(new PendingJoin(position, request, worker));
    }

    boolean isEmpty() {
        return undecided.isEmpty();
    }

    /** The losers, by position in the SUBSCRIBE. Their subscriptions are gone. */
    Map<Integer, Refused> refusals() {
        return refusals;
    }

    /** Call once the registry has confirmed the workers' records. */
    void settle(Cluster cluster, Runnable then) {
        whenDecided = then;
        registered = cluster.announcedRevision();
        deadline = loop.schedule(loop.now() + cluster.settings().agreementWait(), this::timedOut);
        check(cluster.membership());
    }

    /** Without the registry, a tentative worker is refused and any other stays. */
    void giveUp() {
        for (PendingJoin join : undecided) {
            if (join.worker().isTentative()) {
                refuse(join, UNCONFIRMED);
            }
        }
        undecided.clear();
    }

    private void timedOut() {
        deadline = null;
        giveUp();
        finish();
    }

    private void check(Membership view) {
        if (whenDecided == null) {
            return;
        }
        long changes = view.changes();
        undecided.removeIf(join -> admission.routes().withAdmissionLock(() -> decide(join, view)));
        if (undecided.isEmpty()) {
            finish();
        } else {
            view.afterChange(changes, () -> loop.execute(() -> check(view)));
        }
    }

    /** False if it is too early. */
    private boolean decide(PendingJoin join, Membership view) {
        Worker worker = join.worker();
        if (worker.hasLeft()) {
            if (worker.isTentative()) {
                refusals.put(join.position(), UNCONFIRMED);
            }
            return true;
        }
        if (!view.hasApplied(registered) || (worker.isTentative() && worker.joined() == 0)) {
            return view.isOutdated() && !worker.isTentative();
        }

        switch (admission.settle(join.request(), worker)) {
            case null -> {
                return false;
            }
            case Refused refusal -> refuse(join, refusal);
            case Accepted accepted -> {
                JoinTerms terms = accepted.terms(false);
                session.subscriptionEditor().updateEnrollment(join.request().filter(), terms);
            }
        }
        return true;
    }

    private void refuse(PendingJoin join, Refused refusal) {
        refusals.put(join.position(), refusal);
        if (!join.worker().hasLeft()) {
            session.subscriptionEditor().unsubscribe(join.request().filter());
        }
    }

    private void finish() {
        Runnable then = whenDecided;
        whenDecided = null;
        if (deadline != null) {
            deadline.cancel();
        }
        if (then != null) {
            then.run();
        }
    }
}
