package io.rotamq.bench.process;

import static java.util.Objects.requireNonNull;

import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import io.rotamq.tools.client.BrokerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A RotaMQ process. It picks free ports, and keeps its data and MQTT port when restarted. */
public final class Node implements Target {
    private static final List<String> DEFAULTS =
            List.of("mqtt.port=0", "admin.port=0", "websocket.enabled=false");
    private static final Duration DRAIN_LIMIT = Duration.ofMinutes(5);

    private final Workspace workspace;
    private final String name;
    private final BrokerLauncher launcher;
    private final List<String> options;
    private final Map<String, String> overrides = new LinkedHashMap<>();
    private final Path data;
    private final Map<String, BrokerAddress> endpoints = new ConcurrentHashMap<>();
    private @Nullable Child process;
    private @Nullable String token;
    private boolean ready;

    /**
     * Prepares a node without starting it.
     *
     * @param settings KEY=VALUE pairs, or options of {@code rotamq start} such as --config=FILE
     */
    public Node(Workspace workspace, String name, BrokerLauncher launcher, List<String> settings)
            throws IOException {
        this(workspace, name, launcher, settings, workspace.directory());
    }

    /** The same with its data under another directory. */
    public Node(
            Workspace workspace,
            String name,
            BrokerLauncher launcher,
            List<String> settings,
            Path disk)
            throws IOException {
        this.workspace = workspace;
        this.name = name;
        data = Files.createTempDirectory(disk, name.replaceAll("\\W+", "-") + "-");
        this.launcher = launcher;
        options =
                Commands.of(
                        "--data", data, BrokerLauncher.settings(Commands.of(DEFAULTS, settings)));
    }

    /** Starts it and waits until it is ready. */
    public Node start() throws IOException {
        launch();
        awaitReady();
        return this;
    }

    /** Starts it without waiting; a replicated node is not ready until a majority runs. */
    public void launch() throws IOException {
        if (!endpoints.isEmpty()) {
            set("mqtt.port", Integer.toString(address().port()));
        }
        ready = false;
        process = spawn("start");
    }

    /** Changes a setting from the next start on. */
    public void set(String key, String value) {
        overrides.put(key, value);
    }

    /** Call before the start. A fenced node reopens its listeners, and would take other ports. */
    public Node withFixedPorts() {
        set("mqtt.port", Integer.toString(FreePort.take()));
        set("admin.port", Integer.toString(FreePort.take()));
        return this;
    }

    /** Sends this admin token with each request. */
    public void useToken(String adminToken) {
        token = adminToken;
    }

    /** Runs {@code rotamq restore} for the stopped node. */
    public void restore(Path source) throws IOException {
        spawn("restore", source).awaitExit();
    }

    /** Runs {@code rotamq cluster recover}; false if it refuses. */
    public boolean recover() throws IOException {
        return spawn("cluster", "recover").awaitStatus(Wait.LIMIT) == 0;
    }

    /**
     * Runs {@code rotamq cluster drain} until it advises the restart. A release without {@code
     * --job-timeout} and {@code --wait} drains without them.
     */
    public void drain(int clientsPerSecond, Duration jobTimeout) throws IOException {
        // An operator's command does not take the processor from the nodes.
        BrokerLauncher command =
                launcher.withJavaOptions(List.of("-XX:TieredStopAtLevel=1"))
                        .through(List.of("nice"))
                        .through(
                                token == null
                                        ? List.of()
                                        : List.of("env", "ROTAMQ_TOKEN=" + token));
        // No load balancer has to notice the drain.
        List<String> drain =
                command.command(
                        Commands.words("cluster drain --delay=1s"),
                        name,
                        "--admin=" + admin(),
                        "--rate=" + clientsPerSecond + "/s");
        Child run =
                workspace.spawn(
                        "drain",
                        Commands.of(
                                drain, "--wait", "--job-timeout=" + jobTimeout.toSeconds() + "s"));
        if (run.awaitStatus(DRAIN_LIMIT.plus(jobTimeout.multipliedBy(2))) != 0
                && run.output().contains("Unknown option")) {
            run = workspace.spawn("drain", drain);
            run.awaitStatus(DRAIN_LIMIT);
        }
        run.awaitExit();
    }

    private Child spawn(Object... arguments) throws IOException {
        List<String> changed =
                overrides.entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue())
                        .toList();
        return workspace.spawn(
                data.getFileName().toString(),
                launcher.command(List.of(arguments), options, BrokerLauncher.settings(changed)));
    }

    public void awaitReady() {
        awaitReady(Wait.LIMIT);
    }

    public void awaitReady(Duration limit) {
        process().await(name + " to start", limit, () -> process().isAlive() && isReady());
    }

    /** Whether the current process has printed its ready line, which gives its addresses. */
    public boolean isReady() throws IOException {
        if (!ready) {
            Map<String, InetSocketAddress> listeners = BrokerLauncher.listeners(process());
            listeners.forEach((kind, at) ->
                    endpoints.put(kind, new BrokerAddress(at.getHostString(), at.getPort())));
            ready = !listeners.isEmpty();
        }
        return ready;
    }

    /** Sends SIGKILL and waits. */
    public void kill() {
        process().kill();
    }

    /** Kills it, and returns the seconds that it takes to start again. */
    public double restart() throws IOException {
        kill();
        long begun = System.nanoTime();
        start();
        return Wait.secondsSince(begun);
    }

    /** Kills it and deletes its data. */
    public void wipe() throws IOException {
        kill();
        Workspace.delete(data);
    }

    public Path data() {
        return data;
    }

    public Child process() {
        return requireNonNull(process, "not started");
    }

    public Jvm jvm() {
        return new Jvm(workspace, process().pid());
    }

    public URI admin() {
        return URI.create("http://" + endpoints.get("admin"));
    }

    /** Calls the admin API; throws IOException unless the status is 2xx. */
    public JsonNode request(String method, String path, @Nullable String body) throws IOException {
        return JsonMapper.shared().readTree(text(method, path, body));
    }

    /** Like {@link #request}, for a response that is not JSON. */
    public String text(String method, String path, @Nullable String body) throws IOException {
        return Http.send(method, admin().resolve(path), body, token == null ? ownToken() : token);
    }

    /** Null if the node has made none. */
    private @Nullable String ownToken() throws IOException {
        Path file = data.resolve("admin.token");
        return Files.exists(file) ? Files.readString(file).strip() : null;
    }

    /** Its view of the cluster. */
    public JsonNode clusterStatus() throws IOException {
        return request("GET", "/api/v1/cluster", null);
    }

    @Override
    public String name() {
        return name;
    }

    /** The TLS listener if there is one, else the plain one. */
    @Override
    public BrokerAddress address() {
        return endpoints.getOrDefault("tls", requireNonNull(endpoints.get("mqtt")));
    }

    @Override
    public List<Long> pids() {
        return List.of(process().pid());
    }

    @Override
    public List<Node> nodes() {
        return List.of(this);
    }
}
