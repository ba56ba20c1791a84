package io.rotamq.core.worker.load;

import io.rotamq.core.plaingroup.strategy.Message;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;

/**
 * Counts a group's messages that are on their way to its backlog, in it, or being dispatched from
 * it. Any shard adds, and the owner shard removes. QoS 0 is counted apart, because it needs no
 * credit and so need not wait behind QoS 1 and 2.
 */
public final class PendingCounts {
    private static final AtomicIntegerFieldUpdater<PendingCounts> QOS0 =
            AtomicIntegerFieldUpdater.newUpdater(PendingCounts.class, "qos0");
    private static final AtomicIntegerFieldUpdater<PendingCounts> QOS1_AND_2 =
            AtomicIntegerFieldUpdater.newUpdater(PendingCounts.class, "qos1And2");
    private static final AtomicIntegerFieldUpdater<PendingCounts> IN_TRANSIT =
            AtomicIntegerFieldUpdater.newUpdater(PendingCounts.class, "inTransit");
    private static final AtomicLongFieldUpdater<PendingCounts> BYTES =
            AtomicLongFieldUpdater.newUpdater(PendingCounts.class, "bytes");

    private volatile int qos0;
    private volatile int qos1And2;
    private volatile int inTransit;
    private volatile long bytes;
    private volatile long oldestMillis;
    private volatile int readyQueues;

    public int messages() {
        return qos1And2 + qos0;
    }

    /** The messages that one of this QoS would queue behind. */
    public int messages(int qos) {
        return qos == 0 ? qos0 : qos1And2;
    }

    public long bytes() {
        return bytes;
    }

    /** Those of the messages that are in the owner shard's mailbox. */
    public int inTransit() {
        return inTransit;
    }

    public void addInTransit(int change) {
        IN_TRANSIT.addAndGet(this, change);
    }

    public void add(Message message) {
        addMessages(message.qos(), 1);
        BYTES.addAndGet(this, message.size());
    }

    /** Counts messages on disk, all as of QoS 1; negative when they leave. */
    public void addPaged(long messages, long size) {
        addMessages(1, (int) messages);
        if (BYTES.addAndGet(this, size) == 0) {
            measured(0, 0);
        }
    }

    public void remove(Message message) {
        int messagesLeft = addMessages(message.qos(), -1);
        long bytesLeft = BYTES.addAndGet(this, -message.size());
        assert messagesLeft >= 0 && bytesLeft >= 0
                : "a message left the backlog without being counted";
        if (bytesLeft == 0 && (oldestMillis | readyQueues) != 0) {
            measured(0, 0);
        }
    }

    /** The age of the oldest message when it was last measured. */
    public long oldestMillis() {
        return oldestMillis;
    }

    /** How many queues then waited for nothing but a worker. */
    public int readyQueues() {
        return readyQueues;
    }

    public void measured(long oldest, int ready) {
        oldestMillis = oldest;
        readyQueues = ready;
    }

    private int addMessages(int qos, int change) {
        return qos == 0 ? QOS0.addAndGet(this, change) : QOS1_AND_2.addAndGet(this, change);
    }
}
