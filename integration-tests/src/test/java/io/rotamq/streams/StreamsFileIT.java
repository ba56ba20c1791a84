package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Streams in the configuration file, starting from the manual's example. */
@Timeout(120)
class StreamsFileIT {
    private static final String GROUP = "$share/billing/orders/#";

    @TempDir Path directory;
    private @Nullable Broker broker;

    @AfterEach
    void stop() {
        if (broker != null) {
            broker.stop();
            broker = null;
        }
    }

    private StreamOperator restart(String yaml) throws Exception {
        stop();
        List<Assignment> settings =
                List.of(
                                "mqtt.port=0",
                                "admin.port=0",
                                "websocket.enabled=false",
                                "storage.reserve=0",
                                "node.data=" + directory.resolve("data"))
                        .stream()
                        .map(Assignment::set)
                        .toList();
        broker =
                Broker.start(
                        ConfigurationReader.read(file(yaml), Map.of(), settings).configuration());
        return new StreamOperator("http://127.0.0.1:" + port("admin"));
    }

    private Path file(String yaml) throws IOException {
        return Files.writeString(directory.resolve("rotamq.yaml"), yaml);
    }

    private int port(String name) {
        return Objects.requireNonNull(broker).endpoints().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow()
                .port();
    }

    private RawClient client(String id) {
        RawClient client = RawClient.connect(port("mqtt"));
        client.connect(ConnectPacket.v5(id));
        return client;
    }

    @Test
    void theFileIsAppliedAtEachStartAndDeletesNothing() throws Exception {
        String yaml = StreamOperator.example("yaml");
        StreamOperator operator = restart(yaml);
        try (RawClient client = client("p")) {
            client.publish("orders/a", "kept", 1);
        }
        operator.streams("subscribe orders audit");
        operator.groups("pause billing");
        assertThat(operator.attempt("delete orders").text())
                .contains("declared in the configuration file");

        assertThat(restart(yaml.replace("7d", "9d")).streams("show orders"))
                .contains("max-age 9d", "key_shared, paused, backlog 1", "$share/audit/");
        assertThat(restart("").streams("read orders")).contains("orders/a kept");
    }

    @Test
    void anEditThatContradictsAStreamIsWarnedOfBeforehandAndDoesNotStopTheStart() throws Exception {
        String yaml = StreamOperator.example("yaml");
        restart(yaml);
        try (RawClient client = client("p")) {
            client.publish("orders/a", "kept", 1);
        }
        String edited = yaml.replace("partitions: 4", "partitions: 5").replace("7d", "9d");
        String warning =
                "Stream orders keeps partitions: 4, although the configuration file has partitions:"
                        + " 5";
        String file = file(edited).toString();

        assertThat(doctor("--config", file)).containsOnlyOnce(warning);
        stop();
        assertThat(
                        Cli.run(
                                        "doctor",
                                        file,
                                        "--data",
                                        directory.resolve("data").toString(),
                                        "--set",
                                        "mqtt.port=0",
                                        "--set",
                                        "admin.port=0",
                                        "--set",
                                        "websocket.port=0")
                                .out())
                .contains(warning);
        assertThat(restart(edited).streams("show orders")).contains("max-age 9d", "backlog 1");
        assertThat(doctor()).containsOnlyOnce(warning);
        assertThat(doctor("--config", file)).containsOnlyOnce(warning);

        StreamOperator renamed = restart(yaml.replace("name: orders", "name: sales"));
        assertThat(doctor())
                .contains(
                        "Stream sales of the configuration file is not created",
                        "reads stream orders already");
        assertThat(renamed.streams("read orders")).contains("orders/a kept");
    }

    private String doctor(String... options) {
        Stream<String> command =
                Stream.of("doctor", "--admin", "http://127.0.0.1:" + port("admin"));
        return Cli.run(Stream.concat(command, Stream.of(options)).toArray(String[]::new)).out();
    }

    @Test
    void anOrderlyStopKeepsAcknowledgementsAndCountsNoAttempt() throws Exception {
        String yaml = StreamOperator.example("yaml").replace("max-attempts: 5", "max-attempts: 1");
        restart(yaml);
        try (RawClient client = client("c")) {
            client.publish("orders/a", "done", 1);
            client.publish("orders/a", "open", 1);
            client.subscribe(GROUP, 1);
            client.receive();
            client.delivery();
            restart(yaml);
        }

        try (RawClient client = client("c")) {
            client.subscribe(GROUP, 1);
            assertThat(client.receive().text()).isEqualTo("open");
        }
    }

    @Test
    void theAclAndTheStreamDecideWhoMayConsumeAndDeclare() throws Exception {
        StreamOperator operator =
                restart(
                        StreamOperator.example("yaml")
                                + "security.acl: [{topic: orders/%c}, {topic: $share/own/#}]");
        try (RawClient client = client("c")) {
            assertThat(client.trySubscribe(SubscribePacket.id(1).filter(GROUP, 1)).code())
                    .isEqualTo(0x87);
            assertThat(
                            client.trySubscribe(
                                            SubscribePacket.id(2)
                                                    .filter("$share/own/orders/c", 1)
                                                    .user("subscription-type", "shared")
                                                    .user("start", "earliest"))
                                    .code())
                    .isEqualTo(0x83);
            client.publish("orders/other", "denied", 0);
            client.publish("orders/c", "allowed", 1);
        }

        assertThat(operator.streams("read orders")).contains("allowed").hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    type: key_shared | type: keyed | rotamq.yaml:10
                    dead/orders | orders/dead | dead-letter loop
                    name: orders | client-subscriptions: true | name is required
                    """)
    void configCheckNamesAMistake(String right, String wrong, String cause) throws IOException {
        assertRefused(StreamOperator.example("yaml").replace(right, wrong), cause);
    }

    @Test
    void streamsNeedAStore() throws Exception {
        assertRefused(StreamOperator.example("yaml") + "storage.enabled: false", "storage.enabled");
        assertThat(restart("storage.enabled: false").attempt("create a --topic a").text())
                .contains("storage.enabled");
    }

    private void assertRefused(String yaml, String cause) throws IOException {
        StreamOperator.Answer answer =
                StreamOperator.rotamq("config", "check", file(yaml).toString());
        assertThat(answer.text()).contains(cause);
        assertThat(answer.status()).isEqualTo(ExitStatus.USAGE);
    }
}
