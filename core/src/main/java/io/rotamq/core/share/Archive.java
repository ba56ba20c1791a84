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
 * The messages of one shard on their way into the store and out of it: each is there once, however
 * many refer to it. Owned by the shard.
 */
public final class Archive {
    private final Journal journal;
    private final Numbers numbers;
    private final Clock clock;
    private final Consumer<Stored> confirmed;

    /**
     * @param confirmed told of each message of this shard that has become safe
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

    /** Refers to the message, and stores it if nobody does that. */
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

    /** The message as it is to be stored. */
    public Content content(Message message) {
        return message.content(clock);
    }

    /** Writes the message down. */
    public void put(Message message, Stored stored) {
        stored.written();
        new MessageRecord(stored.id(), message.content(clock), message.identity())
                .put(journal.record());
    }

    /** A group is owed the message, and no durable session has it. */
    public Keep backlog(Message message, Group group) {
        Stored stored = hold(message);
        return execute(new BacklogRecord(group.toString(), stored.id(), false), stored);
    }

    /** What a durable session had goes back to its group. */
    public @Nullable Keep toBacklog(@Nullable Keep keep) {
        if (keep == null || keep.isBacklog()) {
            return keep;
        }
        Keep back = execute(keep.owedToGroup(false), keep.stored());
        erase(keep);
        return back;
    }

    /** A QoS 2 PUBLISH may be sent to a member whose session ends with the process. */
    public void begun(Keep backlog) {
        execute(backlog.owedToGroup(true), backlog.stored());
    }

    /** It was not sent after all: anybody may have it. */
    public void notBegun(Keep backlog) {
        execute(backlog.owedToGroup(false), backlog.stored());
    }

    private Keep execute(BacklogRecord record, Stored stored) {
        record.put(journal.record());
        return replay(record, stored);
    }

    /** What a group is owed by a record, live and at recovery; the caller refers to the message. */
    public static Keep replay(BacklogRecord record, Stored stored) {
        return Keep.backlog(stored, record.group());
    }

    /** One reference less. */
    public void release(Stored stored) {
        if (stored.release()) {
            MessageRecord.delete(journal.record(), stored.id());
        }
    }

    /** Ends what keeps a message, and the message if nothing else does. */
    public void drop(Keep keep) {
        erase(keep);
        release(keep.stored());
    }

    /** Removes the record of what keeps a message, which something else keeps now. */
    public void erase(Keep keep) {
        if (keep.isBacklog()) {
            BacklogRecord.delete(journal.record(), keep.group(), keep.stored().id());
        } else {
            DeliveryRecord.delete(journal.record(), keep.session(), keep.sequence());
        }
    }
}
