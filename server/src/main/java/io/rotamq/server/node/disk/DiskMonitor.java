package io.rotamq.server.node.disk;

import io.rotamq.api.ApiException;
import io.rotamq.api.HealthCheck;
import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.storage.integrity.SyncTimer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the node's syncs on a thread of its own, which never touches the disk. It asks the other
 * nodes for their figures only while its own is high. Thread-safe.
 */
public final class DiskMonitor implements HealthCheck, MetricsSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);
    private static final Duration ANSWER_WAIT = Duration.ofMillis(500);
    private static final int NOTICE_SAMPLES = 10;

    private final Path directory;
    private final SyncHistory history;
    private final Remedies remedies;
    private final ScheduledExecutorService sampler =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("rotamq-disk-monitor").daemon().factory());

    /** The nodes that have said that they are slow, and for how many samples that holds. */
    private final Map<String, Integer> slowPeers = new ConcurrentHashMap<>();

    /** Answered in microseconds. */
    private volatile @Nullable NodeQuery<Question, Long> syncTimes;

    private volatile String node = "";

    /** {@code outlier} is whether the asking node has already found itself slower than the rest. */
    record Question(String node, boolean outlier) {}

    /** What a cluster can do about one slow disk. No method may block. */
    public interface Remedies {
        /** {@code outlier} is whether most other disks are far faster. */
        void setOwnDisk(boolean slow, boolean outlier);

        /** Drops the clients, so that they go to other nodes, if those can do without this one. */
        void leaveCluster(String reason);

        /** Publishers do not wait for the confirmations of a slow node. */
        void setPeerDisk(String peer, boolean slow);
    }

    /** The history may be that of an earlier broker in this process, which was fenced. */
    public DiskMonitor(Path directory, SyncHistory history, Remedies remedies) {
        this.directory = directory.toAbsolutePath().normalize();
        this.history = history;
        this.remedies = remedies;
        remedies.setOwnDisk(history.isSlow(), history.isOutlier());
        long period = SyncHistory.PERIOD.toMillis();
        var _ =
                sampler.scheduleWithFixedDelay(
                        this::sampleSafely, 0, period, TimeUnit.MILLISECONDS);
    }

    public void connect(Nodes nodes) {
        node = nodes.local();
        syncTimes = nodes.register("disk.sync-time", Question.class, Long.class, this::answer);
    }

    private long answer(Question question) {
        if (question.outlier() && !question.node().equals(node)) {
            slowPeers.put(question.node(), NOTICE_SAMPLES);
        }
        return TimeUnit.MICROSECONDS.convert(history.latest());
    }

    private void sampleSafely() {
        try {
            sample();
        } catch (RuntimeException e) { // it would cancel all later samples
            LOG.error("Cannot check the disk", e);
        }
    }

    private void sample() {
        for (String peer : slowPeers.keySet()) {
            Integer left = slowPeers.computeIfPresent(peer, (_, n) -> n > 1 ? n - 1 : null);
            remedies.setPeerDisk(peer, left != null);
        }
        boolean wasSlow = history.isSlow();
        boolean wasOutlier = history.isOutlier();
        history.add(SyncTimer.PROCESS.read());
        boolean slower = history.calmFor().isZero() && history.compareWith(askAll());
        remedies.setOwnDisk(history.isSlow(), history.isOutlier());
        if ((history.isSlow() && !wasSlow) || (history.isOutlier() && !wasOutlier)) {
            LOG.warn("Degraded: {}", problem());
        } else if (wasSlow && !history.isSlow()) {
            LOG.info("The disk of {} has not been slow for a minute", directory);
        }
        if (slower && history.isFrozen()) {
            remedies.leaveCluster("the disk of " + directory + " hangs");
        }
    }

    private List<Duration> askAll() {
        NodeQuery<Question, Long> query = syncTimes;
        try {
            return query == null
                    ? List.of()
                    : query
                            .askAll(new Question(node, history.isOutlier()), ANSWER_WAIT)
                            .byNode()
                            .values()
                            .stream()
                            .map(micros -> Duration.ofNanos(micros * 1_000))
                            .toList();
        } catch (ApiException e) {
            LOG.debug("Cannot compare the disks: {}", e.getMessage());
            return List.of();
        }
    }

    @Override
    public String problem() {
        if (!history.isSlow()) {
            return "";
        }
        Duration latest = history.latest();
        String state =
                history.calmFor().isZero() || SyncHistory.isSlow(latest)
                        ? "is slow: a sync takes " + text(latest)
                        : "was slow %d s ago: a sync took up to %s"
                                .formatted(history.calmFor().toSeconds(), text(history.slowest()));
        return "the disk of %s %s%s"
                .formatted(directory, state, history.isOutlier() ? ", so other nodes lead" : "");
    }

    private static String text(Duration duration) {
        return duration.toSeconds() == 0
                ? duration.toMillis() + " ms"
                : String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1e3);
    }

    @Override
    public void collect(MetricsSink sink) {
        sink.gauge(
                "rotamq_disk_sync_seconds",
                "How long the syncs of commits take now, including those that are pending",
                history.latest().toNanos() / 1e9);
        sink.gauge(
                "rotamq_disk_slow",
                "1 while the disk is slow, and for a minute afterwards",
                history.isSlow() ? 1 : 0);
    }

    @Override
    public void close() {
        sampler.shutdownNow();
    }
}
