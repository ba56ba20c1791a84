package io.rotamq.core.plaingroup;

import io.rotamq.core.memory.paging.Pager;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Clock;
import io.rotamq.core.store.BacklogRecord;
import io.rotamq.core.store.Content;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.IdGenerator;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.MessageRecord;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.StoredMessage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores and deletes one shard's messages and their backlog records. A message is stored once and
 * reference-counted, however many sessions and groups need it. Owned by the shard.
 */
public final class MessageStore {
    private final Journal journal;
    private final IdGenerator ids;
    private final Clock clock;
    private final Pager pager;
    private final Consumer<StoredMessage> confirmed;

    /**
     * @param confirmed called for each message stored by {@link #retain}, once it is committed
     */
    public MessageStore(
            Journal journal,
            IdGenerator ids,
            Clock clock,
            Pager pager,
            Consumer<StoredMessage> confirmed) {
        this.pager = pager;
        this.journal = journal;
        this.ids = ids;
        this.clock = clock;
        this.confirmed = confirmed;
    }

    public Journal journal() {
        return journal;
    }

    public IdGenerator ids() {
        return ids;
    }

    public Pager pager() {
        return pager;
    }

    /** Adds a reference to the message, and stores it if it has no other. */
    public StoredMessage retain(Message message) {
        while (true) {
            StoredMessage known = message.stored();
            if (known != null && known.retain()) {
                return known;
            }
            StoredMessage fresh = StoredMessage.immediate(ids.next());
            if (message.store(known, fresh)) {
                return putAndConfirm(message, fresh);
            }
        }
    }

    /** Stores a message that was loaded from a page, with one reference. */
    public StoredMessage storeLoaded(Message message) {
        StoredMessage fresh = StoredMessage.loaded(ids.next());
        message.store(null, fresh);
        return putAndConfirm(message, fresh);
    }

    /** The same for a group's backlog. */
    MessageRef storeLoaded(Message message, Group group) {
        StoredMessage stored = storeLoaded(message);
        return execute(new BacklogRecord(group.toString(), stored.id(), false), stored);
    }

    private StoredMessage putAndConfirm(Message message, StoredMessage fresh) {
        put(message, fresh);
        journal.afterCommit(() -> confirmed.accept(fresh));
        return fresh;
    }

    /** The message's stored form. */
    public Content content(Message message) {
        return message.content(clock);
    }

    /** Writes the message's record. */
    public void put(Message message, StoredMessage stored) {
        stored.written();
        new MessageRecord(stored.id(), message.content(clock), message.identity())
                .put(journal.record());
    }

    /** Stores the message for a group's backlog, and returns the reference. */
    public MessageRef storeForGroup(Message message, Group group) {
        StoredMessage stored = retain(message);
        return execute(new BacklogRecord(group.toString(), stored.id(), false), stored);
    }

    /** Moves a reference from a durable session to its group's backlog. */
    public @Nullable MessageRef toBacklog(@Nullable MessageRef ref) {
        if (ref == null || ref.isBacklog()) {
            return ref;
        }
        MessageRef moved = execute(ref.backlogRecord(false), ref.stored());
        deleteRecord(ref);
        return moved;
    }

    /** Records that a QoS 2 message may have been sent to a worker whose session is not stored. */
    public void markSent(MessageRef backlog) {
        execute(backlog.backlogRecord(true), backlog.stored());
    }

    /** Undoes {@link #markSent}: the message was not sent, so any worker may get it. */
    public void markUnsent(MessageRef backlog) {
        execute(backlog.backlogRecord(false), backlog.stored());
    }

    private MessageRef execute(BacklogRecord record, StoredMessage stored) {
        record.put(journal.record());
        return replay(record, stored);
    }

    /**
     * The reference that a backlog record stands for, live and at recovery. The caller has retained
     * the message.
     */
    public static MessageRef replay(BacklogRecord record, StoredMessage stored) {
        return MessageRef.backlog(stored, record.group());
    }

    /** Decrements the message's reference count, and deletes the message at zero. */
    public void release(StoredMessage stored) {
        if (stored.release()) {
            MessageRecord.delete(journal.record(), stored.id());
        }
    }

    /** Deletes a reference's record, and the message if that was its last reference. */
    public void drop(MessageRef ref) {
        deleteRecord(ref);
        release(ref.stored());
    }

    /**
     * Like {@link #drop}, for a message that was just written to a page. The reference lasts until
     * that page is submitted, or another shard could commit the message's deletion first.
     */
    public void dropPaged(MessageRef ref) {
        deleteRecord(ref);
        journal.afterSubmit(() -> release(ref.stored()));
    }

    /** Deletes only a reference's record, because another record has taken over the reference. */
    public void deleteRecord(MessageRef ref) {
        if (ref.isBacklog()) {
            BacklogRecord.delete(journal.record(), ref.group(), ref.stored().id());
        } else {
            DeliveryRecord.delete(journal.record(), ref.session(), ref.sequence());
        }
    }
}
