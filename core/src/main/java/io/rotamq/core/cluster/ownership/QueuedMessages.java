package io.rotamq.core.cluster.ownership;

import io.rotamq.core.cluster.forward.LocalShard;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.plaingroup.Generations;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.KeyQueueRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells which messages of a local backlog have been in the group's key queues, and of which
 * {@linkplain Generations generation} they are. The others were published here, and follow all of
 * them. Owned by the group's owner shard.
 *
 * <p>An owner that has the whole backlog lets keys pass each other on disk, so from then on all its
 * messages count as one generation. That is stored, for a restart or an adoption.
 */
final class QueuedMessages {
    /** Greater than every arrival number. */
    private static final long ALL_ARRIVALS = 1L << 58;

    private final LocalShard shard;
    private final Group group;

    /** The generation of the whole backlog; none unless its rest is still here. */
    private long whole;

    /** The highest generation that this process has sent. */
    private long highestSent;

    private long end;

    /** Whether the store may be that of an earlier release, which recorded no generation. */
    private boolean unrecorded;

    private boolean releasing;

    /**
     * @param recovered the stored generation; null if none is stored
     */
    QueuedMessages(LocalShard shard, Group group, @Nullable Long recovered) {
        this.shard = shard;
        this.group = group;
        this.unrecorded = recovered == null;
        this.whole = recovered == null ? Generations.NONE : recovered;
        this.end = whole == Generations.NONE ? 0 : ALL_ARRIVALS;
        close();
        store();
    }

    /** Messages with lower arrival numbers must reach a new owner before it admits new ones. */
    long end() {
        return end;
    }

    long wholeGeneration() {
        return whole;
    }

    /** This node has the whole backlog, and admits new messages to it. */
    void open() {
        if (end != ALL_ARRIVALS) {
            end = ALL_ARRIVALS;
            long highest =
                    shard.groups().keyLocks().generations(group).keySet().stream()
                            .reduce(highestSent, Math::max);
            whole = Math.max(Math.max(1, whole), highest);
            store();
        }
    }

    /** No more new messages are admitted. */
    void close() {
        if (end == ALL_ARRIVALS) {
            end = shard.arrivalsEnd();
        }
    }

    /** The arrival number of a handed-over message that joins the end of the whole backlog. */
    long append() {
        long arrival = shard.nextArrival();
        end = Math.max(end, arrival + 1);
        return arrival;
    }

    /** The adopted store of an earlier release does not say whether its node was the owner. */
    void inferIfUnrecorded(Membership membership) {
        List<String> before = new ArrayList<>(membership.stayingNodes());
        before.add(membership.self());
        if (unrecorded
                && membership.isAdopted()
                && membership.self().equals(RendezvousHash.owner(group.toString(), before))) {
            whole = 1;
            end = ALL_ARRIVALS;
            store();
        }
        unrecorded = false;
    }

    private void store() {

        new KeyQueueRecord(group.toString(), whole).put(shard.store().journal().record());
    }

    /** Whether the rest of the whole backlog is here, as far as {@link #release} has told. */
    boolean isHeld() {
        return whole != Generations.NONE;
    }

    /** None of these messages is left. Runs the action once a restart would know that. */
    void release(Runnable then) {
        whole = Generations.NONE;
        end = 0;
        store();
        releasing = true;
        shard.afterCommit(
                -1,
                Journal.Action.eitherWay(() -> {
                    releasing = false;
                    then.run();
                }));
    }

    boolean isReleased() {
        return !isHeld() && !releasing;
    }

    /** The group has ended, or has no key queues any more. */
    void forget() {

        KeyQueueRecord.delete(shard.store().journal().record(), group.toString());
    }

    /** The message's {@linkplain Frame.KeyQueueMessage#seniority priority} in the key queues. */
    long seniority(Message message) {
        long arrival = message.arrival();
        long generation = Math.max(Generations.of(arrival), Math.max(whole, arrival < 0 ? 1 : 0));
        if (generation == Generations.NONE) {
            return Frame.KeyQueueMessage.NEW;
        }
        if (generation == Generations.RETURNED) {
            return Frame.KeyQueueMessage.RETURNED - 1;
        }
        highestSent = Math.max(highestSent, generation);
        return -Generations.start(generation);
    }
}
