package io.rotamq.core.publish;

import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.core.stream.log.AppendListener;
import io.rotamq.core.stream.log.PublishAttempt;
import io.rotamq.mqtt.Publish;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Makes a publish atomic across shards. Each shard with persistent subscribers submits its delivery
 * records; then the publisher's shard writes the message and, for QoS 2, the packet identifier. The
 * store commits in order, so that last commit covers all. Owned by the publisher's shard.
 */
public final class PendingCommit {
    private final PublishPort shards;
    private final MessageStore messageStore;
    private final Message message;
    private final StoredMessage stored;

    private boolean mustCommit;

    /** The unwritten commits among which it keeps its place; null if it has none to keep. */
    private @Nullable Deque<PendingCommit> order;

    /** Null if no session published the message. */
    private @Nullable SessionCommits origin;

    /** Of a persistent session's QoS 2 publish; else 0. */
    private int packetId;

    /** Null unless such a publish goes to a stream. */
    private @Nullable Numbered numbered;

    private @Nullable Runnable extraRecord;
    private @Nullable Runnable listener;
    private boolean deliveriesSubmitted;
    private int appending;
    private boolean appendFailed;
    private @Nullable Refused refusal;
    private boolean written;
    private boolean settled;
    private boolean storeFailed;

    private record Numbered(PublishNumbers numbers, PublishAttempt attempt) {}

    /** Waits for the shards in the bit set {@code participants}. */
    PendingCommit(
            PublishPort shards, MessageStore messageStore, Message message, long participants) {
        this.shards = shards;
        this.messageStore = messageStore;
        this.message = message;
        this.stored =
                new StoredMessage(messageStore.ids().next(), participants, this::completeLater);
        message.store(null, stored);
    }

    /** The publish wrote a record that must be committed even if no delivery is stored. */
    void mustCommit() {
        mustCommit = true;
    }

    /**
     * Holds the final write back until a stream has the message, so that no stored packet
     * identifier vouches for a lost one.
     *
     * @param atLimit the answer if the stream has no room for it
     */
    AppendListener awaitAppend(Refused atLimit) {
        appending++;
        return new AppendListener() {
            @Override
            public void appended(boolean appended) {
                appending--;
                appendFailed |= !appended;
                writeInOrder();
            }

            @Override
            public void refused() {
                refusal = atLimit;
                appended(false);
            }
        };
    }

    /** Null unless it has failed for a limit of its stream. */
    @Nullable Refused refusal() {
        return refusal;
    }

    /** Stores the message after the session's earlier ones. */
    public void orderAfter(SessionCommits session) {
        origin = session;
        orderAfter(session.unwritten());
    }

    /** Stores the message after those of this queue, which it leaves when it is written. */
    void orderAfter(Deque<PendingCommit> unwritten) {
        order = unwritten;
        unwritten.add(this);
    }

    /** Stores a QoS 2 packet identifier with the message. */
    public void storePacketId(int identifier) {
        packetId = identifier;
        if (origin != null) {
            origin.add(identifier, this);
        }
    }

    /** Gives the publish the session's next number, which is stored with the packet identifier. */
    PublishAttempt number(PublishNumbers numbers, Publish publish) {
        PublishAttempt attempt = numbers.next(publish);
        numbered = new Numbered(numbers, attempt);
        return attempt;
    }

    /** Writes a record atomically with the message. */
    public void writeWith(Runnable record) {
        if (written) {
            record.run();
        } else {
            extraRecord = record;
        }
    }

    /** The publisher's shard has written its own deliveries. */
    public void submit() {
        if (stored.publisherSubmitted()) {
            complete();
        }
    }

    /** Whether it has committed or failed. */
    public boolean isSettled() {
        return settled;
    }

    public boolean hasFailed() {
        return storeFailed || (settled && appendFailed);
    }

    boolean hasFailedOnlyInStream() {
        return hasFailed() && !storeFailed;
    }

    /** Replaces the listener. */
    public void onSettled(Runnable action) {
        listener = action;
    }

    private void completeLater() {
        shards.completeLater(this);
    }

    /** All shards have submitted their deliveries. */
    public void complete() {
        deliveriesSubmitted = true;
        writeInOrder();
    }

    private boolean isReady() {
        return deliveriesSubmitted && appending == 0;
    }

    private void writeInOrder() {
        if (!isReady()) {
            return;
        }
        Deque<PendingCommit> queue = order;
        if (queue == null) {
            write();
            return;
        }
        while (!queue.isEmpty() && queue.element().isReady()) {
            queue.remove().write();
        }
    }

    private void write() {
        written = true;
        // A duplicate writes nothing, but its first copy may still be uncommitted.
        boolean wrote = mustCommit || stored.isDuplicate();
        boolean referenced = !stored.releaseIfUnshared();
        if (referenced) {
            messageStore.put(message, stored);
            wrote = true;
        }
        if (origin != null && awaitsPubrel(origin)) {
            if (appendFailed) {
                origin.session.state().forgetInbound(packetId);
            } else {
                origin.session.state().storeInbound(packetId);
                wrote = true;
            }
        }
        if (numbered != null && appendFailed) {
            numbered.numbers().failed(numbered.attempt());
        } else if (numbered != null) {
            numbered.numbers().stored(numbered.attempt());
        }
        if (extraRecord != null) {
            extraRecord.run();
        }
        if (referenced) {
            messageStore.journal().afterSubmit(() -> messageStore.release(stored));
        }
        if (wrote) {
            messageStore.journal().afterCommit(new Completion());
        } else {
            settle(false);
        }
    }

    @SuppressWarnings("ReferenceEquality") // the identifier may have been reused
    private boolean awaitsPubrel(SessionCommits publisher) {
        return publisher.find(packetId) == this
                && publisher.session.state().awaitsPubrel(packetId)
                && !publisher.session.hasEnded();
    }

    private final class Completion implements Journal.Action {
        @Override
        public void committed() {
            settle(false);
        }

        @Override
        public void failed() {
            settle(true);
        }
    }

    private void settle(boolean failure) {
        settled = true;
        storeFailed = failure;
        if (origin != null) {
            origin.settled(packetId, this);
        }
        if (failure) {
            stored.commitFailed();
        }
        shards.committed(stored);
        if (listener != null) {
            listener.run();
        }
    }
}
