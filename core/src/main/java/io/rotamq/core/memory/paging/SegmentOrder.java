package io.rotamq.core.memory.paging;

import io.rotamq.core.plaingroup.strategy.Candidate;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.core.store.SegmentRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Orders the segments of a group's backlog. An ordering key or a worker whose messages would fill
 * the resident window gets a segment of its own, so that the others pass it. A key's messages are
 * in this order: resident, in its own segment, in its owner's segment, in the shared segments from
 * the newest to the oldest, in the last segment. The segments' ranks store that order.
 *
 * <p>When keys change owners, and after a restart, the owners' segments become shared ones, whose
 * messages are distributed again as they are read. Owned by the group's owner shard.
 *
 * <p>Segments go by owner because a hash bucket would mix the keys of slow and fast workers.
 */
public final class SegmentOrder {

    /** Before all other ranks, including those of segments that are created later. */
    private static final long KEY_RANK = Long.MIN_VALUE;

    private final PagedQueue<?> queue;
    private final Map<Object, QueueSegment> byKey = new LinkedHashMap<>();
    private final Map<Owner, QueueSegment> byOwner = new LinkedHashMap<>();

    /** In the order of reading. A recovered segment of one key is here until its key is known. */
    private final List<QueueSegment> shared = new ArrayList<>();

    private @Nullable QueueSegment handedOver;

    /** Identifies how keys are derived; 0 if there are none. */
    private long rule;

    /** Selects the messages of the owners' segments; null if no hash assigns keys to workers. */
    private Rendezvous.@Nullable Owners owners;

    /**
     * The {@linkplain QueueSegment#key key} of a segment with all keys of one worker.
     *
     * @param worker null for the keys that no worker accepts
     */
    public record Owner(@Nullable Candidate worker) {}

    public SegmentOrder(PagedQueue<?> queue, long rule) {
        this.queue = queue;
        this.rule = rule;
        for (QueueSegment segment : queue.segments().subList(0, queue.segments().size() - 1)) {
            shared.add(segment);
            if (segment.source != rule && segment.source != 0) {
                share(segment);
            }
        }
    }

    /** Whether messages have different ordering keys. */
    public boolean hasKeys() {
        return rule != 0;
    }

    /** Segments that were selected in another way are read before anything else on disk. */
    public void follow(long nextRule, Rendezvous.@Nullable Owners next) {
        if (nextRule != rule) {
            dissolve();
            rule = nextRule;
        } else if (owners == null || next == null || !owners.hasSameWorkers(next)) {
            dissolveOwners();
        }
        owners = next;
    }

    private void dissolveOwners() {
        for (QueueSegment segment : byOwner.values()) {
            segment.key = null;
            shared.addFirst(segment);
        }
        byOwner.clear();
    }

    private void dissolve() {
        dissolveOwners();
        byKey.values().forEach(shared::addFirst);
        byKey.clear();
        for (QueueSegment segment : shared) {
            segment.key = null;
            if (segment.source != 0) {
                share(segment);
            }
        }
    }

    /** Stores the segment as the newest shared one. */
    private void share(QueueSegment segment) {
        segment.rank = queue.pager.newestFirst();
        queue.source(segment, 0, 0);
    }

    /**
     * The segment of mixed keys that is to be read next.
     *
     * @param awaitsHandOver whether more may be handed over, which later segments must not overtake
     */
    public QueueSegment next(boolean awaitsHandOver) {
        for (QueueSegment segment : shared) {
            if (!segment.isEmpty() || (awaitsHandOver && segment.equals(handedOver))) {
                return segment;
            }
        }
        return queue.last();
    }

    /** The segments of single keys; must not be changed. */
    public Collection<QueueSegment> ofKeys() {
        return byKey.values();
    }

    public @Nullable QueueSegment find(Object key) {
        return byKey.get(key);
    }

    /** The segments of owners; must not be changed. */
    public Collection<QueueSegment> ofOwners() {
        return byOwner.values();
    }

    public boolean hasOwners() {
        return owners != null;
    }

    /** Null unless it {@link #hasOwners}. */
    public @Nullable Owner ownerOf(Message message) {
        return owners == null ? null : new Owner(owners.of(message));
    }

    public @Nullable QueueSegment ofOwner(@Nullable Owner owner) {
        return byOwner.get(owner);
    }

    /** Begins an owner's segment. */
    public QueueSegment createFor(Owner owner) {
        QueueSegment segment = queue.addSegment(queue.pager.newestFirst(), 0, 0);
        segment.key = owner;
        byOwner.put(owner, segment);
        return segment;
    }

    /**
     * Tells the key of a segment's first message, which identifies a recovered segment of one key.
     */
    public void firstKey(QueueSegment segment, Object key) {
        if (hasKeys() && segment.source == rule && segment.key == null && !byKey.containsKey(key)) {
            shared.remove(segment);
            assign(segment, key);
        }
    }

    /** Begins a key's own segment. */
    public QueueSegment create(Object key) {
        QueueSegment segment = queue.addSegment(KEY_RANK, rule, 0);
        assign(segment, key);
        return segment;
    }

    private void assign(QueueSegment segment, Object key) {
        segment.key = key;
        byKey.put(key, segment);
    }

    /** Begins a segment that follows those with lower arrival numbers, and precedes the others. */
    public QueueSegment createBefore(long arrival) {
        dissolve();
        int position = 0;
        for (int i = 0; i < shared.size(); i++) {
            QueueSegment each = shared.get(i);
            position = !each.isEmpty() && each.firstArrival < arrival ? i + 1 : position;
        }
        QueueSegment segment = queue.addSegment(queue.pager.newestFirst(), 0, 0);
        shared.subList(0, position).reversed().forEach(this::share);
        shared.add(position, segment);
        return segment;
    }

    /**
     * Adds stored segments that are older than everything here; returns a new segment that follows
     * them.
     */
    public QueueSegment addOlder(List<SegmentRecord> records) {
        QueueSegment last = createBefore(Long.MIN_VALUE);
        for (SegmentRecord each :
                records.stream()
                        .sorted(Comparator.comparingLong(SegmentRecord::rank).reversed())
                        .toList()) {
            shared.addFirst(
                    queue.addSegment(
                            new SegmentRecord(
                                    each.id(),
                                    each.owner(),
                                    queue.pager.newestFirst(),
                                    0,
                                    0,
                                    0,
                                    each.token(),
                                    each.extent())));
        }
        return last;
    }

    /** Null unless a hand-over is being paged. */
    public @Nullable QueueSegment handedOver() {
        return handedOver;
    }

    /** Like {@link #createBefore}, for handed-over messages. It stays even when it is empty. */
    public QueueSegment beginHandOver(long before) {
        endHandOver();
        QueueSegment segment = createBefore(before);
        handedOver = segment;
        return segment;
    }

    public void endHandOver() {
        QueueSegment ended = handedOver;
        handedOver = null;
        if (ended != null) {
            removeIfDrained(ended);
        }
    }

    /** Deletes the segment if it is empty and nothing more is appended to it. */
    public void removeIfDrained(QueueSegment segment) {
        if (!segment.isEmpty()
                || segment.removed
                || segment.equals(handedOver)
                || segment.equals(queue.last())) {
            return;
        }
        if (segment.key == null) {
            shared.remove(segment);
        } else if (segment.key instanceof Owner owner) {
            byOwner.remove(owner);
        } else {
            byKey.remove(segment.key);
        }
        queue.removeSegment(segment);
    }
}
