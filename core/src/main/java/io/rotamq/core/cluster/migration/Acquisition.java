package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.mqtt.Will;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to become the owner of a session. An unanswered write may have made this node the
 * owner and removed a will from the record, so the registry is queried until the outcome is known.
 * Owned by a shard; callbacks arrive on the registry's threads.
 */
final class Acquisition implements SessionOwners.Read, SessionOwners.Changed {
    /** The limit on conflicting writes for a client identifier before its client is refused. */
    private static final int MAXIMUM_ATTEMPTS = 16;

    private static final long RETRY_MILLIS = 250;

    /** How long a blocked acquisition waits before the client is told to retry. */
    private static final long MAXIMUM_WAIT_MILLIS = 8_000;

    private static final long POLL = 50;

    private final String clientId;
    private final SessionOwners owners;
    private final PeerView peers;
    private final MigrationLoop loop;
    private final Requester requester;
    private @Nullable OwnerRecord before;
    private @Nullable OwnerRecord written;

    /** Why the write's outcome is unknown; null if it is known. */
    private @Nullable String doubt;

    /** Whether the record has been another user's before. */
    private boolean wasExcluded;

    private int tries = MAXIMUM_ATTEMPTS;
    private final long deadline;

    /** The party that acquires the session; called on the shard. */
    interface Requester {
        /** The record to write over the present one, which may be absent; null to give up. */
        @Nullable OwnerRecord proposal(@Nullable OwnerRecord present);

        /** Whether the record is that of another user's session. */
        boolean isExcludedBy(OwnerRecord present);

        /** The acquisition has failed for that reason, and written nothing. */
        void excluded();

        /** Why the record must not be replaced yet; null if it may. */
        @Nullable String blocker(SessionOwners.@Nullable Known present);

        /** The will that this acquisition may have to publish for the previous connection. */
        @Nullable Will takesWill(OwnerRecord present);

        /** Reports whether the acquisition is waiting, with no write pending. */
        void waiting(boolean now);

        /** The registry has not answered. The final outcome is reported when it answers again. */
        void delayed(String reason);

        void owned(Ownership ownership, @Nullable OwnerRecord before);

        void failed(String reason);
    }

    Acquisition(
            String clientId,
            SessionOwners owners,
            PeerView peers,
            MigrationLoop loop,
            Requester requester) {
        this.clientId = clientId;
        this.owners = owners;
        this.peers = peers;
        this.loop = loop;
        this.requester = requester;
        this.deadline = loop.now() + MAXIMUM_WAIT_MILLIS;
    }

    void begin() {
        String blocker = owners.writeBlocker();
        if (blocker != null) {
            failed(blocker);
        } else if (!owners.hasSnapshot()) {
            // Before the snapshot, the client's publishes would miss the subscribers of other
            // nodes.
            owners.afterSnapshot(() -> loop.execute(this::begin));
        } else if (owners.owner(clientId) == null && requester.proposal(null) != null) {
            write(null, Registry.ABSENT);
        } else {
            owners.read(clientId, this);
        }
    }

    private void write(@Nullable OwnerRecord present, long epoch) {
        if (present != null && requester.isExcludedBy(present)) {
            exclude();
            return;
        }
        SessionOwners.Known known = present == null ? null : SessionOwners.of(present, epoch);
        boolean blocked = requester.blocker(known) != null;
        requester.waiting(blocked);
        if (blocked) {
            written = null;
            loop.schedule(POLL, () -> await(known));
            return;
        }
        OwnerRecord proposed = requester.proposal(present);
        if (proposed == null || tries-- == 0) {
            requester.failed("other nodes are competing for this client's session");
            return;
        }
        before = present;
        written =
                present == null
                        ? proposed
                        : proposed.after(present, epoch)
                                .withClaimed(
                                        owners.claim(
                                                present.claimed()
                                                        .and(requester.takesWill(present))));
        owners.change(clientId, written, epoch, this);
    }

    /** Looks twice, since the record of a session outlives it by one write. */
    private void exclude() {
        written = null;
        if (wasExcluded) {
            requester.excluded();
        } else {
            wasExcluded = true;
            requester.waiting(true);
            loop.schedule(RETRY_MILLIS, () -> owners.read(clientId, this));
        }
    }

    @Override
    public void found(@Nullable OwnerRecord present, long epoch) {
        loop.execute(() -> write(present, epoch));
    }

    @Override
    public void changed(long epoch) {
        loop.execute(() -> owned(epoch, false));
    }

    @Override
    public void conflicted(@Nullable OwnerRecord present, long epoch) {
        loop.execute(() -> evaluate(present, epoch));
    }

    @Override
    public void failed(String reason) {
        loop.execute(() -> unanswered(reason));
    }

    /** Polls the local view, so that waiting clients do not load the registry. */
    private void await(SessionOwners.@Nullable Known read) {
        SessionOwners.Known watched = owners.owner(clientId);
        boolean outdated =
                watched == null
                        ? read != null
                        : watched.epoch() > (read == null ? 0 : read.epoch());
        String blocker = requester.blocker(read);
        if (blocker != null && loop.now() >= deadline) {
            requester.failed(blocker);
        } else if (blocker == null || outdated) {
            owners.read(clientId, this);
        } else {
            loop.schedule(POLL, () -> await(read));
        }
    }

    /** With {@code overwritten}, another node has claimed the wills of this write in turn. */
    private void owned(long epoch, boolean overwritten) {
        Ownership ownership =
                new Ownership(
                        clientId, Objects.requireNonNull(written), epoch, owners, peers, loop);
        ownership.wills().begin(before == null ? ClaimedWills.NONE : before.claimed(), overwritten);
        requester.owned(ownership, before);
    }

    private void evaluate(@Nullable OwnerRecord present, long epoch) {
        long serial = Objects.requireNonNull(written).serial();
        long own = present == null ? 0 : present.lastWriteOf(serial, epoch);
        if (own != 0) {
            owned(own, own != epoch);
        } else if (doubt != null) {
            // After several changes, the record no longer shows who removed the will.
            if (before != null
                    && before.will() != null
                    && (present == null || present.lastWriteOf(before.serial(), epoch) == 0)) {
                loop.countUncertainWill();
            }
            requester.failed(doubt);
        } else {
            write(present, epoch);
        }
    }

    private void unanswered(String reason) {
        if (written == null) {
            requester.failed(reason);
            return;
        }
        Runnable probe = () -> owners.change(clientId, null, SessionOwners.NO_EPOCH, this);
        if (doubt == null) {
            probe.run();
        } else {
            loop.schedule(RETRY_MILLIS, probe);
        }
        doubt = reason;
        requester.delayed(reason);
    }
}
