package io.rotamq.core.durablegroup;

import io.rotamq.core.durablegroup.parking.JobParker;
import io.rotamq.core.durablegroup.parking.ParkedJobs;
import io.rotamq.core.durablegroup.seek.DroppedJobs;
import io.rotamq.core.durablegroup.seek.ReplayedRange;
import io.rotamq.core.job.failure.FailingJobs;
import io.rotamq.core.job.outcome.JobOutcome;
import io.rotamq.core.job.outcome.JobOutcomes;
import io.rotamq.core.job.outcome.LastAttempt;
import io.rotamq.core.job.outcome.RowBatch;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.FetchSize;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.worker.progress.PartitionProgress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads one partition for one group, and saves its cursor there. */
final class PartitionReader {
    static final long RETRY_MILLIS = 1_000;

    /** Records passed over in one call, so that a narrow filter cannot occupy the shard. */
    private static final int MAX_SKIPPED = 256;

    /** A large cursor is saved less often. */
    private static final int SAVED_BYTES_PER_MILLI = 256;

    final Partition partition;
    final Cursor cursor;
    final StoredRetries delays;
    final FailingJobs failing;
    final ParkedJobs parked;
    final PartitionProgress progress;
    final DroppedJobs dropped;
    final JobOutcomes outcomes;
    private final JobParker parker;
    private final GroupContext context;

    /** Apart, so that the cold tier delays no local record. */
    private final RecordFetcher local;

    private final RecordFetcher cold;
    private final FetchSize full = new FetchSize(() -> 0);

    private boolean saving;
    private long savedRevision = -1;
    private long savedPosition;
    private long savedNext;
    private long savedFirst;
    private long nextSave = Long.MIN_VALUE;
    private long firstUndelayed;
    private final RecordAge oldest = new RecordAge(this);
    private final RecordAge oldestWaiting = new RecordAge(this);

    PartitionReader(
            GroupContext context, Partition partition, Cursor cursor, JobOutcomes outcomes) {
        this.outcomes = outcomes;
        cursor.outcomesFrom = outcomes.completeFrom();
        this.context = context;
        this.partition = partition;
        this.cursor = cursor;
        this.failing = new FailingJobs(context, partition.log(), cursor::isFinished);
        this.delays = new StoredRetries(context, partition, cursor, failing);
        this.progress =
                new PartitionProgress(
                        partition,
                        new PartitionProgress.Group(
                                context.groupId(), context.streamId(), context.partitions()),
                        cursor,
                        context.loop.clock().wallMillis());

        this.dropped = new DroppedJobs(partition.log(), context.definition().id());
        this.parked = new ParkedJobs(partition, context.definition().id(), cursor.unacknowledged);
        this.parker = new JobParker(parked, context.parking, context.loop, context::storageFailed);
        this.local = new RecordFetcher(context, this);
        this.cold = new RecordFetcher(context, this);
    }

    /** Loads what is stored beside the cursor, before anything is dispatched. */
    void load(Callback<Boolean> then) {
        Callback<Boolean> third = then.after(_ -> outcomes.load(then));
        Callback<Boolean> second = then.after(_ -> progress.load(third));
        parked.load(cursor.next(), then.after(_ -> delays.load(second)));
    }

    /**
     * The next unread record for this group, at the cursor's peeked offset; null if there is none
     * now.
     *
     * @param fetched run when a record that had to be fetched is in the cache
     */
    @Nullable StreamRecord peek(Runnable fetched) {
        GroupDefinition definition = context.definition();
        for (int skipped = 0; skipped < MAX_SKIPPED; skipped++) {
            long offset = cursor.peek();
            if (offset < end() && partition.purged().contains(offset)) {
                cursor.skip();
                continue;
            }
            StreamRecord record = offset < end() ? load(offset, fetched) : null;
            if (record == null) {
                return null;
            }
            if (record.isFor(definition.id())
                    && definition.filter().matches(record.topic())
                    && !cursor.replayed.repeats(record, partition, context.streamId())) {
                outcomes.met(record);
                if (!wasFinished(record) && !endsUnsent(record)) {
                    return record;
                }
            }
            cursor.skip();
        }
        context.wake.run();
        return null;
    }

    /** A crash has lost how such a job ended, and it need not have run. */
    private boolean wasFinished(StreamRecord record) {
        if (!cursor.wasFinished(record)) {
            return false;
        }
        if (context.definition().runsNewestOnly()) {
            superseded(record.offset());
        } else if (!endsUnsent(record)) {
            ended(record.offset(), JobOutcome.State.UNKNOWN);
        }
        return true;
    }

    /** Where the group's jobs end. Those after a change are in another stream. */
    long end() {
        long end = partition.end();
        GroupDefinition definition = context.definition();
        return definition.change() == null
                ? end
                : Math.max(cursor.next(), definition.endIn(partition.index(), end));
    }

    /** The record, or null while it is being fetched. */
    @Nullable StreamRecord load(long offset, Runnable fetched) {
        return load(offset, full, fetched);
    }

