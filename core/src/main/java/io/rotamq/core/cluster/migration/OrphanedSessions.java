package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.session.Session;
import io.rotamq.mqtt.Will;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the wills of a dead process's sessions, once in the cluster, and deletes their records
 * on expiry. One survivor is responsible for each client; a second would find the record changed.
 * Owned by one shard.
 */
final class OrphanedSessions {
    private static final long RETRY = 1_000;

    /** How long a node must be gone before its orphaned sessions are cleaned up. */
    private static final long SETTLING_MILLIS = 500;

    private final MigrationLoop loop;
    private final SessionOwners owners;
    private final PeerView others;
    private final Predicate<String> isHere;

    /** The clean-ups in progress, by client. */
    private final Map<String, Orphan> orphans = new HashMap<>();

    private boolean looking;
    private int writing;

    /**
     * @param isHere whether a client has a session on this node, or is acquiring one
     */
    OrphanedSessions(
            MigrationLoop loop, SessionOwners owners, PeerView others, Predicate<String> isHere) {
        this.loop = loop;
        this.owners = owners;
        this.others = others;
        this.isHere = isHere;
    }

    /**
     * Checks all records, because a dead node may have been responsible for orphans; any thread.
     */
    void review() {
        loop.execute(() -> {
            if (!looking) {
                looking = true;
                loop.schedule(SETTLING_MILLIS, this::look);
            }
        });
    }

    /** Checks one record that may have lost its session; any thread. */
    void review(String clientId) {
        SessionOwners.Known owner = owners.owner(clientId);
        if (owner != null && isLeft(clientId, owner.node())) {
            loop.execute(() ->
                    loop.schedule(SETTLING_MILLIS, () -> look(clientId, owner, others.live())));
        }
    }

    private void look() {
        looking = false;
        List<String> live = others.live();
        owners.forEach((clientId, owner) -> look(clientId, owner, live));
    }

    private void look(String clientId, SessionOwners.Known owner, List<String> live) {
        String self = owners.self();
        Orphan known = orphans.get(clientId);
        if (isLeft(clientId, owner.node())
                && !awaitsRecovery(owner)
                && (known == null || known.epoch < owner.epoch())
                && (owner.node().equals(self)
                        || RendezvousHash.owner(clientId, live).equals(self))) {
            Orphan orphan = new Orphan(clientId, owner.epoch());
            orphans.put(clientId, orphan);
            orphan.read();
        }
    }

    /** Only the node that recovers a stored session knows when it expires. */
    private boolean awaitsRecovery(SessionOwners.Known owner) {
        return !owner.hasWill()
                && (others.isStored(owner)
                        || (owner.move() != null && owner.holder().equals(owners.self())));
    }

    /** Whether no will is being claimed. */
    boolean isIdle() {
        return writing == 0;
    }

    private boolean isLeft(String clientId, String node) {
        return node.equals(owners.self()) ? !isHere.test(clientId) : !others.isLive(node);
    }

    /** Tracks one record until it is deleted or overwritten. */
    private final class Orphan implements SessionOwners.Read {
        private final String clientId;
        private final long serial = owners.serial();
        private long epoch;

        Orphan(String clientId, long epoch) {
            this.clientId = clientId;
            this.epoch = epoch;
        }

        void read() {
            owners.read(clientId, this);
        }

        @Override
        public void found(@Nullable OwnerRecord record, long revision) {
            loop.execute(() -> await(record, revision));
        }

        @Override
        public void failed(String reason) {
            loop.execute(() -> loop.schedule(RETRY, this::read));
        }

        /** Waits for the will delay, and then for the session's expiry. */
        private void await(@Nullable OwnerRecord record, long revision) {
            epoch = revision;
            if (record == null
                    || owners.isOfThisProcess(record)
                    || !isLeft(clientId, record.node())) {
                close();
                return;
            }
            if (others.isPublishing(record.claimed(), loop.now())) {
                loop.schedule(RETRY, this::read);
            } else if (!record.claimed().isEmpty() && record.willDelay() > 0) {
                // A write would take the later will too, whose delay has not passed.
                publish(
                        record.claimed().wills(),
                        () -> awaitTime(record.withClaimed(ClaimedWills.NONE)));
            } else {
                awaitTime(record);
            }
        }

        private void awaitTime(OwnerRecord record) {
            long seconds = record.hasWills() ? record.willDelay() : record.expiry();
            if (seconds == Session.NEVER) {
                close();
            } else {
                loop.schedule(seconds * 1_000, () -> due(record));
            }
        }

        private void due(OwnerRecord record) {
            if (isLeft(clientId, record.node())
                    && !awaitsRecovery(SessionOwners.of(record, epoch))) {
                writing++;
                write(
                        record.hasWills()
                                ? record.willPublishedBy(serial, epoch)
                                        .withClaimed(
                                                owners.claim(record.claimed().and(record.will())))
                                : null);
            } else {
                close();
            }
        }

        private void write(@Nullable OwnerRecord next) {
            owners.change(
                    clientId,
                    next,
                    epoch,
                    new SessionOwners.Changed() {
                        @Override
                        public void changed(long made) {
                            loop.execute(() -> written(next, made));
                        }

                        @Override
                        public void conflicted(@Nullable OwnerRecord present, long revision) {
                            loop.execute(() -> written(present, revision));
                        }

                        @Override
                        public void failed(String reason) {
                            loop.execute(() -> loop.schedule(RETRY, () -> write(next)));
                        }
                    });
        }

        /** The record shows who wrote it, even if the answer to the write was lost. */
        private void written(@Nullable OwnerRecord present, long revision) {
            if (present == null
                    || present.willPublisher() != serial
                    || present.claimed().isEmpty()) {
                writing--;
                await(present, revision);
                return;
            }
            epoch = revision;
            OwnerRecord rest = present.withClaimed(ClaimedWills.NONE);
            boolean ends = !rest.isPersistent() && isLeft(clientId, rest.node());
            publish(present.claimed().wills(), () -> write(ends ? null : rest));
        }

        /** One after the other, and then runs the action. */
        private void publish(List<Will> wills, Runnable then) {
            if (wills.isEmpty()) {
                then.run();
            } else {
                loop.publish(
                        wills.getFirst(),
                        clientId,
                        () -> publish(wills.subList(1, wills.size()), then));
            }
        }

        private void close() {
            orphans.remove(clientId, this);
        }
    }
}
