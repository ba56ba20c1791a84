package io.rotamq.server.node.tuning;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.node.tuning.ReadCoalescer.Activity;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A loop waits between polls only for many slow clients. */
class ReadCoalescerTest {
    private static final long MILLI = 1_000_000;
    private static final long PERIOD = 100 * MILLI;

    private final ReadCoalescer coalescer = new ReadCoalescer();
    private final List<Activity> fleet = Stream.generate(Activity::new).limit(1_000).toList();
    private long now;

    @BeforeEach
    void connect() {
        coalescer.setInterval(Duration.ofMillis(1));
        period(fleet.size());
    }

    @Test
    void doesNotWaitForClientsThatOnlyConnect() {
        assertThat(coalescer.pollInterval()).isZero();
    }

    @Test
    void waitsWhileThreeSlowClientsSendInEachInterval() {
        period(300);
        assertThat(coalescer.pollInterval()).isEqualTo(MILLI);
        period(299);
        assertThat(coalescer.pollInterval()).isZero();
    }

    @Test
    void neverWaitsWithAnIntervalOfZero() {
        coalescer.setInterval(Duration.ZERO);
        period(1_000);
        assertThat(coalescer.pollInterval()).isZero();
    }

    @Test
    void doesNotWaitForOneClientHoweverOftenItSends() {
        for (int i = 0; i < 10_000; i++) {
            coalescer.read(fleet.getFirst(), now + i * PERIOD / 10_000);
        }
        period(0);
        assertThat(coalescer.pollInterval()).isZero();
    }

    @Test
    void reportsAClientThatAnswersEachSlowReplyAtOnce() {
        Activity client = fleet.getFirst();
        int reads = 0;
        do {
            now += 20 * MILLI; // a commit
            client.wrote(now);
            now += MILLI;
            reads++;
        } while (!coalescer.read(client, now) && reads < 100);
        assertThat(reads).isEqualTo(8);
    }

    @Test
    void doesNotReportShortBursts() {
        for (int i = 0; i < 100; i++) {
            now += i % 5 == 0 ? PERIOD : MILLI;
            assertThat(coalescer.read(fleet.getFirst(), now)).isFalse();
        }
    }

    @Test
    void staysSuspendedForAWholePeriod() {
        period(1_000);
        coalescer.suspend();
        assertThat(coalescer.pollInterval()).isZero();
        period(1_000);
        assertThat(coalescer.pollInterval()).isZero();
        period(1_000);
        assertThat(coalescer.pollInterval()).isEqualTo(MILLI);
    }

    private void period(int senders) {
        fleet.subList(0, senders).forEach(client -> coalescer.read(client, now));
        now += PERIOD;
        coalescer.endPeriod(now);
    }
}
