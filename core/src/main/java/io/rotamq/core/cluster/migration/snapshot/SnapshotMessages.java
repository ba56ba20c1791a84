package io.rotamq.core.cluster.migration.snapshot;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.Clock;
import io.rotamq.core.store.Content;
import io.rotamq.core.store.MessageRecord;
import io.rotamq.core.store.SessionSnapshot;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Restores the messages of a snapshot on the node that receives it. */
public final class SnapshotMessages {
    private SnapshotMessages() {}

    /**
     * By their number in the snapshot. They get local arrival numbers in their original order, so
     * that a group to which they return keeps that order.
     */
    public static Map<Long, Message> restore(
            SessionSnapshot snapshot, Clock clock, LongSupplier arrivals) {
        Map<Long, Message> messages = new HashMap<>();
        Map<String, Publisher> publishers = new HashMap<>();
        for (MessageRecord record : snapshot.messages()) {
            Content remote = record.content();
            Content local =
                    new Content(
                            remote.publish(),
                            remote.publisher(),
                            arrivals.getAsLong(),
                            remote.arrived(),
                            remote.deadline());
            Publisher publisher = publishers.computeIfAbsent(local.publisher(), Publisher::new);
            messages.put(
                    record.id(),
                    Message.restored(local, local.publish(), publisher, record.identity(), clock));
        }
        return messages;
    }
}
