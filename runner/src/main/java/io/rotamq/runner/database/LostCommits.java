package io.rotamq.runner.database;

import io.rotamq.runner.database.Checkpoints.Source;
import io.rotamq.runner.handler.Outcome;
import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.position.AppliedJobs;
import io.rotamq.worker.position.Match;
import io.rotamq.worker.position.Progress;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the database has gone back in time, and has the broker deliver again what it lacks.
 * A restore or a failover loses the latest commits, so each transaction first looks for the latest
 * jobs that are known to be committed: those that the broker names, and this runner's own last one,
 * which jobs that were already on their way cannot name. Thread-safe.
 */
final class LostCommits {
    /** In a minute and a partition. No database is restored so often. */
    private static final int MAX_REPLAYS = 10;

    private final JdbcStore store;
    private final Consumer<String> log;

    /** This runner's last commit in each partition. */
    private final Map<Partition, PlacedJob> own = new HashMap<>();

    /** The losses whose replay has not begun. */
    private final Map<Partition, Loss> losses = new HashMap<>();

    /** When each partition's replays of the last minute began, by {@link System#nanoTime}. */
    private final Map<Partition, List<Long>> recentReplays = new HashMap<>();

    /**
     * Another runner writes to a copy of this database, so the broker names that one's jobs too.
     */
    private boolean hasCopy;

    /** With the jobs of all its stream ids, which share a cursor. */
    private record Partition(@Nullable String stream, int index) {
        static Partition of(PlacedJob job) {
            return new Partition(job.job().stream(), job.source().partition());
        }
    }

    /**
     * A job that the database must have.
     *
     * @param witness a job of the same partition that is about to be written
     */
    record Commit(long streamId, Event position, @Nullable DeviceKey shared, PlacedJob witness) {
        Stream<DeviceKey> keys() {
            return Stream.concat(Stream.of(position.key()), Stream.ofNullable(shared));
        }

        boolean isMissingFrom(Lease<?> lease) {
            return AppliedJobs.lacks(lease.checkpoint(position.key()), position.sequence())
                    && (shared == null || !AppliedJobs.mayHave(lease.checkpoint(shared), position));
        }
    }

    /**
     * @param from the database has every job before this offset
     * @param certain it has none from this offset on
     * @param progress as it was when the loss was found
     */
    private record Loss(long from, long certain, Progress progress) {
        boolean isBefore(Progress now) {
            return now.run() != progress.run() || now.cursor() > progress.cursor();
        }
    }

    LostCommits(JdbcStore store, Consumer<String> log) {
        this.store = store;
        this.log = log;
    }

    /** What the transaction of these jobs must find. */
    synchronized List<Commit> expected(List<PlacedJob> jobs, Checkpoints checkpoints) {
        Map<Partition, PlacedJob> latest = new HashMap<>();
        jobs.forEach(job -> latest.put(Partition.of(job), job));
        List<Commit> commits = new ArrayList<>();
        for (PlacedJob job : latest.values()) {
            int partition = job.source().partition();
            PlacedJob last = own.get(Partition.of(job));
            if (last != null
                    && last.position()
                            .key()
                            .equals(checkpoints.own(last.source(), last.position().device()))) {
                commits.add(
                        new Commit(
                                last.source().streamId(),
                                last.position(),
                                last.origin().shared(),
                                job));
            }
            Progress progress = job.origin().progress();
            for (Progress.Done done :
                    progress == null || hasCopy ? List.<Progress.Done>of() : progress.done()) {
                Event position = checkpoints.position(done, partition);
                DeviceKey shared =
                        checkpoints.shared(
                                new Source(done.streamId(), partition), position.device());
                commits.add(new Commit(done.streamId(), position, shared, job));
            }
        }
        return commits;
    }

    synchronized void committed(List<PlacedJob> jobs, List<Match> matches) {
        for (int i = 0; i < jobs.size(); i++) {
            if (matches.get(i) == Match.NEW) {
                own.put(Partition.of(jobs.get(i)), jobs.get(i));
            }
        }
    }

    /** Finds out how far back the database has gone. */
    void found(List<Commit> lost, Checkpoints checkpoints) {
        lost.stream()
                .sorted(Comparator.comparingLong(each -> each.position().sequence()))
                .forEach(each -> found(each, checkpoints));
    }

