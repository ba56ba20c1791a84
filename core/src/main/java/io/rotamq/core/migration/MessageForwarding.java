package io.rotamq.core.migration;

import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.durable.SessionRecord.MigrationState;
import io.rotamq.core.durable.SessionSnapshot;
import io.rotamq.core.durable.SessionSnapshot.Forwarding;
import io.rotamq.core.lifecycle.SessionEntry;
import io.rotamq.core.lifecycle.SessionLifecycle;
import io.rotamq.core.link.Frame;
import io.rotamq.core.migration.snapshot.Deduplicator;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;

/**
 * Forwards plain messages to a session's new owner. A moved session stays subscribed here until
 * every node routes to the new owner. Owned by one shard.
 */
final class MessageForwarding {
    private static final long INTERVAL_MILLIS = 100;
    private static final long TIMEOUT_MILLIS = 30_000;

    /**
     * After this many intervals even an empty batch is sent, well within {@link
     * Deduplicator#MEMORY}.
     */
    private static final int HEARTBEAT = 30;

    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final SessionSnapshots snapshots;
    private final ReliableSender sender;
    private final ClusterShard clusterShard;
    private int movedSessions;
    private int inFlight;

    /** The unanswered batches that end a forwarding, which may be empty. */
    private int lastBatches;

    MessageForwarding(
            MigrationRouter router,
            MigrationLoop loop,
            SessionLifecycle sessions,
            SessionSnapshots snapshots,
            ReliableSender sender,
            ClusterShard clusterShard) {
        this.router = router;
        this.loop = loop;
        this.sessions = sessions;
        this.snapshots = snapshots;
        this.sender = sender;
        this.clusterShard = clusterShard;
    }

    boolean isIdle() {
        return movedSessions == 0 && inFlight == 0 && lastBatches == 0;
    }

    int inFlight() {
        return inFlight;
    }

    /** The new owner has the session, and registered its subscriptions at {@code revision}. */
    void start(SessionEntry entry, String owner, long revision) {
        movedSessions++;
        entry.session().transfer().snapshotAccepted();
        forwardPeriodically(entry, owner, 1);
        stopAfter(entry, owner, revision);
    }

    private void stopAfter(SessionEntry entry, String owner, long revision) {
        if (revision == Frame.Moved.UNANNOUNCED) {
            // Until the registry is back, other nodes know only the route to this one.
            loop.schedule(
                    TIMEOUT_MILLIS,
                    () -> stopAfter(entry, owner, router.cluster.isOutdated() ? revision : 0));
            return;
        }
        clusterShard.flush(
                revision,
                () -> {
                    forwardLast(entry, owner);
                    snapshots.deleteMoved(entry);
                    movedSessions--;
                });
    }

    private void forwardLast(SessionEntry entry, String owner) {
        SessionSnapshot queued = snapshots.drainQueued(entry, MigrationState.TRANSFERRED);
        if (entry.session().transfer().forwardsPlain() || !queued.deliveries().isEmpty()) {
            new Batch(queued.withForwarding(Forwarding.ENDED)).send(owner);
        }
    }

    private void forwardPeriodically(SessionEntry entry, String owner, int round) {
        if (!entry.session().hasEnded()) {
            forward(entry, owner, round % HEARTBEAT == 0);
            loop.schedule(INTERVAL_MILLIS, () -> forwardPeriodically(entry, owner, round + 1));
        }
    }

    private void forward(SessionEntry entry, String owner, boolean heartbeat) {
        SessionSnapshot queued = snapshots.drainQueued(entry, MigrationState.TRANSFERRED);
        if (heartbeat || !queued.deliveries().isEmpty()) {
            new Batch(queued).send(owner);
        }
    }

    /** Ends an evicted session that was not transferred, and forwards its plain messages. */
    void endAndForward(SessionEntry entry) {
        SessionSnapshot queued = snapshots.drainQueued(entry, MigrationState.LOCAL);
        sessions.endEvicted(entry);
        if (!queued.deliveries().isEmpty()) {
            // Before the commit, a crash would have them sent twice.
            loop.afterCommit(new Batch(queued)::retry);
        }
    }

    /** Messages for a session, retried until they reach its current owner. */
    private final class Batch {
        private final SessionSnapshot messages;
        private final int count;
        private final long deadline = loop.now() + TIMEOUT_MILLIS;

        Batch(SessionSnapshot messages) {
            this.messages = messages;
            this.count = messages.deliveries().size();
            account(1);
        }

        private void account(int sign) {
            inFlight += sign * count;
            lastBatches += messages.forwarding() == Forwarding.ENDED ? sign : 0;
        }

        void send(String owner) {
            sender.push(
                    loop.unsolicitedRequest(owner), messages, answer -> answered(answer.verdict()));
        }

        private void answered(Frame.Verdict verdict) {
            switch (verdict) {
                case ACCEPTED -> account(-1);
                case NOT_OWNER -> retry();
                default -> drop(DropReason.PEER_LOST);
            }
        }

        void retry() {
            loop.schedule(INTERVAL_MILLIS, this::route);
        }

        private void route() {
            String clientId = messages.session().clientId();
            SessionOwners.Known owner = router.owners.owner(clientId);
            if (owner == null || loop.now() >= deadline) {
                drop(DropReason.SESSION_ENDED);
            } else if (!owner.node().equals(router.peers.self())) {
                send(owner.node());
            } else if (!router.onShardOf(clientId, this::deliverLocally)) {
                retry();
            }
        }

        private void deliverLocally(SessionMigration shard) {
            shard.inbound.deliverForwarded(
                    router.peers.self(),
                    messages,
                    verdict -> loop.execute(() -> answered(verdict)));
        }

        private void drop(DropReason reason) {
            account(-1);
            if (count == 0) {
                return;
            }
            loop.meter()
                    .drop(
                            reason,
                            count,
                            LogSubject.of("client", messages.session().clientId()),
                            "its session moved to another node");
        }
    }
}
