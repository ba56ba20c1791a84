package io.rotamq.workers.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.server.Broker;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A runner whose token expires while a job runs. */
@Execution(ExecutionMode.CONCURRENT)
class TokenIT {
    private static final String SECRET = "a secret of more than thirty-two bytes";
    private static final Duration SHORT = Duration.ofSeconds(15);
    private static final Duration LONG = Duration.ofHours(1);

    private static Broker broker;
    private static int port;

    @TempDir private Path directory;
    private final String topic = Fresh.topic();

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        String yaml =
                """
                mqtt.port: 0
                websocket.enabled: false
                admin.enabled: false
                storage.enabled: false
                sharing.max-attempts: 1
                security.jwt: {secret: %s, clock-skew: 0}
                """
                        .formatted(SECRET);
        Path file = Files.writeString(data.resolve("rotamq.yaml"), yaml);
        broker = Broker.start(ConfigurationReader.read(file, Map.of(), List.of()).configuration());
        port = broker.endpoints().getFirst().port();
    }

    @AfterAll
    static void stop() {
        broker.stop();
    }

    @Test
    void aJobOutlastsItsTokenIfTheFileIsKeptFresh() throws Exception {
        try (var work = workOnAJob()) {
            writeToken("north", SECRET, LONG);
            Await.elapsed(SHORT.plusSeconds(1));
            finishJob();

            work.awaitLog("1 done, 0 retried, 0 dead, 0 abandoned");
            assertThat(directory.resolve("runs")).hasContent("1");
            assertThat(work.log()).doesNotContain("0xA0");
        }
    }

    @ParameterizedTest
    @CsvSource({"south, '', another user", "north, !, signature"})
    void anotherUsersOrAForgedTokenExtendsNothingAndTheExpiryCostsNoAttempt(
            String user, String otherKey, String refusal) throws Exception {
        try (var work = workOnAJob()) {
            writeToken(user, SECRET + otherKey, LONG);
            work.awaitLog("the broker did not take the new password").awaitLog(refusal);
            work.awaitLog("0xA0");
            writeToken("north", SECRET, LONG);
            finishJob();

            work.awaitLog("1 done, 0 retried, 0 dead");
        }
    }

    /** The job runs until {@link #finishJob}. */
    private RunningWork workOnAJob() throws Exception {
        RunningWork work =
                new RunningWork(
                                port,
                                "$share/pool/" + topic,
                                List.of(
                                        "-u",
                                        "jwt",
                                        "--password-file",
                                        writeToken("north", SECRET, SHORT)),
                                List.of("--status-interval=50ms", "--", "sh", "-c"),
                                "cd \"$0\"; echo $JOB_ATTEMPT >>runs; until [ -e end ]; do sleep"
                                        + " 0.1; done",
                                directory)
                        .awaitSubscribed();
        try (RawClient publisher = RawClient.connect(port)) {
            publisher.connect(
                    ConnectPacket.v5(Fresh.id()).credentials("jwt", token("north", SECRET, LONG)));
            publisher.publish(topic, "job", 1);
        }
        return work.awaitLog("1 running");
    }

    private void finishJob() throws IOException {
        Files.createFile(directory.resolve("end"));
    }

    private Path writeToken(String user, String secret, Duration life) throws Exception {
        Path next = Files.writeString(directory.resolve("next"), token(user, secret, life));
        return Files.move(next, directory.resolve("token"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String token(String user, String secret, Duration life) throws JOSEException {
        JWSObject token =
                new JWSObject(
                        new JWSHeader(JWSAlgorithm.HS256),
                        new Payload(
                                Map.of(
                                        "sub",
                                        user,
                                        "exp",
                                        Instant.now().plus(life).getEpochSecond())));
        token.sign(new MACSigner(secret.getBytes(UTF_8)));
        return token.serialize();
    }
}
