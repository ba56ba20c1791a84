package io.rotamq.core.stream;

import io.rotamq.core.job.deadletter.queue.StoredDeadLetter;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Judges a run by what its workers saw and by its dead letters, and by nothing in the broker. */
final class JobOrderChecker {
    /** How long a delivery may take to reach its worker. */
    private static final long TRANSIT_MILLIS = 500;

    /** How long a leader may act on a seek that it fails to commit. */
    private static final long SEEK_MILLIS = 10_000;

    /** A job's place. A redriven job has a new one. */
    record Place(int partition, long offset) {
        static Place of(Seen job) {
            return new Place(job.partition(), job.offset());
        }
    }

    private record Seek(long time, boolean confirmed) {}

    /** No job of its key before that offset may start after that time. */
    private record Purge(long end, long time) {}

    private static final class Attempt {
        final Seen job;
        final int step;
        final long time;
        int doneAt = Integer.MAX_VALUE;

        /** No earlier than its start, which stands for it if the worker never answered. */
        long failedAt;

        Attempt(Seen job, int step, long time) {
            this.job = job;
            this.step = step;
            this.time = time;
            this.failedAt = time;
        }

        @Override
        public String toString() {
            return "%s, offset %d, attempt %d at %d%s"
                    .formatted(
                            job.payload(),
                            job.offset(),
                            job.attempt(),
                            time,
                            doneAt < Integer.MAX_VALUE ? ", done" : "");
        }
    }

    private final IdentityHashMap<Seen, Attempt> bySeen = new IdentityHashMap<>();
    private final Map<String, List<Attempt>> byKey = new TreeMap<>();
    private final Map<Place, List<Attempt>> byPlace = new HashMap<>();
    private final Map<Place, List<Long>> givenUpAt = new HashMap<>();
    private final Set<Place> skipped = new HashSet<>();
    private final Set<String> done = new HashSet<>();
    private final List<Seek> seeks = new ArrayList<>();
    private final List<Long> redrives = new ArrayList<>();
    private final Map<String, Purge> purges = new HashMap<>();

    /** The jobs that a purge may have taken. */
    private final Set<String> purgeable = new HashSet<>();

    private int step;

    void started(Seen job, long time) {
        Purge purge = purges.get(job.key());
        require(
                purge == null
                        || job.offset() >= purge.end()
                        || time <= purge.time() + TRANSIT_MILLIS,
                "purged",
                job.payload());
        Attempt attempt = new Attempt(job, step++, time);
        bySeen.put(job, attempt);
        byKey.computeIfAbsent(job.key(), _ -> new ArrayList<>()).add(attempt);
        byPlace.computeIfAbsent(Place.of(job), _ -> new ArrayList<>()).add(attempt);
    }

    void answered(Seen job, boolean success, long time) {
        Attempt attempt = bySeen.get(job);
        if (success) {
            attempt.doneAt = step++;
            attempt.failedAt = Long.MAX_VALUE;
            done.add(job.payload());
        } else {
            attempt.failedAt = time;
        }
    }

    /** The result is to be run when the broker confirms the seek. */
    Runnable askedToSeek(long time) {
        int index = seeks.size();
        seeks.add(new Seek(time, false));
        return () -> seeks.set(index, new Seek(time, true));
    }

    void askedToRedrive(long time) {
        redrives.add(time);
    }

    void askedToPurge(Collection<String> jobs) {
        purgeable.addAll(jobs);
    }

    void purged(String key, long end, long time) {
        purges.put(key, new Purge(end, time));
    }

    void askedToSkip(Place job) {
        skipped.add(job);
    }

    void checkNoneLost(Collection<String> confirmed) {
        confirmed.forEach(
                job -> require(done.contains(job) || purgeable.contains(job), "lost", job));
    }

    void checkNoneGivenUpEarly(List<StreamRecord> letters, int attempts, long retryFor) {
        for (StreamRecord letter : letters) {
            Map<String, String> added = Objects.requireNonNull(StoredDeadLetter.of(letter)).added();
            Place place =
                    new Place(
                            Integer.parseInt(added.get("original-partition")),
                            Long.parseLong(added.get("original-offset")));
            givenUpAt.computeIfAbsent(place, _ -> new ArrayList<>()).add(letter.time());
            List<Long> failures =
                    byPlace.getOrDefault(place, List.of()).stream()
                            .map(each -> each.failedAt)
                            .filter(time -> time <= letter.time())
                            .sorted()
                            .toList();
            boolean due =
                    added.get("dead-letter-reason").equals("skipped")
                            ? skipped.contains(place)
                            : failures.size() >= attempts
                                    && letter.time() - failures.getFirst() >= retryFor;
            require(due, "given up early", StreamWorld.payload(letter) + " " + failures);
        }
    }

