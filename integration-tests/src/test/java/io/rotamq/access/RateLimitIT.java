package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.connection.ratelimit.Rate;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Times here are lower bounds, which a slow machine cannot break. */
@Timeout(120)
class RateLimitIT {
    private static final String PAUSES = "rotamq_rate_limit_pauses_total";

    @TempDir static Path directory;
    @AutoClose private static ConfiguredBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = new ConfiguredBroker(directory, "storage.enabled: false");
    }

    private static RawClient client(String user) {
        return broker.client(ConnectPacket.v5(user).credentials(user, "x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"messages: 100/s", "bytes: 300/s"})
    void aClientOverItsRateIsSlowedAndLosesNothingThoughItCloses(String limit) throws Exception {
        broker.reload("limits.rate." + limit);
        RawClient reader = client("reader");
        reader.subscribe("t", 0);
        RawClient writer = client("writer");
        List<String> numbers = IntStream.range(100, 300).mapToObj(String::valueOf).toList();
        long begun = System.nanoTime();

        numbers.forEach(number -> writer.send(PublishPacket.of("t", number)));
        writer.send("e0 00").finishSending();

        assertThat(reader.receive(200)).extracting(Received::text).isEqualTo(numbers);
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
                .isGreaterThan(Duration.ofMillis(950));
    }

    @ParameterizedTest
    @CsvSource({"reset, 3, 50", "reset, 2, 150", "takeover, 2, 150"})
    void reconnectingDoesNotRaiseTheRate(String end, int connections, int each) throws Exception {
        broker.reload("limits.rate.messages: 50/s");
        String name = end + each;
        RawClient reader = client("reader of " + name);
        reader.subscribe(name, 0);
        long begun = System.nanoTime();

        for (int i = 0; i < connections; i++) {
            RawClient writer = client(name);
            int count = i < connections - 1 ? each : 1;
            IntStream.range(0, count).forEach(_ -> writer.send(PublishPacket.of(name, "x")));
            writer.ping();
            if (end.equals("reset")) {
                writer.reset();
                reader.receive(count);
            }
        }

        long beyondBurst = (long) (connections - 1) * each - 50;
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
                .isGreaterThan(Duration.ofMillis(beyondBurst * 19));
    }

    @Test
    void aSlowedClientIsLoggedAndShownUntilAReloadFreesIt() throws Exception {
        broker.reload("limits.rate: {messages: 1/h, users: [{user: 'backend-*', messages: off}]}");
        RawClient backend = client("backend-1");
        backend.subscribe("t", 0);
        RawClient runaway = client("runaway");
        try (CapturedLog log = new CapturedLog()) {
            IntStream.range(0, 5).forEach(i -> runaway.send(PublishPacket.of("t", "x")));
            log.awaitLine("client_rate_limited", "runaway", "over its message rate");
        }
        backend.receive(2);
        IntStream.range(0, 5).forEach(i -> backend.publish("other", "", 1));

        assertThat(broker.json("clients list --state rate-limited").findValuesAsString("client-id"))
                .containsExactly("runaway");
        assertThat(broker.json("clients show runaway").at("/traffic/messages-received").asInt())
                .isEqualTo(2);
        broker.reload("log.level: info");
        assertThat(backend.receive(3)).hasSize(3);
    }

    @Test
    void waitingDoesNotCountAgainstTheKeepAlive() throws Exception {
        broker.reload("limits.rate.bytes: 100/s");
        RawClient client = broker.client(ConnectPacket.v5("patient").keepAlive(1));

        client.send(PublishPacket.of("t", "x".repeat(300)));

        assertThat(client.ping().isOpen()).isTrue();
    }

    @Test
    void settlementsAreNotLimited(@TempDir Path other) throws Exception {
        try (ConfiguredBroker stored =
                new ConfiguredBroker(other, "limits.rate.users: [{user: worker, messages: 1/h}]")) {
            stored.run("streams create jobs --topic jobs/# --partitions 1");
            stored.run("streams subscribe jobs workers --type shared");
            RawClient worker = stored.client(ConnectPacket.v5("w").credentials("worker", "x"));
            worker.subscribe(
                    SubscribePacket.id(1)
                            .filter("$share/workers/jobs/#", 1)
                            .user("settle", "explicit"));
            RawClient device = stored.client(ConnectPacket.v5("d"));

            for (int i = 0; i < 5; i++) {
                device.publish("jobs/a", "x", 1);
                worker.publish(worker.receive().properties().users().getLast().value(), "done", 1);
            }

            assertThat(stored.metric(PAUSES)).isZero();
        }
    }

    @Test
    void refusedSettlementsAreLimited() throws Exception {
        broker.reload("limits.rate.messages: 1/h");
        double before = broker.metric(PAUSES);
        RawClient stray = client("stray");

        IntStream.range(0, 5)
                .forEach(i -> stray.send(PublishPacket.of("$SYS/settle/" + i, "done")));

        await().until(() -> broker.metric(PAUSES) == before + 1);
        broker.reload("log.level: info");
        assertThat(stray.ping().isOpen()).isTrue();
    }

    @Test
    void theByteRateCountsTopicsAndProperties() throws Exception {
        broker.reload("limits.rate.bytes: 1000/h");
        double before = broker.metric(PAUSES);

        client("long-topic").send(PublishPacket.of("t".repeat(2000), ""));
        client("long-property").send(PublishPacket.of("t", "").user("k", "v".repeat(2000)));

        await().until(() -> broker.metric(PAUSES) == before + 2);
        broker.reload("log.level: info");
    }

    @Test
    void newConnectionsOverTheRateWaitAndAllGetIn(@TempDir Path other) throws Exception {
        try (ConfiguredBroker slow =
                new ConfiguredBroker(
                        other, "storage.enabled: false\nlimits.rate.connections: 20/s")) {
            long begun = System.nanoTime();
            List<RawClient> clients =
                    IntStream.range(0, 42)
                            .mapToObj(i -> slow.open().send(ConnectPacket.v5("c" + i)))
                            .toList();

            assertThat(clients).allMatch(client -> client.read().code() == 0);
            assertThat(Duration.ofNanos(System.nanoTime() - begun))
                    .isGreaterThan(Duration.ofMillis(950));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "100/s|100|1000",
                "1,000 / sec|1000|1000",
                "5/10s|5|10000",
                "60/min|60|60000",
                "1e3/1h|1000|3600000"
            })
    void readsTheUsualSpellingsOfARate(String text, long amount, long millis, @TempDir Path other)
            throws Exception {
        assertThat(
                        ConfiguredBroker.configuration(other, "limits.rate.messages: " + text)
                                .security()
                                .rates()
                                .defaults()
                                .messages())
                .isEqualTo(new Rate(amount, millis));
    }

    @ParameterizedTest
    @ValueSource(strings = {"100", "0/s", "-1/s", "100/", "100/fortnight", "1/2/s", "1MB/s"})
    void refusesWhatIsNoRate(String text, @TempDir Path other) {
        assertThatThrownBy(() ->
                        ConfiguredBroker.configuration(other, "limits.rate.messages: " + text))
                .hasMessageContainingAll("limits.rate.messages", "100/s");
    }
}
