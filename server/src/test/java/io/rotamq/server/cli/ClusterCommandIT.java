package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.rotamq.api.Route;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.config.settings.AdminAccess;
import io.rotamq.config.settings.Listener;
import io.rotamq.core.port.EventLog;
import io.rotamq.server.Broker;
import io.rotamq.server.admin.AdminServer;
import io.rotamq.server.admin.NoGroups;
import io.rotamq.server.admin.NoPublisher;
import io.rotamq.server.admin.resource.ClusterViews;
import io.rotamq.server.monitoring.status.DrainStatus;
import io.rotamq.server.monitoring.status.Durability;
import io.rotamq.server.monitoring.status.Membership;
import io.rotamq.server.monitoring.status.Phase;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code rotamq cluster status} and what it asks. */
@Timeout(60)
class ClusterCommandIT {
    private static final Listener ANY_PORT = new Listener(true, "127.0.0.1", 0);

    private final StringWriter out = new StringWriter();
    private AdminServer server;

    /** The admin port of a node that sees this cluster. */
    private void serve(Membership membership) throws IOException {
        server = AdminServer.listen(ANY_PORT, AdminAccess.NONE);
        server.serve(
                () -> Phase.READY,
                List.of(),
                new AdminServer.Services(
                        new NoGroups(),
                        Durability.NONE,
                        membership,
                        new NoPublisher(),
                        null,
                        EventLog.NONE,
                        () -> DrainStatus.OFF),
                List.of(() ->
                        List.of(Route.get("/api/v1/cluster", _ -> ClusterViews.of(membership)))));
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.stop();
        }
    }

    private static Membership.Peer peer(String name, boolean beyond) {
        return new Membership.Peer(
                name, name + ":7883", "1.0", true, true, beyond, "closed", 2, 0, 0.5, 7, 8, "");
    }

    /** A node that knows one more than it has room for. */
    private static Membership full() {
        Membership.Status status =
                new Membership.Status(
                        "N1",
                        1,
                        "non-shared subscriptions at N66 get nothing",
                        3,
                        4,
                        0,
                        5,
                        new Membership.Etcd(true, 10, 20, 30, 0),
                        List.of(peer("N2", false), peer("N66", true)));
        return () -> Optional.of(status);
    }

    private int status() {
        return status(server.port());
    }

    private int status(int port) {
        CommandContext context =
                new CommandContext(
                        Map.of(),
                        new PrintWriter(out, true),
                        new PrintWriter(new StringWriter(), true),
                        prompt -> null);
        return new Main(Broker::start)
                .run(context, "cluster", "status", "--admin", "http://127.0.0.1:" + port);
    }

    @Test
    void saysThatABrokerIsStandalone() throws IOException {
        serve(Membership.STANDALONE);
        assertThat(status()).isZero();
        assertThat(out.toString()).contains("standalone");
    }

    @Test
    void showsANodeThatIsOneTooMany() throws IOException {
        serve(full());
        assertThat(status()).isZero();
        assertThat(out.toString())
                .contains("degraded: non-shared subscriptions at N66 get nothing")
                .containsPattern("records +3 from other nodes, 4 from this node\n")
                .containsPattern("N2 +N2:7883 +1.0 +yes +up +closed")
                .containsPattern("N66 +N66:7883 +1.0 +yes +up, groups only +closed");
    }

    @Test
    void namesDamagedReplicasAndUnconfirmedRecords() throws IOException {
        byte[] answer =
                """
                {"enabled": true, "facts-of-others": 7, "facts-announced": 3, "facts-not-held": 2,
                 "replication": {"set-aside": ["slot-1", "node-a"]}}
                """
                        .getBytes(StandardCharsets.UTF_8);
        HttpServer fake =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        fake.createContext(
                "/api/v1/cluster",
                exchange -> {
                    exchange.getResponseHeaders().add("Content-Type", "application/json");
                    exchange.sendResponseHeaders(200, answer.length);
                    exchange.getResponseBody().write(answer);
                    exchange.close();
                });
        fake.start();
        try {
            assertThat(status(fake.getAddress().getPort())).isZero();
        } finally {
            fake.stop(0);
        }
        assertThat(out.toString())
                .contains("3 from this node, 2 not yet confirmed by etcd")
                .containsPattern("damaged +slot-1, node-a: rebuilt; check the disk");
    }

    @Test
    void isDegradedButReadyWithANodeTooMany() throws Exception {
        serve(full());
        assertThat(get("/health/ready").statusCode()).isEqualTo(200);
        assertThat(get("/health/ready").body())
                .isEqualTo("degraded: non-shared subscriptions at N66 get nothing\n");
        assertThat(get("/api/v1/cluster").body())
                .containsOnlyOnce("\"beyond-limit\":true")
                .containsOnlyOnce("\"beyond-limit\":false");
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + server.port() + path);
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
        }
    }
}
