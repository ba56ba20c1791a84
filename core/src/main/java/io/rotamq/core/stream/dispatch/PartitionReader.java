package io.rotamq.core.stream.dispatch;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.stream.failure.FailingJobs;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.SubscriptionCounter;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads one partition for one subscription, and saves its cursor there. */
final class PartitionReader {
    static final long RETRY_MILLIS = 1_000;

    /** Records passed over in one call, so that a narrow filter cannot occupy the shard. */
    private static final int MAX_SKIPPED = 256;

    /** A large cursor is saved less often. */
    private static final int SAVED_BYTES_PER_MILLI = 256;

    final Partition partition;
    final Cursor cursor;
    final DelayedJobs delays;
    final FailingJobs failing;
    private final SubscriptionContext context;

    private boolean fetching;
    private boolean saving;
    private long savedRevision = -1;
    private long savedPosition;
    private long nextSave = Long.MIN_VALUE;
    private long firstUndelayed;
    private boolean dating;
    private long datedOffset = -1;
    private long datedTime = Long.MAX_VALUE;

    PartitionReader(SubscriptionContext context, Partition partition, Cursor cursor) {
        this.context = context;
        this.partition = partition;
        this.cursor = cursor;
        this.failing = new FailingJobs(context, partition.log(), cursor::isFinished);
        this.delays = new DelayedJobs(context, partition, cursor, failing);
        cursor.onFinished(failing::finished);
    }

    /**
     * The next unread record for this subscription, at the cursor's peeked offset; null if there is
     * none now.
     *
     * @param fetched run when a record that had to be fetched is in the cache
     */
    @Nullable StreamRecord peek(Runnable fetched) {
        SubscriptionDefinition definition = context.definition();
        for (int skipped = 0; skipped < MAX_SKIPPED; skipped++) {
            long offset = cursor.peek();
            StreamRecord record = offset < partition.end() ? load(offset, fetched) : null;
            if (record == null) {
                return null;
            }
            if (record.isFor(definition.id())
                    && definition.filter().matches(record.topic())
                    && !dropIfExpired(record)) {
                return record;
            }
            cursor.skip();
        }
        context.wake.run();
        return null;
    }

    /** The record, or null while it is being fetched. */
    @Nullable StreamRecord load(long offset, Runnable fetched) {
        StreamRecord record = partition.cached(offset);
        if (record == null && !fetching) {
            fetching = true;
            Runnable resume =
                    () -> {
                        fetching = false;
                        fetched.run();
                    };
            Consumer<StreamException> retry =
                    problem -> {
                        context.storageFailed(problem);
                        context.after(RETRY_MILLIS, resume);
                    };
            partition.fetch(
                    offset,
                    Callback.of(
                            _ -> {
                                if (offset < partition.start()
                                        || partition.cached(offset) != null) {
                                    resume.run();
                                } else {
                                    retry.accept(
                                            StreamException.unavailable(
                                                    "offset "
                                                            + offset
                                                            + " is missing from partition "
                                                            + partition.index()));
                                }
                            },
                            retry));
        }
        return record;
    }

    /** Counts the record if its Message Expiry Interval has passed [MQTT-3.3.2-5]. */
    boolean dropIfExpired(StreamRecord record) {
        boolean expired = context.remainingExpiry(record) == 0;
        if (expired) {
            context.drop(
                    SubscriptionCounter.EXPIRED,
                    DropReason.EXPIRED,
                    event ->
                            event.topic(record.topic())
                                    .position(
                                            context.stream(), partition.index(), record.offset()));
        }
        return expired;
    }

    /** Follows retention; true if that removed unacknowledged records. */
    boolean followTrim() {
        long removed = cursor.advanceTo(partition.start());
        if (removed > 0) {
            context.drop(SubscriptionCounter.REMOVED, DropReason.RETENTION, removed);
        }
        return removed > 0;
    }

    /** The first offset that may be read soon. */
    long neededFrom() {
        return Math.max(cursor.position(), firstUndelayed);
    }

    void tick() {
        delays.tick();
        if (savedRevision == cursor.revision()) {
            failing.removeFinished();
        }
        firstUndelayed = cursor.delayed() == 0 ? 0 : cursor.firstUndelayed();
        if (!saving && savedRevision != cursor.revision() && context.now >= nextSave) {
            nextSave = context.now + cursor.offsetBytes() / SAVED_BYTES_PER_MILLI;
            save(Callback.of(_ -> {}, context::storageFailed));
        }
    }

    void save(Callback<Long> then) {
        delays.flush();
        long revision = cursor.revision();
        saving = true;
        partition
                .log()
                .saveCursor(
                        context.definition().cursorName(),
                        cursor.position(),
                        cursor.encode(),
                        Callback.of(
                                position -> {
                                    saving = false;
                                    savedRevision = revision;
                                    savedPosition = position;
                                    then.done(position);
                                },
                                problem -> {
                                    saving = false;
                                    then.failed(problem);
                                }));
        failing.removeFinished();
    }

    long savedPosition() {
        return savedPosition;
    }

    /**
     * Age in milliseconds of the oldest unacknowledged record. Never waits: if that must be read, a
     * later call has it.
     */
    long oldestAge() {
        long position = cursor.position();
        if (position >= partition.end()) {
            datedTime = Long.MAX_VALUE;
            return 0;
        }
        if (position != datedOffset && !dating) {
            dating = true;
            partition.recordAt(
                    position,
                    Callback.of(
                            found -> {
                                dating = false;
                                datedOffset = position;
                                found.ifPresent(record -> datedTime = record.time());
                            },
                            _ -> dating = false));
        }
        return Math.max(0, context.loop.clock().wallMillis() - datedTime);
    }
}
