package io.rotamq.access;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.Role;
import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationSource;
import io.rotamq.formats.address.Peer;
import io.rotamq.server.Broker;
import io.rotamq.server.RestartingBroker;
import io.rotamq.server.RunningBroker;
import io.rotamq.server.admin.access.TokensFile;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.cluster.folder.ClusterFolder;
import io.rotamq.server.node.reload.Reloader;
import io.rotamq.server.security.UsersFile;
import io.rotamq.testkit.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Three nodes with a folder each, of which n3 has no admin port. Most tests ask the doctor, which
 * does not wait for a minute.
 */
class SharedFilesIT {
    private static final String EQUAL = "are in force, and equal on n1, n2, n3";
    private static final String DENY = "  - {topic: secret, permission: deny}\n";
    private static final String ALLOW_A = "  - {topic: a}\n";
    private static final String ALLOW_ALL = "  - {topic: '#'}\n";
    private static final String YAML =
            """
            cluster.ca: {certificate: nodes.pem, private-key: nodes.key}
            tls: {enabled: true, certificate: server.pem, private-key: server.key}
            tls.client-certificate: optional
            tls.client-ca: ca.pem
            tls.reload-interval: 0
            admin.tokens-file: tokens
            security.users-file: users
            security.crl-file: crl.pem
            security.jwt.jwks-file: jwks
            security.acl:
            """
                    + DENY
                    + ALLOW_A
                    + ALLOW_ALL;

    @TempDir static Path directory;
    private static TestCluster cluster;
    private static final List<Node> nodes = new ArrayList<>();
    private static Path original;
    private static String viewer;
    private static Node n1;
    private static Node n2;

    private record Node(Path folder, RunningBroker broker, Reloader reloader) {
        void edit(String file, UnaryOperator<String> change) throws IOException {
            Path path = folder.resolve(file);
            Files.writeString(path, change.apply(Files.readString(path)));
        }

        String url() {
            return "http://127.0.0.1:" + broker.endpoints().getLast().port();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        writeFiles();
        cluster =
                new TestCluster(
                        directory, "cluster.etcd.lease-ttl=20s", "cluster.link.timeout=10s");
        n1 = start("n1", "admin.enabled=true");
        n2 = start("n2", "admin.enabled=true");
        start("n3", "admin.enabled=false");
        awaitAgreement();
    }

    private static void writeFiles() throws Exception {
        original = Files.createDirectory(directory.resolve("original"));
        Path clients = Files.createDirectory(directory.resolve("clients"));
        TestCa ca = new TestCa(clients);
        for (String file : List.of("ca.pem", "crl.pem", "server.pem", "server.key")) {
            Files.copy(clients.resolve(file), original.resolve(file));
        }
        ca.revoke("server");
        for (String other : List.of("nodes", "other")) {
            ClusterFolder.create(
                    directory.resolve(other), Peer.parseAll("n1=127.0.0.1"), List.of());
        }
        Files.copy(directory.resolve("nodes/cluster-ca.pem"), original.resolve("nodes.pem"));
        Files.copy(directory.resolve("nodes/cluster-ca.key"), original.resolve("nodes.key"));
        viewer = TokensFile.create(original.resolve("tokens"), "viewer", Role.VIEWER);
        TokensFile.create(original.resolve("tokens"), "former", Role.ADMIN);
        TokensFile.create(original.resolve("tokens"), "shop", Role.PUBLISHER, List.of("a", "b"));
        for (String user : List.of("ann", "bob")) {
            UsersFile.set(original.resolve("users"), user, new byte[] {1}, 1);
        }
        Files.writeString(original.resolve("jwks"), keys("A", "Q"));
        Files.writeString(original.resolve("rotamq.yaml"), YAML);
    }

    private static String keys(String... letters) {
        return Stream.of(letters)
                .map(each -> "{\"kty\": \"oct\", \"k\": \"%s\"}".formatted(each.repeat(44)))
                .toList()
                .toString()
                .transform(list -> "{\"keys\": " + list + "}");
    }

