package io.rotamq.core.share;

import io.rotamq.core.durable.BacklogRecord;
import io.rotamq.core.durable.Content;
import io.rotamq.core.durable.DeliveryRecord;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.Keep;
import io.rotamq.core.durable.MessageRecord;
import io.rotamq.core.durable.Numbers;
import io.rotamq.core.durable.Stored;
import io.rotamq.core.port.Clock;
import io.rotamq.core.strategy.Message;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores and deletes one shard's messages and their backlog records. A message is stored once and
 * reference-counted, however many sessions and groups need it. Owned by the shard.
 */
public final class Archive {
    private final Journal journal;
    private final Numbers numbers;
    private final Clock clock;
    private final Consumer<Stored> confirmed;

    /**
     * @param confirmed called for each message stored by {@link #hold}, once it is committed
     */
    public Archive(Journal journal, Numbers numbers, Clock clock, Consumer<Stored> confirmed) {
        this.journal = journal;
        this.numbers = numbers;
        this.clock = clock;
        this.confirmed = confirmed;
    }

    public Journal journal() {
        return journal;
    }

    public Numbers numbers() {
        return numbers;
    }

    /** Adds a reference to the message, and stores it if it has no other. */
    public Stored hold(Message message) {
        while (true) {
            Stored known = message.stored();
            if (known != null && known.retain()) {
                return known;
            }
            Stored fresh = Stored.alone(numbers.next());
            if (message.store(known, fresh)) {
                put(message, fresh);
                journal.afterCommit(() -> confirmed.accept(fresh));
                return fresh;
            }
        }
    }

    /** The message's stored form. */
    public Content content(Message message) {
        return message.content(clock);
    }

    /** Writes the message's record. */
    public void put(Message message, Stored stored) {
        stored.written();
        new MessageRecord(stored.id(), message.content(clock), message.identity())
                .put(journal.record());
    }

    /** Stores the message for a group's backlog, and returns the reference. */
    public Keep backlog(Message message, Group group) {
        Stored stored = hold(message);
        return execute(new BacklogRecord(group.toString(), stored.id(), false), stored);
    }

    /** Moves a reference from a durable session to its group's backlog. */
    public @Nullable Keep toBacklog(@Nullable Keep keep) {
        if (keep == null || keep.isBacklog()) {
            return keep;
        }
        Keep back = execute(keep.owedToGroup(false), keep.stored());
        erase(keep);
        return back;
    }

    /** Records that a QoS 2 message may have been sent to a member whose session is not stored. */
    public void begun(Keep backlog) {
        execute(backlog.owedToGroup(true), backlog.stored());
    }

    /** Undoes {@link #begun}: the message was not sent, so any member may get it. */
    public void notBegun(Keep backlog) {
        execute(backlog.owedToGroup(false), backlog.stored());
    }

    private Keep execute(BacklogRecord record, Stored stored) {
        record.put(journal.record());
        return replay(record, stored);
    }

    /**
     * The reference that a backlog record stands for, live and at recovery. The caller has retained
     * the message.
     */
    public static Keep replay(BacklogRecord record, Stored stored) {
        return Keep.backlog(stored, record.group());
    }

    /** Decrements the message's reference count, and deletes the message at zero. */
    public void release(Stored stored) {
        if (stored.release()) {
            MessageRecord.delete(journal.record(), stored.id());
        }
    }

    /** Deletes a reference's record, and the message if that was its last reference. */
    public void drop(Keep keep) {
        erase(keep);
        release(keep.stored());
    }

    /** Deletes only a reference's record, because another record has taken over the reference. */
    public void erase(Keep keep) {
        if (keep.isBacklog()) {
            BacklogRecord.delete(journal.record(), keep.group(), keep.stored().id());
        } else {
            DeliveryRecord.delete(journal.record(), keep.session(), keep.sequence());
        }
    }
}
