package io.rotamq.core.durable;

import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * A message's place in the store: its number, and how many sessions and groups refer to it. The
 * last who lets go deletes it. Shared by all shards: every field is one atomic word. There is one
 * for each message that waits, maybe millions, so it is one object and keeps nothing of the
 * publish.
 *
 * <p>When a publish is owed on several shards, each hands over its references, and then the
 * publisher's shard writes the message itself: so a crash leaves either the publish as a whole or
 * references to nothing, which recovery drops. What must not be told before, a QoS 2 PUBLISH, waits
 * until the message is confirmed.
 */
public final class Stored {
    private static final AtomicIntegerFieldUpdater<Stored> REFERENCES =
            AtomicIntegerFieldUpdater.newUpdater(Stored.class, "references");

    private static final AtomicIntegerFieldUpdater<Stored> OPEN =
            AtomicIntegerFieldUpdater.newUpdater(Stored.class, "open");

    private static final AtomicLongFieldUpdater<Stored> AWAITING =
            AtomicLongFieldUpdater.newUpdater(Stored.class, "awaiting");

    private final long id;
    private final long shards;
    private volatile int references = 1;
    private volatile int open;
    private volatile long awaiting;

    /** Gone once it was run: it holds on to the publish. Touched by the last to hand over alone. */
    private @Nullable Runnable handed;

    private volatile boolean written;
    private volatile boolean confirmed;

    /**
     * A message whose publish hands over its references on several shards.
     *
     * @param shards bit set of those who do so besides the publisher's own part
     * @param handed run once by whoever is the last to have handed over
     */
    public Stored(long id, long shards, Runnable handed) {
        this(id, shards, handed, 1 + Long.bitCount(shards));
    }

    private Stored(long id, long shards, @Nullable Runnable handed, int open) {
        this.id = id;
        this.shards = shards;
        this.handed = handed;
        this.open = open;
    }

    /** A message that is written down by the first who refers to it. */
    public static Stored alone(long id) {
        return new Stored(id, 0, null, 0);
    }

    /** A message that was found in the store; nobody refers to it yet. */
    public static Stored found(long id) {
        Stored stored = alone(id);
        stored.references = 0;
        stored.written = true;
        stored.confirmed = true;
        return stored;
    }

    public long id() {
        return id;
    }

    /** One who refers to it was found in the store. */
    public void restored() {
        REFERENCES.incrementAndGet(this);
    }

    /** One more refers to it; false if the last has let go: then it has to be stored anew. */
    public boolean retain() {
        for (int now = references; now > 0; now = references) {
            if (REFERENCES.compareAndSet(this, now, now + 1)) {
                return true;
            }
        }
        return false;
    }

    /** One refers to it no more; true if it has to be deleted. */
    public boolean release() {
        return REFERENCES.decrementAndGet(this) == 0 && written;
    }

    /**
     * Its publish lets go of it unless others refer to it. In one step: who comes later must store
     * it anew, not refer to what is never written.
     */
    public boolean releaseIfAlone() {
        return REFERENCES.compareAndSet(this, 1, 0);
    }

    /** Whether nobody found in the store refers to it. */
    public boolean isOrphan() {
        return references == 0;
    }

    public void written() {
        written = true;
    }

    /** Whether the publisher's acknowledgement waits for that shard. */
    public boolean expects(int shard) {
        return (shards & 1L << shard) != 0;
    }

    /** The publisher's shard has written its part; true if it was the last. */
    public boolean arrive() {
        boolean last = OPEN.decrementAndGet(this) == 0;
        if (last) {
            handed = null;
        }
        return last;
    }

    /** Another shard has handed over what it owes. */
    public void handOver() {
        if (OPEN.decrementAndGet(this) > 0) {
            return;
        }
        Runnable last = handed;
        handed = null;
        if (last != null) {
            last.run();
        }
    }

    /** It is safe; returns the shards that are to hear of it. */
    public long confirm() {
        confirmed = true;
        return awaiting;
    }

    public boolean isConfirmed() {
        return confirmed;
    }

    /** A shard wants to hear when it is safe; false if it is. */
    public boolean isAwaitedBy(int shard) {
        AWAITING.getAndUpdate(this, bits -> bits | 1L << shard);
        return !confirmed;
    }
}
