package io.rotamq.core.store.recovery;

import io.rotamq.core.cluster.transfer.TransferRecords;
import io.rotamq.core.memory.paging.Pager;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.SessionRestorer;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.store.BacklogRecord;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.InboundRecord;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.core.store.TransferRecord;
import io.rotamq.core.store.WaitRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Restores sessions with their subscriptions, deliveries and wills. */
final class SessionRecovery {
    private final List<Recovery.Target> shards;
    private final RecoveredMessages messages;
    private final BacklogRecovery backlogs;
    private final Batch repairs;
    private final Map<Long, SessionEntry> entries = new HashMap<>();
    private final Set<String> clientIds = new HashSet<>();
    private final List<SubscriptionRecord> subscriptions = new ArrayList<>();

    /** Wills that the previous process was publishing. */
    private final List<SessionRecord> wills = new ArrayList<>();

    /** On a node that has left its cluster, the sessions that it had sent to a new owner. */
    private final Set<Long> transferred = new HashSet<>();

    /** Messages that deliveries refer to, but whose publish was not committed. */
    final Set<Long> uncommitted = new HashSet<>();

    private @Nullable Session restoring;
    private @Nullable SessionRestorer restorer;

    SessionRecovery(
            List<Recovery.Target> shards,
            RecoveredMessages messages,
            BacklogRecovery backlogs,
            Batch repairs) {
        this.shards = shards;
        this.messages = messages;
        this.backlogs = backlogs;
        this.repairs = repairs;
    }

    @Nullable Session find(long id) {
        SessionEntry entry = entries.get(id);
        return entry == null ? null : entry.session();
    }

    void session(byte[] key, byte[] value) {
        SessionRecord record = SessionRecord.read(key, value);
        if (record.isWill()) {
            wills.add(record);
        } else if (record.migrationState() == MigrationState.TRANSFERRED
                && backlogs.cluster() != null) {
            entries.put(record.id(), shardOf(record.clientId()).sessions().restoreMoved(record));
        } else if (record.migrationState() == MigrationState.TRANSFERRED) {
            transferred.add(record.id());
            SessionRecord.delete(repairs, record.id(), true);
        } else if (clientIds.add(record.clientId())) {
            entries.put(record.id(), shardOf(record.clientId()).sessions().restore(record));
        } else {
            // Not expected: a session is deleted no later than its successor is written.
            SessionRecord.delete(repairs, record.id(), true);
            SessionRecord.deleteDeliveries(repairs, record.id());
        }
    }

    private Recovery.Target shardOf(String clientId) {
        return shards.get(Math.floorMod(clientId.hashCode(), shards.size()));
    }

    Pager pagerOf(String clientId) {
        return Objects.requireNonNull(shardOf(clientId).loop().storage().messageStore()).pager();
    }

    /** Keeps the records of release 1.2 that are needed to complete a transfer. */
    void transfer(byte[] key, byte[] value, TransferRecords transfers) {
        TransferRecord record = TransferRecord.read(key, value);
        if (record == null) {
            return;
        }
        SessionEntry entry = entries.get(record.session());
        if (entry != null && entry.migrationState() != MigrationState.LOCAL) {
            // The snapshot may have had deliveries that are gone from the store.
            entry.session().transfer().skipSequences(record.lastSequence());
            transfers.restore(record);
        } else if (record.isReceipt()) {
            transfers.restore(record);
        } else {
            record.delete(repairs);
        }
    }

    /** Whether the session was deleted because another node may have it. */
    boolean wasTransferred(long id) {
        return transferred.contains(id);
    }

    void subscription(byte[] key, byte[] value) {
        subscriptions.add(SubscriptionRecord.read(key, value));
    }

    /** In order of creation, which is the order of a group's workers. */
    void restoreSubscriptions() {
        subscriptions.sort(
                Comparator.comparingLong(record ->
                        record.filter().isShared() ? record.since() : record.generation()));
        for (SubscriptionRecord record : subscriptions) {
            Session session = find(record.session());
            if (session == null) {
                SubscriptionRecord.delete(repairs, record.session(), record.filter());
            } else {
                session.restorer().restore(record);
            }
        }
        subscriptions.clear();
    }

    void inbound(byte[] key, byte[] value) {
        InboundRecord record = InboundRecord.read(key, value);
        Session session = find(record.session());
        if (session == null) {
            record.delete(repairs);
        } else {
            session.state().restoreInbound(record);
        }
    }

    void delivery(byte[] key, byte[] value) {
        DeliveryRecord record = DeliveryRecord.read(key, value);
        Session session = find(record.session());
        Message message = messages.get(record.message());
        if (session != null && message != null) {
            restorer(session).restore(record, message);
            return;
        }
        DeliveryRecord.delete(repairs, record.session(), record.sequence());
        if (message != null) {
            redispatch(record, message);
        } else {
            uncommitted.add(record.message());
        }
    }

    /** Reads an entry of the kind META, after the deliveries. */
    void waiting(byte[] key, byte[] value) {
        WaitRecord record = WaitRecord.read(key, value);
        Session session = record == null ? null : find(record.session());
        if (record != null && session != null) {
            session.restorer().restore(record);
        } else if (record != null) {
            WaitRecord.delete(repairs, record.session());
        }
    }

    /** Returns an ended session's delivery to its group, unless that could duplicate QoS 2. */
    private void redispatch(DeliveryRecord record, Message message) {
        boolean shared = !record.group().isEmpty();
        boolean qos1 = Math.min(record.options().qos(), message.qos()) == 1;
        if (transferred.contains(record.session())) {
            Meter meter = shards.getFirst().loop().meter();
            if (!shared || !qos1) {
                meter.drop(
                        DropReason.UNCERTAIN,
                        1,
                        LogSubject.NODE,
                        "its session was migrating when the node stopped");
                return;
            }
            meter.count(Counter.CLUSTER_UNCERTAIN);
        }
        if (shared && (qos1 || record.stage() == DeliveryRecord.Stage.QUEUED)) {
            BacklogRecord returned = new BacklogRecord(record.group(), record.message(), false);
            returned.put(repairs);
            backlogs.restore(returned, messages, repairs);
        }
    }

    /** A session's deliveries are adjacent in the store. */
    private SessionRestorer restorer(Session session) {
        if (restorer == null || !session.equals(restoring)) {
            restorer = session.restorer();
            restoring = session;
        }
        return restorer;
    }

    /** Queues the wills first, so that they precede those of the same clients' later sessions. */
    void resume() {
        for (SessionRecord will : wills) {
            Recovery.Target shard = shardOf(will.clientId());
            shard.loop().execute(() -> shard.sessions().wills().publishDetached(will));
        }
        for (SessionEntry entry : entries.values()) {
            if (entry.migrationState() != MigrationState.LOCAL) {
                resumeMigration(entry);
            } else {
                Recovery.Target shard = shardOf(entry.clientId());
                Runnable redispatch = entry.session().disconnectRestored();
                shard.loop().execute(() -> shard.sessions().resumeOffline(entry, redispatch));
            }
        }
    }

    private void resumeMigration(SessionEntry entry) {
        entry.session().transfer().markSnapshotSent();
        entry.session().transfer().freeze();
        entry.snapshots(SessionEntry.Snapshots.UNKNOWN);
        Recovery.Target shard = shardOf(entry.clientId());
        shard.loop()
                .execute(() ->
                        Objects.requireNonNull(shard.sessions().cluster()).resumeTransfer(entry));
    }
}
