package io.rotamq.cluster.supervisor;

import io.etcd.jetcd.api.StatusResponse;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the local member's database below its quota. etcd itself compacts it periodically. */
final class EtcdMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdMaintenance.class);
    private static final Duration PAUSE = Duration.ofSeconds(10);

    /** The peers see a demotion with their next report, and their clients on their next tick. */
    private static final Duration CLIENTS_LEAVE = Duration.ofSeconds(4);

    /** A full etcd cannot wait for ever for another member to be fit to lead. */
    private static final int MOST_POSTPONEMENTS = 2;

    private final EtcdAdmin own;
    private final Leadership leadership;
    private final long quota;
    private long notBefore = System.nanoTime();
    private int postponements;
    private boolean steppedAside;

    EtcdMaintenance(EtcdAdmin own, Leadership leadership, long quota) {
        this.own = own;
        this.leadership = leadership;
        this.quota = quota;
    }

    static boolean isFull(StatusResponse status) {
        return status.getErrorsList().stream().anyMatch(error -> error.contains("NOSPACE"));
    }

    /**
     * A member answers nothing while it is defragmented, so that waits for {@code isOwnTurn} unless
     * etcd is full, and the member is demoted meanwhile.
     */
    void run(StatusResponse status, boolean othersServe, boolean isOwnTurn)
            throws IOException, InterruptedException {
        boolean full = isFull(status);
        long unused = status.getDbSize() - status.getDbSizeInUse();
        boolean fragmented = unused > quota / 32 && unused > status.getDbSizeInUse();
        if (System.nanoTime() - notBefore < 0
                || !(steppedAside || full || (fragmented && isOwnTurn))) {
            return;
        }
        notBefore = System.nanoTime() + PAUSE.toNanos();
        if (full) {
            compact(status.getHeader().getRevision());
        }
        if (othersServe && !steppedAside) {
            if (!stepAside(full)) {
                return;
            }
            if (!full) { // a full etcd would refuse its clients at another member
                notBefore = System.nanoTime() + CLIENTS_LEAVE.toNanos();
                return;
            }
        }
        defragment(status);
    }

    /** When all members are full, the one that is left with the leadership goes last. */
    private boolean stepAside(boolean full) throws InterruptedException {
        leadership.demote(Leadership.Reason.DEFRAGMENTATION);
        leadership.awaitHandOver();
        steppedAside = !leadership.leads() || (full && postponements >= MOST_POSTPONEMENTS);
        if (!steppedAside) {
            postponements++;
            leadership.restore(Leadership.Reason.DEFRAGMENTATION);
        }
        return steppedAside;
    }

    private void defragment(StatusResponse before) throws IOException {
        try {
            own.defragment();
        } finally {
            steppedAside = false;
            postponements = 0;
            leadership.restore(Leadership.Reason.DEFRAGMENTATION);
        }
        long size = own.status().getDbSize();
        LOG.info("Defragmented etcd from {} to {} KiB", before.getDbSize() >> 10, size >> 10);
        if (isFull(before) && size < quota - quota / 10) {
            own.disarmSpaceAlarms();
        }
    }

    private void compact(long revision) {
        try {
            own.compact(revision);
        } catch (IOException e) {
            LOG.debug("Another member may have compacted etcd first: {}", e.getMessage());
        }
    }
}
