package io.rotamq.qualify;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.TestBroker;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each violation that the command can report is provoked by a proxy in front of RotaMQ. */
@Execution(ExecutionMode.CONCURRENT)
class ViolationDetectionTest {
    @AutoClose
    private static final TestBroker broker = TestBroker.start("subscriptions.overlap=merge");

    @TempDir Path directory;

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    selection           | sends to two members               | §4.8.2
                    selection           | loses A2                           | MQTT-4.5.0-1
                    group-identity      | ignores the share name             | §4.8.2
                    group-identity      | ignores the filter                 | §4.8.2
                    membership-change   | ignores UNSUBSCRIBE                | MQTT-3.10.4-2
                    granted-qos         | raises QoS                         | MQTT-4.8.2-3
                    granted-qos         | lowers QoS                         | MQTT-3.8.4-8
                    granted-qos         | grants too much                    | §3.8.3.1
                    retained-on-join    | sends retained messages to members | §4.8.2
                    retained-on-join    | loses retained messages            | MQTT-3.3.1-9
                    offline-member      | forgets sessions                   | MQTT-3.1.2-23
                    all-offline         | loses A2                           | MQTT-4.5.0-1
                    full-member         | ignores Receive Maximum            | MQTT-3.3.4-9
                    receive-maximum     | ignores Receive Maximum            | MQTT-3.3.4-9
                    loss-before-commit  | loses resends                      | MQTT-4.4.0-1
                    loss-after-commit   | loses resends                      | MQTT-4.4.0-1
                    session-end         | loses A2                           | MQTT-4.5.0-1
                    qos1-reconnect      | loses resends                      | MQTT-4.4.0-1
                    qos1-reconnect      | resends while connected            | MQTT-4.4.0-1
                    qos2-reconnect      | reassigns to w2                    | MQTT-4.8.2-4
                    qos2-reconnect      | loses resends                      | MQTT-4.8.2-4
                    qos2-reconnect      | renumbers resends                  | MQTT-4.4.0-1
                    qos2-reconnect      | clears DUP                         | MQTT-3.3.1-1
                    qos2-session-end    | reassigns to w2                    | MQTT-4.8.2-5
                    negative-puback     | reassigns to w2                    | MQTT-4.8.2-6
                    negative-pubrec     | reassigns to w2                    | MQTT-4.8.2-6
                    negative-pubrec     | ignores rejections                 | MQTT-4.4.0-2
                    order-without-gate  | swaps A1 and A2                    | MQTT-4.6.0-5
                    order-with-gate     | loses A2                           | MQTT-4.5.0-1
                    missing-predecessor | loses A2                           | MQTT-4.5.0-1
                    overlap-distinct    | omits identifiers                  | MQTT-3.3.4-3
                    overlap-distinct    | sends one identifier               | MQTT-3.3.4-4
                    overlap-distinct    | mislabels copies                   | MQTT-3.3.4-5
                    overlap-equal       | merges equal identifiers           | MQTT-3.3.4-4
                    overlap-removed     | ignores replacements               | MQTT-3.8.4-3
                    overlap-removed     | ignores UNSUBSCRIBE                | MQTT-3.10.4-2
                    overlap-replaced    | ignores replacements               | MQTT-3.8.4-3
                    overlap-replaced    | loses A2                           | MQTT-3.8.4-4
                    overlap-replaced    | returns to the old identifier      | §3.3.4
                    overlap-reconnect   | forgets identifiers on reconnect   | MQTT-3.3.4-3
                    overlap-shared      | mixes up members' identifiers      | MQTT-3.3.4-4
                    """)
    void namesTheViolatedStatement(String check, String fault, String statement) {
        QualifyRun run = through(fault, check);

        assertThat(run.finding(check, "statement")).as(run.out()).isEqualTo(statement);
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.file("report.html")).contains("violates " + statement);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    overlap-distinct  | sends a copy per subscription | 2 copies with identifiers [1] and [2]
                    full-member       | stalls w2 until A3            | stalled until the next publish
                    qos1-reconnect    | clears DUP                    | as a new delivery
                    session-end       | loses A1 for w2               | The record was lost
                    loss-after-commit | reassigns to w2               | Deliveries: 3; commits through the worker gate: 1
                    """)
    void acceptsWhatTheStandardPermits(String check, String behaviour, String observed) {
        QualifyRun run = through(behaviour, check);

        assertThat(run.finding(check, "observed")).contains(observed);
        assertThat(run.finding(check, "verdict")).isEqualTo("permitted choice");
        assertThat(run.status()).isZero();
    }

    @Test
    void givesNoVerdictOnMessagesThatItDidNotPublish() {
        QualifyRun run = through("corrupts payloads", "selection");

        assertThat(run.finding("selection", "verdict")).isEqualTo("not run");
        assertThat(run.status()).isEqualTo(2);
    }

    private QualifyRun through(String fault, String check) {
        try (FaultyProxy proxy = new FaultyProxy(broker.port(), Faults.named(fault))) {
            return QualifyRun.against(proxy.port(), directory, "--check", check, "--timeout=2s");
        }
    }
}
