package io.rotamq.server.listener.admission;

import io.rotamq.core.connection.ratelimit.Rate;
import io.rotamq.core.connection.ratelimit.TokenBucket;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the connects that are in progress on all listeners, so that a node finishes them at its
 * best rate however many clients ask. A client needs a permit for each {@link Stage} that it has to
 * pass, and waits for it at no cost. Thread-safe.
 *
 * <p>The permits for sessions adapt. A connect that takes long gives its permit back, since it may
 * be waiting for something that the others do not need. In case the node is overloaded instead,
 * each such connect and each slow turn of an event loop lowers the number of permits, and each
 * quick connect raises it again.
 */
public final class Admission {

    /** Less than the time after which most clients give up. */
    public static final long MAXIMUM_WAIT_MILLIS = 8_000;

    static final long SLOW_CONNECT_MILLIS = 4_000;
    static final int MOST_SESSIONS_PER_SHARD = 128;

    /** A commit or an etcd transaction costs nearly as much for one connect as for fifty. */
    static final int FEWEST_SESSIONS_PER_SHARD = 32;

    /** While so many clients wait between two stages, the earlier stages admit nobody. */
    static final int MOST_STARTED = 128;

    /**
     * Devices may share a slow line or gateway. If it got answers faster than it can pass them on,
     * each would come too late, and no handshake would finish.
     */
    static final int MOST_ANSWERED_PER_PERMIT = 32;

    /** Thousands of refusals at once would hold up the event loops. */
    static final int REFUSALS_PER_TICK_AND_SHARD = 128;

    private final LongSupplier clock;
    private final int shards;

    /** In the order of their stages. */
    private final List<AdmissionQueue> queues =
            Arrays.stream(Stage.values()).map(AdmissionQueue::new).toList();

    private final AdmissionQueue sessions = queue(Stage.SESSION);
    private final AdmissionQueue handshakes = queue(Stage.HANDSHAKE);

    /** The handshakes that await the peer's next message. Nobody waits in this queue. */
    private final AdmissionQueue answered = new AdmissionQueue(Stage.HANDSHAKE);

    private long arrivals;
    private @Nullable TokenBucket rate;
    private Runnable rateLimited = () -> {};

    /**
     * @param clock monotonic, in milliseconds
     */
    public Admission(int shards, LongSupplier clock) {
        this.shards = shards;
        this.clock = clock;
        sessions.permits = shards * MOST_SESSIONS_PER_SHARD;
    }

    private AdmissionQueue queue(Stage stage) {
        return queues.stream().filter(each -> each.stage == stage).findFirst().orElseThrow();
    }

    private List<AdmissionQueue> after(AdmissionQueue queue) {
        return queues.subList(queues.indexOf(queue) + 1, queues.size());
    }

    public synchronized void limitRate(Rate connections) {
        rate = new TokenBucket(connections);
    }

    /** Runs the action, which must not block, whenever a client begins to wait for the rate. */
    public synchronized void onRateLimited(Runnable action) {
        rateLimited = action;
    }

    /** Sets how many clients may be in a stage other than {@link Stage#SESSION}. */
    public synchronized void setPermits(Stage stage, int permits) {
        queue(stage).permits = permits;
    }

    /**
     * Gives back the ticket's permit and asks for the next.
     *
     * @return true if the stage may begin at once; otherwise the holder is told later
     */
    public synchronized boolean enter(
            AdmissionRequest request,
            AdmissionRequest.Holder holder,
            Stage stage,
            Priority priority) {
        long now = clock.getAsLong();
        remove(request, now);
        if (request.arrival == 0) {
            request.arrival = ++arrivals;
        }
        request.holder = holder;
        request.wanted = stage;
        request.priority =
                request.started && priority == Priority.NEW ? Priority.STARTED : priority;
        boolean admitted = advance(request, now);
        dispatch(now);
        return admitted;
    }

    /** Takes the ticket as far as it can go without waiting; true if it has its permit then. */
    private boolean advance(AdmissionRequest request, long now) {
        if (rate != null && !request.countedForRate) {
            if (!isOpen(queue(Stage.RATE), request, now)) {
                rateLimited.run();
                return false;
            }
            countForRate(request, now);
        }
        if (request.wanted == Stage.SESSION) {
            serveEarlierMessages(request, now);
            if (request.holder.isBlocked()) {
                queue(Stage.OTHER_NODE).add(request, now);
                return false;
            }
        }
        AdmissionQueue queue = queue(request.wanted);
        if (!isOpen(queue, request, now)) {
            return false;
        }
        queue.admit(request, now);
        return true;
    }

    /** Adds the ticket to the queue unless it may pass. */
    private boolean isOpen(AdmissionQueue queue, AdmissionRequest request, long now) {
        if (queue.waiting() == 0 && canAdmit(queue, now)) {
            return true;
        }
        queue.add(request, now);
        return false;
    }

    private void countForRate(AdmissionRequest request, long now) {
        request.countedForRate = true;
        if (rate != null) {
            rate.take(1, now);
        }
    }

