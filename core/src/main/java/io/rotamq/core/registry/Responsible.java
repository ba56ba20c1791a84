package io.rotamq.core.registry;

import java.util.List;

/**
 * Which node sees to something when one is enough. All that know the same nodes agree; when a node
 * comes it takes over its share and nothing else moves, and when one goes only its share does.
 */
public final class Responsible {
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private Responsible() {}

    /** The node for which a name weighs most; empty if there is none. */
    public static String of(String name, List<String> nodes) {
        String heaviest = "";
        long most = Long.MIN_VALUE;
        for (String node : nodes) {
            long weight = mix(mix(name.hashCode()) ^ node.hashCode());
            if (weight > most) {
                most = weight;
                heaviest = node;
            }
        }
        return heaviest;
    }

    private static long mix(long word) {
        long mixed = (word ^ word >>> 32) * MULTIPLIER;
        mixed = (mixed ^ mixed >>> 29) * MULTIPLIER;
        return mixed ^ mixed >>> 32;
    }
}
