package io.rotamq.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A broker in a process of its own, on free ports and a data directory; can be killed. */
public final class BrokerProcess implements AutoCloseable {
    /** A setting for one with an admin port. */
    public static final String ADMINISTERED = "admin.enabled=true";

    private static final String HEAP = System.getProperty("rotamq.test.heap", "256m");

    /** The server jar in a distribution built from the current sources; {@code ./check} sets it. */
    private static final @Nullable String DISTRIBUTION_JAR = System.getProperty("rotamq.test.jar");

    private static final Pattern ENDPOINT = Pattern.compile("(\\w+) 127\\.0\\.0\\.1:(\\d+)");

    private final Process process;
    private final BufferedReader out;

    /** By the names of the endpoints. */
    private final Map<String, Integer> ports;

    private BrokerProcess(Process process, BufferedReader out, Map<String, Integer> ports) {
        this.process = process;
        this.out = out;
        this.ports = ports;
    }

    /** Returns when it is ready; its log goes to the standard error of the tests. */
    public static BrokerProcess start(Path data, String... settings) throws IOException {
        return start(List.of(), data, settings);
    }

    /** The same through another program, which shall become the broker. */
    public static BrokerProcess start(List<String> through, Path data, String... settings)
            throws IOException {
        return start(builder(through, List.of(), data, settings));
    }

    /** One whose power can be cut ({@link #cut}), and where its store is to be afterwards. */
    public static BrokerProcess startToBeCut(Path data, Path afterwards, String... settings)
            throws IOException {
        String copy = "-D" + ObedientBroker.COPY + "=" + afterwards.resolve("store");
        return start(builder(List.of(), List.of(copy), data, settings));
    }

    private static BrokerProcess start(ProcessBuilder builder) throws IOException {
        Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
        String line = out.readLine();
        if (line == null || !line.contains(" ready: ")) {
            process.destroyForcibly();
            throw new IOException("the broker did not start: " + line);
        }
        Map<String, Integer> ports =
                ENDPOINT.matcher(line)
                        .results()
                        .collect(
                                Collectors.toMap(
                                        found -> found.group(1),
                                        found -> Integer.valueOf(found.group(2))));
        return new BrokerProcess(process, out, ports);
    }

    /**
     * How a broker ends that cannot start.
     *
     * @param complaint all that it says on standard error
     */
    public record Refusal(int status, String complaint) {}

    /** Tries to start one that must not start. */
    public static Refusal refused(Path data, String... settings) throws IOException {
        Process process = builder(List.of(), List.of(), data, settings).start();
        try {
            String complaint = process.errorReader(StandardCharsets.UTF_8).readAllAsString();
            return new Refusal(await(process), complaint);
        } finally {
            process.destroyForcibly();
        }
    }

    private static ProcessBuilder builder(
            List<String> through, List<String> options, Path data, String... settings) {
        List<String> command = new ArrayList<>(through);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx" + HEAP));
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(options);
        command.addAll(classPathOptions());
        command.add(ObedientBroker.class.getName());
        command.addAll(List.of("start", "--data", data.toString()));
        for (String setting :
                List.of(
                        "node.shards=2",
                        "mqtt.port=0",
                        "websocket.enabled=false",
                        "admin.enabled=false",
                        "admin.port=0",
                        "log.level=warn",
                        "storage.reserve=0")) {
            command.addAll(List.of("--set", setting));
        }
        for (String setting : settings) {
            command.addAll(List.of("--set", setting));
        }
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("ROTAMQ_"));
        return builder;
    }

    /** With a distribution, its jars come first, and its AOT cache halves the cost of a start. */
    public static List<String> classPathOptions() {
        String classPath = System.getProperty("java.class.path");
        if (DISTRIBUTION_JAR == null) {
            return List.of("-cp", classPath);
        }
        Path jar = Path.of(DISTRIBUTION_JAR);
        // Looking up a resource opens every jar, so those of the test libraries are left out.
        String fixtures =
                Stream.of(classPath.split(File.pathSeparator))
                        .filter(
                                entry ->
                                        entry.endsWith("test-classes")
                                                || entry.endsWith("-tests.jar"))
                        .collect(Collectors.joining(File.pathSeparator));
        return List.of(
                "@" + jar.resolveSibling("jvm.options"),
                // A short-lived process gains nothing from compiling early.
                "-XX:CompileThresholdScaling=3",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-AOTReplayTraining",
                Boolean.getBoolean("rotamq.full")
                        ? "-XX:+BytecodeVerificationRemote"
                        : "-XX:-BytecodeVerificationRemote",
                "-XX:+UseTransparentHugePages",
                "-XX:AOTCache=" + jar.resolveSibling("rotamq.aot"),
                "-cp",
                jar + File.pathSeparator + fixtures);
    }

    public int port() {
        return port("mqtt");
    }

    /** The port of a broker that was started with one for WebSockets. */
    public int webSocketPort() {
        return port("websocket");
    }

    private int port(String endpoint) {
        assertThat(ports).containsKey(endpoint);
        return ports.get(endpoint);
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
            say("kick " + clientId);
            return Boolean.parseBoolean(out.readLine());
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
            say("cut " + commits);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        await(process);
    }

    private void say(String order) throws IOException {
        BufferedWriter in = process.outputWriter(StandardCharsets.UTF_8);
        in.write(order + "\n");
        in.flush();
    }

    /** SIGKILL. */
    public void kill() {
        process.toHandle().destroyForcibly();
        await(process);
    }

    /** SIGTERM; the exit status. */
    public int stop() {
        process.destroy();
        return await(process);
    }

    private static int await(Process process) {
        try {
            if (!process.waitFor(30, TimeUnit.SECONDS)) {
                throw new AssertionError("the broker does not end");
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        return process.exitValue();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
