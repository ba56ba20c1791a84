package io.rotamq.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Main;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Workspace;
import io.rotamq.workers.runner.RunningWork;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What needs no Kafka broker: wrong options, and the cost of Kafka's client to others. */
class KafkaSetUpIT {
    private static final String PACKAGES =
            "(org.apache.kafka|com.github.luben|net.jpountz|org.xerial.snappy)\\.";

    @TempDir private Path directory;

    private final String nobody = "127.0.0.1:" + FreePort.take();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --kafka localhost                                | --kafka needs --kafka-topic
                    --kafka-topic t -- true                          | need --kafka
                    --kafka localhost --kafka-topic a/b              | --kafka-topic must be
                    --kafka SSL://localhost --kafka-topic t          | not a URL
                    --kafka localhost, --kafka-topic t               | is not HOST:PORT
                    --kafka localhost --kafka-topic t -- true        | only one of
                    --kafka localhost --kafka-topic t --order none   | leave --order out
                    --kafka localhost --kafka-topic t --kafka-config /none | there is no such file
                    """)
    void aWrongOptionExitsWith2(String arguments, String message) {
        assertThat(refusal(Commands.words(arguments))).contains(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    acks = 1                 | acks must be all
                    \uFEFFacks=0             | acks must be all
                    enable.idempotence=False | enable.idempotence must be true
                    transactional.id=a       | no transactions
                    compression.type=rar     | compression.type
                    max.in.flight.requests.per.connection=6 | max.in.flight
                    a=\\u12                  | cannot read
                    security.protocol=SSL~ssl.truststore.location=/none | /none
                    security.protocol=SASL_SSL~sasl.jaas.config=M required password=hush s3cret; | must have the form
                    """)
    void aFileThatBreaksTheGuaranteeOrTheClientExitsWith2(String lines, String message)
            throws IOException {
        Path file = Files.writeString(directory.resolve("producer"), lines.replace("~", "\r\n"));

        assertThat(
                        refusal(
                                Commands.of(
                                        "--kafka",
                                        nobody,
                                        "--kafka-topic=t",
                                        "--kafka-config",
                                        file)))
                .contains(message)
                .doesNotContain("s3cret", "Exception");
    }

    @Test
    void theBrokerLoadsNeitherKafkasClientNorItsCodecs() throws IOException {
        Path loaded = directory.resolve("classes");
        try (Workspace workspace = new Workspace(directory)) {
            Child broker =
                    workspace.spawn(
                            "broker",
                            BrokerLauncher.forTests(Main.class)
                                    .withJavaOptions(List.of("-Xlog:class+load:file=" + loaded))
                                    .command(
                                            "start",
                                            "--set=mqtt.host=127.0.0.1",
                                            "--set=mqtt.port=0",
                                            "--set=admin.port=0"));
            int admin = BrokerLauncher.awaitListeners(broker).get("admin").getPort();
            URI.create("http://127.0.0.1:" + admin + "/metrics").toURL().openStream().close();
            broker.stop();
        }
        assertThat(loaded)
                .content()
                .contains("io.rotamq.server.Broker ")
                .doesNotContainPattern(PACKAGES);
    }

    private String refusal(List<String> arguments) {
        try (var work =
                new RunningWork(Commands.of("--group=pool", "--broker", nobody, arguments))) {
            assertThat(work.exitStatus()).isEqualTo(2);
            return work.log();
        }
    }
}
