package io.rotamq.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DynamicTest;

/**
 * Runs a Playwright suite of {@code src/test/browser} and reports its TAP results to JUnit. The
 * tests of a suite share a tab and a broker, so it stops at the first failure: the later ones would
 * each wait for their timeout.
 */
public final class BrowserSuite {
    private static final Pattern RESULT =
            Pattern.compile("(?ms)^(ok|not ok) \\d+ - ([^\n]+).*?^  \\.\\.\\.$");

    /** Playwright has no timeout for a script in the page, nor MQTT.js for an acknowledgement. */
    private static final Duration TEST_TIMEOUT = Duration.ofMinutes(2);

    private BrowserSuite() {}

    public static List<DynamicTest> run(String file, Path scratch, Map<String, String> environment)
            throws IOException {
        return run(Path.of("src/test/js/browser", file), scratch, environment, TEST_TIMEOUT);
    }

    static List<DynamicTest> run(
            Path suite, Path scratch, Map<String, String> environment, Duration testTimeout)
            throws IOException {
        Path log = scratch.resolve("browser.tap");
        ProcessBuilder builder =
                new ProcessBuilder("node", "--test-reporter=tap", suite.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        Process node = builder.start();
        try {
            return awaitResults(node, log, testTimeout).stream().map(BrowserSuite::test).toList();
        } catch (InterruptedException junitTimeout) {
            // JUnit replaces the failure with its own, so the output would be missing.
            System.err.println(read(log));
            throw new AssertionError("the suite was interrupted", junitTimeout);
        } finally {
            node.descendants().forEach(ProcessHandle::destroyForcibly);
            node.destroyForcibly();
        }
    }

    private static List<MatchResult> awaitResults(Process node, Path log, Duration testTimeout)
            throws IOException, InterruptedException {
        int finished = 0;
        long testStart = System.nanoTime();
        while (true) {
            boolean ended = node.waitFor(500, TimeUnit.MILLISECONDS);
            String output = read(log);
            List<MatchResult> results = RESULT.matcher(output).results().toList();
            if (!results.stream().allMatch(BrowserSuite::passed)) {
                return results;
            }
            if (ended) {
                assertThat(node.exitValue() == 0 && !results.isEmpty())
                        .withFailMessage(() -> output)
                        .isTrue();
                return results;
            }
            if (results.size() > finished) {
                finished = results.size();
                testStart = System.nanoTime();
            }
            if (System.nanoTime() - testStart > testTimeout.toNanos()) {
                throw new AssertionError(
                        "the suite hangs after %d tests:%n%s".formatted(finished, output));
            }
        }
    }

    /** The log may end within a character. */
    private static String read(Path log) throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    private static DynamicTest test(MatchResult result) {
        return dynamicTest(
                result.group(2),
                () -> assertThat(passed(result)).withFailMessage(result::group).isTrue());
    }

    private static boolean passed(MatchResult result) {
        return result.group(1).equals("ok");
    }
}
