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
 * Where the lanes of one group are, as far as this node knows, and what has to be done before that
 * is settled. Owned by the shard that owns the group.
 */
final class Tenure {
    final Group group;

    /** Whether this node keeps the lanes. */
    boolean keeps;

    /** Whether the group gives nothing out, for where its lanes are is not settled. */
    boolean closed = true;

    /** The lanes on another node; null if they are here, or it is not known where. */
    @Nullable RemoteSession there;

    /** Peers that were asked and have not answered yet; empty if nobody is asked just now. */
    final Set<Peer> awaited = new LinkedHashSet<>(0);

    /** Tells answers from those to earlier questions. */
    long round;

    /** When they were asked first, and last. */
    long begun;

    long asked;

    /** What they hold, and what has ended meanwhile, by the identities of the messages. */
    final Map<Long, Message> held = new HashMap<>(0);

    final Set<Long> ended = new HashSet<>(0);

    /** By node, how many deliveries it had adopted: in this round, and in the one before. */
    Map<String, Long> adopted = new HashMap<>(0);

    Map<String, Long> adoptedBefore = Map.of();

    /** What others are asked about: deliveries of theirs that held keys here at that time. */
    List<Hold> inQuestion = List.of();

    /** When others are asked again whether they told of everything. */
    long nextQuestion;

    /** Peers that were told that there is no room. */
    final Set<Peer> full = new LinkedHashSet<>(0);

    /** The peer that asked this node for the lanes and has no answer yet. */
    @Nullable Peer asker;

    long askersRound;

    /**
     * What arrived before that has been in lanes, and has to be with the asker before it gets its
     * answer. What came from other keepers has arrivals below zero.
     */
    long keptUntil;

    /** Whether an answer is being made. */
    boolean answering;

    Tenure(Group group) {
        this.group = group;
    }

    boolean isAsking() {
        return !awaited.isEmpty();
    }

    /** A delivery is over, though an answer that is under way may still name it. */
    void ends(long identity) {
        if (isAsking()) {
            ended.add(identity);
        }
    }
}
