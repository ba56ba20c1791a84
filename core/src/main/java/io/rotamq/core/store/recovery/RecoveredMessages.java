package io.rotamq.core.store.recovery;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.Clock;
import io.rotamq.core.store.Content;
import io.rotamq.core.store.MessageRecord;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The messages read from the store at start-up, by id. There may be millions, so the table has no
 * entry objects, and messages share their publisher and topic instances. Owned by the recovering
 * thread.
 */
public final class RecoveredMessages {
    private static final int INITIAL = 1 << 10;
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private final Clock clock;
    private final LongSupplier identities;
    private final Map<String, Publisher> publishers = new HashMap<>();
    private final Map<TopicName, TopicName> topics = new HashMap<>();
    private long[] ids = new long[INITIAL];
    private @Nullable Message[] messages = new @Nullable Message[INITIAL];
    private int size;
    private long lastArrival;

    /**
     * @param identities supplies cluster identities for messages stored by a standalone node; 0 if
     *     the node is still standalone
     */
    public RecoveredMessages(Clock clock, LongSupplier identities) {
        this.clock = clock;
        this.identities = identities;
    }

    public void add(MessageRecord record) {
        Content content = record.content();
        Publisher publisher = publishers.computeIfAbsent(content.publisher(), Publisher::new);
        Publish publish = shared(content.publish());
        long identity = record.identity() == 0 ? identities.getAsLong() : record.identity();
        Message message = Message.restored(content, publish, publisher, identity, clock);
        message.store(null, StoredMessage.recovered(record.id()));
        lastArrival = Math.max(lastArrival, message.arrival());
        if (2 * size >= ids.length) {
            grow();
        }
        int slot = slot(record.id());
        size += messages[slot] == null ? 1 : 0;
        ids[slot] = record.id();
        messages[slot] = message;
    }

    private Publish shared(Publish publish) {
        TopicName known = topics.putIfAbsent(publish.topic(), publish.topic());
        return known == null
                ? publish
                : new Publish(
                        known,
                        publish.payload(),
                        publish.qos(),
                        publish.retain(),
                        publish.dup(),
                        publish.packetId(),
                        publish.messageExpiry(),
                        publish.properties());
    }

    public @Nullable Message get(long id) {
        return messages[slot(id)];
    }

    /** The highest arrival number; 0 without messages. */
    public long lastArrival() {
        return lastArrival;
    }

    /** Calls {@code sink} with the id of each message that has no references. */
    public void forEachOrphan(LongConsumer sink) {
        for (Message message : messages) {
            StoredMessage stored = message == null ? null : message.stored();
            if (stored != null && stored.isOrphan()) {
                sink.accept(stored.id());
            }
        }
    }

    /** The slot of that id, or the free slot for it. */
    private int slot(long id) {
        int mask = ids.length - 1;
        int slot = (int) (id * MULTIPLIER >>> 32) & mask;
        while (messages[slot] != null && ids[slot] != id) {
            slot = slot + 1 & mask;
        }
        return slot;
    }

    private void grow() {
        long[] oldIds = ids;
        @Nullable Message[] oldMessages = messages;
        ids = new long[2 * oldIds.length];
        messages = new @Nullable Message[ids.length];
        for (int i = 0; i < oldIds.length; i++) {
            if (oldMessages[i] != null) {
                int slot = slot(oldIds[i]);
                ids[slot] = oldIds[i];
                messages[slot] = oldMessages[i];
            }
        }
    }
}
