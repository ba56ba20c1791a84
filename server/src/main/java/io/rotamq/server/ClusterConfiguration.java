package io.rotamq.server;

import io.rotamq.cluster.EtcdSettings;
import io.rotamq.cluster.LinkIdentity;
import io.rotamq.cluster.LinkSettings;
import io.rotamq.cluster.LinkTiming;
import io.rotamq.cluster.LinkTls;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.server.cluster.folder.NodeServices;
import java.nio.file.Path;
import java.time.Duration;

/** Turns the cluster's settings into those of the core, the link and etcd's client. */
final class ClusterConfiguration {
    private static final Duration ETCD_CALL = Duration.ofSeconds(2);

    private ClusterConfiguration() {}

    static io.rotamq.core.cluster.ClusterSettings core(ClusterSettings settings) {
        ClusterSettings.Timeouts patience = settings.timeouts();
        return new io.rotamq.core.cluster.ClusterSettings(
                patience.answer().toMillis(),
                patience.acknowledgement().toMillis(),
                patience.peer().toMillis(),
                patience.agreement().toMillis(),
                patience.takeover().toMillis(),
                settings.link().queue());
    }

    static LinkSettings link(
            ClusterSettings settings, String node, long incarnation, int port, int threads) {
        ClusterSettings.Link link = settings.link();
        Path ca = link.ca();
        Path certificate = link.certificate();
        Path key = link.privateKey();
        return new LinkSettings(
                new LinkIdentity(settings.prefix(), node, incarnation),
                link.host(),
                port,
                link.queue(),
                threads,
                LinkTiming.DEFAULT.withSilence(link.timeout()),
                ca == null || certificate == null || key == null
                        ? null
                        : new LinkTls(ca, certificate, key, link.privateKeyPassword()));
    }

    static EtcdSettings etcd(ClusterSettings settings, NodeServices services) {
        ClusterSettings.Etcd etcd = settings.etcd();
        boolean encrypted = etcd.ca() != null || etcd.certificate() != null;
        return new EtcdSettings(
                etcd.endpoints(),
                encrypted
                        ? new EtcdSettings.Tls(
                                etcd.ca(),
                                etcd.certificate(),
                                etcd.privateKey(),
                                etcd.privateKeyPassword())
                        : null,
                etcd.user().isEmpty() ? null : new EtcdSettings.Login(etcd.user(), etcd.password()),
                settings.prefix(),
                (int) etcd.leaseTtl().toSeconds(),
                ETCD_CALL,
                settings.peers().supervisedEtcd() ? services::isEtcdMemberDemoted : null);
    }
}
