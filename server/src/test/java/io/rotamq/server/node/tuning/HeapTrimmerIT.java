package io.rotamq.server.node.tuning;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.process.Commands;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Trims the heap of a JVM with the distribution's options and an operator's own. */
class HeapTrimmerIT {
    private static final long INITIAL_MIB = 256;

    private record Outcome(long committedMib, long fullCollections) {}

    @Test
    void returnsUnusedHeapWithoutAFullCollection() throws Exception {
        Outcome outcome = trimWith("-XX:+UseG1GC");
        assertThat(outcome.committedMib()).isLessThan(32);
        assertThat(outcome.fullCollections()).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:+UseSerialGC",
                "-XX:+UseG1GC -Xms256m",
                "-XX:+UseG1GC -XX:MaxHeapFreeRatio=90",
                "-XX:+UseG1GC -XX:-ExplicitGCInvokesConcurrent"
            })
    void leavesTheHeapToAnOperatorWhoHasTunedIt(String options) throws Exception {
        Outcome outcome = trimWith(options);
        assertThat(outcome.committedMib()).isGreaterThan(INITIAL_MIB * 9 / 10);
        assertThat(outcome.fullCollections()).isZero();
    }

    private static Outcome trimWith(String options) throws Exception {
        List<String> command =
                Commands.jdk(
                        "java",
                        "@src/main/dist/jvm.options",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:InitialHeapSize=" + INITIAL_MIB + "m",
                        "-Xmx512m",
                        Commands.words(options),
                        "-cp",
                        Commands.classPath(),
                        Trim.class.getName());
        Process jvm = Commands.builder(command).redirectErrorStream(true).start();
        String output = new String(jvm.getInputStream().readAllBytes(), UTF_8).strip();
        assertThat(jvm.waitFor()).as(output).isZero();
        assertThat(output).matches("\\d+ \\d+");
        List<Long> figures = Commands.words(output).stream().map(Long::valueOf).toList();
        return new Outcome(figures.getFirst(), figures.getLast());
    }

    /** Trims twice, so that the first must leave valid flags, and prints the outcome. */
    static final class Trim {
        public static void main(String[] arguments) {
            HeapTrimmer.trim();
            HeapTrimmer.trim();
            long full =
                    ManagementFactory.getGarbageCollectorMXBeans().stream()
                            .filter(collector -> collector.getName().matches(".*(Old|Mark).*"))
                            .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                            .sum();
            System.out.println((Runtime.getRuntime().totalMemory() >> 20) + " " + full);
        }
    }
}
