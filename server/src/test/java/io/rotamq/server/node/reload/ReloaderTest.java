package io.rotamq.server.node.reload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.config.ConfigurationSource;
import io.rotamq.config.LoadedConfiguration;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.LogSettings;
import io.rotamq.server.RunningBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which configuration a reload hands to the broker, and when. */
class ReloaderTest {
    @TempDir Path directory;
    private final List<Configuration> applied = new ArrayList<>();
    private final RunningBroker broker =
            new RunningBroker() {
                @Override
                public List<Endpoint> endpoints() {
                    return List.of();
                }

                @Override
                public void stop() {}

                @Override
                public void reload(Configuration configuration) {
                    applied.add(configuration);
                }
            };

    @Test
    void aSignalDuringStartupIsDeferredAndOneDuringShutdownIgnored() throws Exception {
        Reloader reloader = new Reloader(source(""));

        reloader.reload();
        reloader.attach(broker);
        assertThat(applied).hasSize(1);

        reloader.detach();
        reloader.reload();
        assertThat(applied).hasSize(1);
    }

    @Test
    void settingsThatNeedARestartKeepTheirValueWithAWarning() throws Exception {
        String cluster = "cluster: {enabled: true, node: n, replicas: 1, etcd.user: u}, ";
        ConfigurationSource source =
                source(
                        "{"
                                + cluster
                                + "mqtt.max-qos: 1, cluster.etcd.password: a, limits.memory: 1G,"
                                + " log.level: error}");
        write("{" + cluster + "cluster.etcd.password: b, limits.memory: 1024MiB}");

        LoadedConfiguration loaded = source.reload();

        assertThat(loaded.configuration().mqtt().maxQos()).isEqualTo(1);
        assertThat(loaded.configuration().log().level()).isEqualTo(LogSettings.Level.INFO);
        assertThat(loaded.warnings())
                .containsExactly(
                        "mqtt.max-qos: the change takes effect at the next restart",
                        "cluster.etcd.password: the change takes effect at the next restart");
    }

    @Test
    void theEnvironmentStillOverridesTheFile() throws Exception {
        ConfigurationSource source =
                new ConfigurationSource(write(""), Map.of("ROTAMQ_LOG_LEVEL", "warn"), List.of());
        write("log.level: debug");

        assertThat(source.reload().configuration().log().level()).isEqualTo(LogSettings.Level.WARN);
    }

    @Test
    void anEmptiedFileDoesNotOpenAPublicListener() throws Exception {
        Files.createFile(directory.resolve("users"));
        ConfigurationSource source = source("{mqtt.host: 0.0.0.0, security.users-file: users}");
        write("");

        assertThatThrownBy(source::reload)
                .hasMessageContainingAll("until the next restart", "everybody could connect");
    }

    private ConfigurationSource source(String text) throws Exception {
        return new ConfigurationSource(write(text), Map.of(), List.of());
    }

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("rotamq.yaml"), text);
    }
}
