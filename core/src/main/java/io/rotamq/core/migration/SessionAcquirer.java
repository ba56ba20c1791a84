package io.rotamq.core.migration;

import io.rotamq.core.durable.SessionRecord.Custody;
import io.rotamq.core.lifecycle.SessionEntry;
import io.rotamq.core.lifecycle.SessionLifecycle;
import io.rotamq.core.link.Meeting;
import io.rotamq.core.loop.Timers.Timer;
import io.rotamq.core.migration.PendingAcquisitions.FetchMode;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Completes an acquisition that the registry has granted: confirms the local copy or fetches the
 * session, then lets the waiting clients in. Owned by one shard.
 */
final class SessionAcquirer {
    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final OwnedSessions owned;
    private final SessionFetcher fetcher;
    private final InboundTransfers inbound;
    private final OwnershipReconciler reconciler;
    private final Map<String, List<Runnable>> deferred = new HashMap<>();

    SessionAcquirer(
            MigrationRouter router,
            MigrationLoop loop,
            SessionLifecycle sessions,
            OwnedSessions owned,
            SessionFetcher fetcher,
            InboundTransfers inbound,
            OwnershipReconciler reconciler) {
        this.router = router;
        this.loop = loop;
        this.sessions = sessions;
        this.owned = owned;
        this.fetcher = fetcher;
        this.inbound = inbound;
        this.reconciler = reconciler;
    }

    /** Runs another node's request after the next step of the client's acquisition. */
    void defer(String clientId, Runnable request) {
        deferred.computeIfAbsent(clientId, _ -> new ArrayList<>()).add(request);
    }

    void owned(String clientId, Ownership ownership, @Nullable OwnerRecord before, FetchMode mode) {
        owned.put(clientId, ownership);
        runDeferred(clientId);
        if (before == null || router.owners.isOwn(before)) {
            confirm(clientId, ownership, before, mode);
            owned.acquisitions.complete(clientId);
            finish(clientId);
        } else if (mode == FetchMode.NOTHING) {
            install(clientId, () -> {});
        } else {
            fetch(clientId, ownership, before, mode == FetchMode.CLEAN);
        }
    }

    void refused(String clientId) {
        sessions.releaseOwnership(clientId);
        runDeferred(clientId);
        reconciler.reviewLater(clientId);
    }

    private void fetch(String clientId, Ownership ownership, OwnerRecord before, boolean clean) {
        // A client that waits this long may try another node, which would publish its will.
        Timer slow =
                loop.schedule(
                        2 * router.cluster.settings().takeoverWait(), ownership::withdrawWill);
        fetcher.take(
                clientId,
                before,
                ownership.epoch(),
                clean,
                (request, snapshot) -> {
                    slow.cancel();
                    install(
                            clientId,
                            snapshot == null
                                    ? () -> {}
                                    : () -> inbound.load(request, snapshot, false));
                });
    }

    /** No other node has the session: the local copy resumes, unless one owned it in between. */
    private void confirm(
            String clientId, Ownership ownership, @Nullable OwnerRecord before, FetchMode mode) {
        SessionEntry entry = sessions.find(clientId);
        Will recorded = before == null ? null : before.will();
        boolean wiped = owned.takeWiped(clientId);
        if (entry == null) {
            if (before != null
                    && recorded != null
                    && router.owners.leftWillDue(before, mode != FetchMode.ALL)) {
                ownership.claim(before.expiry(), recorded, () -> loop.publish(recorded, clientId));
            }
        } else if (before == null && (entry.isSuperseded() || entry.custody() != Custody.HERE)) {
            reconciler.fence(entry);
        } else {
            if (recorded == null && !wiped) {
                owned.discardPublishedWill(entry);
            }
            resume(entry, ownership);
        }
    }

    private void resume(SessionEntry entry, Ownership ownership) {
        entry.registration(ownership);
        entry.superseded(false);
        Runnable claim = entry.takeDeferredWillClaim();
        if (claim != null) {
            claim.run();
        }
        if (entry.custody() == Custody.OFFERED) {
            entry.custody(Custody.HERE);
            sessions.resumeOffline(entry, entry.session().lost());
        }
    }

    /** Replaces any local copy with the previous owner's state. */
    private void install(String clientId, Runnable load) {
        SessionEntry stale = sessions.find(clientId);
        if (stale != null) {
            reconciler.fence(stale);
        }
        load.run();
        owned.acquisitions.complete(clientId);
        SessionEntry entry = sessions.find(clientId);
        if (entry != null) {
            expireDeduplication(entry.session().relocation().meeting());
            if (entry.isIdle()) {
                sessions.resumeOffline(entry, entry.session().lost());
            }
        }
        finish(clientId);
    }

    private void expireDeduplication(Meeting filter) {
        if (filter.fade(loop.now(), router.cluster.settings().peerWait())) {
            loop.schedule(Meeting.MEMORY, () -> expireDeduplication(filter));
        }
    }

    private void finish(String clientId) {
        SessionEntry entry = sessions.find(clientId);
        if (entry == null) {
            sessions.releaseOwnership(clientId);
        } else {
            // The will of a client that left while waiting must not stay in the registry.
            owned.update(entry, entry.will());
        }
        runDeferred(clientId);
        reconciler.review(clientId);
    }

    private void runDeferred(String clientId) {
        List<Runnable> requests = deferred.remove(clientId);
        if (requests != null) {
            requests.forEach(Runnable::run);
        }
    }
}
