package io.rotamq.core.session;

import io.rotamq.core.durable.Keep;
import io.rotamq.core.migration.snapshot.SnapshotBuilder;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.retry.Failure;
import io.rotamq.core.session.Change.Fate;
import io.rotamq.core.session.Outbound.Stage;
import io.rotamq.core.session.SendQueue.Waiting;
import io.rotamq.core.share.Archive;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.Hold;
import io.rotamq.core.share.Member;
import io.rotamq.core.share.Offer;
import io.rotamq.core.share.Pending;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Disposes of the deliveries that a session will not complete here, because it disconnects, leaves
 * a group, loses a permission, migrates or ends. They are returned to their groups where QoS
 * allows, and otherwise counted as dropped. Owned by the session's shard.
 */
final class Leftovers {
    private final Session session;
    private final SessionPort port;
    private final SessionState state;
    private final Inflight inflight;
    private final SendQueue queue;

    /**
     * The queued deliveries in the latest migration snapshot; null unless another node may have it.
     */
    private @Nullable Set<Waiting> packed;

    Leftovers(Session session, SessionPort port, SessionState state) {
        this.session = session;
        this.port = port;
        this.state = state;
        this.inflight = state.inflight;
        this.queue = state.queue;
    }

    /**
     * After a disconnection, offers unacknowledged QoS 1 deliveries to the other members of their
     * groups.
     */
    void offerToGroups() {
        Returns returns = new Returns(port);
        for (Outbound o = inflight.first(); o != null; o = o.next) {
            Member member = o.member;
            if (member != null && o.qos == 1 && o.offer == null && mayGoToOthers(o, member)) {
                offer(o, member, returns);
            }
        }
        // These were queued under an earlier policy and have had no credit since, or the process
        // stopped before it could return them.
        returnQueued(member -> member.hasLeft() || !member.keepsTurn(), returns);
        returns.send();
    }

    /**
     * Returns a failing delivery to its group for good, so that a resumed session does not get it
     * again at once. If the group preserves order, the member's other messages are returned too,
     * since they would overtake it.
     */
    void withdraw(Member member, Outbound failed, Failure failure) {
        boolean ordered = member.group().hasSuccession();
        Fence fence =
                new Fence(port, ordered ? List.of(member.group()) : List.of(), Fence.NO_EPOCH, 0);
        Returns returns = new Returns(port);
        for (Outbound o = inflight.first(); o != null; o = o.next) {
            if (o == failed || (ordered && o.member == member && o.qos == 1)) {
                state.execute(new Change.Finished(o, Fate.RETURNED));
                state.traceReturn(o, failure.reason().label());
                returns.add(member, pending(o.unsent()).withFailure(o == failed ? failure : null));
            }
        }
        returnQueued(other -> ordered && other == member, returns);
        returns.send();
        fence.lift();
    }

    /**
     * After the member has left, a delivery is offered only if it locks a key, which would stay
     * blocked.
     */
    private static boolean mayGoToOthers(Outbound outbound, Member member) {
        return member.hasLeft() ? outbound.hold != null : !member.keepsTurn();
    }

    private void offer(Outbound outbound, Member member, Returns returns) {
        Offer offer = new Offer(session, outbound.packetId);
        outbound.offer = offer;
        state.traceReturn(outbound, "disconnected");
        returns.add(member, new Pending(outbound.message, offer, outbound.hold, outbound.keep));
    }

    /**
     * Returns an offline member's deliveries after its group's policy has stopped queueing for it.
     */
    void reconsider(Member member) {
        if (packed != null) {
            return;
        }
        Returns returns = new Returns(port);
        for (Outbound o = inflight.first(); o != null; o = o.next) {
            if (o.member == member && o.qos == 1 && o.offer == null) {
                offer(o, member, returns);
            }
        }
        returnQueued(other -> other == member, returns);
        returns.send();
    }

    private void returnQueued(Predicate<Member> whose, Returns returns) {
        if (!queue.hasShares()) {
            return;
        }
        for (Waiting waiting :
                dequeue(w -> w.member() != null && whose.test(w.member()), Fate.RETURNED)) {
            Member member = Objects.requireNonNull(waiting.member());
            returns.add(member, pending(waiting));
        }
    }

