package io.rotamq.worker.position;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.store.Checkpoint;

/**
 * The checkpoints of single jobs. A job that becomes a dead letter can come back at any time and at
 * another offset, so its result is kept for good, under the position that its id names.
 */
public final class JobCheckpoints {
    private static final long REFUSED = 0;
    private static final long APPLIED = 1;

    private JobCheckpoints() {}

    public static DeviceKey key(Event original) {
        return new DeviceKey("job:" + original.generation(), original.sequence());
    }

    public static Checkpoint applied(Event original) {
        return new Checkpoint(key(original), APPLIED, new byte[0], 0, 0, null);
    }

    public static Checkpoint refused(Event original, String reason) {
        return new Checkpoint(key(original), REFUSED, reason.getBytes(UTF_8), 0, 0, null);
    }

    public static boolean isApplied(Checkpoint job) {
        return job.next() == APPLIED;
    }

    public static boolean isRefused(Checkpoint job) {
        return job.next() == REFUSED;
    }

    public static String reason(Checkpoint refused) {
        return new String(refused.history(), UTF_8);
    }
}
