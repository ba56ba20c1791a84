package io.rotamq.server;

import io.rotamq.cluster.EtcdRegistry;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.RegistryKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node out of a cluster in which a release older than the previous one still runs, or the
 * previous one with one replica, whose sessions move by another protocol.
 */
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
        String problem = find(registry);
        if (problem == null) {
            return;
        }
        Duration wait = lease.plus(MARGIN);
        LOG.info("Waiting up to {} s for older nodes to leave: {}", wait.toSeconds(), problem);
        for (long end = System.nanoTime() + wait.toNanos();
                problem != null;
                problem = find(registry)) {
            if (System.nanoTime() - end >= 0) {
                throw new StartException(problem, null);
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** Null if there is no problem, or etcd does not answer. */
    private static @Nullable String find(EtcdRegistry registry) {
        List<String> older = new ArrayList<>();
        List<String> previous = new ArrayList<>();
        for (var entry : registry.list(new RegistryKey.OfNode("").text()).orElse(List.of())) {
            if (RegistryKey.parse(entry.key()) instanceof RegistryKey.OfNode(String node)) {
                NodeRecord record = NodeRecord.parse(entry.value());
                if (record.isTooOld()) {
                    older.add(node);
                } else if (record.featureLevel() < NodeRecord.FEATURE_LEVEL) {
                    previous.add(node);
                }
            }
        }
        if (!older.isEmpty()) {
            return problem(older);
        }
        previous.removeIf(node -> mayBeReplicated(registry, node));
        return previous.isEmpty()
                ? null
                : "%s runs release 1.2.0 with one replica, and cannot share a cluster with this one: stop all nodes before you upgrade them, or first set cluster.replicas to 3 on 1.2.0"
                        .formatted(String.join(", ", previous));
    }

    /** That release records only replicated stores. */
    private static boolean mayBeReplicated(EtcdRegistry registry, String node) {
        String key = new RegistryKey.OfStore(node).text();
        return registry.list(key)
                .map(found -> found.stream().anyMatch(each -> each.key().equals(key)))
                .orElse(true);
    }

    static String problem(List<String> older) {
        return "the release on %s is too old to share a cluster with this one: upgrade every node to release 1.2.0 first, or stop all nodes and start them with this release"
                .formatted(String.join(", ", older));
    }
}
