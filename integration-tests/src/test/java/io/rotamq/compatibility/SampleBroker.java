package io.rotamq.compatibility;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A standalone broker or a node that a sample writes to and reads from.
 *
 * @param adminFlags how commands reach its admin port
 */
record SampleBroker(CliProcess process, List<String> adminFlags) {
    static final String ARCHIVE = "backup.zip";

    static SampleBroker open(CliProcess process) throws IOException {
        return new SampleBroker(process, List.of("--admin=" + process.adminUrl()));
    }

    static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(200));
    }

    /** Runs a command that must succeed; its words are separated by spaces. */
    JsonNode json(String command) {
        return new JsonMapper().readTree(output(command + " --json"));
    }

    String output(String command) {
        Stream<String> words = Stream.of(command.split(" "));
        return Cli.output(Stream.concat(words, adminFlags.stream()).toArray(String[]::new));
    }

    int backlog(String group) {
        return json("groups jobs " + group).requiredAt("/counts/backlog").asInt();
    }

    void downloadBackup(Path directory) {
        Cli.output(
                Commands.of("backup", "--download", directory.resolve(ARCHIVE), adminFlags)
                        .toArray(String[]::new));
    }

    JsonNode deadLetters(String group) {
        return json("groups dead-letters " + group).required("items");
    }

    /** Joins the group whose topics begin with its name. */
    RawClient worker(String group) throws IOException {
        return subscriber(group + "-worker", "$share/" + group + "/" + group + "/#");
    }

    RawClient client(String clientId) throws IOException {
        return process.client(SampleState.login(ConnectPacket.v5(clientId)));
    }

    RawClient subscriber(String clientId, String filter) throws IOException {
        RawClient client = client(clientId);
        client.subscribe(filter, 1);
        return client;
    }
}
