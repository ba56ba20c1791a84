package io.rotamq.core.stream.model;

import java.util.Locale;

/**
 * What {@code deduplicate} and {@code sequence} report; each adds up over partitions. Nodes send
 * them by position, so new ones go last.
 */
public enum GateFigure {
    IDS(false, "Ids that deduplicate remembers"),
    CHECKPOINTS(false, "Keys and generations with a checkpoint"),
    WAITING_KEYS(false, "Keys and generations with parked messages"),
    STOPPED_KEYS(false, "Waiting keys that only an operator can release"),
    PARKED_MESSAGES(false, "Messages that wait for an earlier one"),
    PARKED_BYTES(false, "Bytes of the parked messages, and of the pending rejections"),
    PENDING_REJECTIONS(false, "Messages on their way to the rejected-topic"),
    FULL_PARTITIONS(false, "Partitions that refused a message at a limit in the last minute"),
    REJECTING_PARTITIONS(false, "Partitions that rejected a message in the last ten minutes"),
    REPEATS(true, "Repeats that were acknowledged and not stored"),
    WITHOUT_ID(true, "Messages that passed deduplicate because they have no id"),
    EARLY(true, "Messages that were parked"),
    LATE(true, "Messages rejected because their number had been passed"),
    CONFLICTS(true, "Messages rejected because their number had another payload"),
    UNREADABLE(true, "Messages rejected because they have no readable number"),
    GAPS(true, "Gaps that were skipped"),
    MISSING(true, "Numbers in the gaps that were skipped"),
    REFUSED(true, "Messages refused at a limit");

    private final boolean counter;
    private final String description;

    GateFigure(boolean counter, String description) {
        this.counter = counter;
        this.description = description;
    }

    /** Whether it counts since the broker started; otherwise it is a present value. */
    public boolean isCounter() {
        return counter;
    }

    public String description() {
        return description;
    }

    /** In snake case. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
