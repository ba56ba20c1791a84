package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.PendingAcquisitions.FetchMode;
import io.rotamq.core.port.Identity;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.lifecycle.AttachedClient;
import io.rotamq.core.session.lifecycle.ClusterSessions;
import io.rotamq.core.session.lifecycle.ClusterSessions.AcquireCallback;
import io.rotamq.core.session.lifecycle.ClusterSessions.Registration;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionUser;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The owner records that this node holds for the sessions of one shard. Owned by the shard. */
final class OwnedSessions implements ClusterSessions {
    private final MigrationRouter router;
    private final Consumer<SessionEntry> recoveredTransfers;
    final PendingAcquisitions acquisitions;
    private final Map<String, Ownership> owned = new HashMap<>();

    /** The ownerships of ended sessions whose wills still wait for the registry. */
    private final Map<String, Ownership> ending = new HashMap<>();

    /** Clients whose records the registry lost: no node has published their wills. */
    private final Set<String> wiped = new HashSet<>();

    OwnedSessions(
            MigrationRouter router,
            PendingAcquisitions acquisitions,
            Consumer<SessionEntry> recoveredTransfers) {
        this.recoveredTransfers = recoveredTransfers;
        this.router = router;
        this.acquisitions = acquisitions;
    }

    @Nullable Ownership get(String clientId) {
        return owned.get(clientId);
    }

    void put(String clientId, Ownership ownership) {
        owned.put(clientId, ownership);
    }

    void remove(String clientId) {
        owned.remove(clientId);
    }

    void registryWiped() {
        wiped.addAll(owned.keySet());
        owned.keySet().removeIf(clientId -> !isAcquiring(clientId));
    }

    void markWiped(String clientId) {
        wiped.add(clientId);
    }

    /** Whether the registry lost the client's record; clears the mark. */
    boolean takeWiped(String clientId) {
        return wiped.remove(clientId);
    }

    @Override
    public boolean hasWillElsewhere(String clientId) {
        SessionOwners.Known owner = router.owners.owner(clientId);
        return owner != null
                && owner.hasWill()
                && !owner.willPublished()
                && !owner.node().equals(router.peers.self());
    }

    @Override
    public boolean owns(String clientId) {
        Ownership ownership = owned.get(clientId);
        SessionOwners.Known owner = router.owners.owner(clientId);
        return ownership != null
                && !ownership.isLost()
                && !isAcquiring(clientId)
                && router.cluster.replicated().admissionObstacle() == null
                && owner != null
                && owner.node().equals(router.peers.self());
    }

    @Override
    public boolean isAcquiring(String clientId) {
        return acquisitions.has(clientId);
    }

    @Override
    public void acquire(
            Identity client,
            long expiry,
            @Nullable Will will,
            boolean cleanStart,
            AcquireCallback callback) {
        String clientId = client.clientId();
        // Refused at once: a waiting client would delay the session's record, which others await.
        String obstacle = router.cluster.replicated().admissionObstacle();
        if (obstacle != null && router.owners.hasSnapshot()) {
            acquisitions.refuse(clientId, obstacle + ": connect again", callback);
            return;
        }
        FetchMode mode = cleanStart ? FetchMode.CLEAN : FetchMode.ALL;
        OwnerRecord wanted = router.owners.record(expiry, will).withUser(SessionUser.of(client));
        acquisitions.acquire(clientId, wanted, mode, callback);
    }

    @Override
    public void update(SessionEntry entry, @Nullable Will will) {
        if (entry.registration() == null) {
            entry.registration(owned.get(entry.clientId()));
        }
        Registration registration = entry.registration();
        if (registration != null) {
            registration.record(entry.user(), entry.session().expiryInterval(), will);
        }
    }

    @Override
    public void claimWill(SessionEntry entry, Will will, WillPublisher publish) {
        Registration registration = entry.registration();
        if (registration == null) {
            entry.deferWillClaim(will, () -> claimWill(entry, will, publish));
        } else {
            registration.claim(
                    entry.session().expiryInterval(),
                    will,
                    settled -> {
                        publish.publish(settled);
                        if (registration instanceof Ownership ownership && ownership.isLost()) {
                            String clientId = entry.clientId();
                            router.onShardOf(
                                    clientId,
                                    shard -> shard.reconciler.willWasLate(clientId, ownership));
                        }
                    });
        }
    }

    /**
     * Another node presumed this one dead and published the will. A connected client must
     * reconnect, so that it can announce itself and has a will again.
     */
    void discardPublishedWill(SessionEntry entry) {
        Session session = entry.session();
        if (entry.takeDeferredWillClaim() != null) {
            session.state().will(null);
        }
        Will will = entry.will();
        Registration registration = entry.registration();
        if (will == null || (registration != null && !registration.hasExposed(will))) {
            return;
        }
        AttachedClient client = entry.client();
        if (client != null) {
            client.disconnect(
                    ReasonCode.SERVER_BUSY,
                    "this node was presumed lost and the will was published: connect again");
        }
        if (entry.takePendingWill() != null) {
            session.memory().replaceWill(null);
            session.state().will(null);
            if (registration != null) {
                update(entry, null);
            }
        }
    }

    @Override
    public void ended(String clientId) {
        wiped.remove(clientId);
        Ownership ownership = owned.remove(clientId);
        if (ownership == null) {
            router.orphans.review(clientId);
        } else {
            ownership.release();
            if (ownership.isClaiming()) {
                keepWhileClaiming(clientId, ownership);
            }
        }
    }

    private void keepWhileClaiming(String clientId, Ownership ownership) {
        ending.put(clientId, ownership);
        ownership.awaitClaims(
                new ClaimListener() {
                    @Override
                    public void decided() {
                        ending.remove(clientId, ownership);
                    }

                    @Override
                    public void delayed() {}
                });
    }

    /** Applies {@link Ownership#superseded} to a session that has ended here. */
    void supersedeEnded(Frame.SessionRequest take) {
        Ownership ownership = ending.get(take.clientId());
        if (ownership != null) {
            ownership.superseded(take);
        }
    }

    @Override
    public void resumeTransfer(SessionEntry entry) {
        recoveredTransfers.accept(entry);
    }
}
