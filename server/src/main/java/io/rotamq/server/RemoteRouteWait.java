package io.rotamq.server;

import io.rotamq.core.Node;
import io.rotamq.core.cluster.Cluster;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the listeners of a starting node until it knows the routes of the other nodes, whose
 * subscriptions a publish would otherwise miss.
 */
final class RemoteRouteWait {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteRouteWait.class);

    /** After this a node listens although it refuses clients, so that an operator can reach it. */
    private static final Duration ADOPTION_WAIT = Duration.ofSeconds(15);

    private static final String GIVE_UP =
            ". Start the missing nodes or restore their backups. To give one up, run: rotamq"
                    + " cluster remove NODE --force --no-wait, or after a restore: rotamq cluster"
                    + " remove NODE --old-disk";

    private static final Duration POLL = Duration.ofMillis(20);

    private RemoteRouteWait() {}

    /**
     * Returns when the routes are known, or warns that they are not.
     *
     * @param etcdWait the timeout while no missing node stands in the way
     */
    static void await(Node node, Duration etcdWait) {
        Cluster cluster = Objects.requireNonNull(node.cluster());
        long begun = System.nanoTime();
        while (!cluster.isViewComplete()) {
            // Null while it has not heard from etcd at all.
            String obstacle =
                    cluster.isOutdated() ? null : cluster.replicated().admissionObstacle();
            if (System.nanoTime() - begun
                    > (obstacle == null ? etcdWait : ADOPTION_WAIT).toNanos()) {
                LOG.warn(
                        "No client gets in yet: {}",
                        obstacle == null
                                ? "etcd has not listed the other nodes"
                                : obstacle + GIVE_UP);
                return;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}
