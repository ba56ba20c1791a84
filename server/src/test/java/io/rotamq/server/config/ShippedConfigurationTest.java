package io.rotamq.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.config.settings.Configuration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The configurations of the Debian package and of the clusters. */
class ShippedConfigurationTest {
    @Test
    void thePackageListensOnLoopbackOnly() throws Exception {
        LoadedConfiguration loaded =
                ConfigurationReader.read(
                        Path.of("../packaging/debian/rotamq.yaml"), Map.of(), List.of());

        assertThat(loaded.warnings()).isEmpty();
        assertThat(loaded.configuration().listeners().mqtt().isLoopback()).isTrue();
        assertThat(loaded.configuration().admin().isLoopback()).isTrue();
    }

    @Test
    void theClusterIsReplicatedAndNeedsALogin(@TempDir Path secrets) throws Exception {
        Files.createFile(secrets.resolve("users"));
        Files.createFile(secrets.resolve("tokens"));
        String yaml =
                Files.readString(Path.of("../deploy/rotamq.yaml"))
                        .replace("/etc/rotamq-secrets/", "");

        Configuration cluster = Configurations.ofFile(secrets, yaml + "cluster.node: n1");

        assertThat(cluster.cluster().replication().replicas()).isEqualTo(3);
        assertThat(cluster.security().acceptsAnonymous()).isFalse();
    }
}
