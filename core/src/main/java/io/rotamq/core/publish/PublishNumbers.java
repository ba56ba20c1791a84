package io.rotamq.core.publish;

import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.session.Session;
import io.rotamq.core.store.AnsweredPublishes;
import io.rotamq.core.stream.log.PublishAttempt;
import io.rotamq.mqtt.Publish;
import java.util.HashSet;
import java.util.Set;

/**
 * Numbers a persistent session's QoS 2 publishes to streams, and stores which it has answered
 * [MQTT-4.3.3-10]. A resent publish gets a new number. Owned by the session's shard.
 */
final class PublishNumbers {
    /** More than the session can have numbered since its last answer. */
    private static final long RESTART_GAP = 1L << 24;

    /** The clock separates two restarts that have no answer between them. */
    private static final int CLOCK_SHIFT = 16;

    private final Session session;
    private final EventLoop loop;
    private final long client;

    /** The packet identifiers whose append has failed, and that the client will send again. */
    private final Set<Integer> failed = new HashSet<>(0);

    /** Streams forget these receipts, so a crash must not undo it. */
    private AnsweredPublishes committed;

    private long latest;

    PublishNumbers(Session session, EventLoop loop) {
        this.session = session;
        this.loop = loop;
        client = Rendezvous.hash(session.clientId());
        committed = session.state().answered();
        latest = Math.max(committed.last() + RESTART_GAP, loop.clock().wallMillis() << CLOCK_SHIFT);
    }

    PublishAttempt next(Publish publish) {
        return new PublishAttempt(client, ++latest, publish.packetId(), publish.dup(), committed);
    }

    /** In the order of the numbers, and in the batch that stores the packet identifier. */
    void stored(PublishAttempt attempt) {
        failed.remove(attempt.packetId());
        AnsweredPublishes before = session.state().answered();
        // A client resends what it has to before it sends anything new [MQTT-4.6.0-1].
        boolean caughtUp = !attempt.resent() && failed.isEmpty();
        store(caughtUp ? before.withAllUpTo(attempt.number()) : before.with(attempt.number()));
    }

    void failed(PublishAttempt attempt) {
        failed.add(attempt.packetId());
    }

    /** The next publish with this identifier is a new one, whatever a stream has [MQTT-4.3.3-9]. */
    void refused(int packetId) {
        failed.remove(packetId);
        store(session.state().answered().withRefusal(packetId, latest));
    }

    private void store(AnsweredPublishes next) {
        session.state().storeAnswered(next);
        loop.storage().afterCommit(() -> committed = next);
    }
}