    private List<Waiting> dequeue(Predicate<Waiting> which, Fate fate) {
        return state.execute(Handlers.dequeue(state, which, fate));
    }

    /** Returns the queued deliveries of a member that has unsubscribed. */
    void leave(Member member) {
        Returns returns = new Returns(port);
        returnQueued(other -> other == member, returns);
        returns.send();
    }

    /** Removes the deliveries that the client may no longer receive; see {@link Session#revoke}. */
    void revoke(Predicate<SubscriptionFilter> deniedFilter, Predicate<TopicName> deniedTopic) {
        Predicate<Member> deniedMember =
                m ->
                        m.hasLeft()
                                && deniedFilter.test(
                                        new SubscriptionFilter(
                                                m.group().shareName(), m.group().filter()));
        Returns returns = new Returns(port);
        for (Outbound o = inflight.first(); o != null; o = o.next) {
            boolean toBeResent = o.stage == Stage.PUBLISHED && !(session.isOnline() && o.credited);
            if (toBeResent
                    && (o.member == null
                            ? deniedTopic.test(o.message.topic())
                            : deniedMember.test(o.member))) {
                revoke(o, returns);
            }
        }
        returnQueued(deniedMember, returns);
        for (Waiting each :
                dequeue(
                        w -> w.member() == null && deniedTopic.test(w.message().topic()),
                        Fate.OVER)) {
            port.meter()
                    .dropMessage(
                            DropReason.NOT_AUTHORIZED, session, each.message(), session.clientId());
        }
        returns.send();
    }

    private void revoke(Outbound outbound, Returns returns) {
        Offer offer = outbound.offer;
        if (offer != null && (outbound.keep == null || !offer.reclaim())) {
            state.execute(new Change.Finished(outbound, Fate.TAKEN));
        } else if (outbound.member != null) {
            outbound.offer = null;
            end(outbound, returns);
        } else {
            state.execute(new Change.Finished(outbound, Fate.OVER));
            port.meter()
                    .dropMessage(
                            DropReason.NOT_AUTHORIZED,
                            session,
                            outbound.message,
                            session.clientId());
        }
    }

    /** Notes that all current deliveries are in a snapshot for another node. */
    void packed() {
        packed = Collections.newSetFromMap(new IdentityHashMap<>());
        queue.forEach(packed::add);
    }

    /** The other node did not accept the snapshot, and the session continues here. */
    void unpacked() {
        packed = null;
    }

    /**
     * The other node may have an earlier snapshot, so queued plain messages must still be
     * forwarded.
     */
    void unpackPlain() {
        if (packed != null) {
            packed.removeIf(waiting -> waiting.member() == null);
        }
    }

    void forget(List<Waiting> forwarded) {
        Set<Waiting> which = Collections.newSetFromMap(new IdentityHashMap<>());
        which.addAll(forwarded);
        dequeue(which::contains, Fate.OVER);
    }

    private boolean isPacked(Waiting waiting) {
        return packed != null && packed.contains(waiting);
    }

    /**
     * The other node has the snapshot: removes its deliveries without returning or dropping them.
     */
    void forgetPacked() {
        for (Outbound o = inflight.first(); o != null; o = o.next) {
            state.execute(new Change.Finished(o, Fate.OVER));
            depart(o.hold);
        }
        dequeue(this::isPacked, Fate.OVER).forEach(each -> depart(each.hold()));
        packed = null;
    }

    /**
     * It is unknown whether the other node has the snapshot. QoS 1 messages of groups stay, to be
     * returned, and may be duplicated. No other message is delivered from here [MQTT-4.8.2-5].
     */
    void doubtPacked() {
        for (Outbound o = inflight.first(); o != null; o = o.next) {
            if (o.member != null && o.qos == 1) {
                port.meter().count(Counter.CLUSTER_UNCERTAIN);
            }
        }
        for (Waiting waiting :
                dequeue(w -> isPacked(w) && (w.member() == null || w.qos() == 2), Fate.OVER)) {
            Member member = waiting.member();
            if (member == null) {
                port.meter()
                        .dropMessage(
                                DropReason.UNCERTAIN,
                                session,
                                waiting.message(),
                                session.clientId());
            } else {
                member.drop(DropReason.UNCERTAIN, port.meter(), waiting.message());
                over(waiting.hold());
            }
        }
        port.meter().add(Counter.CLUSTER_UNCERTAIN, queue.select(this::isPacked).size());
        packed = null;
    }

