package io.rotamq.core.cluster.transfer;

import io.rotamq.core.store.Journal;
import io.rotamq.core.store.TransferRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The records of unfinished transfers in a store of release 1.2. Any thread. */
public final class TransferRecords {
    /** By the id of the copy that was sent. */
    private final Map<Long, List<TransferRecord>> sent = new HashMap<>();

    /** By the node that has sent the session. */
    private final Map<String, Set<TransferRecord>> receipts = new HashMap<>();

    /**
     * The sessions that began empty because their node was silent. It forwards the old queue once.
     */
    private final Set<String> replacing = ConcurrentHashMap.newKeySet();

    /** Before the shards run. */
    public synchronized void restore(TransferRecord record) {
        if (record.stage() == TransferRecord.Stage.SKIPPED) {
            replacing.add(record.clientId());
        }
        if (record.isReceipt()) {
            receipts.computeIfAbsent(record.node(), _ -> new LinkedHashSet<>()).add(record);
        } else {
            sent.computeIfAbsent(record.session(), _ -> new ArrayList<>()).add(record);
        }
    }

    /** The transfers in which a copy was sent. The caller deletes them from the store. */
    public synchronized List<TransferRecord> takeSent(long session) {
        return Objects.requireNonNullElse(sent.remove(session), List.of());
    }

    public synchronized boolean hasReceipt(String node, long request) {
        return receipts.getOrDefault(node, Set.of()).stream()
                .anyMatch(each ->
                        each.stage() == TransferRecord.Stage.RECEIVED && each.request() == request);
    }

    /** Whether the client's session has kept the receipts of all its QoS 2 messages for that. */
    public boolean hasAllReceipts(String clientId) {
        return replacing.contains(clientId);
    }

    /** Deletes the receipts for the nodes that have nothing left to ask. */
    public synchronized void release(Predicate<String> isDone, Journal journal) {
        for (String node : receipts.keySet().stream().filter(isDone).toList()) {
            Objects.requireNonNull(receipts.remove(node))
                    .forEach(each -> each.delete(journal.record()));
        }
    }
}
