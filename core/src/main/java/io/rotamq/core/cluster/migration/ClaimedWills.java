package io.rotamq.core.cluster.migration;

import io.rotamq.mqtt.Will;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The wills that a process has taken from an {@link OwnerRecord} and is publishing. They stay in
 * the record until their publish is committed. Nobody else overwrites the record meanwhile, unless
 * that process is {@linkplain PeerView#isPublishing gone}, and then claims them in turn. So a crash
 * can repeat a will, but not lose it.
 *
 * <p>A process is not gone just because it has lost its lease, or every stall would repeat wills.
 *
 * @param wills the oldest first
 */
record ClaimedWills(String node, long incarnation, List<Will> wills) {
    static final ClaimedWills NONE = new ClaimedWills("", 0, List.of());

    /** Bounds the record. The latest wills are those that say what state their client is in. */
    static final int MAXIMUM = 3;

    ClaimedWills {
        wills = List.copyOf(wills.subList(Math.max(0, wills.size() - MAXIMUM), wills.size()));
    }

    boolean isEmpty() {
        return wills.isEmpty();
    }

    /** These wills, followed by another if there is one. */
    List<Will> and(@Nullable Will will) {
        return will == null ? wills : Stream.concat(wills.stream(), Stream.of(will)).toList();
    }
}