    /** Moves the queued plain messages into a snapshot for the session's new owner. */
    void surrender(SnapshotBuilder builder) {
        dequeue(w -> w.member() == null, Fate.OVER)
                .forEach(each -> SessionTransfer.addQueued(builder, each));
    }

    /** Returns the messages that groups assigned to the session after its snapshot was taken. */
    void returnShares() {
        Returns returns = new Returns(port);
        returnQueued(_ -> true, returns);
        returns.send();
    }

    /** The delivery continues on another node, and keeps its key locked. */
    private void depart(@Nullable Hold hold) {
        if (hold != null) {
            port.depart(hold);
        }
    }

    /** The session has ended: returns what other members may deliver, and drops the rest. */
    void end() {
        Returns returns = new Returns(port);
        takeBackOffers();
        for (Outbound o = inflight.first(); o != null; o = o.next) {
            end(o, returns);
        }
        returnQueued(_ -> true, returns);
        port.meter()
                .dropMessages(
                        DropReason.SESSION_ENDED,
                        session,
                        dequeue(_ -> true, Fate.OVER).stream().map(Waiting::message).toList(),
                        null);
        returns.send();
    }

    /**
     * An offered delivery relies on this session's record. If no member has taken it, the offer is
     * cancelled and the message is returned normally. Otherwise the new holder deletes that record
     * once it has written its own.
     */
    private void takeBackOffers() {
        for (Outbound o = inflight.first(); o != null; o = o.next) {
            Offer offer = o.offer;
            if (offer != null && o.keep != null && offer.reclaim()) {
                o.offer = null;
            } else if (offer != null) {
                state.execute(new Change.Finished(o, Fate.TAKEN));
            }
        }
    }

    /**
     * The backlog entry for a returned delivery, whose store reference now belongs to the group.
     */
    private static Pending pending(Waiting waiting) {
        Keep keep = waiting.keep();
        return new Pending(
                waiting.message(), null, waiting.hold(), keep == null ? null : keep.inBacklog());
    }

    /** Returns a message that reached a member which can no longer take it. */
    void giveBack(Member member, Waiting waiting) {
        member.tally().countRedispatched();
        Archive archive = port.archive();
        if (archive != null) {
            archive.toBacklog(waiting.keep());
        }
        port.giveBack(member.group(), List.of(pending(waiting)));
    }

    private void end(Outbound outbound, Returns returns) {
        Member member = outbound.member;
        if (member != null && outbound.qos == 1) {
            state.execute(new Change.Finished(outbound, Fate.RETURNED));
            state.traceReturn(outbound, session.hasEnded() ? "session_ended" : "not_authorized");
            returns.add(member, pending(outbound.unsent()));
            return;
        }
        state.execute(new Change.Finished(outbound, Fate.OVER));
        if (outbound.stage == Stage.PUBLISHED && member != null) {
            // It may have reached the client, so no other member may get it [MQTT-4.8.2-5].
            member.drop(DropReason.QOS2_SESSION_ENDED, port.meter(), outbound.message);
        } else if (outbound.stage == Stage.PUBLISHED) {
            port.meter()
                    .dropMessage(
                            DropReason.SESSION_ENDED,
                            session,
                            outbound.message,
                            session.clientId());
        }
        over(outbound.hold);
    }

    private void over(@Nullable Hold hold) {
        if (hold != null) {
            port.over(hold);
        }
    }

    /**
     * Collects the messages that a session returns at one time. Each group gets its messages in one
     * batch, so that no newer message is dispatched between them.
     */
    private static final class Returns {
        private final SessionPort port;
        private final Map<Group, List<Pending>> byGroup = new LinkedHashMap<>();

        Returns(SessionPort port) {
            this.port = port;
        }

        void add(Member member, Pending pending) {
            if (pending.offer()
                    == null) { // An offered delivery is counted when it is taken, since the member
                // may still resume it.
                member.tally().countRedispatched();
            }
            byGroup.computeIfAbsent(member.group(), group -> new ArrayList<>()).add(pending);
        }

        void send() {
            byGroup.forEach(port::giveBack);
        }
    }
}
