package io.rotamq.core.cluster;

import io.rotamq.core.share.Group;
import io.rotamq.core.share.Hold;
import io.rotamq.core.strategy.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * This node's view of who owns the key queues of one group, and the progress of a change of owner.
 * Owned by the shard that owns the group.
 */
final class Tenure {
    final Group group;

    /** Whether this node is the owner. */
    boolean keeps;

    /** Whether dispatch is paused until the ownership is settled. */
    boolean closed = true;

    /** The proxy for the remote owner; null if this node is the owner or the owner is unknown. */
    @Nullable RemoteSession there;

    /** Peers that have not answered the current query; empty if no query is running. */
    final Set<Peer> awaited = new LinkedHashSet<>(0);

    /** The number of the current query, which identifies stale answers. */
    long round;

    /** When the query was first sent, and last sent. */
    long begun;

    long asked;

    /** By message identity: the key locks that peers reported, and those released meanwhile. */
    final Map<Long, Message> held = new HashMap<>(0);

    final Set<Long> ended = new HashSet<>(0);

    /** By node, the number of deliveries that have migrated to it: in this round and the last. */
    Map<String, Long> adopted = new HashMap<>(0);

    Map<String, Long> adoptedBefore = Map.of();

    /** The remote key locks that the current query verifies. */
    List<Hold> inQuestion = List.of();

    /** When the remote key locks are verified next. */
    long nextQuestion;

    /** Peers that were refused credit and need an update. */
    final Set<Peer> full = new LinkedHashSet<>(0);

    /** The new owner whose query this node has not answered yet. */
    @Nullable Peer asker;

    long askersRound;

    /**
     * Messages that arrived before this number were in this node's key queues, and must reach the
     * new owner before its query is answered. Messages from earlier owners have negative numbers.
     */
    long keptUntil;

    /** Whether the barrier that precedes the answer is running. */
    boolean answering;

    Tenure(Group group) {
        this.group = group;
    }

    boolean isAsking() {
        return !awaited.isEmpty();
    }

    /** Records an ended delivery, which an answer in flight may still report as locked. */
    void ends(long identity) {
        if (isAsking()) {
            ended.add(identity);
        }
    }
}
