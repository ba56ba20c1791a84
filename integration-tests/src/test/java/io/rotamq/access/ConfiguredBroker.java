package io.rotamq.access;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.settings.Configuration;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.listener.admission.Admission;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A broker in this process, from a configuration file that a test can change. */
final class ConfiguredBroker implements AutoCloseable {
    private final Path directory;
    private final List<RawClient> clients = new ArrayList<>();
    private String yaml;
    private Broker broker;

    /**
     * @param overrides replace the settings that suit most tests, until a reload or restart
     */
    ConfiguredBroker(Path directory, String yaml, String... overrides) throws Exception {
        this.directory = directory;
        this.yaml = yaml;
        broker = Broker.start(configuration(directory, yaml, overrides));
    }

    static Configuration configuration(Path directory, String yaml, String... overrides)
            throws Exception {
        Path file = Files.writeString(directory.resolve("rotamq.yaml"), yaml);
        Stream<String> usual =
                Stream.of(
                        "mqtt.port=0",
                        "tls.port=0",
                        "admin.port=0",
                        "websocket.port=0",
                        "websocket.enabled=" + yaml.contains("websocket.enabled: true"),
                        "node.shards=2",
                        "storage.sync=os",
                        "storage.reserve=0",
                        TestBroker.PATIENT,
                        "node.data=" + directory.resolve("data"));
        List<Assignment> local =
                Stream.concat(usual, Stream.of(overrides)).map(Assignment::set).toList();
        return ConfigurationReader.read(file, Map.of(), local).configuration();
    }

    void reload(String next) throws Exception {
        broker.reload(configuration(directory, next));
        yaml = next;
    }

    /** The broker stops while its clients are connected, which costs seconds if there are any. */
    void restart() throws Exception {
        broker.stop();
        clients.forEach(RawClient::close);
        broker = Broker.start(configuration(directory, yaml));
    }

    int port(String name) {
        return broker.endpoints().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow()
                .port();
    }

    Admission admission() {
        return broker.admission();
    }

    RawClient track(RawClient client) {
        clients.add(client);
        return client;
    }

    RawClient open() {
        return track(RawClient.connect(port("mqtt")));
    }

    RawClient client(ConnectPacket connect) {
        RawClient client = open();
        client.connect(connect);
        return client;
    }

    /** The reason code of the CONNACK. */
    int login(ConnectPacket connect) {
        return open().tryConnect(connect).code();
    }

    Cli run(String line) {
        return Cli.run((line + " --admin http://127.0.0.1:" + port("admin")).split(" "));
    }

    double metric(String name) throws IOException {
        URI url = URI.create("http://127.0.0.1:" + port("admin") + "/metrics");
        try (InputStream in = url.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                    .findFirst()
                    .orElseThrow();
        }
    }

    JsonNode json(String line) {
        return JsonMapper.shared().readTree(run(line + " --json").out());
    }

    @Override
    public void close() {
        clients.forEach(RawClient::close); // first, or the broker would wait for them
        broker.stop();
    }
}
