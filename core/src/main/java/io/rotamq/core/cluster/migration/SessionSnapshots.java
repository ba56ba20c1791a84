package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.migration.snapshot.SnapshotBuilder;
import io.rotamq.core.port.Clock;
import io.rotamq.core.session.SessionTransfer;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.PageTransfer;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.SessionSnapshot;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Converts one shard's sessions to and from their transfer form. Owned by the shard. */
public final class SessionSnapshots {
    private static final long SUBSCRIBE_MILLIS = 2_000;

    private final SessionLifecycle sessions;
    private final Clock clock;
    private final LongSupplier arrivals;

    /** The latest identity of each message series that this node has seen, for deduplication. */
    private final Supplier<List<Long>> highWaterMarks;

    public SessionSnapshots(
            SessionLifecycle sessions,
            Clock clock,
            LongSupplier arrivals,
            Supplier<List<Long>> highWaterMarks) {
        this.sessions = sessions;
        this.clock = clock;
        this.arrivals = arrivals;
        this.highWaterMarks = highWaterMarks;
    }

    /** Copies an evicted session. */
    SessionSnapshot snapshot(SessionEntry entry) {
        return entry.session()
                .transfer()
                .snapshot(clock, entry.pendingWill(), highWaterMarks.get());
    }

    /** Whether a client has just got an empty session, and is about to subscribe again. */
    boolean isSubscribing(SessionEntry entry) {
        return entry.client() != null
                && !entry.session().transfer().forwardsNonShared()
                && clock.wallMillis() - entry.connectedAt() < SUBSCRIBE_MILLIS;
    }

    /** A batch without messages, which says that the forwarding goes on. */
    SessionSnapshot heartbeat(SessionEntry entry) {
        return new SnapshotBuilder(entry.clientId(), clock)
                .messagesOnly(MigrationState.TRANSFERRED, 0, entry.session().storeId());
    }

    /** False if the messages are for an earlier session of the client. */
    boolean loadQueued(SessionEntry entry, SessionSnapshot messages, String from) {
        PageTransfer page = messages.pages();
        if (page != null) {
            return entry.session().transfer().importPage(messages, page, from, clock, arrivals);
        }
        entry.session().transfer().importForwarded(messages, from, clock, arrivals);
        return true;
    }

    /** Deletes the local copy of a session that has moved. */
    void deleteMoved(SessionEntry entry) {
        entry.session().memory().replaceWill(null);
        entry.session().transfer().removeMigrated();
    }

    /** Loads a copy that stays frozen until the registry decides on it. */
    SessionEntry loadFrozen(SessionSnapshot snapshot, String from) {
        SessionEntry entry = sessions.adopt(snapshot.session());
        entry.session().transfer().importSnapshot(snapshot, from, clock, arrivals);
        entry.session().transfer().markSnapshotSent();
        entry.snapshots(SessionEntry.Snapshots.UNKNOWN);
        return entry;
    }

    SessionTransfer.QueuedMessages copyQueued(SessionEntry entry) {
        return entry.session().transfer().copyQueued(clock);
    }
}
