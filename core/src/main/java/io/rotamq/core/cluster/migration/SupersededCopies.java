package io.rotamq.core.cluster.migration;

import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.SessionRecord.MigrationState;

/** Ends the local copies of sessions whose owner records name another node. Owned by one shard. */
final class SupersededCopies {
    private static final long RETRY_MILLIS = 1_000;

    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final OwnedSessions owned;
    private final MessageForwarding forwarding;

    SupersededCopies(
            MigrationRouter router,
            MigrationLoop loop,
            SessionLifecycle sessions,
            OwnedSessions owned,
            MessageForwarding forwarding) {
        this.router = router;
        this.loop = loop;
        this.sessions = sessions;
        this.owned = owned;
        this.forwarding = forwarding;
    }

    /** The copy stays for a moment, since the new owner may still ask whether its will is due. */
    void supersede(SessionEntry entry) {
        entry.superseded(true);
        sessions.takeOver(entry);
        loop.schedule(2 * router.cluster.settings().takeoverWait(), () -> fenceIfStale(entry));
    }

    private void fenceIfStale(SessionEntry entry) {
        if (!entry.equals(sessions.find(entry.clientId())) || !entry.isSuperseded()) {
            return;
        }
        if (owned.isAcquiring(entry.clientId())) {
            loop.schedule(RETRY_MILLIS, () -> fenceIfStale(entry));
        } else {
            owned.remove(entry.clientId());
            fence(entry);
        }
    }

    /** Ends a stale copy. Shared messages return to their groups; plain ones go to the owner. */
    void fence(SessionEntry entry) {
        if (entry.session().expiryInterval() == 0) {
            sessions.discard(entry);
            return;
        }
        sessions.evict(entry);
        // The record may name an earlier process of this node, and was left alone for this copy.
        router.orphans.review(entry.clientId());
        entry.takePendingWill();
        if (entry.migrationState() == MigrationState.OFFERED) {
            forwarding.resume(entry);
        } else {
            forwarding.endAndForward(entry);
        }
    }
}
