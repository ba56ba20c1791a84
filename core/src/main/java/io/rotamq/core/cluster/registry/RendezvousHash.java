package io.rotamq.core.cluster.registry;

import java.util.List;

/**
 * Assigns a task to one node by rendezvous (highest random weight) hashing. Nodes with the same
 * list of nodes agree, and only the share of a node that joins or leaves is reassigned.
 */
public final class RendezvousHash {
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private RendezvousHash() {}

    /** The node with the highest weight for the name; empty if the list is empty. */
    public static String owner(String name, List<String> nodes) {
        String winner = "";
        long highest = Long.MIN_VALUE;
        for (String node : nodes) {
            long weight = mix(mix(name.hashCode()) ^ node.hashCode());
            if (weight > highest) {
                highest = weight;
                winner = node;
            }
        }
        return winner;
    }

    private static long mix(long word) {
        long mixed = (word ^ word >>> 32) * MULTIPLIER;
        mixed = (mixed ^ mixed >>> 29) * MULTIPLIER;
        return mixed ^ mixed >>> 32;
    }
}
