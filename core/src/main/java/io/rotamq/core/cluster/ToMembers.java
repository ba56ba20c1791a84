package io.rotamq.core.cluster;

import io.rotamq.core.cluster.Departure.Choice;
import io.rotamq.core.cluster.Departure.ToMember;
import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.cluster.RemoteSession.Effect;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.Keep;
import io.rotamq.core.link.Carried;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Ids;
import io.rotamq.core.link.Link;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.share.Archive;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.Hold;
import io.rotamq.core.share.Member;
import io.rotamq.core.share.Pending;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Messages for members on other nodes: one shard sends those that it chose a member for, and keeps
 * them until they are answered. What is refused goes back to the group. What is in doubt does so at
 * QoS 1; at QoS 2 it is sent to the same process again, and to nobody else. So is what goes to
 * lanes that a peer keeps, as long as that process lives. Owned by the shard.
 */
final class ToMembers {
    private final LocalShard home;
    private final Link link;
    private final Ids ids;
    private final Passages passages;
    private final long patience;
    private final Convoys convoys;

    /** What has come back, until it is in its backlog. */
    private final Deque<ToMember> returning = new ArrayDeque<>(0);

    private final Map<Peer, Course> courses = new LinkedHashMap<>();

    /** What is on its way to one peer. */
    private static final class Course {
        final Map<Long, ToMember> recent = new LinkedHashMap<>();

        /** What was not answered in time, or when the stream broke, and is for this peer alone. */
        final Map<Long, ToMember> doubtful = new LinkedHashMap<>();

        /** What waits for a commit before it may go, and what has to stay behind that. */
        final Deque<ToMember> gated = new ArrayDeque<>(0);

        boolean up;

        Stream<ToMember> all() {
            return Stream.of(gated, recent.values(), doubtful.values()).flatMap(Collection::stream);
        }
    }

    ToMembers(LocalShard home, Link link, Ids ids, Passages passages, ClusterSettings settings) {
        this.home = home;
        this.link = link;
        this.convoys = new Convoys(home);
        this.ids = ids;
        this.passages = passages;
        this.patience = settings.answerTimeout();
    }

    /** How many are not answered. */
    int open() {
        return courses.values().stream()
                        .mapToInt(
                                course ->
                                        course.recent.size()
                                                + course.doubtful.size()
                                                + course.gated.size())
                        .sum()
                + returning.size();
    }

    private Course course(Peer peer) {
        return courses.computeIfAbsent(peer, p -> new Course());
    }

    /** The parameters are those of a delivery to a member of this node. */
    void send(
            Member member,
            Grant grant,
            Message message,
            long epoch,
            @Nullable Hold hold,
            @Nullable Keep keep) {
        RemoteSession session = (RemoteSession) member.recipient();
        int qos = grant.qosOf(message);
        boolean claimed = epoch >= 0 && qos > 0;
        long view = epoch >= 0 ? epoch : session.window().epoch();

        Archive archive = home.archive();
        Choice choice = new Choice(member, session, qos, view, claimed);
        ToMember departure =
                new ToMember(
                        ids.next(),
                        choice,
                        message,
                        hold,
                        archive == null || qos != 2 ? keep : archive.toBacklog(keep),
                        home.now());
        Course course = course(session.peer());
        if (session.isLanes()) {
            departure.after = convoys.joins(member.group(), departure.id);
        }
        passages.departs(departure, departure.sentAt);
        // A publish that is being received is stored behind that note or not at all.
        boolean waits = begins(departure) && departure.passage == null;
        if (archive == null || (!waits && course.gated.isEmpty())) {
            transmit(course, departure);
            return;
        }
        course.gated.add(departure);
        archive.journal()
                .afterCommit(
                        Journal.Action.eitherWay(() -> transmit(course, course.gated.remove())));
    }

