package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.access.HookService.Response;
import io.rotamq.core.connection.ratelimit.Rate;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Type;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Clients that wait for admission to a whole broker, and what its operator sees of them. */
@Timeout(120)
class WaitingClientsIT {
    @TempDir Path directory;
    @AutoClose private final HookService service = new HookService();
    @AutoClose private ConfiguredBroker broker;
    private final CompletableFuture<Response> answer = new CompletableFuture<>();

    WaitingClientsIT() throws IOException {}

    private void start(String yaml) throws Exception {
        broker = new ConfiguredBroker(directory, "storage.enabled: false\n" + yaml);
    }

    private void startWithHook() throws Exception {
        start(
                """
                security.http: {max-concurrent: 1, timeout: 1m, login: {url: '%s'}}
                """
                        .formatted(service.url()));
    }

    private static ConnectPacket as(String user, String password) {
        return ConnectPacket.v5(user).credentials(user, password);
    }

    private double metric(String name, String stage) throws IOException {
        return broker.metric("rotamq_admission_%s{stage=\"%s\"}".formatted(name, stage));
    }

    private String get(String path) throws IOException {
        URI url = URI.create("http://127.0.0.1:" + broker.port("admin") + path);
        try (InputStream in = url.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The hook's only permit stays taken until the test completes the answer. */
    private void holdTheHook() {
        service.requests.clear();
        service.answer(_ -> answer.join());
        broker.open().send(as("holder", "secret"));
        await().until(() -> service.requests.size() == 1);
    }

    private RawClient enqueue(String stage, ConnectPacket connect) throws IOException {
        double before = metric("waiting", stage);
        RawClient client = broker.open().send(connect);
        await().until(() -> metric("waiting", stage) == before + 1);
        return client;
    }

    @Test
    void statusTheApiAndTheLogSayThatClientsWaitAndTheNodeStaysReady() throws Exception {
        try (CapturedLog log = new CapturedLog()) {
            start("limits.rate.connections: 1/h");
            broker.client(ConnectPacket.v5("first"));
            broker.client(ConnectPacket.v5("second"));
            assertThat(log.lines()).noneMatch(line -> line.contains("connections_rate_limited"));

            RawClient third = enqueue("rate", ConnectPacket.v5("third"));
            RawClient fourth = enqueue("rate", ConnectPacket.v5("fourth"));
            await().until(() -> metric("delayed", "rate") == 2);

            log.awaitLine(
                    "connections_rate_limited", "new connections wait: limits.rate.connections");
            assertThat(broker.run("status").out())
                    .containsSubsequence(
                            "Needs attention:",
                            "node local: 2 clients wait for limits.rate.connections",
                            "raise limits.rate.connections");
            for (String route : new String[] {"overview", "cluster"}) {
                JsonNode node =
                        JsonMapper.shared().readTree(get("/api/v1/" + route)).at("/nodes/0");
                assertThat(node.path("health").asString()).isEqualTo("ready");
                assertThat(node.path("admission"))
                        .map(each -> each.get("stage").asString() + " " + each.get("delayed"))
                        .containsExactly(
                                "rate 2",
                                "handshake 0",
                                "password 0",
                                "login_hook 0",
                                "other_node 0",
                                "session 0");
            }
            assertThat(get("/health/ready")).startsWith("ready");

            third.close();
            fourth.close();
            await().until(() -> broker.run("status").out().contains("Nothing needs attention."));
        }
    }

    @Test
    void metricsCountTheClientsOfEachStage() throws Exception {
        startWithHook();
        holdTheHook();

        RawClient waiting = enqueue("login_hook", as("bob", "secret"));

        assertThat(metric("in_progress", "login_hook")).isOne();
        assertThat(metric("permits", "login_hook")).isOne();
        assertThat(metric("in_progress", "session")).isZero();
        assertThat(metric("turned_away_total", "login_hook")).isZero();
        waiting.expectRefused(0x89);
        assertThat(metric("waiting", "login_hook")).isZero();
        assertThat(metric("turned_away_total", "login_hook")).isOne();
    }

    @Test
    void wrongPasswordsAndAHangingHookDoNotKeepOutAClientThatNeedsNeither() throws Exception {
        startWithHook();
        broker.run("users add ann --force");
        broker.run("users add bob --force");
        broker.client(as("ann", Cli.PASSWORD)).leave(); // her password is now known to be right
        holdTheHook();
        enqueue("login_hook", as("stranger", "secret"));
        for (int i = 0; i < 100 * Runtime.getRuntime().availableProcessors(); i++) {
            broker.open().send(ConnectPacket.v5("guess-" + i).credentials("bob", "guess " + i));
        }
        await().until(() -> metric("waiting", "password") > 0);

        assertThat(broker.login(as("ann", Cli.PASSWORD))).isZero();

        assertThat(metric("waiting", "password")).isPositive();
        assertThat(metric("in_progress", "login_hook")).isOne();
    }

    @Test
    void credentialsThatWereRefusedBeforeGoLast() throws Exception {
        startWithHook();
        service.answer(_ -> Response.result("deny"));
        assertThat(broker.login(as("outdated", "secret"))).isEqualTo(0x87);
        holdTheHook();

        enqueue("login_hook", as("first", "secret"));
        RawClient outdated = enqueue("login_hook", as("outdated", "secret"));
        enqueue("login_hook", as("second", "secret"));
        answer.complete(Response.result("allow"));

        assertThat(outdated.expect(Type.CONNACK).code()).isZero();
        assertThat(service.requests).hasSize(4);
        assertThat(service.requests.getLast().body()).contains("outdated");
    }

    @Test
    void refusesAUserThatIsRemovedWhileItWaits() throws Exception {
        start("limits.rate.connections: 1/h");
        broker.run("users add ann --force");
        broker.run("users add bob --force");
        broker.client(as("ann", Cli.PASSWORD)).leave();
        broker.client(as("bob", Cli.PASSWORD)).leave();
        RawClient ann = enqueue("rate", as("ann", Cli.PASSWORD));
        RawClient bob = enqueue("rate", as("bob", Cli.PASSWORD));

        broker.run("users remove bob");
        broker.admission().limitRate(new Rate(100, 1_000));

        bob.expectRefused(0x86);
        assertThat(ann.expect(Type.CONNACK).code()).isZero();
    }

    @Test
    void refusesAUserThatIsBannedWhileItWaits() throws Exception {
        startWithHook();
        broker.run("clients bans"); // the first command is slow, and a client waits only so long
        holdTheHook();
        RawClient bob = enqueue("login_hook", as("bob", "secret"));

        broker.run("clients ban user bob");
        answer.complete(Response.result("allow"));

        bob.expectRefused(0x8A);
    }
}
