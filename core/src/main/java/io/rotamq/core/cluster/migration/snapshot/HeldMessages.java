package io.rotamq.core.cluster.migration.snapshot;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.store.EarlierOwners;
import io.rotamq.core.store.Receipts;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * The non-shared messages that must wait while a session's previous owners may still forward older
 * ones. They are queued and stored as usual, but neither sent nor paged. Owned by the session's
 * shard.
 *
 * <p>Each previous owner forwards in order for as long as it is subscribed, and the next one has
 * subscribed before that ends. So a message has a <em>rank</em>: the position of the oldest owner
 * that has forwarded it, or the last position if it only arrived directly. The queue is kept in
 * order of rank, and a message waits while an owner before its rank is still forwarding.
 */
public final class HeldMessages {
    /** Bounds the wait for a publisher's node that cannot reach the previous owner. */
    private static final long LONGEST_MILLIS = 60_000;

    /** Nothing is forwarded for later subscriptions. */
    private final List<SubscriptionFilter> filters;

    /** The oldest first. */
    private final List<Source> sources = new ArrayList<>(1);

    private final IdentityHashMap<Message, Integer> ranks = new IdentityHashMap<>(0);

    /** The position of the oldest source that has not ended. */
    private int first;

    /** A session that returns to a node and leaves again has two sources there, one per copy. */
    private static final class Source {
        final long node;
        final long copy;
        long begun;
        long heard;
        boolean ended;

        Source(long node, long copy, long begun, long heard) {
            this.node = node;
            this.copy = copy;
            this.begun = begun;
            this.heard = heard;
        }
    }

    /**
     * Continues the wait of the node that has sent the session, and adds that node to it.
     *
     * @param messages those of the snapshot
     */
    public HeldMessages(
            SessionSnapshot snapshot, String from, Collection<Message> messages, long now) {
        this(snapshot.subscriptions(), snapshot.history().waiting(), now);
        sources.add(new Source(Receipts.scope(from), snapshot.history().copy(), now, now));
        for (Message message : messages) {
            hold(message, snapshot.history().waiting().ranks().getOrDefault(message.identity(), 0));
        }
    }

    /** Waits for these earlier owners, as yet without any messages. */
    public HeldMessages(List<SubscriptionRecord> subscriptions, EarlierOwners earlier, long now) {
        filters =
                subscriptions.stream()
                        .filter(SubscriptionRecord::queuesNonShared)
                        .map(SubscriptionRecord::filter)
                        .toList();
        for (EarlierOwners.Source each : earlier.sources()) {
            sources.add(
                    new Source(each.node(), each.copy(), now - each.age(), now - each.silence()));
        }
    }

    /**
     * What the next owner needs to continue the wait. Ranks are handed on by identity, so a repeat
     * gets the lowest rank among its copies, and cannot hold back its original.
     *
     * @param queued the session's non-shared messages, held or not
     */
    public EarlierOwners handOn(Collection<Message> queued, long now) {
        List<EarlierOwners.Source> open = new ArrayList<>();
        int[] openBefore = new int[sources.size() + 1];
        for (int i = 0; i < sources.size(); i++) {
            Source each = sources.get(i);
            if (!each.ended) {
                open.add(
                        new EarlierOwners.Source(
                                each.node, each.copy, now - each.begun, now - each.heard));
            }
            openBefore[i + 1] = open.size();
        }
        Map<Long, Integer> byIdentity = new TreeMap<>();
        ranks.forEach((message, rank) ->
                byIdentity.merge(message.identity(), openBefore[rank], Math::min));
        queued.stream()
                .filter(message -> !contains(message))
                .forEach(message -> byIdentity.remove(message.identity()));
        return new EarlierOwners(open, byIdentity);
    }

    /** Holds a direct arrival if the previous owner is subscribed to it. */
    public void add(Message message) {
        if (filters.stream().anyMatch(each -> each.filter().matches(message.topic()))) {
            hold(message, sources.size());
        }
    }

    /** Gives a message a rank, which releases it unless an earlier source is still forwarding. */
    public void hold(Message message, int rank) {
        if (rank > first) {
            ranks.put(message, rank);
        } else {
            ranks.remove(message);
        }
    }

    public boolean contains(Message message) {
        return ranks.containsKey(message);
    }

    /** Whether a message must stay behind those of that rank. */
    public boolean isBehind(Message message, int rank) {
        return ranks.getOrDefault(message, 0) > rank;
    }

    /**
     * Removes and returns the identities of a forwarded message's series up to its own, in order.
     * Earlier ones that are still held will never be forwarded. That happens if a previous owner's
     * disk fails as it unsubscribes, and the owner subscribes again after a restart.
     *
     * @param identities of the held messages from the forwarded one's publisher
     */
    public static List<Long> removeUpTo(NavigableSet<Long> identities, long forwarded) {
        List<Long> removed = new ArrayList<>(1);
        for (Long each = identities.floor(forwarded);
                each != null && HighWaterMarks.reaches(forwarded, each);
                each = identities.lower(each)) {
            identities.remove(each);
            removed.add(each);
        }
        return removed.reversed();
    }

    public int size() {
        return ranks.size();
    }

    /**
     * A node has forwarded a batch; returns the rank of its messages. An unknown copy comes last,
     * because it may be the frozen copy of a failed move, whose messages were held there too.
     */
    public int heard(String node, long copy, long now) {
        int rank = rankOf(node, copy);
        if (rank >= 0) {
            sources.get(rank).heard = now;
        }
        return rank < 0 ? sources.size() : rank;
    }

    /** Where the copy is not known, the node's oldest open source has to stand for it. */
    private int rankOf(String node, long copy) {
        long id = Receipts.scope(node);
        for (int i = 0; i < sources.size(); i++) {
            Source each = sources.get(i);
            if (each.node == id
                    && (each.copy == 0 || copy == 0 ? !each.ended : each.copy == copy)) {
                return i;
            }
        }
        return -1;
    }

    /** A node has forwarded its last batch. */
    public void ended(String node, long copy) {
        int rank = rankOf(node, copy);
        if (rank >= 0) {
            end(rank);
        }
    }

    private void end(int rank) {
        sources.get(rank).ended = true;
        while (!isOver() && sources.get(first).ended) {
            first++;
        }
        ranks.values().removeIf(each -> each <= first);
    }

    /** Whether nothing more is forwarded. */
    public boolean isOver() {
        return first == sources.size();
    }

    /** Starts the time limits again, because the session has to wait anyway. */
    public void postpone(long now) {
        for (Source each : sources) {
            each.begun = now;
            each.heard = now;
        }
    }

    /** Starts them again for the owners that cannot be heard now; false if there is none. */
    public boolean postponeAway(LongPredicate isAway, long now) {
        boolean any = false;
        for (Source each : sources) {
            if (!each.ended && isAway.test(each.node)) {
                each.begun = now;
                each.heard = now;
                any = true;
            }
        }
        return any;
    }

    /** Whether the session must go on without the oldest source. */
    public boolean isOverdue(long now) {
        return !isOver()
                && (now - sources.get(first).heard >= Deduplicator.MEMORY
                        || now - sources.get(first).begun >= LONGEST_MILLIS);
    }

    /** Stops waiting for the sources that are overdue. */
    public void endOverdue(long now) {
        while (isOverdue(now)) {
            end(first);
        }
    }
}
