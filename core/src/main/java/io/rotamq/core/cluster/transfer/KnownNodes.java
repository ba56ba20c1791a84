package io.rotamq.core.cluster.transfer;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.store.Journal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The other nodes with stores, as a node with one replica records them in its own. A registry that
 * has lost its data says nothing of their sessions until they are back, and no Raft group names
 * them. Any thread.
 */
public final class KnownNodes {
    private static final String PREFIX = "core/known-node/";
    private static final int VERSION = 1;

    // Guarded by the monitor.
    private final Set<String> names = new TreeSet<>();
    private boolean obsolete;

    /** Reads the key of an entry of the kind META, before the shards run. */
    public synchronized void restore(byte[] key) {
        String text = new String(key, StandardCharsets.UTF_8);
        if (text.startsWith(PREFIX)) {
            names.add(text.substring(PREFIX.length()));
        }
    }

    /** Deletes the names from a store that begins another cluster, whose nodes may have others. */
    public static Batch deletion() {
        // The character after the prefix's last.
        String end = PREFIX.substring(0, PREFIX.length() - 1) + '0';
        return new Batch()
                .deleteRange(
                        Kind.META,
                        PREFIX.getBytes(StandardCharsets.UTF_8),
                        end.getBytes(StandardCharsets.UTF_8))
                .essential();
    }

    public synchronized Set<String> names() {
        return obsolete ? Set.of() : new TreeSet<>(names);
    }

    /** The node has replicas by now, whose Raft groups name the stores. */
    public synchronized void markObsolete() {
        obsolete = true;
    }

    /**
     * Records the nodes that have stores now, and forgets those that have given theirs up.
     *
     * @param described the nodes whose records are all in the registry. It is no callback, because
     *     the source of that answer asks for the {@link #names} under its own lock.
     */
    public synchronized void update(List<String> stores, Set<String> described, Journal journal) {
        for (String name : stores) {
            if (!obsolete && names.add(name)) {
                journal.record().put(Kind.META).utf8(PREFIX + name).value().u8(VERSION).end();
            }
        }
        for (String name : List.copyOf(names)) {
            if (obsolete || (!stores.contains(name) && described.contains(name))) {
                names.remove(name);
                journal.record().delete(Kind.META).utf8(PREFIX + name).end();
            }
        }
    }
}
