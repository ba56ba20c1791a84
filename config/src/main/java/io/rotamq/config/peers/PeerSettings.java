package io.rotamq.config.peers;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.Origin;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.formats.address.Peer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The peers of a cluster folder.
 *
 * @param listed empty without {@code cluster.peers}
 * @param supervisedEtcd whether the peers run etcd themselves
 * @param etcdProgram null for the one on the PATH
 * @param file that has the list; null if it came from the environment or the command line
 */
public record PeerSettings(
        List<Peer> listed,
        boolean supervisedEtcd,
        @Nullable Path etcdProgram,
        @Nullable Path file) {

    public static final Setting<List<Peer>> PEERS =
            Setting.of(
                    "cluster.peers",
                    new PeersType(),
                    "",
                    "The nodes that found the cluster and run its etcd, unless"
                            + " `cluster.etcd.endpoints` is set. It changes the defaults of [other"
                            + " settings](cluster-folder.md#implied-settings).");
    public static final Setting<Optional<Path>> ETCD_PROGRAM =
            Setting.of(
                            "cluster.etcd.program",
                            ValueTypes.file(),
                            "",
                            "The etcd that a peer runs, version 3.4 or later. Empty: `etcd` on the"
                                    + " PATH.")
                    .with(Caveat.needs("cluster.peers"));

    /** {@code endpoints} is the value of {@code cluster.etcd.endpoints}. */
    public static PeerSettings of(Values values, String node, String endpoints) {
        List<Peer> listed = values.get(PEERS);
        return new PeerSettings(
                listed,
                !listed.isEmpty() && endpoints.equals(etcdEndpoints(listed, node)),
                values.get(ETCD_PROGRAM).orElse(null),
                values.origin(PEERS) instanceof Origin.FileLine line ? line.file() : null);
    }

    /** The node's own member comes first. */
    static String etcdEndpoints(List<Peer> peers, String node) {
        return peers.stream()
                .sorted(Comparator.comparing(peer -> !peer.name().equals(node)))
                .map(peer -> peer.url(Peer.Port.ETCD_CLIENT))
                .collect(Collectors.joining(","));
    }

    /** Empty for a node that is not listed. */
    public Optional<Peer> find(String node) {
        return listed.stream().filter(peer -> peer.name().equals(node)).findFirst();
    }

    private record PeersType() implements ValueType<List<Peer>> {
        @Override
        public List<Peer> parse(String text, Path base) throws InvalidValue {
            try {
                return Peer.parseAll(text);
            } catch (IllegalArgumentException e) {
                throw new InvalidValue(String.valueOf(e.getMessage()));
            }
        }

        @Override
        public String allowed() {
            return "a list of NAME=HOST[:PORT]";
        }

        @Override
        public String show(List<Peer> value) {
            return value.stream().map(Peer::toString).collect(Collectors.joining(","));
        }

        @Override
        public boolean list() {
            return true;
        }
    }
}
