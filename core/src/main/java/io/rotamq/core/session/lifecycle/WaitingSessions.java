package io.rotamq.core.session.lifecycle;

import io.rotamq.core.session.Session;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The sessions of one shard that wait for a commit or a deadline. Owned by the shard. */
public final class WaitingSessions {
    private static final int PURGE_STEPS = 20_000;

    /** After a shorter stall, a moved session still has time for its previous owner's heartbeat. */
    private static final long STALL_MILLIS = 5_000;

    private final Set<Session> awaitingCommit = new LinkedHashSet<>();

    /** Sessions with queued messages that can expire. */
    private final Deque<Session> expiring = new ArrayDeque<>();

    private long lastPurge;

    public void awaitCommit(Session session) {
        awaitingCommit.add(session);
    }

    /** Resumes the sessions that wait for a commit. */
    public void committed() {
        List<Session> waiting = List.copyOf(awaitingCommit);
        awaitingCommit.clear();
        waiting.forEach(Session::sendCommitted);
    }

    public void awaitExpiry(Session session) {
        expiring.add(session);
    }

    /** Drops expired queued messages, with bounded work per call. */
    public void purge(long now) {
        if (now - lastPurge > STALL_MILLIS) {
            expiring.forEach(session -> session.stalled(now));
        }
        lastPurge = now;

        int steps = 0;
        for (int left = expiring.size(); left > 0 && steps < PURGE_STEPS; left--) {
            Session session = expiring.remove();
            steps += 1 + session.queued();
            if (session.purge(now)) {
                expiring.add(session);
            }
        }
    }
}
