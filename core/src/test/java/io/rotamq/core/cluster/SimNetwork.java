package io.rotamq.core.cluster;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.link.Link.Sent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The network between simulated nodes. Nothing happens by itself: each {@link #step} does one of
 * the things that could happen now, which one is the seed's choice. So delays are of any length and
 * news cross each other in any way that a {@link Link} allows; only what goes over one stream keeps
 * its order. It is as unkind as a real network may be: what was on its way when a stream broke may
 * arrive later, up to the moment when the receiver accepts the next one.
 */
public final class SimNetwork {
    private final RandomGenerator random;
    private final int capacity;
    private final Map<String, SimLink> nodes = new TreeMap<>();
    private final Map<Pair, Stream> streams = new LinkedHashMap<>();
    private final Set<Pair> cuts = new HashSet<>();
    private final Set<String> paused = new HashSet<>();

    /** False from a search that found no two nodes that can meet, until something may allow it. */
    private boolean mayMeet;

    private record Pair(String from, String to) {}

    /** What can happen now. */
    private interface Event {
        void happen();
    }

    /** One stream, from its acceptance by the receiver until that accepts another one. */
    static final class Stream {
        private final SimLink from;
        private final SimLink to;
        private final List<Frame> flight = new ArrayList<>();

        /** The sender has heard that it is accepted. */
        private boolean up;

        /** No more can be sent; the sender may not know yet. */
        private boolean broken;

        /** The sender was told that it is broken. */
        private boolean over;

        private Stream(SimLink from, SimLink to) {
            this.from = from;
            this.to = to;
        }
    }

    /**
     * @param capacity how many frames may be on their way on one stream
     */
    public SimNetwork(RandomGenerator random, int capacity) {
        this.random = random;
        this.capacity = capacity;
    }

    /** A node's link; if there was a process of that name, it is dead from now on. */
    public SimLink join(String node, long incarnation) {
        crash(node);
        SimLink link = new SimLink(this, node, incarnation);
        nodes.put(node, link);
        return link;
    }

    /** The link of the process that a node has now. */
    public SimLink link(String node) {
        SimLink link = nodes.get(node);
        if (link == null) {
            throw new IllegalStateException("there is no node " + node);
        }
        return link;
    }

    /** The process is gone; what it sent may still arrive. */
    public void crash(String node) {
        SimLink link = nodes.remove(node);
        if (link != null) {
            link.dead = true;
            streams.values().removeIf(s -> s.to == link && s.over);
            streams.values().stream()
                    .filter(s -> s.from == link || s.to == link)
                    .forEach(this::interrupt);
        }
        paused.remove(node);
    }

    /** Nothing goes from one node to the other any more; what is sent waits. */
    public void cut(String from, String to) {
        cuts.add(new Pair(from, to));
    }

    public void heal(String from, String to) {
        cuts.remove(new Pair(from, to));
        mayMeet = true;
    }

    /** The process stands still. */
    public void pause(String node) {
        paused.add(node);
    }

    public void resume(String node) {
        paused.remove(node);
        mayMeet = true;
    }

    /** The stream breaks; a part of what was on its way, perhaps all, still arrives. */
    public void breakStream(String from, String to) {
        Stream stream = streams.get(new Pair(from, to));
        if (stream != null) {
            interrupt(stream);
        }
    }

    private void interrupt(Stream stream) {
        if (!stream.broken) {
            stream.broken = true;
            int arrives = random.nextInt(stream.flight.size() + 1);
            stream.flight.subList(arrives, stream.flight.size()).clear();
        }
    }

    /** Does one thing that can happen; false if there is none. */
    public boolean step() {
        List<Event> events = events();
        if (events.isEmpty()) {
            return false;
        }
        events.get(random.nextInt(events.size())).happen();
        return true;
    }

    /** Lets everything happen that can. */
    public int run() {
        int steps = 0;
        while (step()) {
            steps++;
        }
        return steps;
    }

    private List<Event> events() {
        List<Event> events = new ArrayList<>();
        for (Stream stream : streams.values()) {
            addEvents(stream, events);
        }
        mayMeet = mayMeet && addMeetings(events);
        return events;
    }

    private boolean addMeetings(List<Event> events) {
        int before = events.size();
        for (SimLink from : nodes.values()) {
            for (String peer : from.wanted.keySet()) {
                SimLink to = nodes.get(peer);
                if (to != null && !has(from, peer) && canMeet(from, to)) {
                    events.add(() -> accept(from, to));
                }
            }
        }
        return events.size() > before;
    }

    private void addEvents(Stream stream, List<Event> events) {
        boolean arrives = !stream.flight.isEmpty() && isOpen(stream.from, stream.to);
        if (arrives && isRunning(stream.to)) {
            events.add(() -> deliver(stream));
        }
        if (stream.over || !isRunning(stream.from)) {
            return;
        }
        boolean silent =
                stream.broken || !areConnected(stream.from, stream.to) || !isRunning(stream.to);
        if (silent) {
            events.add(() -> tellDown(stream, stream.broken ? "broken" : "silent"));
        } else if (!stream.up) {
            events.add(() -> tellUp(stream));
        }
    }

    private boolean has(SimLink from, String to) {
        Stream stream = streams.get(new Pair(from.node, to));
        return stream != null && stream.from == from && !stream.over;
    }

    /** A stream is accepted from a process that the receiver knows, and no other. */
    private boolean canMeet(SimLink from, SimLink to) {
        return isRunning(from)
                && isRunning(to)
                && areConnected(from, to)
                && from.wants(to)
                && to.wants(from);
    }

    private boolean isRunning(SimLink link) {
        return !link.dead && (paused.isEmpty() || !paused.contains(link.node));
    }

    private boolean isOpen(SimLink from, SimLink to) {
        return cuts.isEmpty() || !cuts.contains(new Pair(from.node, to.node));
    }

    private boolean areConnected(SimLink one, SimLink other) {
        return isOpen(one, other) && isOpen(other, one);
    }

    private void accept(SimLink from, SimLink to) {
        streams.put(new Pair(from.node, to.node), new Stream(from, to));
    }

    private void deliver(Stream stream) {
        stream.to.listener().received(stream.from.node, stream.flight.removeFirst());
    }

    private static void tellUp(Stream stream) {
        stream.up = true;
        stream.from.listener().up(stream.to.node, stream.to.incarnation);
    }

    private void tellDown(Stream stream, String reason) {
        interrupt(stream);
        stream.over = true;
        mayMeet = true;
        if (stream.up) {
            stream.up = false;
            stream.from.listener().down(stream.to.node, reason);
        }
    }

    boolean hears(SimLink to, String from) {
        Stream stream = streams.get(new Pair(from, to.node));
        return stream != null
                && stream.to == to
                && !stream.broken
                && isRunning(stream.from)
                && isOpen(stream.from, to);
    }

    Sent send(SimLink from, String to, Frame frame) {
        Stream stream = streams.get(new Pair(from.node, to));
        if (stream == null || stream.from != from || !stream.up) {
            return Sent.DOWN;
        }
        if (stream.flight.size() >= capacity) {
            return Sent.FULL;
        }
        if (!stream.broken) {
            stream.flight.add(frame);
        }
        return Sent.QUEUED;
    }

    /** A node wants a process that it did not want before. */
    void wanted() {
        mayMeet = true;
    }

    /** The node does not want the other any more, or another process of it: both streams end. */
    void part(SimLink link, String other) {
        Stream sending = streams.get(new Pair(link.node, other));
        if (sending != null && sending.from == link && !sending.over) {
            tellDown(sending, "it is no peer any more");
        }
        Stream receiving = streams.get(new Pair(other, link.node));
        if (receiving != null && receiving.to == link) {
            receiving.broken = true;
            receiving.flight.clear();
        }
    }
}
