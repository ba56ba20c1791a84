package io.rotamq.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ConnectProperties;
import io.rotamq.mqtt.ProtocolVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswordChecksTest {
    @Test
    void runsOneCheckPerCoreAtTheSameTime(@TempDir Path directory) throws Exception {
        byte[] password = "secret".getBytes(UTF_8);
        Path file = directory.resolve("users");
        UsersFile.set(file, "alice", password, 1);
        PasswordChecks checks = new PasswordChecks(Users.open(file));
        ConnectProperties properties =
                new ConnectProperties(
                        0, 65_535, Long.MAX_VALUE, 0, false, true, null, null, List.of());
        Connect connect =
                new Connect(
                        ProtocolVersion.MQTT_5,
                        "client",
                        true,
                        60,
                        properties,
                        null,
                        "alice",
                        password);
        int cores = Runtime.getRuntime().availableProcessors();
        Phaser allRunning = new Phaser(cores);
        CountDownLatch done = new CountDownLatch(cores);

        for (int i = 0; i < cores; i++) {
            checks.begin(connect, () -> allRunning.arriveAndAwaitAdvance() > 0, done::countDown);
        }

        assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
    }
}
