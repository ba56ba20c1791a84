package io.rotamq.server.cluster.digest;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Picks the problems that have lasted for a minute, since a change takes a moment to reach all
 * nodes. Times are in nanoseconds. Not thread-safe.
 */
final class LastingProblems {
    private static final Duration GRACE = Duration.ofMinutes(1);

    /** A busy node that misses a few questions must not restart the minute. */
    private static final Duration SILENCE = Duration.ofSeconds(30);

    private final Map<String, LastReport> heard = new HashMap<>();
    private Map<List<String>, Long> since = Map.of();

    private record LastReport(NodeFiles files, long at) {}

    /** The nodes that count at one moment, and their lasting problems. */
    record Result(Map<String, NodeFiles> nodes, List<FileProblem> problems) {}

    Result update(Map<String, NodeFiles> answers, long now) {
        answers.forEach((node, files) -> heard.put(node, new LastReport(files, now)));
        heard.values().removeIf(each -> now - each.at() > SILENCE.toNanos());
        Map<String, NodeFiles> nodes = new TreeMap<>();
        heard.forEach((node, each) -> nodes.put(node, each.files()));

        List<FileProblem> current = FileComparison.problems(nodes);
        Map<List<String>, Long> next = new HashMap<>();
        current.stream()
                .map(LastingProblems::key)
                .forEach(key -> next.put(key, since.getOrDefault(key, now)));
        since = next;
        return new Result(
                nodes,
                current.stream()
                        .filter(each -> now - next.getOrDefault(key(each), now) >= GRACE.toNanos())
                        .toList());
    }

    /**
     * A difference is one of the cluster: it goes on when another node's copy becomes the latest.
     */
    private static List<String> key(FileProblem problem) {
        return problem.kind().equals(FileProblem.DIFFERS)
                ? List.of(problem.file())
                : List.of(problem.file(), problem.node());
    }
}
