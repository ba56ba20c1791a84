package io.rotamq.core.publish;

import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.session.Session;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A session's uncommitted publishes, which outlast its connections. Owned by its shard. */
public final class SessionCommits {
    final Session session;

    // All are created on first use: many sessions never publish.
    private @Nullable Deque<PendingCommit> unwritten;

    private @Nullable Map<Integer, PendingCommit> qos2;
    private @Nullable PublishNumbers numbers;

    public SessionCommits(Session session) {
        this.session = session;
    }

    /** Not written yet, in publish order. */
    Deque<PendingCommit> unwritten() {
        if (unwritten == null) {
            unwritten = new ArrayDeque<>(1);
        }
        return unwritten;
    }

    PublishNumbers numbers(EventLoop loop) {
        if (numbers == null) {
            numbers = new PublishNumbers(session, loop);
        }
        return numbers;
    }

    /** The client is told that a QoS 2 publish has failed. */
    public void failureSent(int packetId) {
        if (numbers != null) {
            numbers.refused(packetId);
        }
    }

    /** Remembers an uncommitted QoS 2 publish. */
    void add(int packetId, PendingCommit commit) {
        if (qos2 == null) {
            qos2 = new HashMap<>();
        }
        qos2.put(packetId, commit);
    }

    void settled(int packetId, PendingCommit commit) {
        if (qos2 != null) {
            qos2.remove(packetId, commit);
        }
    }

    /** The commit that a repeated QoS 2 PUBLISH has to wait for; null if none. */
    public @Nullable PendingCommit find(int packetId) {
        return qos2 == null ? null : qos2.get(packetId);
    }

    /** The client sent PUBREL. */
    public void release(int packetId) {
        if (qos2 != null) {
            qos2.remove(packetId);
        }
    }

    /** Whether all its QoS 2 publishes are committed. */
    public boolean isSettled() {
        return qos2 == null || qos2.isEmpty();
    }
}
