package io.rotamq.core.cluster;

import io.rotamq.core.cluster.SimRegistries.Result;
import io.rotamq.core.cluster.registry.Registry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One node's view of a {@link SimRegistries}: what it asked for and what is on the way to it.
 * Everything is told in a step. One thread.
 */
public final class SimRegistry implements Registry {
    private static final long NO_LEASE = 0;
    private static final String NO_SPACE = "database space exceeded";

    private final SimRegistries all;
    private final String name;

    /** What is on the way there, by key: in order for each. */
    private final Map<String, Deque<Request>> requests = new LinkedHashMap<>();

    /** What is on the way back, by key. */
    private final Map<String, Deque<Request>> answered = new LinkedHashMap<>();

    /** Snapshots and changes on their way, in order. */
    private final Deque<Runnable> news = new ArrayDeque<>();

    /** What the node finds out by itself. */
    private final Deque<Runnable> own = new ArrayDeque<>();

    private @Nullable Watcher watcher;
    private long lease = NO_LEASE;
    private long heard;
    private boolean connected;
    private boolean everConnected;
    private boolean cut;
    private boolean paused;
    private boolean closed;
    private boolean full;

    /** A write or a reading, and whether somebody still waits for what becomes of it. */
    private static final class Request {
        final @Nullable Write write;
        final @Nullable Answer answer;
        final @Nullable Reading reading;
        final String key;
        final long deadline;
        boolean given;
        @Nullable Runnable result;

        Request(String key, @Nullable Write write, Object asking, long deadline) {
            this.key = key;
            this.write = write;
            this.answer = write == null ? null : (Answer) asking;
            this.reading = write == null ? (Reading) asking : null;
            this.deadline = deadline;
        }

        boolean isLeased() {
            return write != null && write.leased();
        }

        void fail(String reason) {
            if (!given) {
                given = true;
                if (answer != null) {
                    answer.failed(reason);
                } else {
                    Objects.requireNonNull(reading).failed(reason);
                }
            }
        }

        void tell() {
            if (!given) {
                given = true;
                Objects.requireNonNull(result).run();
            }
        }
    }

    SimRegistry(SimRegistries all, String name) {
        this.all = all;
        this.name = name;
        heard = all.now();
    }

    @Override
    public void write(Write write, Answer answer) {
        ask(new Request(write.key(), write, answer, all.now() + SimRegistries.TIMEOUT));
    }

    @Override
    public void read(String key, Reading reading) {
        ask(new Request(key, null, reading, all.now() + SimRegistries.TIMEOUT));
    }

    private void ask(Request request) {
        if (closed) {
            request.fail("closed");
        } else if (full && request.write != null && request.write.value() != null) {
            own.add(() -> request.fail(NO_SPACE));
        } else {
            queue(requests, request);
        }
    }

    private static void queue(Map<String, Deque<Request>> queues, Request request) {
        queues.computeIfAbsent(request.key, _ -> new ArrayDeque<>()).add(request);
    }

    @Override
    public void watch(Watcher told) {
        watcher = told;
    }

    @Override
    public State state() {
        return all.now() - heard < SimRegistries.PATIENCE && !closed
                ? new State.Serving()
                : new State.Unreachable("no answer since " + heard);
    }

    @Override
    public @Nullable String writeRefusal() {
        return full ? NO_SPACE : null;
    }

    /** While it is full, it takes removals only. */
    public void setFull(boolean now) {
        full = now;
    }

    /** Nothing comes or goes from now on. */
    public void partition() {
        cut = true;
    }

    public void heal() {
        cut = false;
    }

    /** The process stands still: it does, hears and sends nothing, and knows of no time. */
    public void pause() {
        paused = true;
    }

    /** The process goes on. */
    public void unpause() {
        paused = false;
        timePassed();
    }

    /** Its connections break, and what is on them is lost; it makes new ones when it can. */
    public void disconnect() {
        if (connected) {
            connected = false;
            news.clear();
            own.add(() -> watcher().outdated("connection lost"));
            answered.values().forEach(this::lose);
            answered.clear();
            requests.values().forEach(this::lose);
        }
    }

    /** The changes that are on the way do not come; a snapshot does. */
    public void loseWatch() {
        disconnect();
    }

    /** The registry gives its lease up. */
    public void expireLease() {
        if (lease != NO_LEASE) {
            all.revoke(lease);
        }
    }

    /** An orderly end: what is leased goes at once, what waits has failed. */
    public void close() {
        if (!closed) {
            expireLease();
            kill();
            answered.values().forEach(each -> each.forEach(request -> request.fail("closed")));
            requests.values().forEach(each -> each.forEach(request -> request.fail("closed")));
        }
    }

    /** The process is gone; its lease ends in its time. */
    public void kill() {
        closed = true;
    }

    @Override
    public String toString() {
        return "registry of " + name;
    }

    long lease() {
        return lease;
    }

    boolean isGone() {
        return closed;
    }

    /** Whether requests get through and answers back. */
    boolean isInTouch() {
        return !closed && !cut && !paused && all.isServing();
    }

