package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.PendingAcquisitions.FetchMode;
import io.rotamq.core.cluster.migration.request.Request;
import io.rotamq.core.cluster.migration.snapshot.Deduplicator;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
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
    private final SupersededCopies copies;
    private final Map<String, List<Runnable>> deferred = new HashMap<>();

    /** Call once the other parts of the shard exist. */
    SessionAcquirer(MigrationRouter router, SessionLifecycle sessions, SessionMigration shard) {
        this.router = router;
        this.loop = shard.loop;
        this.sessions = sessions;
        this.owned = shard.owned;
        this.fetcher = shard.fetcher;
        this.inbound = shard.inbound;

        this.reconciler = shard.reconciler;
        this.copies = shard.copies;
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
            ownership.wills().previousDecided();
        } else {
            fetch(clientId, ownership, before, mode);
        }
    }

    void refused(String clientId) {
        sessions.releaseOwnership(clientId);
        runDeferred(clientId);
        reconciler.reviewLater(clientId);
    }

    /** The CONNACK waits for a withdrawn will to be recorded again, lest a crash lose it. */
    private void restoreWill(String clientId, Ownership ownership, Runnable then) {
        if (owned.acquisitions.hasClient(clientId)) {
            ownership.restoreWill(then);
        } else {
            then.run();
        }
    }

    /** The client gets its stored session or a refusal, never an empty session in its place. */
    private void fetch(String clientId, Ownership ownership, OwnerRecord before, FetchMode mode) {
        // A client that waits this long may try another node, which would publish its will.
        Timer slow =
                loop.schedule(
                        2 * router.cluster.settings().takeoverWait(),
                        mode.hasClient() ? ownership::withdrawWill : () -> {});
        Consumer<String> rollBack =
                reason -> {
                    slow.cancel();
                    ownership.rollBack(before.expiry(), !mode.hasClient());
                    fail(clientId, reason + ": connect again");
                };
        fetcher.take(
                clientId,
                before,
                ownership,
                mode,
                (request, snapshot) -> {
                    slow.cancel();
                    if (ownership.isProvisional()) {
                        store(
                                clientId,
                                request,
                                snapshot,
                                () -> commit(clientId, ownership, before),
                                () -> rollBack.accept("this node cannot store the session"));
                    } else {
                        beginAnew(clientId, ownership, request, snapshot);
                    }
                },
                () ->
                        rollBack.accept(
                                "node "
                                        + before.holder()
                                        + " has the session and does not answer"));
    }

    /** The record named no stored session, or one on a node that was removed. */
    private void beginAnew(
            String clientId,
            Ownership ownership,
            Request request,
            @Nullable SessionSnapshot snapshot) {
        if (snapshot != null) {
            inbound.reply(request, Frame.Verdict.NOT_OWNER);
        }
        restoreWill(
                clientId,
                ownership,
                () -> {
                    fenceStale(clientId);
                    admit(clientId);
                });
    }

    /** Replaces any local copy with a frozen one of the previous owner's state. */
    private void store(
            String clientId,
            Request request,
            @Nullable SessionSnapshot snapshot,
            Runnable stored,
            Runnable failed) {
        fenceStale(clientId);
        if (snapshot == null) {
            loop.afterCommit(stored);
        } else {
            inbound.reply(request, Frame.Verdict.ACCEPTED);
            inbound.loadFrozen(request.node(), snapshot, stored, failed);
        }
    }

    private void commit(String clientId, Ownership ownership, OwnerRecord before) {
        restoreWill(
                clientId,
                ownership,
                () -> ownership.commit(() -> committed(clientId, ownership, before)));
    }

    private void committed(String clientId, Ownership ownership, OwnerRecord before) {
        if (ownership.isProvisional()) {
            fail(clientId, "another node has claimed the session: connect again");
            return;
        }
        SessionEntry entry = sessions.find(clientId);
        if (entry != null) {
            unfreeze(entry);
            if (before.isWillPublished() || ownership.wills().isAnyTaken()) {
                owned.discardPublishedWill(entry);
            }
            entry.registration(ownership);
        }
        admit(clientId);
    }

    private void fail(String clientId, String reason) {
        owned.remove(clientId);
        owned.acquisitions.fail(clientId, reason);
    }

    private static void unfreeze(SessionEntry entry) {
        entry.migrationState(MigrationState.LOCAL);
        entry.snapshots(SessionEntry.Snapshots.NONE);
        entry.session().transfer().unfreeze();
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
                publishForgotten(ownership, before, recorded, mode);
            }
        } else if (before == null
                && !(router.isStored(entry) && (mode == FetchMode.NOTHING || wiped))
                && (entry.isSuperseded() || entry.migrationState() != MigrationState.LOCAL)) {
            copies.fence(entry);
        } else {
            if ((recorded == null && !wiped) || hasOtherWill(before, entry)) {
                owned.discardPublishedWill(entry);
            } else if (before != null && recorded != null && isForgotten(before, entry)) {
                publishForgotten(ownership, before, recorded, mode);
            }
            resume(entry, ownership);
        }
    }

    /** Whether the record has a will that fell due before a crash, and so has left the store. */
    private boolean isForgotten(OwnerRecord before, SessionEntry entry) {
        // A delayed will is cancelled if the client was back in time.
        boolean due =
                before.willDelay() == 0
                        || (entry.will() == null
                                && entry.deferredWill() == null
                                && entry.offlineSince() != SessionRecord.CONNECTED
                                && loop.wallMillis() - entry.offlineSince()
                                        >= before.willDelay() * 1_000);
        return due
                && !router.owners.isOfThisProcess(before)
                && !before.hasWill(entry.will())
                && !before.hasWill(entry.deferredWill());
    }

    /** Only a client's acquisition has claimed the will; any other has left it in the record. */
    private static void publishForgotten(
            Ownership ownership, OwnerRecord before, Will will, FetchMode mode) {
        if (mode.hasClient()) {
            ownership.wills().publishPrevious(will);
        } else {
            ownership.claim(before.expiry(), will);
        }
    }

    /** A node that died while fetching the session had replaced its will with the new client's. */
    private static boolean hasOtherWill(@Nullable OwnerRecord before, SessionEntry entry) {
        return before != null && before.source() != null && !before.hasWill(entry.will());
    }

    private void resume(SessionEntry entry, Ownership ownership) {
        boolean rolledBack = router.isStored(entry) && entry.isSuperseded();

        entry.registration(ownership);
        entry.superseded(false);
        Runnable claim = entry.takeDeferredWillClaim();
        if (claim != null) {
            claim.run();
        }
        if (entry.migrationState() == MigrationState.OFFERED) {
            unfreeze(entry);

            sessions.resumeOffline(entry, entry.session().disconnectRestored());
        }
        if (rolledBack && !entry.session().hasEnded()) {
            entry.session().abandon();
        }
    }

    private void fenceStale(String clientId) {
        SessionEntry stale = sessions.find(clientId);
        if (stale != null) {
            copies.fence(stale);
        }
    }

    private void admit(String clientId) {
        SessionEntry stored = sessions.find(clientId);
        if (stored != null) {
            stored.session().transfer().resumeDeduplication();
        }
        owned.acquisitions.complete(clientId);
        SessionEntry entry = sessions.find(clientId);
        if (entry != null) {
            expireDeduplication(entry.session().transfer().deduplicator());
            if (entry.isIdle()) {
                sessions.resumeOffline(entry, entry.session().disconnectRestored());
            }
        }
        finish(clientId);
    }

    private void expireDeduplication(Deduplicator filter) {
        if (filter.expire(loop.now(), router.cluster.settings().peerWait())) {
            loop.schedule(Deduplicator.MEMORY, () -> expireDeduplication(filter));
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

    void runDeferred(String clientId) {
        List<Runnable> requests = deferred.remove(clientId);
        if (requests != null) {
            requests.forEach(Runnable::run);
        }
    }
}
