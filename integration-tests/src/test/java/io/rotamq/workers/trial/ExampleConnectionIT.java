package io.rotamq.workers.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Guard;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.Child;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The examples tell a broker that says "not now" from one that says no. */
@Execution(ExecutionMode.CONCURRENT)
@ParameterizedClass
@EnumSource(
        value = ShippedWorker.class,
        names = {"PYTHON", "NODE"})
class ExampleConnectionIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir private Path directory;
    private final ShippedWorker example;

    ExampleConnectionIT(ShippedWorker example) {
        this.example = example;
    }

    @Test
    void connectsAgainAfterServerUnavailable() throws IOException {
        try (TestBroker broker = refusingOnce(ReasonCode.SERVER_UNAVAILABLE)) {
            Child worker = start(broker, create(broker, "jobs"));
            try {
                worker.awaitOutput("working on");
            } finally {
                worker.kill();
            }
        }
    }

    @Test
    void failsIfItsLoginIsRefused() throws IOException {
        try (TestBroker broker = refusingOnce(ReasonCode.NOT_AUTHORIZED)) {
            assertFails(start(broker, "$share/pool/jobs"), "not authorized");
        }
    }

    @Test
    void failsIfItsSubscriptionIsRefused() throws IOException {
        try (TestBroker broker = TestBroker.guarded(settings())) {
            assertFails(
                    start(broker, create(broker, Guard.FORBIDDEN + "jobs")),
                    "needs an access rule");
        }
    }

    private static void assertFails(Child worker, String message) throws IOException {
        try {
            assertThat(worker.awaitStatus(PATIENCE)).isOne();
            assertThat(worker.output()).containsIgnoringCase(message);
        } finally {
            worker.kill();
        }
    }

    private static String create(TestBroker broker, String filter) {
        Cli.output("groups", "create", "pool", filter, "--admin", broker.admin().url());
        return "pool";
    }

    private String[] settings() {
        return new String[] {
            "admin.enabled=true",
            "admin.port=0",
            "storage.enabled=true",
            "storage.reserve=0",
            "node.data=" + directory.resolve("data")
        };
    }

    private TestBroker refusingOnce(ReasonCode code) {
        AtomicInteger connects = new AtomicInteger();
        return TestBroker.start(
                (_, _) ->
                        connects.getAndIncrement() == 0
                                ? new Authenticator.Result.Refused(code, "refused")
                                : Authenticator.Result.ACCEPTED,
                Authorizer.ALLOW_ALL,
                settings());
    }

    private Child start(TestBroker broker, String filter) throws IOException {
        URI unused = URI.create("http://127.0.0.1:" + broker.port());
        return new Child(
                example.command(
                        new WorkerProgram.Assignment(
                                List.of(broker.port()), filter, unused, directory)),
                directory.resolve("log"));
    }
}