    private static Node start(String name, String admin) throws Exception {
        Path folder = Files.createDirectory(directory.resolve("conf-" + name));
        restore(folder);
        List<Assignment> settings =
                Stream.concat(
                                Stream.of(cluster.settingsOf(name)),
                                Stream.of(
                                        admin,
                                        "node.data=" + cluster.data(name),
                                        "node.shards=1",
                                        "cluster.bootstrap-wait=0s",
                                        "storage.sync=os",
                                        "storage.reserve=0",
                                        "mqtt.port=0",
                                        "websocket.enabled=false",
                                        "tls.port=0"))
                        .map(Assignment::set)
                        .toList();
        ConfigurationSource source =
                new ConfigurationSource(folder.resolve("rotamq.yaml"), Map.of(), settings);
        RunningBroker broker = RestartingBroker.start(Broker::start, source.load().configuration());
        Node node = new Node(folder, broker, new Reloader(source));
        nodes.add(node);
        node.reloader().attach(broker);
        return node;
    }

    private static void restore(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(original)) {
            for (Path file : files.toList()) {
                Files.write(folder.resolve(file.getFileName()), Files.readAllBytes(file));
            }
        }
    }

    @AfterEach
    void restoreAll() throws IOException {
        for (Node node : nodes) {
            restore(node.folder());
            node.reloader().reload();
        }
        awaitAgreement();
    }

    @AfterAll
    static void stop() {
        nodes.forEach(node -> node.broker().stop());
        cluster.close();
    }

    @Test
    @Tag("full")
    void statusNamesTheNodeAndTheFileOfAForgottenRevocation() throws Exception {
        TokensFile.revoke(n1.folder().resolve("tokens"), "former");
        String differs = "rotamq_file_differs{file=\"tokens\",node=\"n2\"} ";
        assertThat(status(n1)).doesNotContain("differ");

        for (Node node : List.of(n1, n2)) {
            eventually().until(() -> get(node, "/metrics").contains(differs + "1"));
            assertThat(status(node))
                    .contains(
                            "node n2: Its admin tokens in %s differ from those of n1, which were changed later (3 here, 2 there)"
                                    .formatted(n2.folder().resolve("tokens")))
                    .doesNotContain("node n1: Its", "node n3: It");
        }
        assertThat(get(n1, "/api/v1/cluster") + get(n1, "/api/v1/doctor") + get(n1, "/metrics"))
                .as("neither a digest nor a token's hash")
                .doesNotContainPattern("\\p{XDigit}{64}");

        TokensFile.revoke(n2.folder().resolve("tokens"), "former");

        eventually().until(() -> get(n1, "/metrics").contains(differs + "0"));
        assertThat(status(n1)).doesNotContain("differ");
    }

    @Test
    void layoutCommentsAndMeaninglessOrderAreNoDifference() throws IOException {
        for (String file : List.of("tokens", "users")) {
            n2.edit(
                    file,
                    text ->
                            "# copied\r\n\r\n"
                                    + String.join("\r\n", text.lines().toList().reversed()));
        }
        n2.edit("tokens", text -> text.replace(":a:b", " : b : a"));
        n2.edit("jwks", _ -> "\n" + keys("Q", "A"));
        for (String file : List.of("ca.pem", "nodes.pem", "crl.pem")) {
            n2.edit(file, text -> ("A comment\n" + text + text).replace("\n", "\r\n"));
        }
        n2.edit(
                "rotamq.yaml",
                text ->
                        text.replace(
                                ALLOW_A + ALLOW_ALL,
                                ALLOW_ALL + "  - {action: all, topic: \"a\"} # b\n"));

        try (CapturedLog log = new CapturedLog(Reloader.class.getName())) {
            n2.reloader().reload();
            log.awaitLine("Reloaded");
        }

        assertThat(findings()).singleElement().asString().endsWith(EQUAL);
    }

