package io.rotamq.core.stream;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;

/** What is to happen later in a simulated run, and the latest of what has happened. */
final class Agenda {
    private static final int TRACED = Integer.getInteger("sim.trace", 60);

    private final StreamWorld world;
    private final PriorityQueue<Entry> due =
            new PriorityQueue<>(
                    Comparator.comparingLong(Entry::time).thenComparingLong(Entry::number));
    private final Deque<String> trace = new ArrayDeque<>();
    private long entries;

    private record Entry(long time, long number, Runnable action) {}

    Agenda(StreamWorld world) {
        this.world = world;
    }

    long now() {
        return world.now;
    }

    void after(long millis, Runnable action) {
        due.add(new Entry(now() + millis, entries++, action));
    }

    void runDue() {
        while (!due.isEmpty() && due.peek().time() <= now()) {
            due.remove().action().run();
        }
    }

    void note(String event) {
        trace.add(now() + " " + event);
        if (trace.size() > TRACED) {
            trace.remove();
        }
    }

    String trace() {
        return String.join("\n", trace);
    }
}
