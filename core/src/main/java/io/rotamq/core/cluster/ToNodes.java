package io.rotamq.core.cluster;

import io.rotamq.core.cluster.Departure.ToNode;
import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.durable.ForwardKey;
import io.rotamq.core.durable.Keep;
import io.rotamq.core.link.Carried;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Frame.Verdict;
import io.rotamq.core.link.Ids;
import io.rotamq.core.link.Link;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.registry.NodeRecord;
import io.rotamq.core.share.Archive;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.trace.TraceEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Forwards messages to the plain (non-shared) subscribers of other nodes, one copy per node. QoS 1
 * and 2 copies are kept until they are answered, within limits of bytes and time, and are resent
 * when the link to the same process comes back. Owned by the publisher's shard.
 *
 * <p>Between replicated nodes, copies for persistent subscribers are stored with the publish and
 * resent to whichever process has the peer's store, for as long as it takes.
 */
final class ToNodes {
    private static final String UNREACHABLE = "the node cannot be reached";
    private static final String QUEUE_FULL = "the queue for the node is full (cluster.link.queue)";

    private static final int MOST_BARRIERS = 256;

    private final LocalShard home;
    private final Link link;
    private final Ids ids;
    private final Passages passages;
    private final ClusterSettings settings;
    private final Map<Peer, Course> courses = new LinkedHashMap<>();

    /** The unanswered copies for one peer, in order. */
    private static final class Course {
        final Peer peer;
        final Map<Long, ToNode> open = new LinkedHashMap<>();

        /** Waiting for a commit or for room in {@link #open}; with replication only. */
        final Deque<ToNode> queued = new ArrayDeque<>(0);

        /** The stored copies among those in flight and those queued, in order. */
        final SequencedSet<ToNode> stored = new LinkedHashSet<>();

        final Deque<Barrier> barriers = new ArrayDeque<>(0);
        final String recordKey;
        long storedBytes;

        /** The peer's process that the link last connected to. */
        long incarnation;

        /** The size of the copies that are only in memory. */
        long bytes;

        boolean up;

        /** Whether the link has not accepted some copy, so that later ones must wait behind it. */
        boolean stalled;

        /** When the link went down. */
        long since;

        Course(Peer peer) {
            this.peer = peer;
            this.recordKey = new ForwardKey(peer.name(), 0, "").text();
        }

        int size() {
            return open.size() + queued.size();
        }
    }

    /** An action that waits until the stored copies up to an identifier are confirmed. */
    private record Barrier(long id, Runnable action) {}

    ToNodes(LocalShard home, Link link, Ids ids, Passages passages, ClusterSettings settings) {
        this.home = home;
        this.link = link;
        this.ids = ids;
        this.passages = passages;
        this.settings = settings;
    }

    /** The number of unanswered copies. */
    int open() {
        return courses.values().stream().mapToInt(Course::size).sum();
    }

    /** Runs an action after all earlier copies, or never: the peer repeats its request. */
    void whenFlushed(Peer peer, Runnable action) {
        Course course = course(peer);
        if (course.stored.isEmpty()) {
            if (course.up && !course.stalled) {
                action.run();
            }
        } else if (course.up && course.barriers.size() < MOST_BARRIERS) {
            course.barriers.add(new Barrier(course.stored.getLast().id, action));
        }
    }

    boolean hasStored(Peer peer) {
        Course course = courses.get(peer);
        return course != null && !course.stored.isEmpty();
    }

    boolean isFull(Peer peer) {
        return course(peer).storedBytes >= settings.peerBytes();
    }

    void restore(Peer peer, Message message, Keep keep) {
        countPossibleDuplicate(message);
        addStored(course(peer), message, keep);
    }

    /** Across a crash, only QoS 2 is deduplicated. */
    private void countPossibleDuplicate(Message message) {
        if (message.qos() == 1) {
            home.meter().count(Counter.CLUSTER_UNCERTAIN);
        }
    }

