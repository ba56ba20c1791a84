package io.rotamq.core.job.deadletter.queue;

import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Retention;
import java.util.List;

/**
 * Finds the groups whose dead letters are near a retention limit of their partition, or are about
 * to fill the default store, and logs each when it gets there. Owned by the stream's shard.
 */
final class RetentionWarning {
    private static final EventType EXPIRING = EventType.warning("dead_letters_expiring");
    private static final EventType FULL = EventType.warning("dead_letters_full");

    /** The share of a limit from which a letter is near it. */
    private static final double NEAR = 0.75;

    private final String stream;
    private final Partition partition;
    private final EventLoop loop;
    private List<String> groups = List.of();

    RetentionWarning(String stream, Partition partition, EventLoop loop) {
        this.stream = stream;
        this.partition = partition;
        this.loop = loop;
    }

    /** As of the latest check, of those that still have letters. */
    List<String> groups(DeadLetterIndex index) {
        return groups.stream().filter(index.counts()::containsKey).toList();
    }

    void checkLimits(Retention retention, DeadLetterIndex index, Callback<Boolean> then) {
        String text =
                "the retention of stream %s will soon remove dead letters that await a decision"
                        .formatted(stream);
        check(retention, index, EXPIRING, text, then);
    }

    void checkRoom(long bytes, DeadLetterIndex index, Callback<Boolean> then) {
        String text =
                ("stream %s is nearly full, and then jobs that are given up stay in their groups;"
                                + " redrive or discard the oldest dead letters")
                        .formatted(stream);
        check(new Retention(0, bytes, 0, false), index, FULL, text, then);
    }

    private void check(
            Retention retention,
            DeadLetterIndex index,
            EventType event,
            String text,
            Callback<Boolean> then) {
        if (index.counts().isEmpty()) {
            groups = List.of();
            then.done(true);
            return;
        }
        long time = near(loop.clock().wallMillis(), retention.maxAge());
        long position = near(partition.endPosition(), retention.maxBytes());
        long offset = near(partition.end(), retention.maxMessages());
        partition.search(
                record -> record.time() >= time && record.position() >= position,
                then.after(safe -> {
                    update(index.groupsBefore(Math.max(safe, offset)), event, text);
                    then.done(true);
                }));
    }

    private static long near(long end, long limit) {
        return limit == 0 ? Long.MIN_VALUE : end - (long) (limit * NEAR);
    }

    private void update(List<String> now, EventType event, String text) {
        for (String group : now) {
            if (!groups.contains(group)) {
                loop.meter().event(event, LogSubject.of("group", group), text);
            }
        }
        groups = now;
    }
}
