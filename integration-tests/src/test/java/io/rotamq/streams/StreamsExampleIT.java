package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's example line by line, on free ports, with a broker process and Mosquitto's
 * clients.
 */
@Timeout(180)
class StreamsExampleIT {
    private final List<Process> clients = new ArrayList<>();
    private final List<BrokerProcess> brokers = new ArrayList<>();

    @TempDir Path directory;

    @AfterEach
    void stop() {
        clients.forEach(Process::destroyForcibly);
        brokers.forEach(BrokerProcess::close);
    }

    @Test
    void deliversInOrderAfterAKillAndReplays() throws Exception {
        assertThat(shell("command -v mosquitto_sub >/dev/null").waitFor())
                .as("needs mosquitto_sub")
                .isZero();
        for (String line : StreamOperator.example("sh").lines().toList()) {
            run(line);
        }

        List<String> printed = awaitLines(18);
        for (String topic : List.of("orders/a ", "orders/b ", "orders/c ")) {
            assertThat(printed)
                    .filteredOn(line -> line.startsWith(topic))
                    .extracting(line -> line.substring(topic.length()))
                    .containsExactly("1", "2", "3", "1", "2", "3");
        }
    }

    private void run(String line) throws IOException, InterruptedException {
        if (line.startsWith("rotamq start")) {
            brokers.add(BrokerProcess.start(directory.resolve("demo"), BrokerProcess.ADMINISTERED));
            return;
        }
        BrokerProcess broker = brokers.getLast();
        StreamOperator operator = StreamOperator.of(broker.admin());
        String local = line.replaceAll("mosquitto_[ps]ub", "$0 -h 127.0.0.1 -p " + broker.port());
        if (line.startsWith("rotamq ")) {
            String arguments = line.substring("rotamq ".length()) + " --admin " + operator.url();
            StreamOperator.Answer answer =
                    StreamOperator.rotamq(arguments.replace("'", "").split(" "));
            assertThat(answer.status()).as(answer.text()).isZero();
        } else if (line.startsWith("kill -9")) {
            broker.kill();
        } else if (line.endsWith("&")) {
            int before = workers(operator);
            shell("exec " + local.replace("&", ""));
            await().atMost(RawClient.PATIENCE).until(() -> workers(operator) > before);
            awaitLines(9);
        } else {
            assertThat(shell(local).waitFor()).isZero();
        }
    }

    private static int workers(StreamOperator operator) {
        return operator.attempt("show orders --json")
                .json()
                .at("/subscriptions/0/consumers")
                .size();
    }

    private List<String> awaitLines(int count) {
        return await().atMost(RawClient.PATIENCE)
                .until(
                        () -> Files.readAllLines(directory.resolve("out")),
                        lines -> lines.size() >= count);
    }

    private Process shell(String command) throws IOException {
        clients.add(
                new ProcessBuilder("bash", "-c", command)
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(directory.resolve("out").toFile()))
                        .start());
        return clients.getLast();
    }
}