    private void addStored(Course course, Message message, Keep keep) {
        ToNode departure = new ToNode(ids.next(), course.peer, message);
        departure.keep = keep;
        course.stored.add(departure);
        course.storedBytes += message.size();
        home.memory().charge(message.size());
        enqueue(course, departure);
    }

    private void enqueue(Course course, ToNode departure) {
        course.queued.add(departure);
        if (course.up) {
            passages.departs(departure, home.now());
            advance(course);
        }
    }

    void confirmed() {
        courses.values().forEach(this::advance);
    }

    private void advance(Course course) {
        while (course.up
                && !course.queued.isEmpty()
                && course.open.size() < Ids.MOST_OPEN
                && !course.queued.element().awaitsPublish(home.index())) {
            ToNode next = course.queued.remove();
            course.open.put(Ids.key(next.id), next);
            course.stalled = course.stalled || !transmit(next);
        }
    }

    private Course course(Peer peer) {
        Course known = courses.get(peer);
        if (known != null) {
            return known;
        }
        Course made = new Course(peer);
        made.since = home.now();
        courses.put(peer, made);
        return made;
    }

    void send(Peer peer, Message message, boolean store) {
        home.meter().tracer().hop(TraceEvent.Step.FORWARD, message, peer.name(), null, null);
        Course course = course(peer);
        if (message.qos() == 0) {
            sendOnce(peer, course, message);
            return;
        }
        Archive archive = store ? home.archive() : null;
        if (archive != null) {
            Keep keep = Keep.backlog(archive.hold(message), course.recordKey);
            keep.owedToGroup(false).put(archive.journal().record());
            addStored(course, message, keep);
            return;
        }
        long now = home.now();
        boolean givenUp = !course.up && now - course.since >= settings.peerWait();
        if (givenUp
                || course.bytes + message.size() > settings.peerBytes()
                || course.size() - course.stored.size() >= Ids.MOST_OPEN) {
            home.meter()
                    .dropMessage(
                            DropReason.PEER_LOST,
                            peer,
                            message,
                            null,
                            givenUp ? UNREACHABLE : QUEUE_FULL);
            return;
        }
        ToNode departure = new ToNode(ids.next(), peer, message);

        NodeRecord registered = peer.record();
        departure.incarnation = registered == null ? peer.incarnation() : registered.incarnation();
        course.bytes += message.size();
        home.memory().charge(message.size());
        if (settings.replicated() && message.qos() == 2) {
            enqueue(course, departure);
            return;
        }
        course.open.put(Ids.key(departure.id), departure);
        if (course.up) {
            passages.departs(departure, now);
            course.stalled = course.stalled || !transmit(departure);
        }
    }

    private void sendOnce(Peer peer, Course course, Message message) {
        Frame frame = new Frame.Plain(Frame.UNANSWERED, Carried.of(message, home.now()));
        if (course.up && link.send(peer.name(), frame) == Link.Sent.QUEUED) {
            home.meter().count(Counter.CLUSTER_PLAIN);
        } else {
            home.meter()
                    .dropMessage(
                            DropReason.PEER_LOST,
                            peer,
                            message,
                            null,
                            course.up ? QUEUE_FULL : UNREACHABLE);
        }
    }

    private boolean transmit(ToNode departure) {
        Frame frame = new Frame.Plain(departure.id, Carried.of(departure.message, home.now()));
        departure.sent = link.send(departure.peer.name(), frame) == Link.Sent.QUEUED;
        departure.sentAt = home.now();
        if (departure.sent) {
            home.meter().count(Counter.CLUSTER_PLAIN);
        }
        return departure.sent;
    }

    /** False if the answer is for no copy in flight. */
    boolean answered(Peer peer, Frame.Answer answer) {
        Course course = course(peer);
        ToNode departure = course.open.remove(Ids.key(answer.id()));
        if (departure == null) {
            return false;
        }
        leaves(course, departure);
        if (answer.verdict() != Verdict.ACCEPTED) {
            home.meter()
                    .dropMessage(
                            DropReason.STORAGE,
                            peer,
                            departure.message,
                            null,
                            "the node cannot store it");
        }
        if (course.up
                && course.stalled
                && course.open.values().stream().limit(1).noneMatch(first -> first.sent)) {
            // Everything that was sent is answered, so continue without waiting for a tick.
            sendAgain(course);
        }
        advance(course);
        return true;
    }

