package io.rotamq.runner.handler;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchdogIT {
    /** Without a session, the command is as it is just before {@code setsid} has run. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void endsACommandWhoseStartTheRunnerHadNoTimeToReport(boolean hasSession) throws Exception {
        File input = Files.createTempFile("rotamq-job", null).toFile();
        List<String> sleep = List.of("sleep", "600");
        Watchdog watchdog = new Watchdog();
        File output = Files.createTempFile("rotamq-job", null).toFile();
        watchdog.expect(List.of(input, output));
        Process unrelated = new ProcessBuilder(sleep).start();
        Process command =
                new ProcessBuilder(hasSession ? JobProcesses.inOwnSession(sleep) : sleep)
                        .redirectInput(input)
                        .start();
        try {
            watchdog.abandon();

            assertThat(command.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(unrelated.isAlive()).isTrue();
            assertThat(List.of(input, output)).noneMatch(File::exists);
        } finally {
            command.destroyForcibly();
            unrelated.destroyForcibly();
        }
    }
}
