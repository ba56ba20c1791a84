package io.rotamq.tools.qualify;

import io.rotamq.formats.Numbers;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Names;
import io.rotamq.tools.qualify.scenario.Check;
import io.rotamq.tools.qualify.scenario.RunSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The command-line options that select checks and name their topics; a picocli mixin. */
final class RunOptions {
    private static final List<Check> CHECKS =
            Stream.of(GroupChecks.ALL, RedeliveryChecks.ALL, OrderChecks.ALL, OverlapChecks.ALL)
                    .flatMap(List::stream)
                    .toList();

    @Option(
            names = "--check",
            split = ",",
            paramLabel = "ID",
            completionCandidates = CheckIds.class,
            description = "Run only these checks: ${COMPLETION-CANDIDATES}.")
    private List<String> ids = new ArrayList<>();

    @Option(
            names = "--topic-prefix",
            paramLabel = "TOPIC",
            description =
                    "Topics are TOPIC/RUN/..., with a random RUN (default: ${DEFAULT-VALUE}).")
    private String topicPrefix = "rotamq-qualify";

    @Option(
            names = "--client-prefix",
            paramLabel = "TEXT",
            description = "The start of every client identifier (default: ${DEFAULT-VALUE}).")
    private String clientPrefix = "qualify";

    @Option(
            names = "--share",
            paramLabel = "NAME",
            description =
                    "The share name, for brokers with rules per name (default: ${DEFAULT-VALUE}).")
    private String shareName = "qualify";

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "How long an expected delivery may take (default: ${DEFAULT-VALUE}).")
    private String timeout = "5s";

    @Option(
            names = "--settle",
            paramLabel = "TIME",
            description =
                    "How long to watch for unexpected deliveries, and to wait after subscribing"
                            + " (default: ${DEFAULT-VALUE}).")
    private String settle = "500ms";

    static final class CheckIds implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return CHECKS.stream().map(Check::id).iterator();
        }
    }

    /** The selected checks; throws IllegalArgumentException for an unknown id. */
    List<Check> checks() {
        return ids.isEmpty() ? CHECKS : ids.stream().map(RunOptions::check).distinct().toList();
    }

    /** The settings of a new run; throws IllegalArgumentException for an invalid option. */
    RunSettings settings(Endpoint endpoint) {
        String run = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        return new RunSettings(
                endpoint,
                Names.topicPrefix(topicPrefix) + "/" + run,
                Names.checked("--client-prefix", clientPrefix, "") + run,
                Names.checked("--share", shareName, "+#/"),
                duration("--timeout", timeout),
                duration("--settle", settle));
    }

    private static Check check(String id) {
        return CHECKS.stream()
                .filter(check -> check.id().equalsIgnoreCase(id.strip().replace('_', '-')))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "--check: there is no check '"
                                        + id
                                        + "'; choose from "
                                        + String.join(", ", new CheckIds())));
    }

    private static Duration duration(String option, String text) {
        try {
            Duration time = Numbers.duration(text.toLowerCase(Locale.ROOT));
            long millis = time.plusNanos(500_000).toMillis();
            if (millis >= 10 && millis <= 600_000 && !Numbers.isBare(text)) {
                return Duration.ofMillis(millis);
            }
        } catch (Numbers.Malformed e) {
            // Refused below.
        }
        throw new IllegalArgumentException(
                option
                        + " must be a time from 10ms to 10m, such as 500ms or 5s, not '"
                        + text
                        + "'");
    }
}
