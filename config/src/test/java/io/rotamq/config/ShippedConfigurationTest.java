package io.rotamq.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The configuration of the Debian package. */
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
}
