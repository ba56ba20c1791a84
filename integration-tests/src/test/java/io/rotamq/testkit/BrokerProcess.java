package io.rotamq.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A broker in a process of its own, on free ports and a data directory; can be killed. */
public final class BrokerProcess implements AutoCloseable {
    /** A setting for one with an admin port. */
    public static final String ADMINISTERED = "admin.enabled=true";

    private static final BrokerLauncher LAUNCHER = BrokerLauncher.forTests(ObedientBroker.class);
    private static final Duration EXIT_LIMIT = Duration.ofSeconds(30);
    private static final List<String> DEFAULTS =
            List.of(
                    "node.shards=2",
                    "mqtt.port=0",
                    "websocket.enabled=false",
                    "admin.enabled=false",
                    "log.level=warn",
                    "storage.reserve=0");

    private final Child process;
    private final Map<String, InetSocketAddress> listeners;

    private BrokerProcess(BrokerLauncher launcher, Path data, String... settings)
            throws IOException {
        process =
                spawn(
                        builder(launcher, data, settings)
                                .redirectError(ProcessBuilder.Redirect.INHERIT));
        try {
            listeners = BrokerLauncher.awaitListeners(process);
        } catch (IllegalStateException e) {
            process.kill();
            throw new IOException("the broker did not start", e);
        }
    }

    /** Returns when it is ready; its log goes to the standard error of the tests. */
    public static BrokerProcess start(Path data, String... settings) throws IOException {
        return start(List.of(), data, settings);
    }

    /** The same through a wrapper that executes its arguments. */
    public static BrokerProcess start(List<String> through, Path data, String... settings)
            throws IOException {
        return new BrokerProcess(LAUNCHER.through(through), data, settings);
    }

    /** One whose power can be cut ({@link #cut}), and where its store is to be afterwards. */
    public static BrokerProcess startToBeCut(Path data, Path afterwards, String... settings)
            throws IOException {
        String copy = "-D" + ObedientBroker.COPY + "=" + afterwards.resolve("store");
        return new BrokerProcess(LAUNCHER.withJavaOptions(List.of(copy)), data, settings);
    }

    /**
     * How a broker ends that cannot start.
     *
     * @param complaint all that it prints
     */
    public record Refusal(int status, String complaint) {}

    /** Tries to start one that must not start. */
    public static Refusal refused(Path data, String... settings) throws IOException {
        Child process = spawn(builder(LAUNCHER, data, settings));
        try {
            return new Refusal(process.awaitStatus(Wait.LIMIT), process.output());
        } finally {
            process.kill();
        }
    }

    private static ProcessBuilder builder(BrokerLauncher launcher, Path data, String... settings) {
        List<String> options =
                BrokerLauncher.settings(
                        Commands.of(defaults(List.of(settings)), List.of(settings)));
        return Commands.builder(
                launcher.withCacheFor(options).command("start", "--data", data, options));
    }

    /** Leaves out those that would have no effect, and so draw a warning. */
    private static List<String> defaults(List<String> settings) {
        boolean fromFile = settings.stream().anyMatch(each -> each.startsWith("--config"));
        List<String> defaults = new ArrayList<>(DEFAULTS);
        if (fromFile || settings.stream().anyMatch(each -> each.contains("cluster."))) {
            defaults.add("cluster.bootstrap-wait=0s");
        }
        if (settings.stream().anyMatch(each -> each.contains("admin.enabled"))) {
            defaults.add("admin.port=0");
        }
        return defaults;
    }

    private static Child spawn(ProcessBuilder builder) throws IOException {
        Path output = Files.createTempFile("rotamq-broker", ".txt");
        output.toFile().deleteOnExit();
        return new Child(builder, output);
    }

    public int port() {
        return port("mqtt");
    }

    /** The port of a broker that was started with one for WebSockets. */
    public int webSocketPort() {
        return port("websocket");
    }

    public int port(String endpoint) {
        assertThat(listeners).containsKey(endpoint);
        return listeners.get(endpoint).getPort();
    }

    /** The admin port of a broker that was started with one ({@link #ADMINISTERED}). */
    public Admin admin() {
        return new Admin(port("admin"));
    }

    public long pid() {
        return process.pid();
    }

    /** Removes a client and its session, as an operator would; false if there is none. */
    public boolean kick(String clientId) {
        try {
            process.writeLine("kick " + clientId);
            return Boolean.parseBoolean(process.awaitOutput("(?m)^(true|false)\\n").group(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Lets the power go after so many more commits, one of which is not finished. Returns when the
     * process has ended by that.
     */
    public void cut(int commits) {
        try {
            process.writeLine("cut " + commits);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process.awaitStatus(EXIT_LIMIT);
    }

    /** Sends a signal, such as STOP or CONT. */
    public void signal(String name) {
        process.signal(name);
    }

    /** SIGKILL. */
    public void kill() {
        process.kill();
    }

    /** SIGTERM; the exit status. */
    public int stop() {
        process.handle().destroy();
        return process.awaitStatus(EXIT_LIMIT);
    }

    @Override
    public void close() {
        kill();
    }
}
