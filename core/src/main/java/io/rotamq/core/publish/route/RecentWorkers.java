package io.rotamq.core.publish.route;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/** The clients that last joined or left a group, on any node. Thread-safe. */
final class RecentWorkers {

    private static final int LIMIT = 4_096;

    /** Hashes, because an identifier may be long, and a confusion only lets a client go first. */
    private final SequencedSet<Integer> hashes = new LinkedHashSet<>();

    synchronized void add(String clientId) {
        if (!clientId.isEmpty()) {
            hashes.addLast(clientId.hashCode());
        }
        if (hashes.size() > LIMIT) {
            hashes.removeFirst();
        }
    }

    synchronized boolean contains(String clientId) {
        return hashes.contains(clientId.hashCode());
    }
}
