package io.rotamq.tools.bench.fleet;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;

/** The selector and the timers of all clients, driven by the thread of the run. */
final class Loop implements AutoCloseable {
    static final long NEVER = Long.MAX_VALUE;
    private static final long TICK_MILLIS = 10;
    private static final long TICK_NANOS = TICK_MILLIS * 1_000_000;

    private final Selector selector = Selector.open();
    private final long origin = System.nanoTime();
    private final List<Client> clients = new ArrayList<>();
    private final List<Client> urgent = new ArrayList<>();
    private final Queue<Runnable> deferred = new ArrayDeque<>();

    // Scanning one array at each tick costs less than keeping a heap in order.
    private long[] due = new long[16];
    private long now;
    private long nextTick;
    private long nextPoll;

    Loop() throws IOException {}

    /** Nanoseconds since the loop was made, as of the event that is being handled. */
    long now() {
        return now;
    }

    /** Returns the client's timer. */
    int add(Client client) {
        int timer = clients.size();
        clients.add(client);
        if (timer == due.length) {
            due = Arrays.copyOf(due, 2 * timer);
        }
        due[timer] = NEVER;
        return timer;
    }

    /** Serves the client ahead of the others, so that its latency is the broker's and not ours. */
    void prioritize(Client client) {
        urgent.add(client);
    }

    /**
     * Runs a step and polls the client, behind all cheap work. No real device's CONNACK waits for
     * the computations of other devices.
     */
    void defer(Client client, Runnable step) {
        deferred.add(step);
        deferred.add(client::poll);
    }

    void schedule(int timer, long time) {
        due[timer] = time;
    }

    SelectionKey register(SocketChannel socket, int operations, Client client) throws IOException {
        return socket.register(selector, operations, client);
    }

    /** Handles what is ready or due, and waits for at most one tick. */
    void turn() throws IOException {
        if (deferred.isEmpty()) {
            selector.select(this::serve, TICK_MILLIS);
        } else {
            selector.selectNow(this::serve);
        }
        advance();
        for (long end = now + TICK_NANOS; now < end && !deferred.isEmpty(); advance()) {
            deferred.remove().run();
        }
        if (now >= nextTick) {
            nextTick = now + TICK_NANOS;
            int count = clients.size();
            for (int timer = 0; timer < count; timer++) {
                if (due[timer] <= now) {
                    clients.get(timer).onTimer();
                    advance();
                }
            }
        }
    }

    private void serve(SelectionKey key) {
        advance();
        ((Client) key.attachment()).poll();
    }

    private void advance() {
        now = System.nanoTime() - origin;
        if (now >= nextPoll) {
            nextPoll = now + 2 * TICK_NANOS;
            for (Client client : urgent) {
                client.poll();
                client.onTimer();
            }
        }
    }

    void stopClients() {
        clients.forEach(Client::stop);
    }

    @Override
    public void close() throws IOException {
        stopClients();
        selector.close();
    }
}