    private void transmit(Course course, ToMember departure) {
        RemoteSession session = departure.session;
        if (course.up
                && course.recent.size() < Ids.MOST_OPEN
                && link.send(session.node(), frame(departure)) == Link.Sent.QUEUED) {
            home.meter().count(Counter.CLUSTER_DIRECTED);
            departure.incarnation = session.peer().incarnation();
            course.recent.put(departure.id, departure);
        } else {
            session.pause(departure.view);
            goesBack(departure);
        }
    }

    /**
     * That a QoS 2 message may have gone to a member is noted in the store before it goes: after a
     * crash nobody else gets it. False if there is nothing to note.
     */
    private boolean begins(ToMember departure) {
        Archive archive = home.archive();
        Keep keep = departure.keep;
        if (archive == null || keep == null || departure.qos != 2) {
            return false;
        }
        archive.begun(keep);
        home.handOver();
        return true;
    }

    private Frame frame(ToMember departure) {
        String group = departure.member.group().toString();
        Carried message = Carried.of(departure.message, home.now());
        if (departure.session.isLanes()) {
            return new Frame.Lane(
                    departure.id,
                    group,
                    departure.after,
                    departure.session.seniority(departure.message, departure.hold),
                    departure.keep != null,
                    message);
        }
        return new Frame.Directed(
                departure.id,
                group,
                departure.session.clientId(),
                departure.session.joined(),
                departure.view,
                departure.isHeld(),
                departure.keep != null,
                message);
    }

    /** The lanes of a group are not where they were: first all is answered that went there. */
    void redirect(Group group) {
        convoys.halt(group);
    }

    /** Whether it is not known yet where something is that was in the group's lanes. */
    boolean isHolding(Group group) {
        return open(group).anyMatch(ToMember::isOfLanes);
    }

    /** Whether something of the group may still come back. */
    boolean isUnderWay(Group group) {
        return open(group).findAny().isPresent();
    }

    private Stream<ToMember> open(Group group) {
        return Stream.concat(courses.values().stream().flatMap(Course::all), returning.stream())
                .filter(each -> each.member.group().equals(group));
    }

    /** False if nothing like that is on its way. */
    boolean answered(Peer peer, Frame.Answer answer, long order) {
        Course course = course(peer);
        ToMember known = course.recent.remove(answer.id());
        ToMember departure = known == null ? course.doubtful.remove(answer.id()) : known;
        if (departure == null) {
            return false;
        }
        switch (answer.verdict()) {
            case ACCEPTED -> {
                accepted(departure, answer.free(), order);
                taken(departure);
            }
            case TOO_LARGE -> {
                accepted(departure, answer.free(), order);
                departure.settle();
                departure.member.group().drop(DropReason.TOO_LARGE, home.meter());
                over(departure);
            }
            case BUSY -> {
                Effect effect = departure.session.refused(departure.view, order);
                refused(departure);
                follow(departure, effect);
            }
            case GONE -> {
                if (departure.session.lost(departure.view, order)) {
                    changed(departure.member);
                    refused(departure);
                } else {
                    refused(departure);
                    follow(departure, Effect.ROOM); // it may be back
                }
            }
            case UNSTORABLE, NOT_OWNER -> {
                departure.session.pause(departure.view);
                refused(departure);
            }
        }
        return true;
    }

    private void accepted(ToMember departure, int free, long order) {
        if (departure.claimed) {
            departure.claimed = false;
            follow(departure, departure.session.accepted(departure.view, free, order));
        }
    }

    private void taken(ToMember departure) {
        departure.settle();
        if (departure.isHeld()) {
            home.drop(departure.keep);
            return;
        }
        if (departure.hold != null) {
            home.groups().keyHolds().surrender(departure.hold);
        }
        over(departure);
    }

    private void refused(ToMember departure) {
        home.meter().count(Counter.CLUSTER_REFUSED);
        goesBack(departure);
    }

    /** Whoever is chosen now has to be told of everything that came before. */
    private void changed(Member member) {
        Group group = member.group();
        group.refresh(member);
        if (group.pending() > 0) {
            home.wantsWork(group);
        }
    }

