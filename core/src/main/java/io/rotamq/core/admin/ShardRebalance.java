package io.rotamq.core.admin;

import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.session.AckHandler;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.lifecycle.AttachedClient;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lists the connections of one shard that may move to another node, and ends those that the caller
 * chooses, as a {@link ShardDrain} does. Workers and the broker's own clients may not move.
 * Callable from any thread; the callbacks run on the shard.
 */
public final class ShardRebalance {
    private static final String REASON = "this node has more than its share: connect to another";

    private final EventLoop loop;
    private final SessionLifecycle sessions;

    /**
     * One connection, and not a later one of the same client.
     *
     * @param connectedAt wall-clock milliseconds
     */
    public record Candidate(
            ShardRebalance shard, String clientId, long connectedAt, AttachedClient connection) {}

    ShardRebalance(EventLoop loop, SessionLifecycle sessions) {
        this.loop = loop;
        this.sessions = sessions;
    }

    public void candidates(Consumer<List<Candidate>> then) {
        loop.execute(() -> then.accept(candidates()));
    }

    /** Answers false if the connection has ended meanwhile, or has become a worker's. */
    public void disconnect(Candidate candidate, Consumer<Boolean> then) {
        loop.execute(() -> then.accept(disconnect(candidate)));
    }

    private List<Candidate> candidates() {
        List<Candidate> found = new ArrayList<>();
        for (SessionEntry entry : sessions.all()) {
            AttachedClient client = entry.client();
            if (client != null && mayMove(entry.session())) {
                String clientId = entry.session().identity().clientId();
                found.add(new Candidate(this, clientId, entry.connectedAt(), client));
            }
        }
        return found;
    }

    private boolean disconnect(Candidate candidate) {
        SessionEntry entry = sessions.find(candidate.clientId());
        if (entry == null
                || !candidate.connection().equals(entry.client())
                || !mayMove(entry.session())) {
            return false;
        }
        AckHandler.returnWithoutCost(entry.session());
        candidate.connection().disconnect(ReasonCode.USE_ANOTHER_SERVER, REASON);
        return true;
    }

    private static boolean mayMove(Session session) {
        return session.isOnline()
                && !session.identity().isInternal()
                && !ShardDrain.isWorker(session);
    }
}
