package io.rotamq.cluster.supervisor;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kills the local member if it hangs as the leader while the others have elected a new one. Such a
 * member sees no more renewals, takes every lease for expired, and revokes them all when its disk
 * returns (<a href="https://github.com/etcd-io/etcd/issues/15247">etcd#15247</a>). So it has to end
 * within the time of a lease, for which the supervisor's own probes are too slow.
 */
final class DeposedLeaderGuard {
    private static final Logger LOG = LoggerFactory.getLogger(DeposedLeaderGuard.class);
    private static final long PERIOD_MILLIS = 500;
    private static final long RETRY_MILLIS = 100;

    /** Long enough for an election, and for a leader that is only slow to answer. */
    private static final Duration PATIENCE = Duration.ofMillis(1500);

    private final EtcdAdmin own;
    private final Supplier<MemberReport> report;
    private final Supplier<List<MemberReport>> others;
    private final Runnable kill;
    private final Thread thread;
    private final CountDownLatch closing = new CountDownLatch(1);

    /** {@code others} are the latest reports of the peers that answer. */
    DeposedLeaderGuard(
            EtcdAdmin own,
            Supplier<MemberReport> report,
            Supplier<List<MemberReport>> others,
            Runnable kill) {
        this.own = own;
        this.report = report;
        this.others = others;
        this.kill = kill;
        thread = Thread.ofPlatform().name("rotamq-etcd-guard").daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            boolean suspect = false;
            while (!closing.await(suspect ? RETRY_MILLIS : PERIOD_MILLIS, TimeUnit.MILLISECONDS)) {
                suspect = (suspect || report.get().leads()) && check(report.get().id());
            }
        } catch (InterruptedException e) {
            LOG.debug("The local etcd member is no longer guarded");
        }
    }

    /** Returns whether the member hangs as the leader, and has no successor yet. */
    private boolean check(long id) {
        if (others.get().isEmpty() || serves(own) || !mayLead()) {
            return false;
        }
        if (others.get().stream().noneMatch(other -> followsAnother(other, id))) {
            return true;
        }
        if (mayLead()) {
            LOG.warn(
                    "etcd hangs as the leader, and the other members have elected a new one:"
                            + " killing it, because it would revoke the leases of all nodes");
            kill.run();
        }
        return false;
    }

    private static boolean serves(EtcdAdmin member) {
        try {
            member.read(PATIENCE);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private boolean mayLead() {
        try {
            return own.leads();
        } catch (IOException e) {
            return Connections.isTimeout(e);
        }
    }

    /** Only a member that serves is believed: it might be a deposed leader itself. */
    private boolean followsAnother(MemberReport other, long id) {
        if (!other.isInClusterOf(report.get())) {
            return false;
        }
        EtcdAdmin member = new EtcdAdmin(own.connections(), other.self());
        try {
            long leader = member.status().getLeader();
            return leader != 0 && leader != id && serves(member);
        } catch (IOException e) {
            return false;
        }
    }

    void close() throws InterruptedException {
        closing.countDown();
        thread.interrupt();
        thread.join();
    }
}
