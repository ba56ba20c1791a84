package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.CliProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a broker of 1.2.0 holds on default settings is all there after the upgrade. */
@Timeout(240)
class UpgradeDropsNothingIT {
    @TempDir Path directory;

    @Test
    void backlogsDeadLettersOfflineSessionsAndRetainedMessagesAreWhole() throws Exception {
        Release.SEVENTH.unpack("defaults.zip", directory);

        try (CliProcess broker =
                SampleOldDefaults.start(directory, RecordingClock.wrapper(directory))) {
            SampleOldDefaults.assertPlainBacklog(broker);
            SampleOldDefaults.assertWhole(broker);
        }
    }

    @Test
    void theyAreWholeAfterTheTimesAtWhichTheReleaseRemovedThemAndASecondStart() throws Exception {
        Release.SEVENTH.unpack("defaults.zip", directory);
        List<String> clock = RecordingClock.wrapper(directory, SampleOldDefaults.LONG_AFTER);
        try (CliProcess broker = SampleOldDefaults.start(directory, clock)) {
            broker.port("mqtt");
            assertThat(broker.stop()).isZero();
        }

        try (CliProcess broker = SampleOldDefaults.start(directory, clock)) {
            SampleOldDefaults.assertWhole(broker);
            assertThat(broker.log()).doesNotContain(" ERROR ");
        }
    }
}