    /** The same with fetches of that size, except from the cold tier. */
    @Nullable StreamRecord load(long offset, FetchSize size, Runnable fetched) {
        StreamRecord record = partition.cached(offset);
        if (record != null && outcomes.progress.needsRead(offset)) {
            local.fetchProgress(offset, fetched);
            return null;
        }
        if (record == null && isCold(offset)) {
            cold.fetch(offset, full, fetched);
        } else if (record == null) {
            local.fetch(offset, size, fetched);
        }
        return record;
    }

    /**
     * Whether a record that {@link #load} lacks is in a cold tier that fails or does not answer.
     */
    boolean isUnreadable(long offset) {
        return cold.isStalled() && isCold(offset);
    }

    boolean isCold(long offset) {
        return offset < partition.log().offloadedBefore() && !cursor.isParked(offset);
    }

    /** As {@link Partition#read}, but parked jobs are found too. */
    void read(long from, int max, Callback<List<StreamRecord>> then) {
        if (!isInRows(from)) {
            partition.read(
                    from, max, then.after(found -> readAgainIfParked(from, max, found, then)));
            return;
        }
        parked.read(
                from,
                max,
                then.after(found -> {
                    if (found.isEmpty()) {
                        partition.read(from, max, then);
                    } else {
                        then.done(found);
                    }
                }));
    }

    private boolean isInRows(long from) {
        return cursor.isParked(from) || (from < partition.start() && parked.next(from) >= 0);
    }

    /** Jobs may have been parked, and their records removed, during the read. */
    private void readAgainIfParked(
            long from, int max, List<StreamRecord> found, Callback<List<StreamRecord>> then) {
        if (isInRows(from)) {
            read(from, max, then);
        } else {
            then.done(found);
        }
    }

    /** As {@link Partition#recordAt}, but parked jobs are found too. */
    void recordAt(long offset, Callback<Optional<StreamRecord>> then) {
        StreamRecord known = partition.cached(offset);
        if (known != null || offset >= partition.end()) {
            then.done(Optional.ofNullable(known));
        } else {
            read(offset, 1, then.after(records -> then.done(records.stream().findFirst())));
        }
    }

    /** As {@link Partition#resolve}, but parked jobs before the start of the log count too. */
    void resolve(Position position, Callback<Long> then) {
        Position absolute = Position.absolute(position, context.loop.clock().wallMillis());
        partition.resolve(
                absolute,
                then.after(offset -> {
                    if (offset > partition.start()) {
                        then.done(offset);
                        return;
                    }
                    switch (absolute) {
                        case Position.Earliest() -> then.done(0L);
                        case Position.Offset(long at) -> then.done(Math.clamp(at, 0, offset));
                        case Position.Time(long at) -> parked.search(at, offset, then);
                        case Position.Latest _, Position.Ago _ -> then.done(offset);
                    }
                }));
    }

    /** Records how a job ends that no worker has now. */
    void ended(long offset, JobOutcome.State state) {
        LastAttempt none = new LastAttempt("", 0, cursor.attempts(offset).deliveries(), "");
        outcomes.ended(offset, state, none, failing.contains(offset));
    }

    /** The same for one that a later job of its key replaces, unless it is cancelled. */
    void superseded(long offset) {
        if (!outcomes.cancelled.contains(offset)) {
            context.count(GroupCounter.SUPERSEDED);
        }
        ended(offset, JobOutcome.State.SUPERSEDED);
    }

    /** Whether a job is cancelled or has expired [MQTT-3.3.2-5]. The caller then finishes it. */
    boolean endsUnsent(StreamRecord record) {
        if (cursor.isWithheld(record.offset())) {
            return false; // It is running under an earlier leader's lease, or being given up.
        }
        if (outcomes.cancelled.contains(record.offset())) {
            ended(record.offset(), JobOutcome.State.CANCELLED);
            return true;
        }
        boolean expired = context.remainingExpiry(record) == 0;
        if (expired) {
            expire(record);
        }
        return expired;
    }

    void expire(StreamRecord record) {
        ended(record.offset(), JobOutcome.State.EXPIRED);
        context.drop(
                GroupCounter.EXPIRED,
                DropReason.EXPIRED,
                event ->
                        event.topic(record.topic())
                                .position(context.stream(), partition.index(), record.offset()));
    }

    /** Follows retention; true if that removed unacknowledged records. */
    boolean followTrim() {
        long purged = partition.purged().count(cursor.next(), partition.start());
        long removed = cursor.advanceTo(partition.start(), outcomes::dropped) - purged;
        if (removed > 0) {
            context.drop(GroupCounter.REMOVED, DropReason.RETENTION, removed);
        }
        return removed > 0;
    }

    /** Before a dispatcher begins. A crash or an election may have interrupted a purge. */
    void followPurges() {
        outcomes.cancelled.follow(cursor::isFinished);
        cursor.finish(partition.purged());
        cursor.pass(partition.purged());
    }

    /** The unfinished records. Those not read yet count whether or not the filter matches. */
    long lag() {
        long end = end();
        long ended = partition.purged().count(cursor.next(), end) + outcomes.cancelled.ahead();
        return Math.max(0, cursor.lag(end) - ended);
    }

