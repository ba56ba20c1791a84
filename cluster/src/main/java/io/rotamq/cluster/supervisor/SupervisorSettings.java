package io.rotamq.cluster.supervisor;

import io.rotamq.formats.address.Peer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a node takes part in the peers' etcd.
 *
 * @param node runs a member only if it is one of the peers
 * @param host the address to listen on
 * @param directory for the member's state and data
 * @param program null for the etcd on the PATH
 * @param quota of etcd's database, in bytes
 */
public record SupervisorSettings(
        String node,
        List<Peer> peers,
        String host,
        Tls tls,
        Path directory,
        @Nullable Path program,
        long quota) {
    public static final long QUOTA = 2L << 30;

    /** PEM files; the key is not encrypted. */
    public record Tls(Path ca, Path certificate, Path key) {}

    Optional<Peer> self() {
        return peers.stream().filter(peer -> peer.name().equals(node)).findFirst();
    }
}
