package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.session.lifecycle.AttachedClient;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares a shard's sessions with the registry: registers those without a record and fences those
 * that another node owns. Owned by the shard.
 */
final class OwnershipReconciler {
    private static final long RETRY_MILLIS = 1_000;

    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final OwnedSessions owned;
    private final SupersededCopies copies;
    private final InterruptedTransfers interrupted;

    OwnershipReconciler(
            MigrationRouter router,
            MigrationLoop loop,
            SessionLifecycle sessions,
            OwnedSessions owned,
            SupersededCopies copies,
            InterruptedTransfers interrupted) {
        this.router = router;
        this.loop = loop;
        this.sessions = sessions;
        this.owned = owned;
        this.copies = copies;
        this.interrupted = interrupted;
    }

    /** After a snapshot of the registry; {@code wiped} if it has lost its records. */
    void reviewAll(boolean wiped) {
        interrupted.begin(wiped);
        if (wiped) {
            owned.registryWiped();
            sessions.all().stream().filter(router::isStored).forEach(this::interruptMigration);
        }
        sessions.all().forEach(entry -> review(entry.clientId()));
    }

    /**
     * A wipe takes the record that says whether a migration was committed. An active copy elsewhere
     * gets time to restore it; after that, the first frozen copy to claim it wins.
     */
    private void interruptMigration(SessionEntry entry) {
        if (!isRestored(entry.clientId())
                || entry.isSuperseded()
                || entry.migrationState() == MigrationState.OFFERED) {
            owned.markWiped(entry.clientId());
        }
        if (entry.migrationState() == MigrationState.OFFERED) {
            owned.acquisitions.inDoubt.add(entry.clientId());
            awaitRestoredRecord(entry, false);
        }
    }

    private void awaitRestoredRecord(SessionEntry entry, boolean waited) {
        String clientId = entry.clientId();
        boolean whole = router.cluster.replicated().areAllRegistered();
        if (!isCurrent(entry)
                || entry.migrationState() != MigrationState.OFFERED
                || isRestored(clientId)) {
            owned.acquisitions.inDoubt.remove(clientId);
        } else if (whole && waited) {
            owned.acquisitions.inDoubt.remove(clientId);
            router.owners.assumeOwn(clientId);
            review(clientId);
        } else {
            loop.schedule(
                    2 * router.cluster.settings().takeoverWait(),
                    () -> awaitRestoredRecord(entry, whole));
        }
    }

    /** Whether a session of this shard is missing from the registry. */
    boolean lacksRecord(String clientId) {
        return sessions.find(clientId) != null && !isRestored(clientId);
    }

    /** A new list of the clients whose sessions survive this process. */
    List<String> storedClients() {
        return sessions.all().stream()
                .filter(router::isStored)
                .map(SessionEntry::clientId)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private boolean isRestored(String clientId) {
        SessionOwners.Known owner = router.owners.owner(clientId);
        return owner != null && owner.epoch() != Registry.ABSENT;
    }

    /** A lost ownership has published a will, for which a later one has not waited. */
    void willWasLate(String clientId, Ownership lost) {
        SessionEntry entry = sessions.find(clientId);
        AttachedClient client =
                entry == null || lost.equals(entry.registration()) ? null : entry.client();
        if (client != null) {
            client.disconnect(
                    ReasonCode.SERVER_BUSY,
                    "an earlier connection's will was published late: connect again");
        }
    }

    void reviewLater(String clientId) {
        loop.schedule(RETRY_MILLIS, () -> review(clientId));
    }

    void review(String clientId) {
        SessionOwners owners = router.owners;
        SessionEntry entry = sessions.find(clientId);
        if (entry == null || owned.isAcquiring(clientId) || !owners.hasSnapshot()) {
            return;
        }
        if (interrupted.isOpen(entry)
                || (owned.acquisitions.inDoubt.contains(clientId) && !isRestored(clientId))) {
            return;
        }
        SessionOwners.Known owner = owners.owner(clientId);
        if ((router.isStored(entry) && resolveMigration(entry, owner)) || entry.isSuperseded()) {
            return;
        }
        Ownership ownership = owned.get(clientId);
        if (owner != null && !owner.node().equals(router.peers.self())) {
            copies.supersede(entry);
        } else if (owner == null || ownership == null || ownership.isLost()) {
            owned.acquisitions.claim(
                    clientId,
                    entry.user(),
                    entry.session().expiryInterval(),
                    present -> present == null || owners.isOwn(present));
        } else if (owner.willPublished()) {
            owned.discardPublishedWill(entry);
        }
    }

    /** Follows the registry's decision on a migration; false if there was none. */
    private boolean resolveMigration(SessionEntry entry, SessionOwners.@Nullable Known owner) {
        String clientId = entry.clientId();
        String self = router.peers.self();
        if (owner != null && owner.holder().equals(self)) {
            if (owner.move() == null && !owner.rolledBack() && !entry.isSuperseded()) {
                return router.needsNoClaim(entry);
            }
            entry.superseded(true);
            sessions.takeOver(entry);
            owned.remove(clientId);
            if (router.peers.isMoving(owner)) {
                reviewLater(clientId);
            } else {
                owned.acquisitions.claim(
                        clientId,
                        entry.user(),
                        entry.session().expiryInterval(),
                        present -> present == null || router.owners.isOwn(present));
            }
        } else if (entry.migrationState() != MigrationState.OFFERED) {
            return false;
        } else if (owner != null && owner.node().equals(self) && router.peers.isStored(owner)) {
            // The previous process's commit may yet reach the registry, so the copy must stay.
            owned.acquisitions.fetchOffline(clientId, present -> present.node().equals(self));
        } else {
            owned.remove(clientId);
            copies.fence(entry);
        }
        return true;
    }

    private boolean isCurrent(SessionEntry entry) {
        return entry.equals(sessions.find(entry.clientId()));
    }
}
