package io.rotamq.core.worker.progress;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.log.StreamIds;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.UserProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the property {@code rotamq-progress} for the jobs of one group and partition. It costs
 * nothing until a worker asks for it. Owned by the stream's shard.
 */
public final class PartitionProgress {
    /** The user property of the request and of the jobs. */
    public static final String PROPERTY = "rotamq-progress";

    /** Of a group, spread over its partitions: 1 MiB of heap. */
    private static final int MAX_SLOTS = 1 << 17;

    /** How many of the partition's other ids a job names. */
    private static final int EARLIER_IDS = 2;

    private static final int LATER_IDS = 16;

    private final Partition partition;
    private final Group group;
    private final Position cursor;
    private final long cursorStart;
    private long cursorNumber;

    /** When this broker opened the partition, and where the partition ended then. */
    private long run;

    private long runStart;

    private @Nullable PreviousJobs previous;
    private DoneJobs done = DoneJobs.NONE;
    private boolean unsaved;

    /** What follows the job's own numbers; the same until a job is done. */
    private @Nullable String tail;

    private String tailName = "";

    /** What follows the tail; the same while a job's id and the partition's latest are these. */
    private String ids = "";

    private long idsOf = -1;
    private long idsUpTo = -1;

    /** The group, and the stream's own id and number of partitions. */
    public record Group(long groupId, long streamId, int partitions) {}

    /** The group's cursor. */
    public interface Position {
        /** The lowest unfinished offset. */
        long position();

        /** The first offset that was never read. */
        long next();

        boolean isFinished(long offset);
    }

    public PartitionProgress(Partition partition, Group group, Position cursor, long wallMillis) {
        this.partition = partition;
        this.group = group;
        this.cursor = cursor;
        cursorStart = cursor.position();
        run = wallMillis;
        runStart = partition.end();
    }

    /** The checkpoint name in a CONNECT or SUBSCRIBE; null if it does not ask for progress. */
    public static @Nullable String requested(List<UserProperty> properties) {
        for (UserProperty property : properties) {
            if (property.name().equals(PROPERTY)) {
                return property.value();
            }
        }
        return null;
    }

    /** The change that deletes the row of a group. */
    public static Log.RowChange deletion(long groupId) {
        return new Log.RowChange.Delete(key(groupId));
    }

    private static byte[] key(long groupId) {
        return RowTable.DONE_JOBS.key(Long.BYTES).putLong(groupId).array();
    }

    public void load(Callback<Boolean> then) {
        partition
                .log()
                .getRows(
                        List.of(key(group.groupId)),
                        then.after(rows -> {
                            rows.forEach(row -> done = DoneJobs.decode(row.value()));
                            then.done(true);
                        }));
    }

    /** A seek or a replay has replaced the cursor. */
    public void replace(PartitionProgress earlier) {
        cursorNumber = earlier.cursorNumber + 1;
        run = earlier.run;
        runStart = earlier.runStart;
        done = earlier.done;
        // The earlier cursor's last save may still fail.
        unsaved = !done.equals(DoneJobs.NONE);
    }

    /**
     * Notes a job that is being sent, and returns the property's value.
     *
     * @param name the worker's checkpoint name; null, as is the result, if it has not asked
     */
    public byte @Nullable [] sending(StreamRecord record, @Nullable String name) {
        if (previous == null) {
            if (name == null) {
                return null;
            }
            previous = new PreviousJobs(cursor.next() - 1, MAX_SLOTS / group.partitions);
        }
        long ofGroup = previous.ofGroup(record.offset());
        long ofKey = previous.add(record.keyBytes(), record.offset());
        if (name == null) {
            return null;
        }
        if (tail == null || !name.equals(tailName)) {
            tail = tail(name.equals(done.name()) ? done : DoneJobs.NONE);
            tailName = name;
        }
        return (ofKey + " " + ofGroup + tail + ids(record.offset())).getBytes(UTF_8);
    }

    /** Tells a worker which of the ids in its checkpoints are of this log, and in what order. */
    private String ids(long offset) {
        long own = partition.streamId(offset, group.streamId);
        long latest = partition.ids().latest();
        if (own != idsOf || latest != idsUpTo) {
            List<StreamIds.Span> spans = partition.ids().around(offset, EARLIER_IDS, LATER_IDS);
            StringBuilder text = new StringBuilder(" 0");
            spans.forEach(
                    each -> text.append(' ').append(each.offset()).append(' ').append(each.id()));
            ids = spans.size() == 1 ? "" : text.toString();
            idsOf = own;
            idsUpTo = latest;
        }
        return ids;
    }

    private String tail(DoneJobs known) {
        // Those that a seek has made unfinished come again in any case.
        List<DoneJobs.Job> jobs =
                known.jobs().stream().filter(job -> cursor.isFinished(job.offset())).toList();
        StringBuilder text = new StringBuilder();
        for (long number :
                new long[] {
                    run,
                    runStart,
                    cursorNumber,
                    cursorStart,
                    cursor.position(),
                    known.first(),
                    jobs.size()
                }) {
            text.append(' ').append(number);
        }
        for (DoneJobs.Job job : jobs) {
            text.append(' ').append(partition.streamId(job.offset(), group.streamId));
            text.append(' ').append(job.offset());
            text.append(' ').append(job.key().codePointCount(0, job.key().length()));
            text.append(' ').append(job.key());
        }
        return text.toString();
    }

    /** Jobs of a key are finished without being sent, although a replay could send them. */
    public void skipped(String key) {
        if (previous != null) {
            previous.add(key.getBytes(UTF_8), cursor.next() - 1);
        }
    }

    /**
     * A worker has reported a job as done.
     *
     * @param key empty unless the group is {@code key_shared}
     * @param name the worker's checkpoint name
     */
    public void done(long offset, String key, @Nullable String name) {
        if (name != null && !name.isEmpty()) {
            done = done.with(name, new DoneJobs.Job(offset, key));
            unsaved = true;
            tail = null;
        }
    }

    /** A worker's database lacks those jobs, and has asked for all that can be had again. */
    public void forgetDone() {
        unsaved |= !done.jobs().isEmpty();
        done = done.withoutJobs();
        tail = null;
    }

    /**
     * The rows that must be committed with the cursor. A cursor that is stored ahead of them would
     * pass jobs whose loss no worker could notice.
     */
    public List<Log.RowChange> takeUnsaved() {
        if (!unsaved) {
            return List.of();
        }
        unsaved = false;
        return List.of(new Log.Row(key(group.groupId), done.encode()));
    }

    /** The rows from {@link #takeUnsaved} were not committed. */
    public void restoreUnsaved(List<Log.RowChange> rows) {
        unsaved |= !rows.isEmpty();
    }
}
