package io.rotamq.commandline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.commands.connection.ConfiguredPorts;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.settings.Configuration;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.Cli;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.testkit.process.FreePort;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An admin command and a broker that is not there yet, or elsewhere. */
class ReachingABrokerIT {
    @TempDir private Path directory;

    @Test
    void aCommandWaitsForABrokerThatIsStartingAndSaysSo() throws Exception {
        int port = FreePort.take();
        Configuration configuration =
                ConfigurationReader.read(
                                null,
                                Map.of(),
                                Stream.of(
                                                "node.data=" + directory,
                                                "storage.reserve=0",
                                                "mqtt.port=0",
                                                "websocket.enabled=false",
                                                "admin.port=" + port)
                                        .map(Assignment::set)
                                        .toList())
                        .configuration();
        CompletableFuture<Boolean> opening = new CompletableFuture<>();
        CompletableFuture<Boolean> mayOpen = new CompletableFuture<>();
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandContext context =
                new CommandContext(Map.of(), new PrintWriter(out), new PrintWriter(err), _ -> null);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            Future<Broker> broker =
                    threads.submit(() ->
                            Broker.start(
                                    configuration,
                                    settings -> {
                                        opening.complete(true);
                                        mayOpen.join();
                                        return RocksDbStore.open(settings);
                                    }));
            try {
                opening.get();
                Future<Integer> status =
                        threads.submit(() -> Cli.run(context, "status", "--admin", ":" + port));
                await().until(() -> err.toString().contains("the broker is starting"));
                mayOpen.complete(true);

                assertThat(status.get()).as(err.toString()).isZero();
                broker.get(); // the routes are served a moment before the node is ready
                assertThat(Cli.output("status", "--admin", ":" + port))
                        .startsWith("Nothing needs attention.\n");
            } finally {
                mayOpen.complete(true);
                broker.get().stop();
            }
        }
        assertThat(err.toString())
                .isEqualTo(
                        "rotamq: waiting for http://127.0.0.1:%d: the broker is starting\n", port);
        assertThat(out.toString())
                .containsPattern("UPTIME +CONNECTIONS")
                .doesNotContain("SECONDS", "BYTES");
    }

    @Test
    void aClustersFolderMeansItsPeersOnAWorkstationAndOnlyThisNodeOnAPeer() throws Exception {
        assertThat(ports("away", "n1=203.0.113.1,n2=203.0.113.2,n3=203.0.113.3"))
                .containsExactly(
                        "https://127.0.0.1:8080",
                        "https://203.0.113.1:8080",
                        "https://203.0.113.2:8080",
                        "https://203.0.113.3:8080");
        assertThat(ports("here", "n1=203.0.113.1,n2=127.0.0.1,n3=203.0.113.3"))
                .containsExactly("https://127.0.0.1:8080");
    }

    /** Connects to none of them. */
    private Stream<String> ports(String name, String peers) throws Exception {
        Path folder = directory.resolve(name);
        Cli.output("cluster", "init", "--peers", peers, "--output", folder.toString());
        return ConfiguredPorts.read(folder.resolve("rotamq.yaml"), Map.of()).addresses().stream()
                .map(URI::toString);
    }
}