    void hear(List<Change> changes, long revision) {
        if (connected && !closed) {
            news.add(() -> watcher().changed(changes, revision));
        }
    }

    void timePassed() {
        if (closed || paused) {
            return;
        }
        if (isInTouch()) {
            heard = all.now();
        } else if (all.now() - heard >= SimRegistries.PATIENCE) {
            disconnect();
        }
        expire(answered);
        expire(requests);
    }

    /** What has not come back in time has failed; what is on the way there may be done yet. */
    private void expire(Map<String, Deque<Request>> queues) {
        for (Deque<Request> queue : queues.values()) {
            for (Request request : queue) {
                if (all.now() >= request.deadline && !request.given) {
                    own.add(() -> request.fail("no answer in time"));
                }
            }
        }
    }

    private void lose(Collection<Request> broken) {
        for (Request request : broken) {
            own.add(() -> request.fail("connection lost"));
        }
    }

    /** Adds what can be done now. */
    void addPossible(List<Runnable> possible) {
        if (!paused) {
            Runnable first = own.peek();
            if (first != null) {
                possible.add(() -> own.remove().run());
                return;
            }
            if (!cut && !news.isEmpty()) {
                possible.add(() -> news.remove().run());
            }
            if (!cut && !answered.isEmpty()) {
                possible.add(this::tellOne);
            }
            if (isInTouch() && watcher != null && needsSession()) {
                possible.add(this::beginSession);
            }
        }
        if (all.isServing() && (connected ? !cut : all.random.nextInt(8) == 0) && hasWork()) {
            possible.add(this::applySome);
        }
    }

    private boolean needsSession() {
        return !connected || !all.isAlive(lease);
    }

    /** What was lost with the last one and has not been done by now is not done any more. */
    private void beginSession() {
        requests.values().forEach(queue -> queue.removeIf(request -> request.given));
        requests.values().removeIf(Deque::isEmpty);
        if (!all.isAlive(lease)) {
            if (everConnected) {
                news.add(() -> watcher().leaseLost());
            }
            lease = all.grant();
        }
        connected = true;
        everConnected = true;
        List<Entry> entries = all.entries();
        long revision = all.revision();
        news.add(() -> watcher().snapshot(entries, revision));
    }

    /** Without a connection only what is lost on the way, and was answered as failed, is done. */
    private boolean hasWork() {
        return !requests.isEmpty()
                && requests.values().stream().anyMatch(queue -> canBeDone(queue.element()));
    }

    private boolean canBeDone(Request request) {
        boolean wanted = connected || (request.given && everConnected);
        return wanted && (!request.isLeased() || lease != NO_LEASE);
    }

    private void applySome() {
        List<Request> chosen = choose(all.together());
        List<Request> writes = new ArrayList<>();
        for (Request request : chosen) {
            if (request.write == null) {
                Entry present = all.entry(request.key);
                request.result = () -> Objects.requireNonNull(request.reading).found(present);
                queue(answered, request);
            } else {
                writes.add(request);
            }
        }
        List<Result> results =
                all.apply(
                        writes.stream().map(each -> Objects.requireNonNull(each.write)).toList(),
                        lease);
        for (int i = 0; i < results.size(); i++) {
            answer(writes.get(i), results.get(i));
        }
    }

    private void answer(Request request, Result result) {
        Answer answer = Objects.requireNonNull(request.answer);
        request.result =
                () -> {
                    switch (result.kind()) {
                        case WRITTEN -> answer.written(result.revision());
                        case CONFLICTED -> answer.conflicted(result.present());
                        case NO_LEASE -> answer.failed("the lease is lost");
                    }
                };
        queue(answered, request);
    }

    /** The first requests of some keys. */
    private List<Request> choose(int most) {
        List<Request> chosen = new ArrayList<>();
        int skipped = all.random.nextInt(requests.size());
        Iterator<Deque<Request>> queues = requests.values().iterator();
        for (int i = 0; queues.hasNext() && chosen.size() < most; i++) {
            Deque<Request> queue = queues.next();
            if (canBeDone(queue.element()) && (i >= skipped || requests.size() - i <= most)) {
                chosen.add(queue.remove());
                if (queue.isEmpty()) {
                    queues.remove();
                }
            }
        }
        return chosen;
    }

    private void tellOne() {
        int chosen = all.random.nextInt(answered.size());
        Iterator<Deque<Request>> queues = answered.values().iterator();
        for (int i = 0; i < chosen; i++) {
            queues.next();
        }
        Deque<Request> queue = queues.next();
        Request request = queue.remove();
        if (queue.isEmpty()) {
            queues.remove();
        }
        request.tell();
    }

    private Watcher watcher() {
        return Objects.requireNonNull(watcher);
    }

    /** Writes a record as another release would have. */
    public void put(String key, String value) {
        write(
                Registry.Write.put(key, value, false),
                new Registry.Answer() {
                    @Override
                    public void written(long revision) {}

                    @Override
                    public void conflicted(@Nullable Entry present) {
                        throw new AssertionError("no revision was asked for");
                    }

                    @Override
                    public void failed(String reason) {
                        throw new AssertionError(reason);
                    }
                });
    }
}
