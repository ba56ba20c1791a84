package io.rotamq.bridges;

import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.settings.Configuration;
import io.rotamq.core.port.DropReason;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.process.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A broker in this process with storage, a configuration file and a port that survive restarts. */
public final class Site implements AutoCloseable {
    public final int port;

    private final Path directory;
    private final String[] settings;
    private ApiBroker api;
    private boolean running = true;

    public Site(Path directory, String yaml, String... settings) throws Exception {
        this(FreePort.take(), directory, yaml, settings);
    }

    public Site(int port, Path directory, String yaml, String... settings) throws Exception {
        this.port = port;
        this.directory = Files.createDirectories(directory);
        this.settings =
                Stream.concat(
                                Stream.of(
                                        "storage.enabled=true",
                                        "node.data=" + directory.resolve("data"),
                                        "mqtt.port=" + port,
                                        "sys.interval=0s"),
                                Stream.of(settings))
                        .toArray(String[]::new);
        this.api = new ApiBroker(configuration(yaml));
    }

    /** A file with one bridge, named {@code far}, to this port. */
    public static String bridge(int port, String topics, String... options) {
        return bridge("mqtt://127.0.0.1:" + port, topics, options);
    }

    public static String bridge(String addresses, String topics, String... options) {
        return """
        bridges:
          - name: far
            addresses: %s
            reconnect: {min-delay: 20ms, max-delay: 100ms}
            topics: [%s]
            %s
        """
                .formatted(addresses, topics, String.join("\n    ", options));
    }

    private Configuration configuration(String yaml) throws Exception {
        return ApiBroker.configuration(
                Files.writeString(directory.resolve("rotamq.yaml"), yaml), settings);
    }

    void reload(String yaml) throws Exception {
        api.broker.reload(configuration(yaml));
    }

    void restart() throws Exception {
        restart(Files.readString(directory.resolve("rotamq.yaml")));
    }

    void restart(String yaml) throws Exception {
        close();
        api = new ApiBroker(configuration(yaml));
        running = true;
    }

    public ApiBroker api() {
        return api;
    }

    RawClient client() {
        return api.client(ConnectPacket.v5(Fresh.id()));
    }

    /** With Retain As Published. */
    RawClient subscriber(String filter) {
        RawClient client = client();
        client.subscribe(filter, SubscribePacket.RETAIN_AS_PUBLISHED | 1);
        return client;
    }

    JsonNode status() {
        return api.get("/bridges/far");
    }

    void await(String pointer, Object expected) {
        api.awaitValue("/bridges/far", pointer, expected);
    }

    void awaitText(String pointer, String part) {
        eventually(() -> assertThat(status().at(pointer).asString("")).contains(part));
    }

    public Site connected() {
        await("/state", "connected");
        return this;
    }

    void awaitDropped(DropReason reason, long count) {
        eventually(() -> assertThat(dropped(reason)).as(reason.label()).isEqualTo(count));
    }

    long dropped(DropReason reason) {
        return api.broker.node().dropped(reason);
    }

    Cli command(String... arguments) {
        return Cli.run(
                Stream.of(
                                Stream.of("bridges"),
                                Stream.of(arguments),
                                Stream.of("--admin", api.url()))
                        .flatMap(each -> each)
                        .toArray(String[]::new));
    }

    @Override
    public void close() {
        if (running) {
            running = false;
            api.close();
        }
    }
}
