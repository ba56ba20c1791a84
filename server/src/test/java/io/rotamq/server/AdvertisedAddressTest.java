package io.rotamq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.LoadedConfiguration;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.server.cluster.folder.NodeServices;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node says about the address of its link. Nothing here connects anywhere. */
class AdvertisedAddressTest {
    @ParameterizedTest
    @CsvSource({
        "0.0.0.0, 192.0.2.7:7883",
        "::, 192.0.2.7:7883",
        "0.0.0.0:9000, 192.0.2.7:9000",
        "[::]:9000, 192.0.2.7:9000",
        "127.0.0.1, 127.0.0.1:7883",
        "node.example, node.example:7883",
        "node.example:9000, node.example:9000",
        "[2001:db8::2], [2001:db8::2]:7883",
        "[2001:db8::2]:9000, [2001:db8::2]:9000"
    })
    void replacesAWildcardAndAddsAMissingPort(String configured, String advertised) {
        List<InetAddress> local =
                Stream.of("127.0.0.1", "fe80::1", "2001:db8::1", "192.0.2.7", "198.51.100.1")
                        .map(InetAddress::ofLiteral)
                        .toList();
        assertThat(AdvertisedAddress.of(configured, 7883, local)).isEqualTo(advertised);
    }

    @Test
    void aNodeAdvertisesAnAddressOfItsMachine() throws Exception {
        LoadedConfiguration loaded = read("cluster.link.advertise=0.0.0.0", "cluster.link.port=0");
        try (NodeServices _ = NodeServices.open(loaded.configuration());
                ClusterMembership membership =
                        ClusterMembership.open(loaded.configuration(), "test")) {
            String host = membership.ports().address().replaceFirst(":\\d+$", "");
            assertThat(InetAddress.ofLiteral(host)).isIn(AdvertisedAddress.localAddresses());
        }
    }

    @Test
    void refusesALinkBeyondLoopbackUnlessPlainTextIsAskedFor() throws ConfigurationException {
        assertThat(read().warnings()).isEmpty();
        assertThatThrownBy(() -> read("cluster.link.host=0.0.0.0"))
                .hasMessageContainingAll(
                        "cluster.link.host", "without TLS", "cluster.link.plaintext");
        assertThat(read("cluster.link.host=0.0.0.0", "cluster.link.plaintext=true").warnings())
                .isEmpty();
    }

    @Test
    void warnsOfALinkTimeoutThatOutlastsTheLease() throws ConfigurationException {
        assertThat(read("cluster.etcd.lease-ttl=2s").warnings()).isEmpty();
        assertThat(read("cluster.link.timeout=5s", "cluster.etcd.lease-ttl=5s").warnings())
                .isEmpty();
        assertThat(read("cluster.link.timeout=5s").warnings())
                .singleElement()
                .asString()
                .contains("cluster.link.timeout", "raise cluster.etcd.lease-ttl");
    }

    private static LoadedConfiguration read(String... settings) throws ConfigurationException {
        Stream<String> all =
                Stream.concat(
                        Stream.of("cluster.enabled=true", "cluster.node=N1", "cluster.replicas=1"),
                        Stream.of(settings));
        return ConfigurationReader.read(null, Map.of(), all.map(Assignment::set).toList());
    }
}
