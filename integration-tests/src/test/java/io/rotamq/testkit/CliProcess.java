package io.rotamq.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.server.cli.Main;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A {@code rotamq} command in a process of its own, with a working directory and a captured log.
 */
public final class CliProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final List<String> START_ON_FREE_PORTS =
            List.of(
                    "start",
                    "--set=mqtt.port=0",
                    "--set=tls.port=0",
                    "--set=admin.port=0",
                    "--set=websocket.port=0",
                    "--set=storage.reserve=0",
                    "--set=" + TestBroker.PATIENT,
                    "--set=node.shards=2");

    private final Child process;
    private final Path log;
    private final List<RawClient> clients = new ArrayList<>();
    private Map<String, InetSocketAddress> listeners;

    /**
     * Starts the command.
     *
     * @param wrapper a program that executes it, such as {@code nohup}; may be empty
     */
    public CliProcess(Path directory, List<String> wrapper, List<String> arguments)
            throws IOException {
        List<String> command =
                BrokerLauncher.forTests(Main.class)
                        .withCacheFor(arguments)
                        .through(wrapper)
                        .command(arguments);
        log = Files.createTempFile(directory, "stderr", ".txt");
        process =
                new Child(
                        Commands.builder(command)
                                .directory(directory.toFile())
                                .redirectError(log.toFile()),
                        Files.createTempFile(directory, "stdout", ".txt"));
    }

    /** Starts a broker on free ports; {@link #port} waits until it is ready. */
    public static CliProcess broker(Path directory, List<String> wrapper, String... options)
            throws IOException {
        return new CliProcess(
                directory,
                wrapper,
                Stream.concat(START_ON_FREE_PORTS.stream(), Stream.of(options)).toList());
    }

    public int port(String listener) throws IOException {
        if (listeners == null) {
            try {
                listeners = BrokerLauncher.awaitListeners(process);
            } catch (IllegalStateException e) {
                throw new AssertionError(log(), e);
            }
        }
        assertThat(listeners).containsKey(listener);
        return listeners.get(listener).getPort();
    }

    public String adminUrl() throws IOException {
        return "http://127.0.0.1:" + port("admin");
    }

    /** A connection that is closed with the process. */
    public RawClient open() throws IOException {
        clients.add(RawClient.connect(port("mqtt")));
        return clients.getLast();
    }

    public RawClient client(ConnectPacket connect) throws IOException {
        RawClient client = open();
        client.connect(connect);
        return client;
    }

    /** Standard error so far. */
    public String log() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    /** Sends SIGHUP, waits for a text in the log and returns what was logged meanwhile. */
    public String hangUp(String expected) throws IOException, InterruptedException {
        int start = log().length();
        process.signal("HUP");
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(log().substring(start)).contains(expected));
        return log().substring(start);
    }

    public int exitStatus() throws InterruptedException {
        return process.awaitStatus(TIMEOUT);
    }

    /** Sends SIGTERM and returns the exit status. */
    public int stop() throws InterruptedException {
        return process.stop();
    }

    /** Sends SIGKILL while the clients are still connected. */
    @Override
    public void close() {
        process.kill();
        clients.forEach(RawClient::close);
    }
}
