package io.rotamq.server.cluster.digest;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.server.cluster.digest.LastingProblems.Result;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks all nodes for their digests every few seconds, on a thread of its own. Every node does, so
 * each can report on all, including those without an admin port. Thread-safe.
 */
public final class FileMonitor implements MetricsSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileMonitor.class);
    private static final long PERIOD_SECONDS = 5;

    /** A node may have to parse a large file first. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final LocalFiles local;
    private final LastingProblems lasting = new LastingProblems();
    private final ScheduledExecutorService sampler =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofVirtual().name("rotamq-digests").factory());

    /** Its question is whether to read the disk now. A regular one does not, as that may hang. */
    private final NodeQuery<Boolean, NodeFiles> digests;

    private volatile NodeFiles own = new NodeFiles(Map.of());
    private volatile Result latest = new Result(Map.of(), List.of());

    /**
     * A comparison at one moment.
     *
     * @param skipped the nodes that did not reply
     */
    public record Check(List<String> compared, List<String> skipped, List<FileProblem> problems) {}

    public FileMonitor(Nodes nodes, Supplier<Map<SharedFile, FileInUse>> inUse) {
        local = new LocalFiles(inUse);
        digests =
                nodes.register(
                        "digests",
                        Boolean.class,
                        NodeFiles.class,
                        afresh -> afresh ? local.read(System.nanoTime()) : own);
    }

    public void start() {
        var _ = sampler.scheduleWithFixedDelay(this::sample, 0, PERIOD_SECONDS, TimeUnit.SECONDS);
    }

    /** Those that have lasted for a minute. */
    public List<FileProblem> problems() {
        return latest.problems();
    }

    public Check checkNow() throws ApiException {
        Answers<NodeFiles> answers = digests.askAll(true, PATIENCE);
        return new Check(
                List.copyOf(answers.byNode().keySet()),
                answers.unreachable(),
                FileComparison.problems(answers.byNode()));
    }

    private void sample() {
        try {
            own = local.read(System.nanoTime());
            Result next = lasting.update(digests.askAll(false).byNode(), System.nanoTime());
            next.problems().stream()
                    .filter(each -> !has(latest, each.node(), each.file(), each.kind()))
                    .forEach(each ->
                            LOG.warn("Node {}: {}. {}", each.node(), each.text(), each.fix()));
            latest = next;
        } catch (ApiException | RuntimeException e) { // it would cancel the schedule
            LOG.warn("Comparing the nodes' files failed", e);
        }
    }

    private static boolean has(Result result, String node, String file, String kind) {
        return result.problems().stream()
                .anyMatch(each ->
                        each.node().equals(node)
                                && each.file().equals(file)
                                && each.kind().equals(kind));
    }

    @Override
    public void collect(MetricsSink sink) {
        Result now = latest;
        for (Map.Entry<String, NodeFiles> each : now.nodes().entrySet()) {
            String node = each.getKey();
            for (String file : each.getValue().copies().keySet()) {
                MetricsSink copy = sink.with("node", node).with("file", file);
                copy.gauge(
                        "rotamq_file_differs",
                        "1 if for a minute the node's copy has not been the one changed last",
                        has(now, node, file, FileProblem.DIFFERS) ? 1 : 0);
                copy.gauge(
                        "rotamq_file_not_in_force",
                        "1 if for a minute the node has not used what its file holds",
                        has(now, node, file, FileProblem.NOT_IN_FORCE) ? 1 : 0);
            }
        }
    }

    @Override
    public void close() {
        sampler.shutdown();
    }
}
