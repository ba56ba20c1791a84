package io.rotamq.core.cluster;

import io.rotamq.core.cluster.Departure.Choice;
import io.rotamq.core.cluster.Departure.ToMember;
import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.cluster.RemoteSession.Effect;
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
import java.util.ArrayList;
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
    private final Map<Peer, Course> courses = new LinkedHashMap<>();

    /** What is on its way to one peer. */
    private static final class Course {
        final Map<Long, ToMember> recent = new LinkedHashMap<>();

        /** What was not answered in time, or when the stream broke, and is for this peer alone. */
        final Map<Long, ToMember> doubtful = new LinkedHashMap<>();

        boolean up;
    }

    ToMembers(LocalShard home, Link link, Ids ids, Passages passages, ClusterSettings settings) {
        this.home = home;
        this.link = link;
        this.ids = ids;
        this.passages = passages;
        this.patience = settings.answerTimeout();
    }

    /** How many are not answered. */
    int open() {
        return courses.values().stream()
                .mapToInt(course -> course.recent.size() + course.doubtful.size())
                .sum();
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
        Frame.Place place = session.place(message, hold);
        Choice choice = new Choice(member, session, qos, view, claimed, place);
        ToMember departure = new ToMember(ids.next(), choice, message, hold, keep, home.now());
        Course course = course(session.peer());
        begins(departure);
        if (course.up
                && course.recent.size() < Ids.MOST_OPEN
                && link.send(session.node(), frame(departure)) == Link.Sent.QUEUED) {
            home.meter().count(Counter.CLUSTER_DIRECTED);
            departure.incarnation = session.peer().incarnation();
            course.recent.put(departure.id, departure);
            passages.departs(departure, departure.sentAt);
        } else {
            session.pause(view);
            goesBack(departure);
        }
    }

    /**
     * That a QoS 2 message may have gone to a member is with the store before it goes: after a
     * crash nobody else gets it.
     */
    private void begins(ToMember departure) {
        Archive archive = home.archive();
        Keep keep = departure.keep;
        if (archive != null && keep != null && departure.qos == 2) {
            archive.begun(keep);
            home.handOver();
        }
    }

    private Frame frame(ToMember departure) {
        String group = departure.member.group().toString();
        Carried message = Carried.of(departure.message, home.now());
        if (departure.place != null) {
            return new Frame.Lane(departure.id, group, departure.place, message);
        }
        return new Frame.Directed(
                departure.id,
                group,
                departure.session.clientId(),
                departure.session.joined(),
                departure.view,
                departure.isHeld(),
                message);
    }

    /** Whether it is not known yet if deliveries hold keys of the group's lanes. */
    boolean isHolding(Group group) {
        return courses.values().stream()
                .flatMap(
                        each ->
                                Stream.concat(
                                        each.recent.values().stream(),
                                        each.doubtful.values().stream()))
                .anyMatch(each -> each.isHeld() && each.member.group().equals(group));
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
                departure.settle();
                if (departure.isHeld()) {
                    home.drop(departure.keep);
                } else {
                    over(departure);
                }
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
