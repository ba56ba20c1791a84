package io.rotamq.core.cluster.migration;

import io.rotamq.core.session.lifecycle.ClusterSessions.AcquireCallback;
import io.rotamq.core.session.lifecycle.SessionUser;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The acquisitions in progress, one per session, and the clients that wait for them. Owned by a
 * shard.
 */
final class PendingAcquisitions {
    private final MigrationLoop loop;
    private final SessionOwners owners;
    private final Outcome outcome;
    private final PeerView peers;
    private final Map<String, Attempt> attempts = new HashMap<>();

    /**
     * Sessions that must not be claimed while they have no record; see {@link OwnershipReconciler}.
     */
    final Set<String> inDoubt = new HashSet<>();

    PendingAcquisitions(MigrationLoop loop, SessionOwners owners, PeerView peers, Outcome outcome) {
        this.peers = peers;
        this.loop = loop;
        this.owners = owners;
        this.outcome = outcome;
    }

    /** What to request from the previous owner. */
    enum FetchMode {
        ALL,
        /** End the session. */
        CLEAN,
        /** The session is already here, and its will stays in the record. */
        NOTHING,

        /** The whole session, with no client connecting, so its will stays in the record. */
        OFFLINE;

        boolean hasClient() {
            return this == ALL || this == CLEAN;
        }
    }

    /** Receives the result, on the shard. */
    interface Outcome {
        /** This node owns the session. Clients keep waiting until {@link #complete}. */
        void owned(
                String clientId, Ownership ownership, @Nullable OwnerRecord before, FetchMode mode);

        /** The acquisition has failed, and no client waits any more. */
        void refused(String clientId);

        /** The acquisition waits for other nodes, whose requests must not wait for it. */
        void waiting(String clientId);
    }

    /** A waiting client, and the acquisition that it would start itself. */
    private record Waiter(AcquireCallback callback, OwnerRecord wanted, FetchMode mode) {}

    boolean has(String clientId) {
        return attempts.containsKey(clientId);
    }

    boolean isEmpty() {
        return attempts.isEmpty();
    }

    /** Acquires a connecting client's session from any owner. */
    void acquire(String clientId, OwnerRecord wanted, FetchMode mode, AcquireCallback callback) {
        Attempt attempt = attempts.get(clientId);
        if (attempt == null) {
            new Attempt(clientId, wanted, mode, _ -> true, callback).begin();
        } else {
            attempt.others.add(new Waiter(callback, wanted, mode));
        }
    }

    /**
     * Claims a session that is already here, and that no client {@linkplain #has waits for}.
     *
     * @param free tests whether the current record, or its absence, allows the claim
     */
    void claim(String clientId, String user, long expiry, Predicate<@Nullable OwnerRecord> free) {
        new Attempt(
                        clientId,
                        owners.record(expiry, null).withUser(user),
                        FetchMode.NOTHING,
                        free,
                        null)
                .begin();
    }

    /** Fetches an offline session from another node, if its record is still {@code free}. */
    void fetchOffline(String clientId, Predicate<OwnerRecord> free) {
        new Attempt(
                        clientId,
                        owners.record(0, null),
                        FetchMode.OFFLINE,
                        present -> present != null && isStored(present) && free.test(present),
                        null)
                .begin();
    }

    private boolean isStored(OwnerRecord record) {
        return peers.isStored(SessionOwners.of(record, 0));
    }

    /** Turns a client away without an attempt. */
    void refuse(String clientId, String reason, AcquireCallback callback) {
        callback.refused(reason);
        if (!has(clientId)) {
            outcome.refused(clientId);
        }
    }

    boolean isWaiting(String clientId) {
        Attempt attempt = attempts.get(clientId);
        return attempt != null && attempt.waiting;
    }

    /** Whether the client that began the acquisition is still connected. */
    boolean hasClient(String clientId) {
        Attempt attempt = attempts.get(clientId);
        return attempt != null && attempt.first != null && attempt.first.isConnected();
    }

    void fail(String clientId, String reason) {
        Objects.requireNonNull(attempts.get(clientId)).failed(reason);
    }

    void complete(String clientId) {
        Attempt attempt = Objects.requireNonNull(attempts.remove(clientId));
        if (attempt.first != null) {
            attempt.first.acquired();
        }
        attempt.others.forEach(waiter -> waiter.callback().acquired());
    }

