package io.rotamq.workers.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The examples tell the broker why a job failed, whatever the error's text holds. */
class ExampleErrorIT {
    /** Too long for an MQTT string, and with characters that this broker is set to refuse. */
    private static final String ERROR = "no such\n\0\uffffmeter: " + "\ud83d\ude00".repeat(20_000);

    private static final String SENT = "no such   meter: \ud83d\ude00";

    @TempDir private Path directory;

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE"})
    void theDeadLetterHasTheError(ShippedWorker example) throws IOException {
        try (TrialBrokers brokers =
                TrialBrokers.standalone(directory, "mqtt.control-characters=refuse")) {
            String filter = brokers.declare("jobs", "--max-attempts=1", "--dead-letter-topic=dead");
            RawClient client = brokers.broker().v5();
            client.subscribe("dead", 1);
            client.publish("jobs/a", ERROR, 1);
            ProcessBuilder command =
                    example.command(
                            new WorkerProgram.Assignment(
                                    brokers.ports(0), filter, URI.create("job"), directory));
            Path script = Path.of(command.command().get(command.command().size() - 3));
            String job =
                    example == ShippedWorker.PYTHON
                            ? "raise ValueError(job.payload.decode())"
                            : "throw new Error(job.payload.toString());";
            Files.writeString(
                    script, Files.readString(script).replaceFirst("\\S.*\\('job', .*", job));
            Child worker = new Child(command, directory.resolve("log"));
            try {
                worker.await("its attempt", () -> brokers.lag("jobs") == 0);
                assertThat(client.receive().properties().users())
                        .anyMatch(each ->
                                each.name().equals("dead-letter-detail")
                                        && each.value().contains("Error: " + SENT));
            } finally {
                worker.kill();
            }
        }
    }

    /** Runs the code of the flow's node, as Node-RED would. */
    @Test
    void theNodeRedFlowSendsItWithItsRetry() throws IOException {
        JsonMapper json = JsonMapper.shared();
        String code =
                json.readTree(Path.of("../examples/node-red/flow.json"))
                        .valueStream()
                        .filter(node -> node.path("id").asString().equals("retry"))
                        .findFirst()
                        .orElseThrow()
                        .required("func")
                        .asString();
        Path script =
                Files.writeString(
                        directory.resolve("retry.js"),
                        "const run = (msg, node) => {%s};\nconsole.log(JSON.stringify(run({ settle: 's', error: { message: %s } }, { warn() {} })));"
                                .formatted(code, json.writeValueAsString(ERROR)));
        JsonNode settlement =
                json.readTree(
                                new Child(
                                                Commands.builder(
                                                        List.of("node", script.toString())),
                                                directory.resolve("out"))
                                        .awaitExit())
                        .required(1);
        String error = settlement.requiredAt("/userProperties/rotamq-error").asString();
        assertThat(settlement.required("payload").asString()).isEqualTo("retry");
        assertThat(error).startsWith(SENT);
        assertThat(error.getBytes(UTF_8)).hasSizeBetween(1_000, 1_024);
    }
}
