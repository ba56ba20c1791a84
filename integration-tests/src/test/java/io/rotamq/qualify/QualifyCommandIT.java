package io.rotamq.qualify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.clients.Certificate;
import io.rotamq.testkit.Guard;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.worker.testkit.Mosquitto;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The command against RotaMQ in several configurations, and with bad input. */
@Execution(ExecutionMode.CONCURRENT)
class QualifyCommandIT {
    private static final String ONE_CHECK = "--check=overlap-distinct";

    @AutoClose private static final TestBroker guarded = TestBroker.guarded();

    @TempDir Path directory;

    @Test
    void findsNoViolationInRotaMqAndLeavesNothingBehind() {
        try (TestBroker broker = TestBroker.start()) {
            QualifyRun run = QualifyRun.against(broker.port(), directory);

            assertThat(run.status()).as(run.out()).isZero();
            assertThat(run.err()).isEmpty();
            assertThat(run.out())
                    .contains(
                            "[ 1/26] selection",
                            "conforms: 15, permitted choice: 9, violates: 0",
                            "not counted: 2 of the worker library's gate");
            assertThat(run.finding("order-with-gate", "observed")).startsWith("0 of 12");
            assertThat(run.finding("missing-predecessor", "observed"))
                    .contains("A1, B1, B2 during the gap, and A2, A3 once");
            assertThat(run.records("loss-after-commit", "outcome"))
                    .containsExactly("committed", "duplicate");
            assertThat(run.records("qos1-reconnect", "copy"))
                    .containsExactly("first", "retransmission");
            assertThat(run.check("selection").path("records").valueStream())
                    .hasSize(64)
                    .allSatisfy(trace ->
                            assertThat(
                                            Stream.of(
                                                            "received",
                                                            "prepared",
                                                            "committed",
                                                            "acknowledged")
                                                    .map(step ->
                                                            trace.required(step + "-micros")
                                                                    .longValue()))
                                    .isSorted());
            assertThat(
                            run.file("packets.jsonl")
                                    .lines()
                                    .filter(line -> line.matches(".*\"(topic|filter)\".*")))
                    .isNotEmpty()
                    .allMatch(line -> line.contains("rotamq-qualify/"));
            await().until(() -> broker.sessions() == 0 && broker.groups() == 0);
            RawClient observer = broker.v5();
            observer.subscribe("#", 0);
            assertThat(observer.poll(Duration.ofMillis(250))).as("a retained message").isNull();
        }
    }

    @Test
    void risksStandOutAndTheGatesChecksAreCountedApart() throws IOException {
        try (Mosquitto mosquitto = new Mosquitto(directory)) {
            QualifyRun run =
                    QualifyRun.against(
                            mosquitto.port,
                            directory,
                            "--timeout=2s",
                            "--check=session-end,offline-member,overlap-equal,order-with-gate");

            assertThat(run.status()).isZero();
            assertThat(run.out())
                    .contains(
                            "permitted choice, RISK OF LOSS: The record was lost",
                            "gate works: 0 of 12",
                            "\npermitted choice: 3, violates: 0; risks: 2; not counted: 1 of",
                            "Risk of delay (offline-member)");
            assertThat(
                            Stream.of("session-end", "offline-member", "overlap-equal")
                                    .map(id -> run.finding(id, "risk")))
                    .containsExactly("loss", "delay", "");
            assertThat(run.finding("session-end", "verdict")).isEqualTo("permitted choice");
            assertThat(run.file("report.html")).contains("href=\"#session-end\">Risk of loss</a>");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "round_robin_per_group, Round robin:",
        "random, No fixed pattern",
        "failover, One worker"
    })
    void recognisesTheSelectionPolicy(String strategy, String observed) {
        try (TestBroker broker = TestBroker.start("sharing.default-strategy=" + strategy)) {
            assertThat(
                            QualifyRun.against(broker.port(), directory, "--check=selection")
                                    .finding("selection", "observed"))
                    .startsWith(observed);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "sharing.enabled=false, selection, overlap-equal",
        "mqtt.max-qos=1, qos2-reconnect, granted-qos",
        "mqtt.retain-available=false, retained-on-join, session-end",
        "mqtt.wildcard-subscription-available=false, overlap-equal, session-end",
        "mqtt.subscription-identifiers-available=false, overlap-equal, session-end",
        "session.max-expiry=0, all-offline, session-end"
    })
    void reportsAMissingFeatureAsNotOffered(String setting, String affected, String unaffected) {
        try (TestBroker broker = TestBroker.start(setting)) {
            QualifyRun run =
                    QualifyRun.against(
                            broker.port(), directory, "--check", affected + "," + unaffected);

            assertThat(run.finding(affected, "verdict")).isEqualTo("not offered");
            assertThat(run.finding(unaffected, "verdict")).isIn("conforms", "permitted choice");
            assertThat(run.status()).isZero();
        }
    }

