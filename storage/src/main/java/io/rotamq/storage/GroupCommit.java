package io.rotamq.storage;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The storage thread. Requests that arrive while one group is being synced form the next group, so
 * more of them share a sync as load or disk latency rises. Every request is completed, in
 * submission order, even after a failure.
 *
 * <p>A full queue blocks instead of refusing, because nobody would resend an acknowledgement.
 * Producers are throttled well before that.
 */
final class GroupCommit {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

    private static final Failure CLOSED = new Failure(Failure.Cause.CLOSED, "the store is closed");

    /** An idle store looks at the disk this often; one that commits, before its commits. */
    private static final Duration IDLE_CHECK = Duration.ofMillis(500);

    private final BatchWriter writer;
    private final StoreHealth health;
    private final Database database;

    /** Null for a replicated store, whose replica looks after the disk. */
    private final @Nullable DiskRecovery recovery;

    private final long limit;

    /** Guarded by the lock. */
    private final CommitPacer pacer;

    private final Thread thread;
    private final Activity.Counts counts = new Activity.Counts();

    /** Never held during I/O, so an event loop does not wait for the disk to acquire it. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition notEmpty = lock.newCondition();
    private final Condition notFull = lock.newCondition();
    private List<WriteRequest> queue = new ArrayList<>();
    private List<WriteRequest> spare = new ArrayList<>();
    private final AtomicLong queuedBytes = new AtomicLong();

    private boolean closing;
    private boolean closed;

    GroupCommit(
            BatchWriter writer,
            StoreHealth health,
            Database database,
            @Nullable DiskRecovery recovery,
            long limit,
            CommitPacer pacer) {
        this.pacer = pacer;
        this.writer = writer;
        this.health = health;
        this.database = database;
        this.recovery = recovery;
        this.limit = limit;
        this.thread = Thread.ofPlatform().name("rotamq-storage").daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    Log.Space space() {
        return health.space();
    }

    long queuedBytes() {
        return queuedBytes.get();
    }

    Activity activity() {
        return counts.snapshot();
    }

    /** Any thread. Blocks while the queue is full, except on the storage thread itself. */
    void submit(WriteRequest request) {
        lock.lock();
        try {
            while (queuedBytes.get() >= limit && !closed && Thread.currentThread() != thread) {
                notFull.awaitUninterruptibly();
            }
            if (!closed) {
                enqueue(request);
                return;
            }
        } finally {
            lock.unlock();
        }
        request.refuse(CLOSED);
        request.complete();
    }

    /** Wakes the thread only if the request changes when the queue is due. */
    private void enqueue(WriteRequest request) {
        queuedBytes.addAndGet(request.bytes());
        queue.add(request);
        boolean dueEarlier =
                pacer.add(
                        request.bytes(),
                        request.waiters(),
                        request.isDeferrable(),
                        System.nanoTime());
        if (queue.size() == 1 || dueEarlier) {
            notEmpty.signal();
        }
    }

    /** Commits the queued requests, then stops the thread. */
    void close() {
        lock.lock();
        try {
            closing = true;
            notEmpty.signal();
        } finally {
            lock.unlock();
        }
        joinUninterruptibly(thread);
    }