    private void leaves(Course course, ToNode departure) {
        if (departure.keep == null) {
            course.bytes -= departure.message.size();
        } else {
            course.stored.remove(departure);
            course.storedBytes -= departure.message.size();
            home.drop(departure.keep);
            long oldest = course.stored.isEmpty() ? Long.MAX_VALUE : course.stored.getFirst().id;
            while (!course.barriers.isEmpty() && course.barriers.element().id() < oldest) {
                course.barriers.remove().action().run();
            }
        }
        home.memory().release(departure.message.size());
        departure.settle();
    }

    void tick(long now, boolean peersKnown) {
        for (Course course : courses.values()) {
            if (course.up) {
                askAgain(course, now);
                if (course.stalled) {
                    sendAgain(course);
                }
            } else if (peersKnown
                    && !course.stored.isEmpty()
                    && !course.peer.replicated
                    && !course.peer.isLive()) {
                drop(course, _ -> true, UNREACHABLE);
            } else if (now - course.since >= settings.peerWait()) {
                giveUp(course);
            }
        }
    }

    /**
     * Resends overdue copies. The answer may have been lost; the peer deduplicates and repeats it.
     */
    private void askAgain(Course course, long now) {
        for (ToNode departure : course.open.values()) {
            if (!departure.sent
                    || now - departure.sentAt < settings.answerTimeout()
                    || link.sinceCongested(course.peer.name()) < settings.answerTimeout()) {
                return;
            }
            if (!transmit(departure)) {
                course.stalled = true;
                return;
            }
        }
    }

    private void sendAgain(Course course) {
        course.stalled = false;
        for (ToNode departure : course.open.values()) {
            if (!departure.sent && !transmit(departure)) {
                course.stalled = true;
                return;
            }
        }
    }

    private void giveUp(Course course) {
        if (course.bytes > 0) {
            drop(course, each -> each.keep == null, UNREACHABLE);
        }
        course.stalled = false;
    }

    private void drop(Course course, Predicate<ToNode> which, String reason) {
        List<ToNode> lost =
                Stream.concat(course.open.values().stream(), course.queued.stream())
                        .filter(which)
                        .toList();
        course.open.values().removeIf(which);
        course.queued.removeIf(which);
        home.meter()
                .dropMessages(
                        DropReason.PEER_LOST,
                        course.peer,
                        lost.stream().map(each -> each.message).toList(),
                        reason);
        lost.forEach(each -> leaves(course, each));
    }

    /** Handles a broken link: copies in flight must be resent, and publishers stop waiting. */
    void down(Peer peer) {
        Course course = course(peer);
        if (course.up) {
            course.up = false;
            course.since = home.now();
        }
        for (ToNode departure : course.open.values()) {
            departure.sent = false;
            departure.settle();
        }
        course.barriers.clear();
    }

    /** Handles a new link stream. Copies addressed to an earlier process are dropped. */
    void up(Peer peer, long incarnation) {
        down(peer);
        Course course = course(peer);
        course.up = true;
        drop(
                course,
                each -> each.incarnation != incarnation && each.incarnation != 0,
                "the node has restarted");
        if (course.incarnation != incarnation) {
            course.incarnation = incarnation;
            course.open.values().stream()
                    .filter(each -> each.keep != null)
                    .forEach(each -> countPossibleDuplicate(each.message));
        }
        sendAgain(course);
        advance(course);
    }

    /** Handles a peer that has lost its registration. */
    void dead(Peer peer) {
        if (hasStored(peer)) {
            down(peer);
            giveUp(course(peer));
            return;
        }
        Course course = courses.remove(peer);
        if (course != null) {
            giveUp(course);
        }
    }
}