    /**
     * No job starts before its key's previous one has ended. A crash or a seek may also take a key
     * back to an earlier job, and from there it must go through all later ones again. Follows
     * {@link #checkNoneGivenUpEarly}.
     */
    void checkOrder() {
        byKey.values().forEach(all -> all.removeIf(each -> purgeable.contains(each.job.payload())));
        byKey.values().stream().filter(all -> !all.isEmpty()).forEach(this::checkOrder);
    }

    private void checkOrder(List<Attempt> attempts) {
        List<Integer> offsets =
                attempts.stream().map(each -> each.job.offset()).distinct().sorted().toList();
        require(attempts.getFirst().job.offset() == offsets.getFirst(), "out of order", attempts);
        for (int i = 1; i < attempts.size(); i++) {
            Attempt before = attempts.get(i - 1);
            Attempt next = attempts.get(i);
            int distance =
                    offsets.indexOf(next.job.offset()) - offsets.indexOf(before.job.offset());
            if (distance > 0
                    && !(hasEnded(before, next) && onlySkippedBetween(before, next, offsets))) {
                require(
                        followsItsPredecessor(next, offsets) && followsSeek(before),
                        "out of order",
                        attempts.subList(Math.max(0, i - 8), Math.min(attempts.size(), i + 8)));
            }
        }
        Attempt last = attempts.getLast();
        require(
                offsets.stream()
                                .filter(offset -> offset > last.job.offset())
                                .allMatch(offset ->
                                        isReplayedInFirstPlace(
                                                new Place(last.job.partition(), offset), last))
                        || followsSeek(last),
                "out of order",
                last + " ran last");
    }

    /** A job that failed before a crash can be skipped before its turn comes again. */
    private boolean onlySkippedBetween(Attempt before, Attempt next, List<Integer> offsets) {
        return offsets.stream()
                .filter(offset -> offset > before.job.offset() && offset < next.job.offset())
                .map(offset -> new Place(next.job.partition(), offset))
                .filter(place -> !isReplayedInFirstPlace(place, before))
                .allMatch(place ->
                        skipped.contains(place)
                                && givenUpAt.getOrDefault(place, List.of()).stream()
                                        .anyMatch(time -> time <= next.time));
    }

    /** A seek runs a redriven job once, and passes its copy. */
    private boolean isReplayedInFirstPlace(Place copy, Attempt until) {
        String job = byPlace.get(copy).getFirst().job.payload();
        return byKey.get(until.job.key()).stream()
                .filter(each ->
                        each.job.payload().equals(job)
                                && each.job.offset() < copy.offset()
                                && each.step <= until.step)
                .anyMatch(each ->
                        seeks.stream().anyMatch(seek -> seek.time <= each.time)
                                && (byPlace.get(copy).getFirst().step < each.step
                                        || wasRedrivenBefore(each)));
    }

    /** The seek may have come before the copy's first turn. */
    private boolean wasRedrivenBefore(Attempt replayed) {
        return givenUpAt.getOrDefault(Place.of(replayed.job), List.of()).stream()
                .anyMatch(letter ->
                        redrives.stream()
                                .anyMatch(time -> letter <= time && time <= replayed.time));
    }

    /** Jobs from before a seek may still be on their way, and an election may undo it. */
    private boolean followsSeek(Attempt attempt) {
        return seeks.stream()
                .filter(seek -> seek.time <= attempt.time)
                .anyMatch(seek ->
                        attempt.time
                                <= seek.time + (seek.confirmed ? TRANSIT_MILLIS : SEEK_MILLIS));
    }

    private boolean followsItsPredecessor(Attempt next, List<Integer> offsets) {
        int previous = offsets.get(offsets.indexOf(next.job.offset()) - 1);
        return byPlace.get(new Place(next.job.partition(), previous)).stream()
                .anyMatch(each -> hasEnded(each, next));
    }

    private boolean hasEnded(Attempt before, Attempt next) {
        return before.doneAt < next.step
                || givenUpAt.getOrDefault(Place.of(before.job), List.of()).stream()
                        .anyMatch(time -> time >= before.time && time <= next.time);
    }

    static void require(boolean holds, String problem, Object subject) {
        if (!holds) {
            throw new AssertionError(problem + ": " + subject);
        }
    }
}
