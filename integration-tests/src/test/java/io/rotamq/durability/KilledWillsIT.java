package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.WillMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Wills when the process is killed: once, and not before their time. */
class KilledWillsIT {
    private static final Duration QUIET = Duration.ofMillis(500);
    private static final ConnectPacket HEIR = ConnectPacket.v5("heir").lasting(3_600);

    @TempDir Path data;
    private BrokerProcess broker;
    private RawClient heir;

    @AfterEach
    void stop() {
        heir.close();
        broker.close();
    }

    @Test
    @Tag("full") // long waits; DurableSessionTest covers this without --full
    void aDelayThatPassedWhileTheBrokerWasDownIsOverAtTheStart() throws IOException {
        begin();
        lose(v5("a", 3_600, will().delay(1)));
        broker.kill();
        Await.elapsed(Duration.ofMillis(1_200));
        start();

        assertThat(comes(Duration.ofSeconds(20))).isEqualTo("gone");
        nothingMore();
    }

    @Test
    @Tag("full") // long waits; ExpiryRestartIT covers this without --full
    void aDelayGoesOnOverKillsAndIsNotCutShort() throws IOException {
        begin();
        long lost = System.nanoTime();
        lose(v5("a", 3_600, will().delay(8)));
        restart();
        restart();

        assertThat(comes(Duration.ofSeconds(30))).isEqualTo("gone");
        assertThat(Duration.ofNanos(System.nanoTime() - lost))
                .isBetween(Duration.ofMillis(7_950), Duration.ofMillis(30_000));
        nothingMore();
    }

    @Test
    @Tag("full") // ExpiryRestartIT also cancels a will after a kill
    void whoComesBackInTimeAfterAKillHasNotDied() throws IOException {
        begin();
        long lost = System.nanoTime();
        lose(v5("a", 3_600, will().delay(8)));
        restart();
        try (RawClient back = RawClient.connect(broker.port())) {
            assertThat(back.connect(v5("a", 3_600, null)).sessionPresent()).isTrue();
            Duration passed = Duration.ofNanos(System.nanoTime() - lost);
            assumeThat(passed).as("until it was back").isLessThan(Duration.ofMillis(7_900));
            Await.elapsed(Duration.ofMillis(8_200).minus(passed));
            back.leave();
        }
        nothingMore();
    }

    @Test
    @Tag("full") // long waits; DurableWillTest covers this without --full
    void theEndOfTheSessionIsTheLatestMomentForItsWill() throws IOException {
        begin();
        lose(v5("a", 1, will().delay(3_600)));
        broker.kill();
        Await.elapsed(Duration.ofMillis(1_200));
        start();

        assertThat(comes(Duration.ofSeconds(20))).isEqualTo("gone");
        nothingMore();
    }

    @Test
    void whoWasThereWhenTheBrokerWasKilledDiesAtTheStart() throws IOException {
        begin();
        RawClient v5 = RawClient.connect(broker.port());
        v5.connect(v5("a", 3_600, will()));
        RawClient v4 = RawClient.connect(broker.port());
        v4.connect(ConnectPacket.v4("b").lasting(0).will(WillMessage.of("w/b", "old").qos(1)));
        RawClient clean = RawClient.connect(broker.port());
        clean.connect(ConnectPacket.v4("c").will(WillMessage.of("w/c", "clean").qos(1)));

        restart();

        assertThat(Stream.generate(() -> comes(RawClient.PATIENCE)).limit(3))
                .containsExactlyInAnyOrder("gone", "old", "clean");
        nothingMore();
        v5.close();
        v4.close();
        clean.close();
    }

    @Test
    @Tag("full") // long waits; DurableSessionTest covers this without --full
    void whoSaidGoodByeHasNoWillAfterAKill() throws IOException {
        begin();
        RawClient polite = RawClient.connect(broker.port());
        polite.connect(v5("a", 3_600, will()));
        polite.leave();
        committed();
        restart();

        nothingMore();
    }

    @Test
    @Tag("full") // a variant of the test above
    void aRetainedWillStaysAndIsNotPublishedAgain() throws IOException {
        begin();
        lose(v5("a", 3_600, will().retain()));
        assertThat(comes(Duration.ofSeconds(20))).isEqualTo("gone");
        committed();
        restart();
        nothingMore();
        try (RawClient later = RawClient.connect(broker.port())) {
            later.connect(ConnectPacket.v5("later"));
            later.subscribe("w/#", 1);
            assertThat(later.receive().text()).isEqualTo("gone");
        }
    }

    private static WillMessage will() {
        return WillMessage.of("w/a", "gone").qos(2);
    }

    private static ConnectPacket v5(String name, long expiry, @Nullable WillMessage will) {
        ConnectPacket packet = ConnectPacket.v5(name).lasting(expiry);
        return will == null ? packet : packet.will(will);
    }

    /** A client that is there for a moment. */
    private void lose(ConnectPacket connect) {
        RawClient client = RawClient.connect(broker.port());
        client.connect(connect);
        client.reset();
        committed();
    }

    /** What happened before is on the disk. */
    private void committed() {
        for (int i = 0; i < 4; i++) {
            try (RawClient witness = RawClient.connect(broker.port())) {
                witness.connect(ConnectPacket.v5("witness" + i).lasting(3_600));
            }
        }
    }

    private @Nullable String comes(Duration patience) {
        Received delivery = heir.poll(patience);
        if (delivery == null) {
            return null;
        }
        heir.acknowledge(delivery);
        return delivery.text();
    }

    /** Neither now nor after another kill. */
    private void nothingMore() throws IOException {
        assertThat(comes(QUIET)).isNull();
        restart();
        assertThat(comes(QUIET)).isNull();
    }

    private void begin() throws IOException {
        broker = BrokerProcess.start(data);
        heir = RawClient.connect(broker.port());
        heir.connect(HEIR);
        heir.subscribe("w/#", 2);
    }

    private void start() throws IOException {
        stop();
        broker = BrokerProcess.start(data);
        heir = RawClient.connect(broker.port());
        assertThat(heir.connect(HEIR).sessionPresent()).isTrue();
    }

    private void restart() throws IOException {
        broker.kill();
        start();
    }
}