    @Test
    void connectsWithMutualTlsAndRefusesAnUntrustedBroker() {
        Certificate pem = Certificate.make(directory, "broker");
        Stream<String> mutual =
                Stream.of(
                        "tls.enabled=true",
                        "tls.client-certificate=required",
                        "tls.client-ca=" + pem.certificate());
        try (TestBroker broker =
                TestBroker.start(
                        Stream.concat(mutual, pem.settings().stream()).toArray(String[]::new))) {
            QualifyRun trusted =
                    QualifyRun.against(
                            broker.tlsPort(),
                            directory,
                            ONE_CHECK,
                            "--ca-file=" + pem.certificate(),
                            "--cert=" + pem.certificate(),
                            "--key=" + pem.key());
            QualifyRun untrusted =
                    QualifyRun.against("mqtts://127.0.0.1:" + broker.tlsPort(), directory);

            assertThat(trusted.status()).as(trusted.err()).isZero();
            assertThat(untrusted.status()).isEqualTo(2);
            assertThat(untrusted.err()).contains("TLS failed");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "%s\n", "\uFEFF%s\r\n\r\n"})
    void sendsTheFirstLineOfThePasswordFile(String form) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("password"), form.formatted(Guard.WRONG_PASSWORD));

        QualifyRun run =
                QualifyRun.against(
                        guarded.port(), directory, "-u", "user", "--password-file=" + file);

        assertThat(run.status()).isEqualTo(2);
        assertThat(run.err()).contains("CONNACK 0x86 (bad username or password)");
    }

    @Test
    void keepsThePasswordAndMarkupOutOfItsFiles() {
        QualifyRun run =
                QualifyRun.against(
                        guarded.port(),
                        directory,
                        ONE_CHECK,
                        "-u",
                        "user",
                        "-P",
                        "s3cret",
                        "--topic-prefix=<script>/ü/");

        assertThat(run.status()).isZero();
        assertThat(run.file("report.html")).contains("&lt;script&gt;/ü/").doesNotContain("<script");
        assertThat(Stream.of("report.html", "report.json", "packets.jsonl").map(run::file))
                .noneMatch(text -> text.contains("s3cret"));
    }

    @Test
    void reportsADeniedSubscriptionAsNotRun() {
        QualifyRun run =
                QualifyRun.against(
                        guarded.port(), directory, ONE_CHECK, "--topic-prefix=" + Guard.FORBIDDEN);

        assertThat(run.status()).isEqualTo(2);
        assertThat(run.out()).contains("not run", "SUBACK 0x87 (not authorized)");
    }

    @Test
    void exitsWithTwoWhenNothingListens() throws IOException {
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            QualifyRun run = QualifyRun.against(reserved.getLocalPort(), directory);

            assertThat(run.status()).isEqualTo(2);
            assertThat(run.err()).contains("Connection refused").hasLineCount(1);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--check=nope, there is no check",
        "--timeout=5, --timeout must be a time",
        "--settle=11m, --settle must be a time",
        "--share=a/b, --share must not contain",
        "--topic-prefix=a/#, --topic-prefix must not contain",
        "--topic-prefix=$SYS, must not start with $",
        "--ca-file=absent.pem, is not a readable file",
        "--ca-file=pom.xml, not a PEM file of certificates",
        "--cert=pom.xml, must be given together",
        "--out=pom.xml, it is not a directory"
    })
    void namesTheCauseOfABadOption(String option, String message) {
        QualifyRun run = QualifyRun.against(guarded.port(), directory, option);

        assertThat(run.status()).isEqualTo(2);
        assertThat(run.err()).contains(message).hasLineCount(1);
        assertThat(run.out()).isEmpty();
    }
}
