package io.rotamq.running;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.server.cli.Cli;
import io.rotamq.streams.StreamOperator;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.FakeClock;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker whose system clock is wrong for a while, and which is killed meanwhile. */
class ClockJumpIT {
    private static final long HOUR_SECONDS = 3_600;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir Path directory;

    @Test
    void aClockThatIsADayAheadRemovesNothingEarlyAndKeepsNothingLonger() throws Exception {
        survives(Duration.ofDays(1));
    }

    @Test
    @Tag("full")
    void norDoesOneThatIsADayBehind() throws Exception {
        survives(Duration.ofDays(-1));
    }

    private void survives(Duration jump) throws Exception {
        FakeClock clock = new FakeClock(directory.resolve("clock"));
        try (CliProcess broker = CliProcess.broker(directory, clock.wrapper())) {
            storeForAnHour(broker);
            clock.set(jump);
            await().atMost(PATIENCE).until(() -> broker.log().contains("The clock has jumped"));
            RawClient publisher = broker.client(ConnectPacket.v5("publisher"));
            publisher.publish("brief/1", "", 1);
            publisher.publish("kept/2", "", 1);
            awaitRetention(broker);
        }
        try (CliProcess broker = CliProcess.broker(directory, clock.wrapper())) {
            assertThat(broker.open().tryConnect(ConnectPacket.v5("banned")).code()).isEqualTo(0x8A);
            RawClient offline = broker.client(ConnectPacket.v5("offline").resume());
            assertThat(offline.receive().topic()).isEqualTo("kept/1");
            RawClient late = broker.client(ConnectPacket.v5("late"));
            late.subscribe("kept/1", 0);
            assertThat(late.receive().topic()).isEqualTo("kept/1");

            clock.set(Duration.ZERO);
            await().atMost(PATIENCE).until(() -> broker.log().contains("clock is right again"));
            late.publish("brief/2", "", 1);
            awaitRetention(broker);
            assertThat(messages(broker, "kept")).isEqualTo(2);
        }
    }

    private static void storeForAnHour(CliProcess broker) throws Exception {
        StreamOperator operator = new StreamOperator(broker.adminUrl());
        operator.streams("create kept --topic kept/# --max-age 1h");
        operator.streams("create brief --topic brief/# --max-age 1s");
        Cli ban =
                Cli.run(
                        ("clients ban client-id banned --for 1h --admin " + broker.adminUrl())
                                .split(" "));
        assertThat(ban.status()).as(ban.err()).isZero();
        RawClient offline = broker.client(ConnectPacket.v5("offline").lasting(HOUR_SECONDS));
        offline.subscribe("kept/#", 1);
        offline.leave();
        broker.client(ConnectPacket.v5("first"))
                .publish(
                        PublishPacket.of("kept/1", "job")
                                .qos(1, 1)
                                .retain()
                                .with(Property.MESSAGE_EXPIRY, HOUR_SECONDS));
    }

    private static void awaitRetention(CliProcess broker) {
        await().atMost(PATIENCE).until(() -> messages(broker, "brief") == 0);
    }

    private static long messages(CliProcess broker, String stream) throws Exception {
        return new StreamOperator(broker.adminUrl())
                .http("GET", "/" + stream, "")
                .json()
                .required("messages")
                .asLong();
    }
}
