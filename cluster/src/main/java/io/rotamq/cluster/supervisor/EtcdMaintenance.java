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

    private final EtcdAdmin own;
    private final long quota;
    private long notBefore = System.nanoTime();

    EtcdMaintenance(EtcdAdmin own, long quota) {
        this.own = own;
        this.quota = quota;
    }

    /** A member answers nothing while it is defragmented, so that waits for {@code isOwnTurn}. */
    void run(StatusResponse status, boolean isOwnTurn) throws IOException {
        boolean alarm =
                status.getErrorsList().stream().anyMatch(error -> error.contains("NOSPACE"));
        long unused = status.getDbSize() - status.getDbSizeInUse();
        boolean fragmented = unused > quota / 32 && unused > status.getDbSizeInUse();
        if (System.nanoTime() - notBefore < 0 || !(alarm || (fragmented && isOwnTurn))) {
            return;
        }
        notBefore = System.nanoTime() + PAUSE.toNanos();
        if (alarm) {
            compact(status.getHeader().getRevision());
        }
        own.defragment();
        long size = own.status().getDbSize();
        LOG.info("Defragmented etcd from {} to {} KiB", status.getDbSize() >> 10, size >> 10);
        if (alarm && size < quota - quota / 10) {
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
