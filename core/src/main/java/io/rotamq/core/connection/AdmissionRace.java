package io.rotamq.core.connection;

import io.rotamq.core.choice.Enrollment;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.connection.GroupAdmission.Accepted;
import io.rotamq.core.connection.GroupAdmission.Applicant;
import io.rotamq.core.connection.GroupAdmission.Refused;
import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.loop.Timers.Timer;
import io.rotamq.core.session.Session;
import io.rotamq.core.share.Member;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Settles the joins of one SUBSCRIBE that may race with joins on other nodes. Once the watch has
 * shown a member's own record, this node knows every member that registered earlier. It waits for
 * those that are still tentative, and then {@link GroupAdmission} decides as on a single node. So
 * the registry's order picks one winner, and a loser gets no message. Owned by the client's shard.
 *
 * <p>A lock in etcd would save the second write, but every first member would have to take it, and
 * none could join while etcd is down.
 */
final class AdmissionRace {
    private static final Refused UNCONFIRMED =
            new Refused(
                    ReasonCode.QUOTA_EXCEEDED,
                    "the cluster has not confirmed that no other worker came first; try again");

    private record Entrant(int position, Applicant applicant, Member member) {}

    private final EventLoop loop;
    private final GroupAdmission admission;
    private final Session session;
    private final List<Entrant> undecided = new ArrayList<>(0);
    private final Map<Integer, Refused> refusals = new TreeMap<>();
    private @Nullable Runnable whenDecided;
    private @Nullable Timer deadline;
    private long registered;

    AdmissionRace(EventLoop loop, GroupAdmission admission, Session session) {
        this.loop = loop;
        this.admission = admission;
        this.session = session;
    }

    /** Adds the member that the filter at this position of the SUBSCRIBE has made. */
    void enter(int position, Applicant applicant, Member member) {
        undecided.add(new Entrant(position, applicant, member));
    }

    boolean isEmpty() {
        return undecided.isEmpty();
    }

    /** The losers, by position in the SUBSCRIBE. Their subscriptions are gone. */
    Map<Integer, Refused> refusals() {
        return refusals;
    }

    /** Call once the registry has confirmed the members' records. */
    void settle(Cluster cluster, Runnable then) {
        whenDecided = then;
        registered = cluster.announcedRevision();
        deadline = loop.schedule(loop.now() + cluster.settings().agreementWait(), this::timedOut);
        check(cluster.membership());
    }

    /** Without the registry, a tentative member is refused and any other stays. */
    void giveUp() {
        for (Entrant entrant : undecided) {
            if (entrant.member().isTentative()) {
                refuse(entrant, UNCONFIRMED);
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
        undecided.removeIf(
                entrant -> admission.routes().withAdmissionLock(() -> decide(entrant, view)));
        if (undecided.isEmpty()) {
            finish();
        } else {
            view.afterChange(changes, () -> loop.execute(() -> check(view)));
        }
    }

    /** False if it is too early. */
    private boolean decide(Entrant entrant, Membership view) {
        Member member = entrant.member();
        if (member.hasLeft()) {
            if (member.isTentative()) {
                refusals.put(entrant.position(), UNCONFIRMED);
            }
            return true;
        }
        if (!view.hasApplied(registered) || (member.isTentative() && member.joined() == 0)) {
            return view.isOutdated() && !member.isTentative();
        }

        switch (admission.settle(entrant.applicant(), member)) {
            case null -> {
                return false;
            }
            case Refused refusal -> refuse(entrant, refusal);
            case Accepted accepted -> {
                Enrollment enrollment = accepted.enrollment(false);
                session.subscriptionEditor()
                        .updateEnrollment(entrant.applicant().filter(), enrollment);
            }
        }
        return true;
    }

    private void refuse(Entrant entrant, Refused refusal) {
        refusals.put(entrant.position(), refusal);
        if (!entrant.member().hasLeft()) {
            session.subscriptionEditor().unsubscribe(entrant.applicant().filter());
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