    /** The first offset that may be read soon. */
    long neededFrom() {
        return Math.max(cursor.logPosition(), firstUndelayed);
    }

    boolean isSaved() {
        return savedRevision == cursor.revision() && outcomes.isSaved();
    }

    long millisBetweenSaves() {
        return cursor.offsetBytes() / SAVED_BYTES_PER_MILLI;
    }

    void tick() {
        delays.tick();
        outcomes.forgetPassed(cursor::isFinished, cursor.position());
        if (isSaved()) {
            failing.removeFinished();
        }
        firstUndelayed = cursor.delayed() == 0 ? 0 : cursor.firstUndelayed();
        // Only jobs that the saved cursor has read can be parked.
        boolean changed = !isSaved() || (cursor.delayed() > 0 && savedNext != cursor.next());
        boolean due = context.now >= nextSave || parked.needsSave() || outcomes.needsSave();
        if (!saving && changed && due) {
            nextSave = context.now + millisBetweenSaves();
            save(Callback.of(_ -> {}, context::storageFailed));
        }
    }

    /** Large results do not wait for the tick. In a later task, since a job is about to end. */
    void saveIfLarge() {
        if (outcomes.needsSave() && !saving) {
            context.loop.execute(() -> {
                if (outcomes.needsSave() && !saving) {
                    save(Callback.of(_ -> saveIfLarge(), context::storageFailed));
                }
            });
        }
    }

    /**
     * Parks the oldest jobs if they hold the log.
     *
     * @param room how many more the group may park
     */
    void parkIfDue(long room) {
        parker.tick(
                savedNext,
                cursor.delayed() > 0 || failing.size() > 0,
                room,
                context.maxCursorBytes());
    }

    /** The result is the position. */
    void save(Callback<Long> then) {
        delays.flush();
        saving = true;
        Callback<Long> ended =
                Callback.of(
                        position -> {
                            saving = false;
                            then.done(position);
                        },
                        problem -> {
                            saving = false;
                            then.failed(problem);
                        });
        if (parked.isClosed()) {
            ended.done(cursor.position());
        } else if (parked.hasExcess()) {
            parked.deleteAhead(ended.after(_ -> save(then)));
        } else if (outcomes.isBacklogged()) {
            RowBatch ahead = outcomes.ahead();
            partition
                    .log()
                    .changeRows(
                            ahead.changes(),
                            ended.after(_ -> {
                                ahead.saved().run();
                                context.wake.run();
                                save(then);
                            }));
        } else {
            saveCursor(ended);
        }
    }

    private void saveCursor(Callback<Long> then) {
        long revision = cursor.revision();
        long position = cursor.position();
        long logPosition = cursor.logPosition();
        long next = cursor.next();
        List<Log.RowChange> doneJobs = progress.takeUnsaved();
        RowBatch ended = outcomes.withCursor();
        parked.save(
                context.definition().cursorName(),
                logPosition,
                cursor.encode(),
                Stream.concat(doneJobs.stream(), ended.changes().stream()).toList(),
                Callback.of(
                        _ -> {
                            if (outcomes.isBacklogged()) {
                                context.wake.run();
                            }
                            ended.saved().run();
                            savedRevision = revision;
                            savedPosition = logPosition;
                            savedNext = next;
                            savedFirst = position;
                            then.done(position);
                        },
                        problem -> {
                            progress.restoreUnsaved(doneJobs);
                            then.failed(problem);
                        }));
        failing.removeFinished();
    }

    /**
     * Saves the cursor as if nothing from an offset on had been read, and ends this reader. What a
     * new one loads is then like the state after a crash, so failing jobs keep their history.
     */
    void saveUnreadFrom(long offset, Callback<Long> then) {
        // The second write follows whatever was still being parked during the first.
        Callback<Long> rewind =
                then.after(_ -> {
                    parked.close();
                    cursor.unreadFrom(offset);
                    cursor.replayed = new ReplayedRange(offset, partition.end());
                    partition
                            .log()
                            .saveCursor(
                                    context.definition().cursorName(),
                                    cursor.logPosition(),
                                    cursor.encode(),
                                    then);
                });
        save(rewind);
    }

    /** No job before this offset is unfinished, not even a parked one. */
    long savedFirst() {
        return savedFirst;
    }

    /** The log is not needed before this offset. */
    long savedPosition() {
        return savedPosition;
    }

    /** Age in milliseconds of the oldest unacknowledged record. */
    long oldestAge() {
        return oldest.at(cursor.position(), context.wallMillis());
    }

    /**
     * Age in milliseconds of the oldest unacknowledged record that is not at one of these offsets.
     */
    long oldestAgeExcept(Set<Long> running) {
        long offset = cursor.position();
        while (running.contains(offset) && offset < cursor.next()) {
            offset = cursor.nextUnacknowledged(offset + 1, cursor.next());
        }
        return offset == cursor.position()
                ? oldestAge()
                : Math.min(oldestAge(), oldestWaiting.at(offset, context.wallMillis()));
    }
}
