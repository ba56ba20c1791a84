package io.rotamq.config.peers;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Origin;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.Values;
import io.rotamq.config.peers.Authorities.Authority;
import io.rotamq.formats.address.Peer;
import io.rotamq.formats.address.Peer.Port;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Fills in the settings that follow from {@code cluster.peers} and the CAs, unless they are set.
 * The rest of the broker reads only the result.
 */
public final class ImpliedSettings {

    private final Schema schema;
    private Values values;

    private ImpliedSettings(Schema schema, Values values) {
        this.schema = schema;
        this.values = values;
    }

    public static Values add(Values written, Schema schema, Supplier<ThisHost> host)
            throws ConfigurationException {
        ImpliedSettings implied = new ImpliedSettings(schema, written);
        Authorities authorities = Authorities.of(written, (Path) implied.get("node.data"));
        if (authorities.clients() != null) {
            implied.certificate(Authorities.CLIENT_CERTIFICATE, "tls.", authorities.clients());
            implied.imply(
                    Authorities.CLIENT_CERTIFICATE,
                    "tls.client-ca",
                    authorities.clients().certificate());
        }
        if (authorities.cluster() != null) {
            implied.certificate(
                    Authorities.CLUSTER_CERTIFICATE, "cluster.link.", authorities.cluster());
            implied.imply(
                    Authorities.CLUSTER_CERTIFICATE,
                    "cluster.link.ca",
                    authorities.cluster().certificate());
        }
        List<Peer> peers = written.get(PeerSettings.PEERS);
        if (!peers.isEmpty()) {
            implied.cluster(peers, host.get());
        }
        return implied.values;
    }

    private void certificate(Setting<?> by, String prefix, Authority authority)
            throws ConfigurationException {
        if (file(prefix + "certificate").isEmpty() && file(prefix + "private-key").isEmpty()) {
            assign(by, prefix + "certificate", authority.issued());
            assign(by, prefix + "private-key", authority.issued());
        }
    }

    private void cluster(List<Peer> peers, ThisHost host) throws ConfigurationException {
        imply("cluster.enabled", true);
        imply("cluster.node", host.nodeName(peers));
        if (peers.size() == 1) {
            imply("cluster.replicas", 1);
        }
        String node = (String) get("cluster.node");
        Optional<Peer> self = peers.stream().filter(peer -> peer.name().equals(node)).findFirst();
        imply(
                "cluster.link.host",
                listeningHost(self.orElse(peers.getFirst()), self.isPresent(), host));
        if (self.isPresent()) {
            imply("cluster.link.port", self.get().port(Port.LINK));
            imply("cluster.link.advertise", self.get().address(Port.LINK));
        }
        int first = (Integer) get("cluster.link.port");
        if (first != 0 && first + Peer.PORTS <= 0x10000) {
            imply("cluster.replication.port", Port.RAFT.from(first));
            imply("cluster.adoption.port", Port.ADOPTION.from(first));
        }
        String endpoints = PeerSettings.etcdEndpoints(peers, node);
        imply("cluster.etcd.endpoints", endpoints);
        if (get("cluster.etcd.endpoints").equals(endpoints)) {
            for (String name : List.of("ca", "certificate", "private-key")) {
                imply(
                        "cluster.etcd." + name,
                        file("cluster.link." + name).map(Object::toString).orElse(""));
            }
        }
    }

    /** A name or a translated address may stand for any of the machine's. */
    private static String listeningHost(Peer peer, boolean self, ThisHost host) {
        if (self && host.has(peer.host())) {
            return peer.host();
        }
        if (ThisHost.isLoopback(peer.host())) {
            return "127.0.0.1";
        }
        return peer.host().contains(":") ? "::" : "0.0.0.0";
    }

    private void imply(String key, Object value) throws ConfigurationException {
        imply(PeerSettings.PEERS, key, value);
    }

    /** Empty text is how a file says "not set". */
    private void imply(Setting<?> by, String key, Object value) throws ConfigurationException {
        if (values.text(setting(key)).isEmpty()) {
            assign(by, key, value);
        }
    }

    private void assign(Setting<?> by, String key, Object value) throws ConfigurationException {
        values =
                values.with(
                        Map.of(
                                setting(key),
                                new RawValue.Scalar(
                                        key, value.toString(), new Origin.Implied(by.key()))));
    }

    private Optional<?> file(String key) {
        return (Optional<?>) get(key);
    }

    private Object get(String key) {
        return values.get(setting(key));
    }

    private Setting<?> setting(String key) {
        return Objects.requireNonNull(schema.find(key), key);
    }
}