    private boolean canAdmit(AdmissionQueue queue, long now) {
        if (queue.stage == Stage.RATE) {
            return rate == null || rate.take(0, now) == 0;
        }
        if (queue == handshakes
                && answered.inProgress() >= MOST_ANSWERED_PER_PERMIT * (long) queue.permits) {
            return false;
        }
        int started = 0;
        for (AdmissionQueue later : after(queue)) {
            started += later.stage == Stage.OTHER_NODE ? 0 : later.waiting(Priority.STARTED);
        }
        return queue.hasPermit() && started < MOST_STARTED;
    }

    /** Later stages first, since they may hold up the earlier ones. */
    private void dispatch(long now) {
        for (AdmissionQueue queue : queues.reversed()) {
            while (queue.waiting() > 0 && canAdmit(queue, now)) {
                AdmissionRequest next = queue.next(now);
                if (queue.stage == Stage.RATE) {
                    countForRate(next, now);
                    resume(next, now);
                } else {
                    queue.admit(next, now);
                    next.holder.admitted();
                }
            }
        }
    }

    private void resume(AdmissionRequest request, long now) {
        if (advance(request, now)) {
            request.holder.admitted();
        }
    }

    /** Gives back the ticket's permit, or takes it out of its queue. May be repeated. */
    public synchronized void leave(AdmissionRequest request) {
        if (request.queue != null) {
            long now = clock.getAsLong();
            remove(request, now);
            dispatch(now);
        }
    }

    /** Gives back the permit for a handshake, unless the ticket has left that stage already. */
    public synchronized void answeredHandshake(AdmissionRequest request) {
        if (request.queue == handshakes) {
            long now = clock.getAsLong();
            remove(request, now);
            answered.admit(request, now);
            dispatch(now);
        }
    }

    private void remove(AdmissionRequest request, long now) {
        AdmissionQueue queue = request.queue;
        if (queue != null
                && queue.remove(request)
                && queue.stage == Stage.SESSION
                && now - request.since < SLOW_CONNECT_MILLIS / 2) {
            setSessionPermits(sessions.permits + 1);
        }
    }

    private void setSessionPermits(int wanted) {
        sessions.permits =
                Math.clamp(
                        wanted,
                        shards * FEWEST_SESSIONS_PER_SHARD,
                        shards * MOST_SESSIONS_PER_SHARD);
    }

    /** An event loop has been slow to serve its connections. */
    public synchronized void loopWasSlow() {
        setSessionPermits(sessions.permits - sessions.permits / (4 * shards));
    }

    /** Called about ten times a second. */
    public synchronized void tick() {
        long now = clock.getAsLong();
        for (AdmissionRequest slow;
                (slow = sessions.admittedSince(now - SLOW_CONNECT_MILLIS)) != null; ) {
            sessions.remove(slow);
            setSessionPermits(sessions.permits - 1);
        }
        for (AdmissionRequest silent;
                (silent = answered.admittedSince(now - MAXIMUM_WAIT_MILLIS)) != null; ) {
            answered.remove(silent);
        }
        AdmissionQueue blocked = queue(Stage.OTHER_NODE);
        for (AdmissionRequest request : blocked.waitingSince(now)) {
            if (!request.holder.isBlocked()) {
                blocked.remove(request);
                resume(request, now);
            }
        }
        dispatch(now);
        // An operator who sets a rate wants clients to wait for it.
        after(queue(Stage.RATE)).forEach(each -> expire(each, now));
    }

    private void expire(AdmissionQueue queue, long now) {
        List<AdmissionRequest> late = queue.waitingSince(now - MAXIMUM_WAIT_MILLIS);
        late.stream()
                .limit((long) shards * REFUSALS_PER_TICK_AND_SHARD)
                .forEach(request -> turnAway(queue, request));
    }

    private void turnAway(AdmissionQueue queue, AdmissionRequest request) {
        queue.remove(request);
        queue.turnedAway++;
        request.holder.turnedAway(queue.stage);
    }

    /** Newest first would reorder the messages of a client that connects once for each. */
    private void serveEarlierMessages(AdmissionRequest request, long now) {
        for (AdmissionRequest earlier : sessions.waitingAs(request.holder.clientId())) {
            if (earlier.holder.hasLeftMessages()) {
                sessions.remove(earlier);
                sessions.admit(earlier, now);
                earlier.holder.admitted();
            }
        }
    }

    /**
     * The ticket's client has logged in. Its earlier attempts that still wait, at whatever stage,
     * would take the session over, so they wait no longer.
     */
    public synchronized void connected(AdmissionRequest request) {
        for (AdmissionQueue queue : queues) {
            for (AdmissionRequest other : queue.waitingAs(request.holder.clientId())) {
                if (other.arrival < request.arrival) {
                    turnAway(queue, other);
                }
            }
        }
    }

    /** The figures of every stage. */
    public synchronized List<StageStatus> status() {
        long overdue = clock.getAsLong() - AdmissionQueue.NEWEST_FIRST_AFTER_MILLIS;
        return queues.stream()
                .map(queue ->
                        new StageStatus(
                                queue.stage,
                                queue.waiting(),
                                queue.waitingSince(overdue).size(),
                                queue.inProgress(),
                                queue.permits,
                                queue.turnedAway))
                .toList();
    }
}