    /** Looks for the last checkpoint before a lost job, which may have an earlier stream id. */
    private void found(Commit lost, Checkpoints checkpoints) {
        Progress progress = lost.witness().origin().progress();
        List<Progress.Span> spans =
                new ArrayList<>(progress == null ? List.of() : progress.before(lost.streamId()));
        long start =
                spans.isEmpty()
                        ? 0
                        : Objects.requireNonNull(progress).spans().get(spans.size()).offset();
        spans.add(new Progress.Span(start, lost.streamId()));
        // A checkpoint can reach beyond the end of its id, if the broker has gone back in time.
        long end = lost.position().sequence();
        for (Progress.Span span : spans.reversed()) {
            Source source = new Source(span.id(), lost.witness().source().partition());
            Checkpoint furthest =
                    checkpoints.furthest(store, source, lost.position().sequence()).orElse(null);
            if (furthest != null) {
                // Keys advance unevenly, so only the group's position of that time is safe for all.
                long from =
                        checkpoints.isPerKey() ? AppliedJobs.position(furthest) : furthest.next();
                found(lost, Math.min(from, end), Math.min(furthest.next(), end));
                return;
            }
            end = span.offset();
        }
        found(lost, 0, end);
    }

    private synchronized void found(Commit lost, long from, long certain) {
        Source source = lost.witness().source();
        Progress progress = lost.witness().origin().progress();
        own.remove(Partition.of(lost.witness()));
        String lacks =
                "the database has gone back in time, as after a restore or a failover: it lacks"
                        + " finished jobs of partition "
                        + source.partition();
        if (progress == null) {
            log.accept(
                    "%s, from offset %d on. This broker's release cannot replay them by itself; use rotamq groups seek"
                            .formatted(lacks, certain));
            return;
        }
        long start = progress.firstDone() < 0 ? from : Math.max(from, progress.firstDone());
        Partition partition = Partition.of(lost.witness());
        Loss known = losses.get(partition);
        if (known == null || start < known.from()) {
            losses.put(partition, new Loss(start, certain, progress));
            log.accept(lacks + ". Replaying the partition from offset " + start);
        }
    }

    /**
     * The outcomes of a batch that has jobs which were sent before their partition's replay began;
     * null if it has none. Each of those asks for the replay, and the broker heeds the first.
     */
    synchronized @Nullable List<Outcome> replays(List<PlacedJob> jobs) {
        if (losses.isEmpty()) {
            return null;
        }
        List<Outcome> outcomes = new ArrayList<>(jobs.size());
        for (PlacedJob job : jobs) {
            Loss loss = losses.get(Partition.of(job));
            Progress progress = job.origin().progress();
            boolean stale = loss != null && progress != null && !loss.isBefore(progress);
            outcomes.add(
                    stale
                            ? new Outcome.Replay(Objects.requireNonNull(loss).from())
                            : Outcome.DEFERRED);
        }
        if (outcomes.stream().anyMatch(Outcome.Replay.class::isInstance)) {
            return outcomes;
        }
        jobs.forEach(this::replayBegan);
        return null;
    }

    private void countReplay(Partition partition) {
        long now = System.nanoTime();
        List<Long> recent = recentReplays.computeIfAbsent(partition, _ -> new ArrayList<>());
        recent.removeIf(began -> now - began > TimeUnit.MINUTES.toNanos(1));
        recent.add(now);
        if (recent.size() >= MAX_REPLAYS && !hasCopy) {
            hasCopy = true;
            log.accept(
                    "the database keeps lacking finished jobs, so another runner must be writing to"
                            + " a copy of it. From now on, only this runner's own commits are"
                            + " checked. Give each copy a --checkpoint NAME of its own");
        }
    }

    private void replayBegan(PlacedJob job) {
        Loss loss = losses.remove(Partition.of(job));
        if (loss == null) {
            return;
        }
        countReplay(Partition.of(job));
        Progress progress = job.origin().progress();
        if (progress == null || progress.cursorStart() <= loss.from()) {
            return;
        }
        long last = progress.cursorStart() - 1;
        long certain = Math.max(loss.from(), loss.certain());
        String named =
                certain > last
                        ? "perhaps some at offsets %d to %d".formatted(loss.from(), last)
                        : "those at offsets %d to %d".formatted(certain, last);
        if (loss.from() < certain && certain <= last) {
            named += ", and perhaps some from offset %d on".formatted(loss.from());
        }
        log.accept(
                "jobs stay missing from the database, because partition %d of stream %s no longer has them: %s. A group keeps finished jobs with --keep"
                        .formatted(job.source().partition(), job.job().stream(), named));
    }
}