    /** The delivery is the business of its node from now on, or lost. */
    private void over(ToMember departure) {
        home.drop(departure.keep);
        Hold hold = departure.hold;
        if (hold != null) {
            home.over(hold);
        }
        if (departure.session.isLanes()) {
            convoys.leaves(departure.member.group());
        }
    }

    /** Before the group may turn to others, if it waits for what comes back. */
    private void goesBack(ToMember departure) {
        Group group = departure.member.group();
        Archive archive = home.archive();
        if (archive != null && departure.keep != null && departure.qos == 2) {
            archive.notBegun(departure.keep);
        }
        home.takeBackLater(
                group, new Pending(departure.message, null, departure.hold, departure.keep));
        returning.add(departure);
        home.later(returning::remove);
        if (departure.session.isLanes()) {
            convoys.halt(group);
            convoys.leaves(group);
        }
        departure.settle();
        releases(departure);
    }

    private void releases(ToMember departure) {
        if (departure.claimed) {
            departure.claimed = false;
            follow(departure, departure.session.returned(departure.view));
        }
    }

    private void follow(ToMember departure, Effect effect) {
        Member member = departure.member;
        switch (effect) {
            case NOTHING -> {}
            case RETURNED -> home.returned(member.group());
            case ROOM -> {
                if (member.group().pending() > 0) {
                    home.wantsWork(member);
                }
            }
        }
    }

    void tick(long now) {
        for (Course course : courses.values()) {
            Iterator<ToMember> all = course.recent.values().iterator();
            List<ToMember> late = new ArrayList<>(0);
            while (all.hasNext()) {
                ToMember first = all.next();
                if (now - first.sentAt < patience) {
                    break;
                }
                all.remove();
                late.add(first);
            }
            for (ToMember departure : late) {
                departure.peer.missed();
                departure.session.pause(departure.view);
                doubts(course, departure);
            }
            if (course.up) {
                askAgain(course, now);
            }
        }
    }

    /** An answer may have found no room: the peer knows the message and repeats it. */
    private void askAgain(Course course, long now) {
        for (ToMember departure : course.doubtful.values()) {
            if (now - departure.sentAt >= patience) {
                departure.sentAt = now;
                link.send(departure.peer.name(), frame(departure));
            }
        }
    }

    /** Nobody knows what became of it. */
    private void doubts(Course course, ToMember departure) {
        if (departure.session.isLanes()) {
            convoys.halt(departure.member.group());
        }
        if (departure.isBound()) {
            departure.settle();
            releases(departure);
            departure.sentAt = home.now();
            course.doubtful.put(departure.id, departure);
            return;
        }
        home.meter().count(Counter.CLUSTER_UNCERTAIN);
        if (departure.qos == 1) {
            goesBack(departure);
        } else {
            departure.settle();
            over(departure);
        }
    }

    /** Nothing that was sent arrives any more, and no answer either. */
    void down(Peer peer) {
        Course course = course(peer);
        course.up = false;
        List<ToMember> all = new ArrayList<>(course.recent.values());
        course.recent.clear();
        all.forEach(departure -> doubts(course, departure));
    }

    /** There is a stream to a process of the peer. */
    void up(Peer peer, long incarnation) {
        down(peer);
        Course course = course(peer);
        course.up = true;
        for (ToMember departure : new ArrayList<>(course.doubtful.values())) {
            if (departure.incarnation != incarnation) {
                course.doubtful.remove(departure.id);
                lost(departure);
            } else {
                link.send(peer.name(), frame(departure));
            }
        }
    }

    /** The peer is not there any more. */
    void dead(Peer peer) {
        down(peer);
        Course course = courses.remove(peer);
        if (course != null) {
            course.doubtful.values().forEach(this::lost);
        }
    }

    /** [MQTT-4.8.2-5] across nodes: it may have reached the client. */
    private void lost(ToMember departure) {
        if (departure.qos == 1) {
            home.meter().count(Counter.CLUSTER_UNCERTAIN);
            goesBack(departure);
            return;
        }
        departure.member.group().drop(DropReason.UNCERTAIN, home.meter());
        over(departure);
    }
}
