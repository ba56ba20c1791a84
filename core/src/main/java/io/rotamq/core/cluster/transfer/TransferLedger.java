package io.rotamq.core.cluster.transfer;

import io.rotamq.core.adoption.Signal;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.TransferRecord;
import io.rotamq.core.durable.TransferRecord.Stage;
import io.rotamq.core.link.Channels;
import io.rotamq.core.registry.NodeRecord;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * The stored records of the sessions that this node has sent or received without replicas. The
 * receiver commits a receipt with the session, so the sender can ask for the outcome after any
 * crash. The receipt stays until the sender has deleted its copy, and until the owners before the
 * sender have too: for so long, messages may still be forwarded. Any thread.
 *
 * <p>The owner record cannot decide this: without replicas, a client goes on with an empty session
 * and overwrites it.
 */
public final class TransferLedger {
    /** The {@linkplain NodeRecord#featureLevel feature level} of nodes that keep receipts. */
    public static final int FEATURE_LEVEL = 3;

    private static final long QUERY_MILLIS = 1_000;

    /** Spaces the rounds of queries when a lost node has left many receipts. */
    private static final int CLIENTS_PER_MILLI = 5;

    private final Membership membership;
    private final KnownNodes knownNodes;
    private final Channels channels;

    /** By client, in immutable lists. Changed under the monitor, and read without it. */
    private final Map<String, List<TransferRecord>> records = new ConcurrentHashMap<>();

    // Guarded by the monitor.
    /** Of copies that are deleted, while earlier owners may still forward. */
    private final Set<TransferRecord> finished = new LinkedHashSet<>();

    /** Receipts that are yet to be deleted from the store. */
    private final List<TransferRecord> released = new ArrayList<>();

    /** The receipts that were here at the previous round of queries, or at the start. */
    private Set<TransferRecord> earlier = new LinkedHashSet<>();

    private boolean overdue;
    private long nextQuery;

    public TransferLedger(Membership membership, KnownNodes knownNodes, Channels channels) {
        this.knownNodes = knownNodes;
        this.membership = membership;
        this.channels = channels;
    }

    /**
     * Reads an entry of the kind META, before the shards run.
     *
     * @param isStored tests whether a session's id is still in use
     */
    public synchronized void restore(byte[] key, byte[] value, LongPredicate isStored) {
        TransferRecord record = TransferRecord.read(key, value);
        if (record == null) {
            return;
        }
        add(record);
        if (record.isReceipt()) {
            earlier.add(record);
            overdue = true;
        } else if (!isStored.test(record.session())) {
            finished.add(record);
        }
    }

    /** Adds a record, or replaces the one of that number. The caller stores it. */
    public synchronized void add(TransferRecord record) {
        records.put(
                record.clientId(),
                Stream.concat(
                                of(record.clientId())
                                        .filter(each -> each.number() != record.number()),
                                Stream.of(record))
                        .toList());
    }

    private void remove(TransferRecord record) {
        List<TransferRecord> rest =
                of(record.clientId()).filter(each -> each.number() != record.number()).toList();
        records.compute(record.clientId(), (_, _) -> rest.isEmpty() ? null : rest);
    }

    private Stream<TransferRecord> of(String clientId) {
        return records.getOrDefault(clientId, List.of()).stream();
    }

    private Stream<TransferRecord> receipts(String clientId) {
        return of(clientId).filter(TransferRecord::isReceipt);
    }

    /** The transfers in which a local copy was sent. */
    public List<TransferRecord> sent(String clientId, long session) {
        return of(clientId).filter(each -> !each.isReceipt() && each.session() == session).toList();
    }

    public boolean hasReceipt(String clientId, String node, long request) {
        return of(clientId)
                .anyMatch(each -> each.stage() == Stage.RECEIVED && matches(each, node, request));
    }

    private static boolean matches(TransferRecord record, String node, long request) {
        return record.request() == request && record.node().equals(node);
    }

    /** Whether the client's session has kept receipts of its messages since it began. */
    public boolean hasAllReceipts(String clientId) {
        return of(clientId).anyMatch(each -> each.stage() == Stage.SKIPPED);
    }

    /** Whether some previous owner is slow to finish, so that its messages may come late. */
    public synchronized boolean isOverdue() {
        return overdue;
    }

    /** Call once it is committed that the copy is deleted, or that no other node has it. */
    public synchronized void finish(TransferRecord sent, Journal journal) {
        if (!release(sent, journal)) {
            finished.add(sent);
        }
    }

    private boolean release(TransferRecord sent, Journal journal) {
        if (sent.stage() == Stage.ACCEPTED
                && receipts(sent.clientId()).anyMatch(each -> each.number() < sent.number())) {
            return false;
        }
        remove(sent);
        sent.delete(journal.record());
        new Signal(Signal.RELEASE_RECEIPT, sent.request(), sent.clientId())
                .send(channels, sent.node());
        return true;
    }

    /** False if the signal is of another type, or asks about a copy that was never sent. */
    public synchronized boolean received(String from, Signal signal) {
        if (signal.type() == Signal.RELEASE_RECEIPT) {
            receipts(signal.text())
                    .filter(each -> matches(each, from, signal.number()))
                    .forEach(this::releaseReceipt);
        } else if (signal.type() != Signal.RELEASE_QUERY || signal.number() == 0) {
            return false;
        } else if (of(signal.text())
                .noneMatch(each -> !each.isReceipt() && matches(each, from, signal.number()))) {
            signal.reply(Signal.RELEASE_RECEIPT).send(channels, from);
        }
        return true;
    }

    private void releaseReceipt(TransferRecord receipt) {
        remove(receipt);
        released.add(receipt);
    }

    /**
     * Deletes what is released, and asks about receipts whose release may have been lost. One
     * shard.
     */
    public synchronized void tick(long now, Journal journal) {
        released.forEach(each -> each.delete(journal.record()));
        released.clear();
        finished.removeIf(each -> release(each, journal));
        if (now < nextQuery) {
            return;
        }
        nextQuery = now + Math.max(QUERY_MILLIS, records.size() / CLIENTS_PER_MILLI);
        Set<TransferRecord> present = new LinkedHashSet<>();
        records.keySet().forEach(clientId -> receipts(clientId).forEach(present::add));
        earlier.retainAll(present);
        earlier.forEach(this::query);
        overdue = !earlier.isEmpty();
        earlier = present;
    }

    private void query(TransferRecord receipt) {
        if (isOlderRelease(receipt.node())
                || (receipt.request() == 0 && !knownNodes.contains(receipt.node()))) {
            releaseReceipt(receipt);
        } else if (membership.isReachable(receipt.node())) {
            new Signal(Signal.RELEASE_QUERY, receipt.request(), receipt.clientId())
                    .send(channels, receipt.node());
        }
    }

    /** Whether the node is registered, and neither keeps receipts nor releases them. */
    public boolean isOlderRelease(String node) {
        NodeRecord record = membership.peer(node).record();
        return record != null && record.featureLevel() < FEATURE_LEVEL;
    }

    /** Whether the node is known to keep receipts. */
    public boolean keepsReceipts(String node) {
        return keepsReceipts(membership.peer(node));
    }

    public static boolean keepsReceipts(Peer peer) {
        NodeRecord record = peer.record();
        return record != null && record.featureLevel() >= FEATURE_LEVEL;
    }
}