    /** The database must not be closed while one of its threads still runs. */
    static void joinUninterruptibly(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Catches everything, so that no submitter is left waiting when the thread ends. */
    private void run() {
        try {
            for (List<WriteRequest> group = take(); group != null; group = take()) {
                health.busy();
                checkDisk();
                if (!group.isEmpty()) {
                    commit(group);
                    group.clear();
                }
                health.idle();
            }
        } catch (Throwable e) {
            health.failed(e);
            health.restartWouldHelp();
        } finally {
            health.closed();
            refuseRemaining();
        }
    }

    /** Refuses the queued requests and all later ones. */
    private void refuseRemaining() {
        List<WriteRequest> rest;
        lock.lock();
        try {
            closed = true;
            notFull.signalAll();
            rest = queue;
            queue = new ArrayList<>();
            queuedBytes.set(0);
        } finally {
            lock.unlock();
        }
        for (WriteRequest request : rest) {
            request.refuse(CLOSED);
            complete(request);
        }
    }

    private void checkDisk() {
        health.checkDiskIfDue();
        if (health.isNearlyFull()) {
            database.diskNearlyFull();
        }
        if (recovery != null) {
            recovery.checkIfDue(this::cannotWait);
        } else if (health.hasFailed()) {
            health.restartWouldHelp();
        }
    }

    /** A full queue blocks the shards, and with them the traffic that needs no storage. */
    private boolean cannotWait() {
        lock.lock();
        try {
            return closing || lock.hasWaiters(notFull);
        } finally {
            lock.unlock();
        }
    }

    /** The queued requests; empty after a timeout, and null once the store is closing. */
    private @Nullable List<WriteRequest> take() {
        lock.lock();
        try {
            await();
            if (queue.isEmpty() && closing) {
                closed = true;
                return null;
            }
            List<WriteRequest> group = queue;
            queue = spare;
            pacer.begin();
            spare = group;
            return group;
        } finally {
            lock.unlock();
        }
    }

    private void await() {
        try {
            long left = IDLE_CHECK.toNanos();
            while (queue.isEmpty() && !closing && left > 0) {
                left = notEmpty.awaitNanos(left);
            }
            for (long delay = delay(); delay > 0; delay = delay()) {
                var _ = notEmpty.awaitNanos(delay);
            }
        } catch (InterruptedException e) {
            // Only close() stops this thread.
            LOG.debug("the storage thread was interrupted", e);
        }
    }

    private long delay() {
        return queue.isEmpty() || closing ? 0 : pacer.delay(System.nanoTime());
    }

    private void commit(List<WriteRequest> group) {
        long start = System.nanoTime();
        long bytes = 0;

        for (WriteRequest request : group) {
            bytes += request.bytes();
        }
        write(group);
        long end = System.nanoTime();

        counts.addGroup(group.size(), bytes, end - start);
        release(bytes, start, end);
        for (WriteRequest request : group) {
            complete(request);
        }
    }

    /**
     * Catches everything: a failure refuses the whole group, and the thread continues with the
     * next.
     */
    private void write(List<WriteRequest> group) {
        int prepared = 0;
        try {
            for (; prepared < group.size(); prepared++) {
                prepare(group.get(prepared));
            }
            persist(group);
        } catch (Throwable e) {
            refuseAll(group, prepared, health.failed(e));
        }
    }

    private void persist(List<WriteRequest> group) throws RocksDBException {
        try {
            writer.write(group);
        } catch (RocksDBException e) {
            if (recovery == null) {
                throw e;
            }
            recovery.retry(group, e, this::cannotWait);
        }
    }

    private void prepare(WriteRequest request) {
        request.prepare();
        Failure refusal = health.refusal(request);
        if (refusal != null) {
            request.undo();
            request.refuse(refusal);
            return;
        }
        counts.addEntries(request.batch().entries());
    }

    /**
     * Also undoes the request at index {@code prepared}, whose preparation may have failed midway.
     */
    private static void refuseAll(List<WriteRequest> group, int prepared, Failure failure) {
        for (int i = group.size() - 1; i >= 0; i--) {
            WriteRequest request = group.get(i);
            if (request.isRefused()) {
                continue;
            }
            if (i <= prepared) {
                request.undo();
            }
            request.refuse(failure);
        }
    }

    private void release(long bytes, long start, long end) {
        // It may read files, so not under the lock.
        double load = pacer.isEnabled() ? CpuLoad.at(end) : 0;
        lock.lock();
        try {
            pacer.end(start, end, load);
            queuedBytes.addAndGet(-bytes);
            notFull.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Catches everything, so that one failing callback does not affect the others. */
    private static void complete(WriteRequest request) {
        try {
            request.complete();
        } catch (Throwable e) {
            LOG.error("the callback of a write failed", e);
        }
    }
}