    private final class Attempt implements Acquisition.Requester {
        private final String clientId;
        private final OwnerRecord wanted;
        private final Predicate<@Nullable OwnerRecord> free;

        /** Later clients, which start their own attempts if this one fails. */
        private final List<Waiter> others = new ArrayList<>(0);

        private FetchMode mode;
        private boolean waiting;
        private @Nullable AcquireCallback first;

        Attempt(
                String clientId,
                OwnerRecord wanted,
                FetchMode mode,
                Predicate<@Nullable OwnerRecord> free,
                @Nullable AcquireCallback first) {
            this.clientId = clientId;
            this.wanted = wanted;
            this.mode = mode;
            this.free = free;
            this.first = first;
        }

        void begin() {
            attempts.put(clientId, this);
            new Acquisition(clientId, owners, peers, loop, this).begin();
        }

        @Override
        public @Nullable OwnerRecord proposal(@Nullable OwnerRecord present) {
            if (!free.test(present)) {
                return null;
            }
            if (present == null) {
                return wanted;
            }
            // A stored session changes its user only once the client has it: the fetch may fail.
            OwnerRecord proposed =
                    switch (mode) {
                        case ALL, CLEAN ->
                                present.isPersistent() ? wanted.withUser(present.user()) : wanted;
                        case NOTHING -> wanted.with(wanted.expiry(), present.will());
                        case OFFLINE ->
                                wanted.with(present.expiry(), present.will())
                                        .withUser(present.user());
                    };
            return mode != FetchMode.NOTHING && isStored(present)
                    ? proposed.withSource(present.holder())
                    : proposed;
        }

        @Override
        public boolean isExcludedBy(OwnerRecord present) {
            String owner = present.user();
            String user = wanted.user();
            return mode.hasClient()
                    && owner != null
                    && user != null
                    && SessionUser.excludes(owner, user);
        }

        @Override
        public void excluded() {
            if (first != null) {
                first.denied();
                first = null;
            }
            failed(SessionUser.REFUSAL);
        }

        @Override
        public @Nullable String blocker(SessionOwners.@Nullable Known present) {
            // The client has come before the first snapshot, which has then shown the obstacle.
            String obstacle = mode.hasClient() ? peers.admissionObstacle() : null;
            if (obstacle != null) {
                return obstacle + ": connect again";
            }
            if (present == null && awaitsRecord()) {
                return "the session's record is being restored: connect again";
            }
            if (present != null && peers.isPublishing(present.claimed(), loop.now())) {
                return "node "
                        + present.claimed().node()
                        + " is publishing the client's will: connect again";
            }
            return peers.claimBlocker(present);
        }

        @Override
        public @Nullable Will takesWill(OwnerRecord present) {
            return mode.hasClient() && present.isWillDue(mode == FetchMode.CLEAN)
                    ? present.will()
                    : null;
        }

        /** Whether a stored session may exist although it has no record. */
        private boolean awaitsRecord() {
            SessionOwners.Known watched = owners.owner(clientId);
            return inDoubt.contains(clientId)
                    || (watched != null
                            && (peers.isStored(watched) || owners.isStoredHere(watched)));
        }

        @Override
        public void waiting(boolean now) {
            waiting = now;
            if (now) {
                outcome.waiting(clientId);
            }
        }

        /**
         * Refuses the clients instead of keeping them waiting. A refused clean start ends no
         * session.
         */
        @Override
        public void delayed(String reason) {
            if (mode.hasClient()) {
                mode = FetchMode.ALL;
                refuseFirst(reason);
            }
            others.forEach(waiter -> waiter.callback().refused(reason));
            others.clear();
        }

        private void refuseFirst(String reason) {
            if (first != null) {
                first.refused(reason);
                first = null;
            }
        }

        @Override
        public void owned(Ownership ownership, @Nullable OwnerRecord before) {
            // Only the session itself can tell its user then, so it is fetched instead of ended.
            boolean unknown = before != null && before.isPersistent() && before.user() == null;
            outcome.owned(
                    clientId,
                    ownership,
                    before,
                    unknown && mode == FetchMode.CLEAN ? FetchMode.ALL : mode);
        }

        @Override
        public void failed(String reason) {
            attempts.remove(clientId);
            refuseFirst(reason);
            others.forEach(next -> acquire(clientId, next.wanted(), next.mode(), next.callback()));
            if (others.isEmpty()) {
                outcome.refused(clientId);
            }
        }
    }
}
