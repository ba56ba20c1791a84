package io.rotamq.bench.process;

import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import io.rotamq.tools.client.BrokerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts NATS JetStream on loopback, clustered if there is more than one server. */
public final class Nats {
    private static final String SYNC = "jetstream { sync_interval: always }";

    private final Workspace workspace;
    private final String program;
    private final boolean synced;

    Nats(Workspace workspace, String program, boolean synced) {
        this.workspace = workspace;
        this.program = program;
        this.synced = synced;
    }

    /** With its defaults, and then with a sync of each write if this version has that option. */
    public List<Nats> variants() throws IOException {
        Child check =
                workspace.spawn(
                        "commands", Commands.of(program, "-t", "--config", file(List.of(SYNC))));
        return check.awaitStatus(Wait.LIMIT) == 0
                ? List.of(this, new Nats(workspace, program, true))
                : List.of(this);
    }

    /** For clients of its own protocol. */
    public Rival start(int servers) throws IOException {
        return start(servers, List.of());
    }

    /** For MQTT clients, with a server for each of these ports. */
    public Rival startMqtt(List<Integer> ports) throws IOException {
        return start(ports.size(), ports);
    }

    private Rival start(int servers, List<Integer> mqttPorts) throws IOException {
        List<String> routes =
                Stream.generate(() -> "nats://127.0.0.1:" + FreePort.take())
                        .limit(servers)
                        .toList();
        List<Child> processes = new ArrayList<>();
        for (int server = 0; server < servers; server++) {
            processes.add(spawn(server, routes, mqttPorts));
        }
        Child first = processes.getFirst();
        String version = first.awaitOutput("Version: +(\\S+)\n").group(1);
        String address = first.awaitOutput("client connections on (\\S+)\n").group(1);
        first.awaitOutput(
                servers == 1 ? "Server is ready" : "(new|new JetStream cluster) metadata leader");
        BrokerAddress clients =
                mqttPorts.isEmpty()
                        ? BrokerAddress.parse(address, 0)
                        : new BrokerAddress("127.0.0.1", mqttPorts.getFirst());
        return new Rival(
                "NATS JetStream " + version + (synced ? Rivals.SYNCED : ""),
                clients,
                processes,
                false);
    }

    private Child spawn(int server, List<String> routes, List<Integer> mqttPorts)
            throws IOException {
        List<String> settings = new ArrayList<>(List.of(synced ? SYNC : "jetstream {}"));
        if (!mqttPorts.isEmpty()) {
            settings.add("mqtt { listen: \"127.0.0.1:" + mqttPorts.get(server) + "\" }");
        }
        String name = "nats" + server;
        return workspace.spawn(
                name,
                Commands.of(
                        program,
                        Commands.words("--addr 127.0.0.1 --port -1 --name " + name),
                        Commands.of("--store_dir", newDirectory(), "--config", file(settings)),
                        routes.size() == 1
                                ? List.of()
                                : Commands.words(
                                        "--cluster_name bench --cluster %s --routes %s"
                                                .formatted(
                                                        routes.get(server),
                                                        String.join(",", routes)))));
    }

    private Path file(List<String> settings) throws IOException {
        return Files.write(newDirectory().resolve("nats.conf"), settings);
    }

    private Path newDirectory() throws IOException {
        return Files.createTempDirectory(workspace.directory(), "rival-");
    }
}
