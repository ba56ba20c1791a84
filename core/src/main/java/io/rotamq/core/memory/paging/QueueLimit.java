package io.rotamq.core.memory.paging;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * How far a queue may grow now, and why. The reason is text, since nodes of different releases
 * exchange this.
 *
 * @param messages null if only its bytes are limited
 * @param spills whether a long queue continues on disk
 */
public record QueueLimit(
        @Nullable Long messages, long bytes, boolean spills, String reason, String explanation) {
    public static final long NONE = Long.MAX_VALUE;

    public static QueueLimit of(Reason reason, long messages, long bytes, boolean spills) {
        return new QueueLimit(
                messages == NONE ? null : messages,
                bytes,
                spills,
                reason.name().toLowerCase(Locale.ROOT),
                reason.explanation);
    }

    /** The rule that decides. */
    public enum Reason {
        DISK_QUOTA("its quota of storage.queues.max-bytes applies instead of the default limits"),
        CONFIGURED("a limit or the overflow policy is not auto, so the configured limit holds"),
        KEY_LIMIT(
                "backlog.max-lane-messages or backlog.overflow is not auto, and a limit per key"
                        + " holds only in memory"),
        NOT_PERSISTENT("it belongs to no persistent session"),
        MIGRATING("the session is moving to another node"),
        PAGING_OFF("storage is disabled, or storage.queues.max-bytes is 0"),
        DISK_FULL("storage.queues.max-bytes is used up");

        private final String explanation;

        Reason(String explanation) {
            this.explanation = explanation;
        }
    }
}
