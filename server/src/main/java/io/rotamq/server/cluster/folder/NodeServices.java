package io.rotamq.server.cluster.folder;

import io.rotamq.cluster.supervisor.EtcdSupervisor;
import io.rotamq.cluster.supervisor.SupervisorSettings;
import io.rotamq.config.peers.Authorities;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.formats.address.Peer;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.server.node.disk.SyncHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a node runs besides its broker: the renewal of its certificates, and its etcd. There is one
 * per node, shared by all who open it, so that etcd keeps running while a fenced broker starts
 * again in the same process. Thread-safe.
 */
public final class NodeServices implements AutoCloseable {
    private static final Map<Key, NodeServices> OPEN = new HashMap<>();

    private final Key key;
    private final OwnCertificates certificates;
    private final @Nullable PeersEtcd etcd;
    private final SyncHistory syncs = new SyncHistory();
    private int users;

    private record Key(Path data, ClusterSettings cluster, Authorities authorities) {
        Key(Configuration configuration) {
            this(configuration.node().data(), configuration.cluster(), configuration.authorities());
        }
    }

    private NodeServices(Configuration configuration) throws IOException {
        key = new Key(configuration);
        certificates = OwnCertificates.start(configuration);
        try {
            ClusterSettings cluster = configuration.cluster();
            etcd =
                    cluster.enabled() && cluster.peers().supervisedEtcd()
                            ? new PeersEtcd(
                                    cluster.node(),
                                    cluster.peers(),
                                    peers ->
                                            EtcdSupervisor.start(
                                                    supervisorSettings(configuration, peers)))
                            : null;
        } catch (IOException e) {
            certificates.close();
            throw new IOException(FileErrors.describe(e), e);
        }
    }

    private static SupervisorSettings supervisorSettings(
            Configuration configuration, List<Peer> peers) {
        ClusterSettings cluster = configuration.cluster();
        ClusterSettings.Link link = cluster.link();
        return new SupervisorSettings(
                cluster.node(),
                peers,
                link.host(),
                new SupervisorSettings.Tls(
                        Objects.requireNonNull(link.ca()),
                        Objects.requireNonNull(link.certificate()),
                        Objects.requireNonNull(link.privateKey())),
                configuration.node().data().resolve("etcd"),
                cluster.peers().etcdProgram(),
                SupervisorSettings.QUOTA);
    }

    /** Each call needs a {@link #close}. Exceptions have messages for the operator. */
    public static NodeServices open(Configuration configuration) throws IOException {
        synchronized (OPEN) {
            NodeServices services = OPEN.get(new Key(configuration));
            if (services == null) {
                services = new NodeServices(configuration);
                OPEN.put(services.key, services);
            }
            services.users++;
            return services;
        }
    }

    /** Those that a starting or running broker has opened. */
    public static NodeServices of(Configuration configuration) {
        synchronized (OPEN) {
            return Objects.requireNonNull(OPEN.get(new Key(configuration)));
        }
    }

    /** Empty unless the peers run etcd themselves. Another may take its place: do not keep it. */
    public Optional<EtcdSupervisor> etcd() {
        return Optional.ofNullable(etcd).map(PeersEtcd::supervisor);
    }

    /**
     * Keeps etcd's leadership away from this node's member, as long as another is fit to lead. Does
     * not block, and does nothing with an external etcd.
     */
    public void setDemoted(boolean demoted) {
        if (etcd != null) {
            etcd.setDemoted(demoted);
        }
    }

    /** Whether this node's member may lead etcd although another could. Does not block. */
    public boolean leadsEtcd() {
        return etcd != null && etcd.supervisor().leads();
    }

    /** A broker that its disk has fenced must remember that the disk was slow. */
    public SyncHistory syncs() {
        return syncs;
    }

    /** Whether the peers' member at that {@code host:port} is demoted. Does not block. */
    public boolean isEtcdMemberDemoted(String address) {
        return etcd != null && etcd.supervisor().isDemoted(address);
    }

    /** What is wrong now; empty if nothing is. */
    public String problem() {
        return Stream.of(etcd == null ? "" : etcd.problem(), certificates.problem())
                .filter(problem -> !problem.isEmpty())
                .collect(Collectors.joining("; "));
    }

    @Override
    public void close() {
        synchronized (OPEN) {
            if (--users > 0) {
                return;
            }
            OPEN.remove(key);
        }
        if (etcd != null) {
            etcd.close();
        }
        certificates.close();
    }
}
