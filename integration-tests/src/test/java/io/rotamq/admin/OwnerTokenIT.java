package io.rotamq.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.rotamq.api.Role;
import io.rotamq.commands.connection.OwnerProof;
import io.rotamq.server.admin.access.TokensFile;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The token that a broker without a tokens file makes, and how the commands find it. */
class OwnerTokenIT {
    private static final String CLOSED = "security.allow-anonymous=false";

    @TempDir Path directory;

    private ApiBroker start(String name, String... settings) {
        Stream<String> stored =
                Stream.of("storage.enabled=true", "node.data=" + directory.resolve(name));
        return new ApiBroker(Stream.concat(stored, Stream.of(settings)).toArray(String[]::new));
    }

    private Path file(String name) {
        return directory.resolve(name).resolve("admin.token");
    }

    private String token(String name) throws IOException {
        return Files.readString(file(name)).strip();
    }

    private static int status(ApiBroker api, String request, String token) throws IOException {
        String head = request + " HTTP/1.1\nHost: localhost\nAuthorization: Bearer " + token;
        return Integer.parseInt(api.statusLine(head).substring("HTTP/1.1 ".length()));
    }

    @Test
    void whereClientsLogInOnlyHealthMetricsAndTheLoginPageNeedNoToken() throws IOException {
        try (ApiBroker api = start("a", CLOSED)) {
            assertThat(Files.getPosixFilePermissions(file("a")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            assertThat(api.broker.adminRoutes())
                    .hasSizeGreaterThan(40)
                    .allSatisfy(route -> {
                        String path = route.path().replaceAll("\\{.*?}", "x");
                        String request = route.method() + " " + path;
                        boolean open = path.matches("/|/metrics|/(health|dashboard|assets)/.*");
                        assertThat(status(api, request, "") == 401).isEqualTo(!open);
                        assertThat(status(api, request, "rmq_x") == 401).isEqualTo(!open);
                        assertThat(status(api, request, token("a"))).isNotIn(401, 403);
                    });
            assertThat(api.send("GET", "/api/v1/whoami", "", "Authorization", "Bearer x").body())
                    .contains(file("a").toString());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"users add ann --generate", "acl add jobs/#"})
    void anOpenBrokerNeedsNoTokenUntilItsFirstUserOrRule(String command) throws IOException {
        try (ApiBroker api = start("a")) {
            assertThat(status(api, "GET /api/v1/clients", "")).isEqualTo(200);

            Cli.output((command + " --admin " + api.url()).split(" "));

            assertThat(status(api, "GET /api/v1/clients", token("a"))).isEqualTo(200);
            assertThat(status(api, "GET /api/v1/clients", "")).isEqualTo(401);
        }
        try (ApiBroker api = start("a")) {
            assertThat(status(api, "GET /api/v1/clients", "")).isEqualTo(401);
        }
    }

    @Test
    void aCommandInAnotherDirectoryFindsTheTokenOfEachBroker() throws Exception {
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Path home = Files.createDirectory(directory.resolve("bröker 1"));
        try (CliProcess first = CliProcess.broker(home, List.of(), "--set=" + CLOSED);
                ApiBroker second = start("b", CLOSED)) {
            for (String url : List.of(first.adminUrl(), second.url())) {
                try (CliProcess command =
                        new CliProcess(elsewhere, List.of(), List.of("status", "--admin", url))) {
                    assertThat(command.exitStatus()).as(command.log()).isZero();
                }
            }
            assertThat(Cli.output("token", "whoami", "--admin", "localhost:" + first.port("admin")))
                    .contains("owner", "admin");
            assertThat(status(second, "GET /api/v1/clients", token("bröker 1/data")))
                    .isEqualTo(401);
            assertThat(first.log())
                    .contains(file("bröker 1/data").toString())
                    .doesNotContain("admin_request_refused", token("bröker 1/data"));
        }
    }

    @Test
    void aUserAddedOnOneNodeClosesTheAdminPortOfAll() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            List.of("n1", "n2").forEach(name -> cluster.node(name).inOwnProcess());
            cluster.start("n1", "n2");

            Cli.output(
                    "users",
                    "add",
                    "ann",
                    "--generate",
                    "--admin",
                    cluster.node("n1").admin().url());

            for (String url :
                    List.of(cluster.node("n1").admin().url(), cluster.node("n2").admin().url())) {
                URLConnection bare = URI.create(url + "/api/v1/users").toURL().openConnection();
                assertThat(bare.getHeaderField(0)).contains("401");
                assertThat(Cli.output("users", "list", "--admin", url)).contains("ann");
            }
        }
    }

    @Test
    void theTokenOutlivesARestartUnlessItIsDeletedOrEverybodyCouldReadIt() throws IOException {
        start("a", CLOSED).close();
        String first = token("a");
        try (ApiBroker api = start("a", CLOSED)) {
            assertThat(status(api, "GET /api/v1/clients", first)).isEqualTo(200);
            Files.delete(file("a"));
            assertThat(status(api, "GET /api/v1/clients", first)).isEqualTo(401);
            Files.writeString(file("a"), "\n");
            assertThat(status(api, "GET /api/v1/clients", "")).isEqualTo(401);
            Cli.output("status", "--admin", api.url());
        }
        String exposed = token("a");
        Files.setPosixFilePermissions(file("a"), PosixFilePermissions.fromString("rw-r--r--"));
        try (ApiBroker api = start("a", CLOSED)) {
            assertThat(status(api, "GET /api/v1/clients", exposed)).isEqualTo(401);
        }
    }

