package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.server.Broker;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which address a command asks, and with which credentials. */
class ContextsIT {
    @TempDir private Path home;
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer prod;
    private HttpServer other;

    @BeforeEach
    void start() throws IOException {
        environment.put("XDG_CONFIG_HOME", home.toString());
        prod = port("prod");
        other = port("other");
    }

    @AfterEach
    void stop() {
        prod.stop(0);
        other.stop(0);
    }

    private HttpServer port(String name) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    requests.add(
                            name + " " + exchange.getRequestHeaders().getFirst("Authorization"));
                    exchange.sendResponseHeaders(200, 2);
                    exchange.getResponseBody().write(new byte[] {'{', '}'});
                    exchange.close();
                });
        server.start();
        return server;
    }

    private static String address(HttpServer server) {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private Cli run(String line) {
        String text = line.replace("PROD", address(prod)).replace("OTHER", address(other));
        return Cli.run(environment, text.split(" ", -1));
    }

    private String output(String line) {
        Cli result = run(line);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    private String asked(String options) {
        output(("retained list --json " + options).strip());
        return requests.getLast();
    }

    @Test
    void theFirstContextBecomesCurrentAndOthersAreChosenByName() {
        assertThat(output("context add prod --admin PROD --token-file -"))
                .isEqualTo("Saved prod. Commands now use it.\n");
        assertThat(output("context add test --admin OTHER")).contains("rotamq context use test");

        assertThat(asked("")).isEqualTo("prod Bearer sesame");
        assertThat(asked("--context test")).isEqualTo("other null");
        environment.put("ROTAMQ_CONTEXT", "test");
        assertThat(asked("")).isEqualTo("other null");
        assertThat(asked("--context prod")).isEqualTo("prod Bearer sesame");
        environment.remove("ROTAMQ_CONTEXT");
        output("context use test");
        assertThat(asked("")).isEqualTo("other null");
        assertThat(output("context list")).containsPattern("\\* +test +http://127");
        output("context use --none");
        assertThat(output("context list")).doesNotContain("*");
    }

    @Test
    void flagsAndVariablesWinButASavedTokenGoesElsewhereOnlyOnRequest() {
        output("context add prod --admin PROD --token-file -");

        assertThat(asked("--admin OTHER")).isEqualTo("other null");
        assertThat(asked("--admin PROD")).isEqualTo("prod Bearer sesame");
        assertThat(asked("--admin OTHER --context prod")).isEqualTo("other Bearer sesame");
        environment.put("ROTAMQ_ADMIN", address(other));
        assertThat(asked("")).isEqualTo("other null");
        assertThat(asked("--context prod")).isEqualTo("prod Bearer sesame");
        environment.remove("ROTAMQ_ADMIN");
        environment.put("ROTAMQ_TOKEN", "mine");
        assertThat(asked("")).isEqualTo("prod Bearer mine");
    }

    @Test
    void triesSeveralAddressesInTurn() {
        output("context add prod --admin 127.0.0.1:" + FreePort.take() + ",PROD,OTHER");

        assertThat(run("retained list --json").err()).isEmpty();
        assertThat(requests).containsExactly("prod null");
    }

    @Test
    void onlyTheUserCanReadWhatIsSavedAndRemovingLeavesNothing() throws IOException {
        output("context add prod --admin PROD --broker b --token-file - -u app -P secret");

        try (Stream<Path> files = Files.walk(home.resolve("rotamq"))) {
            assertThat(files)
                    .hasSize(6)
                    .allSatisfy(file ->
                            assertThat(
                                            PosixFilePermissions.toString(
                                                    Files.getPosixFilePermissions(file)))
                                    .endsWith("------"));
        }
        assertThat(output("context list")).doesNotContain("secret", "sesame");
        output("context remove prod");
        try (Stream<Path> files = Files.walk(home)) {
            assertThat(files).allMatch(Files::isDirectory);
        }
    }

    @Test
    void theRunnerTakesItsBrokerAndLoginFromTheContext() throws Exception {
        try (ServerSocket broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            output(
                    "context add prod -u app --password-file - --broker 127.0.0.1:"
                            + broker.getLocalPort());
            CompletableFuture<String> connect = new CompletableFuture<>();
            Thread.startVirtualThread(() -> refuseLogin(broker, connect));

            PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
            new Main(Broker::start, new StopAfter(connect))
                    .run(
                            new CommandContext(environment, nowhere, nowhere, _ -> null),
                            "work",
                            "$share/g/t",
                            "--",
                            "true");

            assertThat(connect.getNow("")).contains("app", "sesame");
        }
    }

    /** A runner that is stopped at once may never connect. */
    private record StopAfter(CompletableFuture<String> event) implements StopSignal {
        @Override
        public void arm() {}

        @Override
        public void await() {
            event.join();
        }

        @Override
        public void exit(int status) {
            throw new AssertionError("a command returns its status");
        }
    }

    private static void refuseLogin(ServerSocket broker, CompletableFuture<String> connect) {
        try (Socket client = broker.accept()) {
            byte[] packet = new byte[1024];
            int length = client.getInputStream().read(packet);
            connect.complete(new String(packet, 0, length, StandardCharsets.ISO_8859_1));
            client.getOutputStream().write(new byte[] {0x20, 3, 0, (byte) 0x86, 0});
        } catch (IOException e) {
            connect.completeExceptionally(e);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    context add ../x --admin PROD          | is not a context's name
                    context add x                          | needs --admin, --broker or both
                    context add x --admin ftp://h          | is not a URL
                    context add x -b h:99999               | 99999
                    context add x -b h --ca-file none.pem  | none.pem is not a readable file
                    context use x                          | there is no context x; saved: mqtt
                    context use                            | either the name of a context or --none
                    status --context x                     | there is no context x
                    work --context x t -- true             | there is no context x
                    status                                 | the context mqtt has no admin port
                    """)
    void namesWhatIsWrong(String command, String cause) {
        output("context add mqtt --broker h");

        Cli result = run(command);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains(cause);
    }

    @Test
    void readsAFileThatWasEditedOnWindowsAndNamesABrokenOne() throws IOException {
        output("context add prod --admin PROD");
        Path file = home.resolve("rotamq/contexts/prod.json");
        Files.writeString(file, "\uFEFF{\r\n\"admin\": \" " + address(other) + " \"\r\n}\r\n");
        assertThat(asked("")).isEqualTo("other null");

        Files.writeString(file, "{\"admin\": ");
        assertThat(run("status").err()).contains(file + " is not JSON");
        output("context remove prod");
    }
}
