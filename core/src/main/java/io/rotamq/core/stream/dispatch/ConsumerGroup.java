package io.rotamq.core.stream.dispatch;

import java.util.List;

/** The share group that a durable subscription serves. */
public interface ConsumerGroup {
    /** Sets what to run, on any thread, when consumers change or regain credit. */
    void onChange(Runnable wake);

    /** The connected consumers; the same list until they or their key filters change. */
    List<StreamConsumer> consumers();

    /** Whether messages from before the group became durable are still to be finished. */
    boolean hasBacklog();
}
