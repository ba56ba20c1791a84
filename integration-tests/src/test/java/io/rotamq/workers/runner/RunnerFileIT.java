package io.rotamq.workers.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.Commands;
import io.rotamq.worker.testkit.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code rotamq work --config}. */
@Timeout(120)
class RunnerFileIT {
    @TempDir private static Path store;
    @AutoClose private static TestBroker broker;
    @TempDir private Path directory;

    private final Pool pool = new Pool(broker, Pool.Kind.PLAIN);

    @BeforeAll
    static void start() {
        broker = TestBroker.durable(store, "admin.enabled=true", "admin.port=0");
    }

    private Cli work(String yaml, Object... more) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("work.yaml"),
                        yaml.replace("POOL", pool.name).replace("PORT", "" + broker.port()));
        return Cli.runToItsEnd(
                Commands.of("work", "--config", file, List.of(more)).toArray(String[]::new));
    }

    private void drain(String yaml, Object... more) throws IOException {
        pool.create().publish(List.of("job"));
        Cli result = work(yaml, more);
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.err()).contains("1 done");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "group: POOL\nbroker: 127.0.0.1:PORT\nuntil-empty: true\n",
                "\uFEFF---\r\nGroup: “POOL”\r\nbroker:\r\n- 127.0.0.1:PORT\r\nuntil_empty: Yes\r\n",
                "{filter: '$share/POOL/POOL/#', broker: [127.0.0.1:PORT], untilEmpty: 1, tls: no,\n"
            })
    void runsAProgramBesideTheFileWithItsArguments(String start) throws IOException {
        Path script = directory.resolve("note.sh");
        Files.writeString(script, "#!/bin/sh\nprintf '%s|' \"$(cat)\" \"$@\" >\"$0.out\"\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();

        drain(
                start
                        + "command: [./note.sh, --tls, 'a, b', '', 007]"
                        + (start.startsWith("{") ? "}" : ""));

        assertThat(directory.resolve("note.sh.out")).hasContent("job|--tls|a, b||007|");
    }

    @Test
    void argumentsOverrideTheFile() throws IOException {
        drain(
                "group: other\nbroker: ['127.0.0.1:0']\nconcurrency: 0\ncommand: false",
                pool.filter,
                "-b127.0.0.1:" + broker.port(),
                "-c2",
                "--until-empty",
                "--",
                "true");
    }

    @Test
    void eachItemOfAListIsOneValueOfARepeatableOption() throws IOException {
        try (var endpoint =
                new ScriptedEndpoint(
                        (request, _) -> request.header("X-A").equals("1, 2") ? 200 : 400)) {
            drain(
                    "group: POOL\nuntil-empty: true\nheader: ['X-A: 1, 2', 'X-B: 3']",
                    "-b127.0.0.1:" + broker.port(),
                    endpoint.option());
        }
    }

    @Test
    void writesToADatabaseBesideTheFile() throws Exception {
        String url = "jdbc:sqlite:" + directory.resolve("jobs.db");
        Fixtures.execute(url, "CREATE TABLE job (payload text)");

        drain(
                """
                group: POOL
                broker: 127.0.0.1:PORT
                until-empty: true
                database: jobs.db
                at-least-once: true
                sql: |
                  -- Every job
                  INSERT INTO job VALUES (:payload || '!')
                """);

        assertThat(Fixtures.column(url, "SELECT * FROM job")).containsExactly("job!");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    concurency: 8           | work.yaml:3: concurency: unknown setting; did you mean concurrency?
                    concurrency: many       | work.yaml:3: concurrency:
                    tls: perhaps            | work.yaml:3: tls:
                    order: random           | is not one of key, topic, none
                    group: again            | work.yaml:3: group: set twice
                    http: [a, b]            | work.yaml:3: http: is a list
                    command: ./send.sh fast | a list such as [./send.sh, --fast]
                    config: other.yaml      | work.yaml:3: config: unknown setting
                    password:               | work.yaml:3: password: has no value
                    timeout: [              | not valid YAML
                    """)
    void aMistakeIsNamedWithItsLine(String line, String message) throws IOException {
        Cli result = work("group: POOL\nbroker: 127.0.0.1:PORT\n" + line);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains(message);
    }
}
