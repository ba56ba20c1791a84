package io.rotamq.bridge.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LivenessTest {
    private static final long KEEP_ALIVE = 60_000;

    private long now;
    private Liveness liveness = new Liveness(() -> now, null);

    @Test
    void smallMessagesDoNotDelayTheDiscoveryOfADeadLine() {
        for (int i = 0; i < 10_000; i++) {
            liveness.published(1_000, 1);
        }

        assertThat(secondsUntilSilent()).isEqualTo(60);
    }

    @Test
    void bytesThatMoveAreLife() {
        liveness.pinged(() -> {});
        for (; now < 100 * KEEP_ALIVE; now += KEEP_ALIVE - 1) {
            assertThat(liveness.isSilentFor(KEEP_ALIVE)).isFalse();
            liveness.progressed();
        }
    }

    @Test
    void aLargeMessageInABufferGetsItsTimeAndTwiceThatAfterATimeout() {
        liveness.published(900_000, 1);
        assertThat(secondsUntilSilent()).isEqualTo(30 + 225);

        liveness = new Liveness(() -> now, liveness);
        liveness.published(900_000, 1);
        assertThat(secondsUntilSilent()).isEqualTo(30 + 450);
    }

    @Test
    void aStreamOfQos0AsksForOnePingAtATime() {
        assertThat(liveness.published(60_000, 0)).isFalse();
        assertThat(liveness.published(60_000, 0)).isTrue();
        liveness.pinged(() -> {});
        assertThat(liveness.published(5_000_000, 0)).isFalse();

        assertThat(secondsUntilSilent()).isEqualTo(60);
    }

    private long secondsUntilSilent() {
        long start = now;
        liveness.pinged(() -> {});
        while (!liveness.isSilentFor(KEEP_ALIVE)) {
            now += 1_000;
        }
        return (now - start) / 1_000;
    }
}
