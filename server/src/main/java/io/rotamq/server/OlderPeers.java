package io.rotamq.server;

import io.rotamq.cluster.EtcdRegistry;
import io.rotamq.core.registry.NodeRecord;
import io.rotamq.core.registry.RegistryKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a node out of a cluster in which a release older than the previous one still runs. */
final class OlderPeers {
    private static final Logger LOG = LoggerFactory.getLogger(OlderPeers.class);
    private static final Duration POLL = Duration.ofMillis(500);

    /** etcd revokes a lease a little after its end. */
    private static final Duration MARGIN = Duration.ofSeconds(2);

    private OlderPeers() {}

    /**
     * Call it before the store is opened, so that the previous release can still read that. A node
     * that was killed stays registered for its lease, so this waits that long.
     */
    static void refuse(EtcdRegistry registry, Duration lease) throws StartException {
        List<String> older = find(registry);
        if (older.isEmpty()) {
            return;
        }
        Duration wait = lease.plus(MARGIN);
        LOG.info("Waiting up to {} s for older nodes to leave: {}", wait.toSeconds(), older);
        for (long end = System.nanoTime() + wait.toNanos();
                !older.isEmpty();
                older = find(registry)) {
            if (System.nanoTime() - end >= 0) {
                throw new StartException(problem(older), null);
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** None if etcd does not answer: the link refuses those that show up later. */
    private static List<String> find(EtcdRegistry registry) {
        List<String> names = new ArrayList<>();
        for (var entry : registry.list(new RegistryKey.OfNode("").text()).orElse(List.of())) {
            if (RegistryKey.parse(entry.key()) instanceof RegistryKey.OfNode(String node)
                    && NodeRecord.parse(entry.value()).isTooOld()) {
                names.add(node);
            }
        }
        return names;
    }

    static String problem(List<String> older) {
        return "the release on %s is too old to share a cluster with this one: upgrade every node to release 1.2.0 first, or stop all nodes and start them with this release"
                .formatted(String.join(", ", older));
    }
}
