package io.rotamq.server.folder;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.cluster.supervisor.SupervisorStatus;
import io.rotamq.cluster.supervisor.SupervisorStatus.State;
import io.rotamq.config.peers.Authorities;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.TlsSettings;
import io.rotamq.formats.tls.PemReader;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The expiry of the node's certificates, issued here or not, and the state of the peers' etcd. */
public record FolderMetrics(Configuration configuration, NodeServices services)
        implements MetricsSource {

    @Override
    public void collect(MetricsSink sink) {
        if (configuration.listeners().tls().enabled()
                || configuration.listeners().wss().enabled()) {
            expiry(sink, "listener", configuration.tls().certificate());
        }
        TlsSettings admin = configuration.node().adminAccess().tls();
        expiry(sink, "admin", admin == null ? null : admin.certificate());
        authority(sink, "client-ca", configuration.authorities().clients());
        ClusterSettings cluster = configuration.cluster();
        if (cluster.enabled()) {
            expiry(sink, "node", cluster.link().certificate());
            expiry(sink, "etcd-client", cluster.etcd().certificate());
            Authorities.Authority nodes = configuration.authorities().cluster();
            if (nodes == null) {
                trusted(sink, "cluster-ca", cluster.link().ca());
            }
            authority(sink, "cluster-ca", nodes);
        }
        services.etcd()
                .ifPresent(etcd -> collect(sink.prefixed("rotamq_cluster_etcd_"), etcd.status()));
    }

    /** A chain ends with its first certificate to expire. */
    private static void expiry(MetricsSink sink, String name, @Nullable Path file) {
        expiries(file).min().ifPresent(seconds -> gauge(sink, name, seconds));
    }

    /** The CA that signs, not its root or its successor in the same file. */
    private static void authority(
            MetricsSink sink, String name, Authorities.@Nullable Authority authority) {
        if (authority == null) {
            return;
        }
        try {
            gauge(sink, name, seconds(authority.read().own().certificate()));
        } catch (IOException loggedByTheRenewal) {
            trusted(sink, name, authority.certificate());
        }
    }

    /** A file of CAs may still hold one that was replaced. */
    private static void trusted(MetricsSink sink, String name, @Nullable Path file) {
        expiries(file).max().ifPresent(seconds -> gauge(sink, name, seconds));
    }

    private static LongStream expiries(@Nullable Path file) {
        try {
            return file == null
                    ? LongStream.empty()
                    : Stream.of(PemReader.certificates(file)).mapToLong(FolderMetrics::seconds);
        } catch (IOException loggedByItsUser) {
            return LongStream.empty();
        }
    }

    private static long seconds(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().getEpochSecond();
    }

    private static void gauge(MetricsSink sink, String name, long seconds) {
        sink.with("certificate", name)
                .gauge(
                        "rotamq_certificate_expiry_timestamp_seconds",
                        "When a certificate expires, in seconds since the epoch",
                        seconds);
    }

    private static void collect(MetricsSink sink, SupervisorStatus status) {
        sink.gauge(
                "members",
                "Voting members of the peers' etcd",
                status.members().size() - status.count(State.ABSENT));
        sink.gauge(
                "members_serving", "Those of them that answer reads", status.count(State.SERVING));
        sink.counter(
                "restarts_total", "How often the local member ended or hung", status.restarts());
        sink.gauge(
                "database_bytes",
                "The size of the local member's database",
                status.databaseBytes());
    }
}
