package io.rotamq.cluster.supervisor;

import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps etcd's leadership away from the local member while that is demoted. It has a thread of its
 * own, because the supervisor's waits for slow members and silent peers. Thread-safe.
 */
final class Leadership {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    /** etcd cannot keep a member from standing for election, so a demoted one is watched. */
    private static final Duration PERIOD = Duration.ofMillis(200);

    private static final Duration HAND_OVER = Duration.ofSeconds(2);

    /** Why the member should not lead. */
    enum Reason {
        REQUESTED,
        DEFRAGMENTATION,
        STOP
    }

    private final EtcdAdmin own;
    private final Supplier<MemberReport> report;
    private final Supplier<List<MemberReport>> others;
    private final Thread thread;

    // Guarded by this.
    private final Set<Reason> reasons = EnumSet.noneOf(Reason.class);
    private long demotions;
    private boolean mustHandOver;

    /** {@code others} are the latest reports of the peers that answer. */
    Leadership(EtcdAdmin own, Supplier<MemberReport> report, Supplier<List<MemberReport>> others) {
        this.own = own;
        this.report = report;
        this.others = others;
        thread = Thread.ofPlatform().name("rotamq-etcd-leadership").daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    synchronized void demote(Reason reason) {
        if (reasons.add(reason)) {
            demotions++;
            mustHandOver =
                    thread.isAlive(); // until a check that begins after this has found otherwise
            notifyAll();
        }
    }

    synchronized void restore(Reason reason) {
        reasons.remove(reason);
    }

    synchronized boolean isDemoted() {
        return !reasons.isEmpty();
    }

    /** Whether the member leads although another could. Just after a demotion, that it may. */
    boolean canHandOver() {
        synchronized (this) {
            if (isDemoted()) {
                return mustHandOver;
            }
        }
        MemberReport latest = report.get();
        return latest.leads() && others.get().stream().anyMatch(other -> other.canSucceed(latest));
    }

    /** Returns when the member has handed over or has no successor, or after a short time. */
    synchronized void awaitHandOver() throws InterruptedException {
        long deadline = System.nanoTime() + HAND_OVER.toNanos();
        while (mustHandOver && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
    }

    private void run() {
        try {
            while (true) {
                long demotion = awaitDemotion();
                conclude(demotion, handOver());
            }
        } catch (InterruptedException e) {
            LOG.debug("etcd's leadership is no longer watched");
        }
    }

    private synchronized long awaitDemotion() throws InterruptedException {
        while (!isDemoted()) {
            wait();
        }
        return demotions;
    }

    private synchronized void conclude(long demotion, boolean done) throws InterruptedException {
        if (demotion == demotions) {
            mustHandOver = !done;
            notifyAll();
            TimeUnit.NANOSECONDS.timedWait(this, PERIOD.toNanos());
        }
    }

    /** Returns false if it has to be tried again. */
    private boolean handOver() {
        MemberReport latest = report.get();
        Optional<MemberReport> successor = leads() ? successor(latest) : Optional.empty();
        if (successor.isEmpty()) {
            return true;
        }
        synchronized (this) {
            mustHandOver = true;
        }
        String name = successor.get().self().name();
        try {
            own.moveLeader(successor.get().id());
            LOG.info("Handed etcd's leadership to {}", name);
            return true;
        } catch (IOException e) {
            LOG.warn("Cannot hand etcd's leadership to {}: {}", name, e.getMessage());
            return false;
        }
    }

    /** Asks the member, and blocks. */
    boolean leads() {
        if (report.get().id() == 0) {
            return false;
        }
        try {
            return own.leads();
        } catch (IOException e) {
            return false;
        }
    }

    /** Asks each candidate again, or two that were demoted together would pass it to each other. */
    private Optional<MemberReport> successor(MemberReport latest) {
        return others.get().stream()
                .filter(MemberReport::isServing)
                .flatMap(candidate -> ask(candidate.self()).stream())
                .filter(candidate -> candidate.canSucceed(latest))
                .findFirst();
    }

    private Optional<MemberReport> ask(Peer peer) {
        try {
            return Optional.of(own.connections().reportAt(peer));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    void close() throws InterruptedException {
        thread.interrupt();
        thread.join();
        synchronized (this) {
            mustHandOver = false;
        }
    }
}
