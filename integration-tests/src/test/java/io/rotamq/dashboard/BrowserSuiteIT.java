package io.rotamq.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A suite that goes wrong says where. */
class BrowserSuiteIT {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final String HANG =
            "test('hangs', () => new Promise(() => setInterval(() => {}, 1000)));";

    @TempDir Path directory;

    @Test
    void reportsTheFirstFailureWithoutWaitingForLaterTests() throws Throwable {
        String tests =
                "test('passes', () => {}); test('fails', () => { throw Error('no row'); });" + HANG;

        List<DynamicTest> results = run(tests, LONG);

        assertThat(results)
                .extracting(DynamicTest::getDisplayName)
                .containsExactly("passes", "fails");
        results.getFirst().getExecutable().execute();
        assertThatThrownBy(results.getLast().getExecutable()::execute)
                .hasMessageContaining("no row");
    }

    @Test
    void failsWhenATestHangs() {
        assertThatThrownBy(() -> run(HANG, Duration.ofSeconds(1)))
                .hasMessageContaining("hangs after 0 tests");
    }

    @Test
    void failsWhenTheSuiteDoesNotStart() {
        assertThatThrownBy(() -> run("throw Error('no browser');", LONG))
                .hasMessageContaining("no browser");
    }

    private List<DynamicTest> run(String tests, Duration testTimeout) throws IOException {
        Path suite = directory.resolve("suite.mjs");
        Files.writeString(suite, "import { test } from 'node:test';" + tests);
        return BrowserSuite.run(suite, directory, Map.of(), testTimeout);
    }
}
