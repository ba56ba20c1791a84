package io.rotamq.server.cluster.adoption;

import io.rotamq.core.cluster.replica.NodeStores;
import io.rotamq.core.port.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt to adopt one node. It runs on a thread of its own; any thread reads its status. */
final class Adoption implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(Adoption.class);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /** Seconds without progress after which the status names the usual causes. */
    private static final long STALLED = 15;

    private final String node;

    /** Whether the other nodes wait for it to retire, even with an empty store. */
    private final boolean awaited;

    private final NodeStores stores;
    private final AdoptedNode.Starter starter;
    private final Function<MemoryAmount, String> reserve;
    private final long begun = System.nanoTime();
    private volatile String status;
    private volatile Outcome outcome = Outcome.CANCELLED;
    private volatile int sessions;
    private volatile boolean cancelled;

    enum Outcome {
        EMPTY,
        COMPLETED,
        NO_MEMORY,
        FAILED,
        /** The node is back, another adopter has taken over, or this node stops. */
        CANCELLED
    }

    /** {@code reserve} sets memory aside, or returns why it cannot. */
    Adoption(
            String node,
            boolean awaited,
            NodeStores stores,
            AdoptedNode.Starter starter,
            Function<MemoryAmount, String> reserve) {
        this.node = node;
        this.awaited = awaited;
        this.stores = stores;
        this.starter = starter;
        this.reserve = reserve;
        this.status = "adopting " + node + ": reading its store";
    }

    String status() {
        return status;
    }

    Outcome outcome() {
        return outcome;
    }

    int sessions() {
        return sessions;
    }

    void cancel() {
        cancelled = true;
    }

    @Override
    public void run() {
        try (NodeStores.Adopted store = stores.adopt(node)) {
            if (!awaited && MemoryAmount.isHandedOver(store.store())) {
                store.complete();
                outcome = Outcome.EMPTY;
                return;
            }
            String shortage = reserve.apply(MemoryAmount.toRecover(store.store()));
            if (!shortage.isEmpty()) {
                fail(Outcome.NO_MEMORY, shortage);
            } else if (handOver(store.store())) {
                store.complete();
                outcome = Outcome.COMPLETED;
                LOG.info("Adopted {} in {} s", node, seconds());
            } else {
                LOG.info(
                        "The adoption of {} ends here; the next writer of its store continues",
                        node);
            }
        } catch (IOException | RuntimeException e) {
            // The edge of this thread: whatever failed, the store stays adoptable.
            LOG.debug("The adoption of {} failed", node, e);
            fail(Outcome.FAILED, Objects.requireNonNullElse(e.getMessage(), e.toString()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        sessions = 0;
    }

    private void fail(Outcome failure, String reason) {
        outcome = failure;
        status = "cannot adopt " + node + ": " + reason + "; its data is kept";
        LOG.error("{}", status);
    }

    private long seconds() {
        return (System.nanoTime() - begun) / SECOND;
    }

    private boolean handOver(Store store) throws IOException, InterruptedException {
        LOG.warn("Node {} is lost: adopting its sessions and backlogs", node);
        try (AdoptedNode adopted = starter.start(node, store)) {
            String reported = "";
            long reportedAt = -1;
            while (!cancelled && !(store.state() instanceof Store.State.Failed)) {
                if (adopted.handOver()) {
                    return true;
                }
                sessions = adopted.sessions();
                String progress =
                        "adopting %s: %s sessions and %s bytes of messages left"
                                .formatted(node, sessions, adopted.bytes());
                boolean same = progress.equals(reported);
                if (seconds() - reportedAt >= (same ? STALLED : 1)) {
                    reported = progress;
                    reportedAt = seconds();
                    status =
                            same
                                    ? progress + " (the other nodes are full or unreachable)"
                                    : progress;
                    LOG.info("{}", status);
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
            return false;
        }
    }
}
