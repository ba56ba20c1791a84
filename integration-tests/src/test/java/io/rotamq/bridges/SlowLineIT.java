package io.rotamq.bridges;

import static io.rotamq.bridges.Site.bridge;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Messages that are under way to or from Mosquitto for longer than every timeout. */
@Timeout(400)
class SlowLineIT {
    private static final String TOPICS = "{pattern: up}, {pattern: down, direction: in}";
    private static final String[] SHORT_TIMEOUTS = {"keep-alive: 3", "ack-timeout: 3s"};

    @TempDir Path directory;

    @Test
    void aLargeOutboundMessageCrossesOnOneConnection() throws Exception {
        cross(240_000, 0, 40_000, SHORT_TIMEOUTS);
    }

    @Test
    void aLargeInboundMessageCrossesAndThePubackBehindItIsAwaited() throws Exception {
        cross(40_000, 240_000, 40_000, SHORT_TIMEOUTS);
    }

    @Tag("full")
    @Test
    void nineHundredKilobytesCrossEachWayAt64KilobitsWithTheDefaults() throws Exception {
        cross(900_000, 900_000, 8_000);
    }

    private void cross(int upBytes, int downBytes, int bytesPerSecond, String... options)
            throws Exception {
        try (RemoteMosquitto remote = new RemoteMosquitto(directory);
                ThrottledLine line = new ThrottledLine(remote.port, bytesPerSecond);
                Site site = new Site(directory, bridge(line.port(), TOPICS, options)).connected()) {
            remote.client().publish("down", "x".repeat(downBytes), 1);
            site.client().publish("up", "x".repeat(upBytes), 1);

            await().atMost(Duration.ofMinutes(5))
                    .until(
                            site::status,
                            status ->
                                    status.hasNonNull("last-error")
                                            || (status.at("/counts/sent").asInt() == 1
                                                    && status.at("/counts/received").asInt() == 1));

            assertThat(site.status().at("/last-error/text").asString("")).isEmpty();
            site.await("/counts/connections", 1);
        }
    }
}
