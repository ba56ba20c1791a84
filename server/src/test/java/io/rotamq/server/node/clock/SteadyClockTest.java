package io.rotamq.server.node.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The broker's time through jumps of the system clock, restarts and reboots. */
class SteadyClockTest {
    private static final long DAY = 86_400_000;
    private static final long PROBATION = SteadyClock.PROBATION.toMillis();

    @TempDir Path directory;

    private long time = 1_800_000_000_000L;
    private long bootedAt = time - DAY;
    private long error;
    private SteadyClock clock;
    private ClockMonitor monitor;

    @BeforeEach
    void start() {
        clock = new SteadyClock(() -> time - bootedAt, () -> time + error);
        monitor = new ClockMonitor(clock, directory, "boot at " + bootedAt);
        monitor.start();
    }

    @AfterEach
    void stop() {
        monitor.close();
    }

    private void pass(long millis) {
        monitor.check();
        time += millis;
        monitor.check();
    }

    private void restart(long downtime, boolean reboot, long nextError) {
        stop();
        time += downtime;
        bootedAt = reboot ? time - 1_000 : bootedAt;
        error = nextError;
        start();
    }

    private long ageOf(long stored) {
        return clock.wallMillis() - stored - clock.skippedSince(stored);
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY, -DAY})
    void aJumpThatIsCorrectedIsReportedAndLeavesNoTrace(long jump) {
        error = jump;
        assertThat(clock.wallMillis()).isEqualTo(time);
        pass(PROBATION - 1);
        assertThat(clock.wallMillis()).isEqualTo(time);
        assertThat(clock.latestMillis()).isEqualTo(Math.max(time, time + jump));
        assertThat(monitor.problem()).contains(jump > 0 ? "86400 s ahead of" : "86400 s behind");

        error = 0;
        pass(PROBATION);
        assertThat(clock.wallMillis()).isEqualTo(time);
        assertThat(clock.skippedSince(0)).isZero();
        assertThat(monitor.problem()).isEmpty();
    }

    @Test
    void aSmallStepIsFollowedAtOnce() {
        error = 900;
        pass(1);
        assertThat(clock.wallMillis()).isEqualTo(time + 900);
        assertThat(monitor.problem()).isEmpty();
    }

    @Test
    void lastingJumpsForwardAreAdoptedButAgeNothingAlsoAfterAReboot() {
        long first = clock.wallMillis();
        error = DAY;
        pass(PROBATION);
        long second = clock.wallMillis();
        error = 3 * DAY;
        pass(PROBATION);
        restart(5_000, true, error);

        assertThat(second).isEqualTo(first + PROBATION + DAY);
        assertThat(clock.wallMillis()).isEqualTo(time + 3 * DAY);
        assertThat(ageOf(first)).isEqualTo(2 * PROBATION + 5_000);
        assertThat(ageOf(second)).isEqualTo(PROBATION + 5_000);
        assertThat(clock.wallMillisAgo(2 * PROBATION + 5_000)).isEqualTo(first);
        assertThat(monitor.problem()).isEmpty();
    }

    @Test
    void aLateCorrectionRestoresTheAgesFromBeforeTheMistake() {
        long stored = clock.wallMillis();
        error = DAY;
        pass(PROBATION);
        error = 0;
        pass(PROBATION);

        assertThat(clock.wallMillis()).isEqualTo(time);
        assertThat(ageOf(stored)).isBetween(0L, 2 * PROBATION);
        assertThat(ageOf(time)).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY, -DAY, 0})
    void aRestartCountsItsDowntimeWhateverTheSystemClockSays(long jump) {
        restart(30_000, false, jump);

        assertThat(clock.wallMillis()).isEqualTo(time);
    }

    @Test
    void aRebootCountsItsDowntimeButNeverGoesBack() {
        restart(DAY, true, 0);
        assertThat(clock.wallMillis()).isEqualTo(time);

        long stopped = time;
        restart(30_000, true, -365 * DAY);
        assertThat(clock.wallMillis()).isEqualTo(stopped);
    }

    @Test
    void aRebootDoesNotTurnADoubtedJumpIntoDowntime() {
        error = DAY;
        pass(1_000);
        restart(30_000, true, DAY);

        assertThat(clock.wallMillis()).isEqualTo(time);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "{}", "{\"state\": {}}", "{\"state\": 7"})
    void aDamagedFileLeavesTheSystemClockInCharge(String text) throws IOException {
        stop();
        Files.writeString(directory.resolve("clock.json"), text);
        error = DAY;
        start();

        assertThat(clock.wallMillis()).isEqualTo(time + DAY);
    }
}
