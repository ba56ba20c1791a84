package io.rotamq.core.store;

import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The id, reference count and commit state of a stored message. Whoever releases the last reference
 * deletes the message. Shared by all shards, through atomic fields. There may be millions, so it is
 * a single object that does not keep the publish alive.
 *
 * <p>When a publish has recipients on several shards, each shard submits its references first, and
 * then the publisher's shard writes the message. A crash therefore leaves either the whole publish,
 * or dangling references that recovery deletes. A QoS 2 PUBLISH is not sent before the message is
 * confirmed.
 */
public final class StoredMessage {
    private static final AtomicIntegerFieldUpdater<StoredMessage> REFERENCES =
            AtomicIntegerFieldUpdater.newUpdater(StoredMessage.class, "references");

    private static final AtomicIntegerFieldUpdater<StoredMessage> UNSUBMITTED =
            AtomicIntegerFieldUpdater.newUpdater(StoredMessage.class, "unsubmitted");

    private static final AtomicLongFieldUpdater<StoredMessage> AWAITING =
            AtomicLongFieldUpdater.newUpdater(StoredMessage.class, "awaiting");

    /** Set in the id of a message that was loaded from a page. */
    private static final long LOADED = 1L << 62;

    private final long id;
    private final long shards;
    private volatile int references = 1;
    private volatile int unsubmitted;
    private volatile long awaiting;

    /**
     * Cleared after use, since it refers to the publish. Only the last shard to submit touches it.
     */
    private @Nullable Runnable onAllSubmitted;

    private volatile boolean written;
    private volatile boolean confirmed;
    private volatile boolean failed;
    private volatile boolean duplicate;

    /**
     * A message whose references are written by several shards.
     *
     * @param shards bit set of the shards that write references, apart from the publisher's own
     *     part
     * @param onAllSubmitted run once, by the last of these shards to submit
     */
    public StoredMessage(long id, long shards, Runnable onAllSubmitted) {
        this(id, shards, onAllSubmitted, 1 + Long.bitCount(shards));
    }

    private StoredMessage(
            long id, long shards, @Nullable Runnable onAllSubmitted, int unsubmitted) {
        this.id = id;
        this.shards = shards;
        this.onAllSubmitted = onAllSubmitted;
        this.unsubmitted = unsubmitted;
    }

    /** A message that is written at once by the holder of its first reference. */
    public static StoredMessage immediate(long id) {
        return new StoredMessage(id, 0, null, 0);
    }

    /** Like {@link #immediate}, for a message that is loaded from a page. */
    public static StoredMessage loaded(long id) {
        return immediate(id | LOADED);
    }

    /** Whether it was loaded from a page, and so precedes the rest of its queue's pages. */
    public boolean wasPaged() {
        return (id & LOADED) != 0;
    }

    /** Whether it was loaded from a page after that id was generated. */
    public boolean wasLoadedAfter(long earlier) {
        return id > (earlier | LOADED);
    }

    /** A message read from the store, without references so far. */
    public static StoredMessage recovered(long id) {
        StoredMessage stored = immediate(id);
        stored.references = 0;
        stored.written = true;
        stored.confirmed = true;
        return stored;
    }

    public long id() {
        return id;
    }

    /** Counts a reference that recovery has read from the store. */
    public void addRecoveredReference() {
        REFERENCES.incrementAndGet(this);
    }

    /**
     * Adds a reference; false if the last one was already released, so that the message must be
     * stored again.
     */
    public boolean retain() {
        for (int now = references; now > 0; now = references) {
            if (REFERENCES.compareAndSet(this, now, now + 1)) {
                return true;
            }
        }
        return false;
    }

    /** Releases a reference; true if the caller must delete the message's record. */
    public boolean release() {
        int remaining = REFERENCES.decrementAndGet(this);
        assert remaining >= 0 : "a reference was released twice";
        return remaining == 0 && written;
    }

    /**
     * Releases the publish's own reference if it is the only one. This is atomic, so that a later
     * caller stores the message again instead of referring to one that is never written.
     */
    public boolean releaseIfUnshared() {
        return REFERENCES.compareAndSet(this, 1, 0);
    }

    /** Whether it has no references. */
    public boolean isOrphan() {
        return references == 0;
    }

    public void written() {
        written = true;
    }

    public boolean isWritten() {
        return written;
    }

    /** A session has skipped the message, because it has had another copy. */
    public void markDuplicate() {
        duplicate = true;
    }

    public boolean isDuplicate() {
        return duplicate;
    }

    /** Whether the publisher's acknowledgement waits for that shard. */
    public boolean expects(int shard) {
        return (shards & 1L << shard) != 0;
    }

    /** The publisher's shard has written its part; true if it was the last. */
    public boolean publisherSubmitted() {
        boolean last = countSubmitted();
        if (last) {
            onAllSubmitted = null;
        }
        return last;
    }

    /** Another shard has submitted its references. */
    public void shardSubmitted() {
        if (!countSubmitted()) {
            return;
        }
        Runnable last = onAllSubmitted;
        onAllSubmitted = null;
        if (last != null) {
            last.run();
        }
    }

    /** True for the last shard that had references to submit. */
    private boolean countSubmitted() {
        int remaining = UNSUBMITTED.decrementAndGet(this);
        assert remaining >= 0 : "a shard submitted its references twice";
        return remaining == 0;
    }

    /**
     * Marks the message as committed, unless its commit has failed; returns the bit set of the
     * shards to notify.
     */
    public long confirm() {
        confirmed = !failed;
        return awaiting;
    }

    /** The store has failed, so the message will never be confirmed. */
    public void commitFailed() {
        failed = true;
    }

    public boolean hasFailed() {
        return failed;
    }

    public boolean isConfirmed() {
        return confirmed;
    }

    /**
     * Registers a shard to be notified of the commit; false if the message is already committed.
     */
    public boolean notifyOnCommit(int shard) {
        AWAITING.getAndUpdate(this, bits -> bits | 1L << shard);
        return !confirmed;
    }
}
