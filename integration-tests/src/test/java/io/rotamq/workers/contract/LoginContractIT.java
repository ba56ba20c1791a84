package io.rotamq.workers.contract;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.rotamq.access.TestCa;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.security.UsersFile;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.process.Commands;
import io.rotamq.worker.testkit.Mosquitto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** How the workers get in, and what they say if they do not. */
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(FewAtOnce.class)
@ParameterizedClass
@EnumSource(names = {"RUNNER", "PYTHON", "NODE"})
class LoginContractIT {
    private static final String USER = "username=ann password=sesame";

    @TempDir private static Path directory;
    @AutoClose private static BrokerProcess broker;

    private final WorkerKind kind;

    LoginContractIT(WorkerKind kind) {
        this.kind = kind;
    }

    @BeforeAll
    static void start() throws Exception {
        new TestCa(directory).issue("client", "/CN=ann");
        UsersFile.set(directory.resolve("users"), "ann", "sesame".getBytes(UTF_8), 1);
        Files.writeString(directory.resolve("password"), "sesame\r\nsecond line\n");
        Files.writeString(directory.resolve("marked"), "\ufeffsesame\rsecond line");
        Files.writeString(directory.resolve("empty"), "\nsesame\n");
        Files.writeString(directory.resolve("latin"), "s\u00e9same", ISO_8859_1);
        broker =
                BrokerProcess.start(
                        directory.resolve("data"),
                        BrokerProcess.ADMINISTERED,
                        "storage.sync=os",
                        "tls.enabled=true",
                        "tls.port=0",
                        "tls.certificate=" + directory.resolve("server.pem"),
                        "tls.private-key=" + directory.resolve("server.key"),
                        "tls.client-ca=" + directory.resolve("ca.pem"),
                        "tls.client-certificate=required",
                        "security.allow-anonymous=false",
                        "security.users-file=" + directory.resolve("users"));
    }

    /** Files are named from the worker's directory, which lies in the test's. */
    private ContractWorker start(String group, String options) throws IOException {
        String line =
                options.replace("PLAIN", "127.0.0.1:" + broker.port())
                        .replace("ADMIN", "127.0.0.1:" + broker.port("admin"))
                        .replace("SECURE", "127.0.0.1:" + broker.port("tls"));
        return new ContractWorker(kind, directory, group, List.of(line.split(" ")));
    }

    private static ContractGroup group() {
        return new ContractGroup(broker.admin(), directory, List.of(broker.port()));
    }

    @ParameterizedTest
    @CsvSource({
        "broker=mqtt://PLAIN username=ann password-file=../password",
        "broker=TCP://PLAIN/ username=ann password-file=../marked",
        "broker=SECURE ca-file=../ca.pem cert=../client.pem key=../client.key " + USER
    })
    void worksWithALoginAndWithTls(String options) throws IOException {
        ContractGroup group = group();
        // Several TLS records for one job, and several jobs in one record.
        group.publish("a", "done-" + "x".repeat(100_000));
        for (int i = 0; i < 8; i++) {
            group.publish("k" + i, "done");
        }
        try (ContractWorker worker =
                start(group.name, options + " concurrency=8 until-empty=true")) {
            worker.assertExits(0, "the group has no unfinished job");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "broker=MQTTS://SECURE | TLS failed",
                "broker=SECURE,ssl://SECURE | TLS failed",
                "broker=PLAIN username=ann password-file=../empty | is empty, or its first line is",
                "broker=PLAIN username=ann password-file=../latin | UTF-8",
                "broker=PLAIN key-password-file=../password | needs"
            })
    void allReadAddressesAndPasswordFilesAlike(String options, String cause) throws IOException {
        // Only the runner tells a bad option from a refusal by its exit status.
        int status = kind == WorkerKind.RUNNER && !cause.startsWith("TLS") ? 2 : 1;
        try (ContractWorker worker = start("nobody", options)) {
            worker.assertExits(status, cause);
        }
    }

    private void assumePackage() {
        assumeFalse(kind == WorkerKind.RUNNER, "the runner has tests of its own");
    }

    @Test
    void takesItsConnectionFromASavedContext() throws IOException {
        assumePackage();
        ContractGroup group = group();
        Cli saved =
                Cli.run(
                        Map.of("XDG_CONFIG_HOME", directory.toString()),
                        Commands.of(
                                        "context",
                                        "add",
                                        group.name,
                                        "--admin",
                                        broker.admin().url(),
                                        "--broker",
                                        "127.0.0.1:" + broker.port(),
                                        "--username",
                                        "ann",
                                        "--password-file",
                                        directory.resolve("password"))
                                .toArray(String[]::new));
        assertThat(saved.status()).as(saved.err()).isZero();
        try (ContractWorker worker = start(group.name, "until-empty=true context=" + group.name)) {
            worker.assertExits(0, "working on " + group.filter());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "broker=PLAIN " + USER + "| there is no durable group",
                "broker=ADMIN | the answer is not valid MQTT",
                "broker=PLAIN username=ann password=wrong | user name or password",
                "broker=SECURE ca-file=../ca.pem | TLS failed",
                "broker=PLAIN concurency=2 | concurency: unknown option; did you mean concurrency?",
                "broker=PLAIN concurrency=0 | concurrency: 0; allowed: a whole number from 1 to"
                        + " 10000",
                "broker=PLAIN reply=a/#/b | allowed: topic filters",
                "broker=http://PLAIN | broker: allowed are HOST",
                "broker=SECURE ca-file=../password | cannot be used",
                "broker=SECURE cert=../client.pem | must be given together",
                "broker=PLAIN context=none | cannot be read"
            })
    void endsWithTheCauseIfItCannotWork(String options, String cause) throws IOException {
        assumePackage();
        try (ContractWorker worker = start("nobody", options)) {
            worker.assertExits(1, cause);
        }
    }

    @Test
    void endsAtAnotherBroker(@TempDir Path data) throws IOException {
        assumePackage();
        try (Mosquitto other = new Mosquitto(data);
                ContractWorker worker = start("pool", "broker=127.0.0.1:" + other.port)) {
            worker.assertExits(1, "this broker is not RotaMQ");
        }
    }

    @Test
    void endsWhenAnotherWorkerTakesItsIdentifier() throws IOException {
        assumePackage();
        String group = group().name;
        String options = "broker=PLAIN " + USER + " client-id=" + group;
        try (ContractWorker first = start(group, options)) {
            first.awaitLog("working on");
            try (ContractWorker _ = start(group, options)) {
                first.assertExits(1, "give each worker its own");
            }
        }
    }
}
