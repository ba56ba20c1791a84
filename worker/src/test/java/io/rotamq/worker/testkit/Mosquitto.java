package io.rotamq.worker.testkit;

import static io.rotamq.worker.testkit.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A Mosquitto process on a free loopback port. */
public final class Mosquitto implements AutoCloseable {
    public final int port = FreePort.take();

    private final Process process;

    public Mosquitto(Path directory) throws IOException {
        String settings =
                """
                listener %d %s
                allow_anonymous true
                max_queued_messages 2000000
                set_tcp_nodelay true
                """
                        .formatted(port, Fixtures.HOST);
        Path config = Files.writeString(directory.resolve("mosquitto.conf"), settings);
        Path log = directory.resolve("mosquitto.log");
        process =
                new ProcessBuilder(
                                Fixtures.program("mosquitto", Stream.of("/usr/sbin")),
                                "-c",
                                config.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        eventually(() -> assertThat(log).content().contains(" running"));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