    @Test
    void aTokensFileReplacesIt() throws IOException {
        start("a", CLOSED).close();
        Path tokens = directory.resolve("tokens");
        TokensFile.create(tokens, "ops", Role.ADMIN);
        try (ApiBroker api = start("a", CLOSED, "admin.tokens-file=" + tokens)) {
            assertThat(status(api, "GET /api/v1/clients", token("a"))).isEqualTo(401);
            assertThat(Cli.run("status", "--admin", api.url()).err()).contains("ROTAMQ_TOKEN");
        }
    }

    @Test
    void aTokenThatCannotBeWrittenLeavesThePortClosedAndSaysWhy() throws IOException {
        Path data = Files.createFile(directory.resolve("a-file")).resolve("data");
        try (ApiBroker api = new ApiBroker(CLOSED, "node.data=" + data)) {
            assertThat(status(api, "GET /api/v1/clients", "")).isEqualTo(503);
            assertThat(Cli.run("status", "--admin", api.url()).err()).contains("admin.tokens-file");
        }
    }

    @Test
    void aProgramThatRelaysTheBrokersProofGetsNoToken() throws IOException {
        try (ApiBroker api = start("a", CLOSED)) {
            assertGetsNoToken(
                    0,
                    challenge -> {
                        URLConnection broker =
                                URI.create(api.url() + "/api/v1/whoami").toURL().openConnection();
                        broker.setRequestProperty(OwnerProof.CHALLENGE_HEADER, challenge);
                        String proof = broker.getHeaderField(OwnerProof.PROOF_HEADER);
                        assertThat(proof).endsWith("admin.token");
                        return proof;
                    });
        }
    }

    @Test
    void aProgramThatTakesThePortOfAStoppedBrokerGetsNoToken() throws IOException {
        InetSocketAddress address;
        try (ApiBroker api = start("a", CLOSED)) {
            address = new InetSocketAddress(InetAddress.getLoopbackAddress(), api.port("admin"));
        }
        String recorded = OwnerProof.of(file("a"), token("a"), "an earlier challenge", address);
        assertGetsNoToken(address.getPort(), _ -> recorded);
    }

    /** As beside the Debian service, whose data directory is closed to other users. */
    @Test
    void aUserWhoMayNotReadTheTokenIsToldHowToRunTheCommand() throws Exception {
        start("a", CLOSED).close();
        String proof = OwnerProof.of(file("a"), token("a"), "", new InetSocketAddress(0));
        String drop = "-dac_override,-dac_read_search"; // or modes would not apply to root
        List<String> unprivileged =
                Files.getAttribute(directory, "unix:uid").equals(0)
                        ? List.of("setpriv", "--bounding-set=" + drop, "--inh-caps=" + drop)
                        : List.of();
        Files.setPosixFilePermissions(directory.resolve("a"), Set.of());
        HttpServer broker = serve(0, exchange -> refuse(exchange, _ -> proof));
        try (CliProcess command = new CliProcess(directory, unprivileged, statusOf(broker))) {
            assertThat(command.exitStatus()).isOne();
            assertThat(command.log()).contains(file("a").toString(), "sudo");
        } finally {
            broker.stop(0);
        }
    }

    private interface Prover {
        String answer(String challenge) throws IOException;
    }

    private static HttpServer serve(int port, HttpHandler handler) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/", handler);
        server.start();
        return server;
    }

    private static List<String> statusOf(HttpServer server) {
        return List.of("status", "--admin", "127.0.0.1:" + server.getAddress().getPort());
    }

    private static void assertGetsNoToken(int port, Prover prover) throws IOException {
        List<String> seen = new CopyOnWriteArrayList<>();
        HttpServer other =
                serve(
                        port,
                        exchange -> {
                            seen.add(
                                    String.valueOf(
                                            exchange.getRequestHeaders()
                                                    .getFirst("Authorization")));
                            refuse(exchange, prover);
                        });
        try {
            assertThat(Cli.run(statusOf(other).toArray(String[]::new)).err())
                    .contains("ROTAMQ_TOKEN");
        } finally {
            other.stop(0);
        }
        assertThat(seen).containsOnly("null");
    }

    private static void refuse(HttpExchange exchange, Prover prover) throws IOException {
        try (exchange) {
            String challenge = exchange.getRequestHeaders().getFirst(OwnerProof.CHALLENGE_HEADER);
            exchange.getResponseHeaders().set(OwnerProof.PROOF_HEADER, prover.answer(challenge));
            exchange.sendResponseHeaders(401, 2);
            exchange.getResponseBody().write("{}".getBytes(UTF_8));
        }
    }
}