    @ParameterizedTest
    @CsvSource({
        "tokens, admin tokens, n2",
        "users, users, n2 n3",
        "jwks, JWT keys, n2 n3",
        "crl.pem, revocations, n2 n3",
        "ca.pem, CA certificates for clients, n2 n3",
        "nodes.pem, CA certificates for nodes, n2 n3",
        "rotamq.yaml, access rules, n2 n3"
    })
    void aChangeOnOneNodeNamesTheOthersThatUseTheFile(String file, String content, String named)
            throws IOException {
        String otherCa = Files.readString(directory.resolve("other/client-ca.pem"));
        String longerList = Files.readString(directory.resolve("clients/crl.pem"));
        n1.edit(
                file,
                text ->
                        switch (file) {
                            case "tokens" -> text.replace("former:admin", "former:viewer");
                            case "users" -> text.replaceFirst("bob:.*", "");
                            case "jwks" -> keys("A");
                            case "crl.pem" -> longerList;
                            case "rotamq.yaml" -> text.replace(DENY, "") + DENY;
                            default -> text + otherCa;
                        });
        n1.reloader().reload();

        List<String> findings = findings();

        assertThat(findings).map(each -> each.substring(0, 2)).containsExactly(named.split(" "));
        assertThat(findings)
                .allSatisfy(
                        each -> assertThat(each).contains("its " + content, file, "those of n1"));
    }

    @Test
    void aChangeThatAwaitsAReloadIsNamedUntilThen() throws IOException {
        String otherCa = Files.readString(directory.resolve("other/client-ca.pem"));
        for (Node node : nodes) {
            node.edit("rotamq.yaml", text -> text.replace(ALLOW_ALL, ""));
        }
        n1.reloader().reload();
        n2.reloader().reload();
        n2.edit("ca.pem", text -> text + otherCa);

        assertThat(findings())
                .satisfiesExactly(
                        each -> assertThat(each).startsWith("n3: its access rules"),
                        each ->
                                assertThat(each)
                                        .contains("n3: ", "rotamq.yaml has changed", "SIGHUP"),
                        each -> assertThat(each).contains("n2: ", "ca.pem has changed", "SIGHUP"));
    }

    @ParameterizedTest
    @CsvSource({"tokens", "users", "rotamq.yaml"})
    void anInvalidFileIsNamedButNotQuoted(String file) throws IOException {
        n2.edit(file, text -> text + "pasted-secret: [\n");

        assertThat(findings())
                .singleElement()
                .asString()
                .contains("n2: ", file + " is missing or invalid, but the previous")
                .doesNotContain("pasted-secret");
    }

    @Test
    void aNodeWhoseAdminPortNeedsNoTokenIsNamed() throws IOException {
        n2.edit("rotamq.yaml", text -> text.replace("admin.tokens-file: tokens\n", ""));
        n2.reloader().reload();

        assertThat(findings())
                .singleElement()
                .asString()
                .startsWith("n2: it has no admin.tokens-file, unlike n1");
    }

    private static void awaitAgreement() {
        eventually()
                .untilAsserted(
                        () -> assertThat(findings()).singleElement().asString().endsWith(EQUAL));
    }

    private static List<String> findings() throws IOException {
        JsonNode all = JsonMapper.shared().readTree(get(n1, "/api/v1/doctor")).path("findings");
        return all.valueStream()
                .filter(each -> each.path("check").asString().equals("copies"))
                .map(each ->
                        each.path("node").asString("all")
                                + ": "
                                + each.path("text").asString()
                                + (each.hasNonNull("fix")
                                        ? "; " + each.path("fix").asString()
                                        : ""))
                .toList();
    }

    private static String status(Node node) {
        Cli result = Cli.run(Map.of("ROTAMQ_TOKEN", viewer), "status", "--admin", node.url());
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    private static String get(Node node, String path) throws IOException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(node.url() + path))
                        .header("Authorization", "Bearer " + viewer)
                        .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
