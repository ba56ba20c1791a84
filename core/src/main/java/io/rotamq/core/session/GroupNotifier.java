package io.rotamq.core.session;

import io.rotamq.core.job.ExplicitDeliveries;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.route.Routes;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.Member;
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
        forEach(
                member -> {
                    member.group().members().refresh(member);
                    routes.memberChanged(member);
                });
    }

    /**
     * Asks each group with a backlog to dispatch again, because its available members have changed.
     */
    void requestDispatch() {
        forEach(
                member -> {
                    if (member.group().pending() > 0) {
                        port.requestDispatch(member.group());
                    }
                });
    }

    /**
     * Tells the groups with a backlog, on this node and others, that the member has credit again.
     */
    void creditAvailable() {
        forEach(this::creditAvailable);
        sendDueCreditUpdate();
    }

    /** The largest {@code max-inflight} of the session and its groups. */
    int windowWanted() {
        int wanted = port.settings().sessions().maximumInflight();
        for (Subscription subscription : subscriptions.values()) {
            Member member = subscription.member();
            wanted = member == null ? wanted : Math.max(wanted, maximumInflight(member));
        }
        return wanted;
    }

    /**
     * Gives each member its group's {@code max-inflight}. A window never shrinks during a
     * connection, so in one that was widened the other members are held to the session's limit.
     *
     * @return whether a limit has changed
     */
    boolean limitMembers(int window) {
        boolean changed = false;
        for (Subscription subscription : subscriptions.values()) {
            Member member = subscription.member();
            if (member != null) {
                changed |= limit(member, window);
            }
        }
        return changed;
    }

    /** The same for one member, which a session with many groups must not visit all for. */
    void limitMember(Member member, int window) {
        if (limit(member, window)) {
            routes.memberChanged(member);
            creditAvailable(member);
        }
    }

    private boolean limit(Member member, int window) {
        int maximum = maximumInflight(member);
        return member.limit().set(maximum < window ? maximum : 0);
    }

    private void creditAvailable(Member member) {
        routes.sources().creditAvailable(member.group().toString());
        if (member.group().pending() > 0) {
            port.requestDispatch(member);
        }
    }

    int maximumInflight(Member member) {
        int own = member.group().settings().get(GroupOption.MAX_INFLIGHT);
        return own > 0 ? own : port.settings().sessions().maximumInflight();
    }

    /** Tells other nodes and the groups that the members' windows have changed. */
    void windowsChanged() {
        forEach(routes::memberChanged);
        creditAvailable();
    }

    /** Publishes the members' job times; once a second while deliveries are in flight. */
    void measureJobs(long now, InflightTable inflight) {
        ExplicitDeliveries explicit = session.outbox.sender.explicit;
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            if (o.member != null && o.isOnWire()) {
                LongUnaryOperator silence =
                        explicit == null
                                ? LongUnaryOperator.identity()
                                : explicit.silence(o.packetId);
                o.member.jobTimes().observe(now, (int) now - o.sentAt, o.message.age(now), silence);
            }
        }
        forEach(member -> member.jobTimes().publish(now));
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
        forEach(
                member -> {
                    if (member.group().hasAffinity()) {
                        groups.add(member.group());
                    }
                });
        return groups;
    }

    private void forEach(Consumer<Member> sink) {
        subscriptions.forEachMember(sink);
    }
}
