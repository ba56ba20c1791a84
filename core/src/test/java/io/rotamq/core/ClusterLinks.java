package io.rotamq.core;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Streams between the nodes of a {@link ClusterWorld}: frames arrive in order, one at each step, as
 * long as a test does not cut, hold or lose them. One thread.
 */
public final class ClusterLinks {
    private final Map<String, End> ends = new LinkedHashMap<>();
    private final Map<String, Deque<Runnable>> streams = new LinkedHashMap<>();
    private final Set<String> cut = new HashSet<>();
    private final Set<String> held = new HashSet<>();
    private final Set<String> jammed = new HashSet<>();
    private final List<Frame> sent = new ArrayList<>();
    private @Nullable Predicate<Frame> lost;
    private int most = Integer.MAX_VALUE;

    /** A process begins to listen under the name of its node. */
    public Link join(String node, long incarnation) {
        End end = new End(node, incarnation);
        End before = ends.put(node, end);
        if (before != null) {
            before.gone = true;
        }
        return end;
    }

    /** The process is gone; what it sent and what was sent to it is lost. */
    public void kill(String node) {
        End end = ends.remove(node);
        if (end != null) {
            end.gone = true;
        }
        for (End other : List.copyOf(ends.values())) {
            other.breaks(node, "killed");
        }
        streams.keySet().removeIf(stream -> stream.startsWith(node + ">"));
    }

    /** Both streams between two nodes break, and what was on them is lost. */
    public void cut(String a, String b) {
        for (String stream : new String[] {a + ">" + b, b + ">" + a}) {
            cut.add(stream);
        }
        breaks(a, b);
        breaks(b, a);
    }

    /** Only the stream of the first breaks. */
    public void cutOneWay(String from, String to) {
        cut.add(from + ">" + to);
        breaks(from, to);
    }

    private void breaks(String from, String to) {
        End end = ends.get(from);
        if (end != null) {
            end.breaks(to, "cut");
        }
    }

    /** Streams come back. */
    public void heal(String a, String b) {
        cut.remove(a + ">" + b);
        cut.remove(b + ">" + a);
        for (End end : List.copyOf(ends.values())) {
            end.open();
        }
    }

    /** What the first sends the second stays on the way for now. */
    public void hold(String from, String to) {
        held.add(from + ">" + to);
    }

    /** The same, but that signs of life get through. */
    public void jam(String from, String to) {
        jammed.add(from + ">" + to);
    }

    /** Lets what is in a jam through, up to so many frames. */
    public void trickle(String from, String to, int frames) {
        Deque<Runnable> stream = stream(from, to);
        for (int i = 0; i < frames && !stream.isEmpty(); i++) {
            stream.remove().run();
        }
    }

    public void release(String from, String to) {
        jammed.remove(from + ">" + to);
        held.remove(from + ">" + to);
    }

    /** Frames like these get lost, though the stream stays. */
    public void lose(@Nullable Predicate<Frame> which) {
        lost = which;
    }

    /** No stream takes more than so many frames at a time. */
    public void bound(int frames) {
        most = frames;
    }

    /** Frames of a kind that were sent since this was asked for last. */
    public <F extends Frame> List<F> sent(Class<F> kind) {
        List<F> all = sent.stream().filter(kind::isInstance).map(kind::cast).toList();
        sent.removeIf(kind::isInstance);
        return all;
    }

    /** Lets one thing arrive; false if nothing is on its way. */
    public boolean step() {
        for (Map.Entry<String, Deque<Runnable>> stream : List.copyOf(streams.entrySet())) {
            if (!stream.getValue().isEmpty()
                    && !held.contains(stream.getKey())
                    && !jammed.contains(stream.getKey())) {
                stream.getValue().remove().run();
                return true;
            }
        }
        return false;
    }

    private Deque<Runnable> stream(String from, String to) {
        return streams.computeIfAbsent(from + ">" + to, s -> new ArrayDeque<>());
    }

    private final class End implements Link {
        private final String node;
        private final long incarnation;
        private final Map<String, Long> wanted = new HashMap<>();
        private final Set<String> up = new HashSet<>();

        /** The stream that is open to a node, and those that the listener knows of. */
        private final Map<String, Long> current = new HashMap<>();

        private final Set<String> told = new HashSet<>();
        private @Nullable Listener listener;
        private boolean gone;
        private long streamsMade;

        End(String node, long incarnation) {
            this.node = node;
            this.incarnation = incarnation;
        }

        private Listener listener() {
            Listener told = listener;
            if (told == null) {
                throw new IllegalStateException("nobody listens at " + node);
            }
            return told;
        }

        @Override
        public void listen(Listener told) {
            listener = told;
        }

        @Override
        public void connect(String to, long process, String address) {
            wanted.put(to, process);
            open();
        }

        private void open() {
            wanted.forEach((to, process) -> {
                End other = ends.get(to);
                boolean there = other != null && other.incarnation == process;
                if (there && !cut.contains(node + ">" + to) && up.add(to)) {
                    long stream = ++streamsMade;
                    current.put(to, stream);
                    stream(node + " hears", to).add(() -> tellUp(to, process, stream));
                }
            });
        }

        private void tellUp(String to, long process, long stream) {
            if (!gone && current.getOrDefault(to, 0L) == stream) {
                told.add(to);
                listener().up(to, process);
            }
        }

        private void tellDown(String to, String why) {
            if (!gone && told.remove(to)) {
                listener().down(to, why);
            }
        }

        @Override
        public void disconnect(String to) {
            wanted.remove(to);
            breaks(to, "not wanted");
        }

        private void breaks(String to, String why) {
            stream(node, to).clear();
            current.remove(to);
            if (up.remove(to) && !gone) {
                stream(node + " hears", to).add(() -> tellDown(to, why));
            }
        }

        @Override
        public Sent send(String to, Frame frame) {
            if (!up.contains(to) || gone) {
                return Sent.DOWN;
            }
            Deque<Runnable> stream = stream(node, to);
            if (stream.size() >= most) {
                return Sent.FULL;
            }
            sent.add(frame);
            Predicate<Frame> loses = lost;
            if (loses == null || !loses.test(frame)) {
                stream.add(() -> arrives(to, frame));
            }
            return Sent.QUEUED;
        }

        @Override
        public long silence(String from) {
            End other = ends.get(from);
            boolean heard =
                    other != null && other.up.contains(node) && !held.contains(from + ">" + node);
            return heard ? 0 : Long.MAX_VALUE;
        }

        private void arrives(String to, Frame frame) {
            End other = ends.get(to);
            if (other != null && !other.gone) {
                other.listener().received(node, frame);
            }
        }
    }
}
