package io.rotamq.core.publish.retained;

import io.rotamq.core.cluster.link.Frame.RetainedDigest.Known;
import io.rotamq.core.cluster.link.Frame.Version;
import io.rotamq.core.port.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The latest known version of each retained topic. Tombstones keep a returning node from restoring
 * removed messages. Written under the monitor of {@link RetainedStore}; read by any thread.
 */
public final class RetainedVersions {
    /** The maximum number of tombstones. */
    static final int MAXIMUM_TOMBSTONES = 100_000;

    /** The lifetime of a tombstone, in milliseconds. */
    static final long TOMBSTONE_LIFETIME = 24 * 3_600_000L;

    private final String self;
    private final Clock clock;
    private final NavigableMap<String, Stamp> stamps = new ConcurrentSkipListMap<>();
    private final NavigableSet<Stamp> tombstones =
            new TreeSet<>(Comparator.comparingLong(Stamp::since).thenComparing(Stamp::topic));

    /** The highest timestamp of any version created or seen here. */
    private final AtomicLong latest = new AtomicLong();

    public RetainedVersions(String self, Clock clock) {
        this.self = self;
        this.clock = clock;
    }

    /** Whether a topic has a message. */
    enum State {
        PRESENT,
        /** The message was removed, or has expired. */
        REMOVED,
        /** It has a message that this node had no room for. */
        MISSING
    }

    /**
     * A topic's latest version.
     *
     * @param since when its message was removed, in milliseconds of the wall clock; 0 if it has one
     */
    record Stamp(String topic, Version version, State state, long since) {}

    Clock clock() {
        return clock;
    }

    /** A version for a local change, newer than any seen so far. */
    Version next() {
        long wall = clock.wallMillis();
        return new Version(latest.updateAndGet(last -> Math.max(last + 1, wall)), self);
    }

    /** The version of a message that was stored while the node was standalone. */
    Version ofStandalone(long arrived) {
        return new Version(Math.max(0, arrived), self);
    }

    @Nullable Stamp get(String topic) {
        return stamps.get(topic);
    }

    /**
     * Whether a change is newer than the known version.
     *
     * @param hasMessage whether it carries a message; then an equal version replaces a missing one
     */
    boolean isNewer(String topic, Version version, boolean hasMessage) {
        Stamp known = stamps.get(topic);
        if (known == null) {
            return true;
        }
        int order = version.compareTo(known.version());
        return order > 0 || (order == 0 && hasMessage && known.state() == State.MISSING);
    }

    /** Creates the entry for a topic's new state. */
    Stamp stamp(String topic, Version version, State state) {
        return new Stamp(topic, version, state, state == State.PRESENT ? 0 : clock.wallMillis());
    }

    /** Sets a topic's entry; null removes it. */
    void set(String topic, @Nullable Stamp stamp) {
        if (stamp != null) {
            latest.accumulateAndGet(stamp.version().time(), Math::max);
        }
        Stamp before = stamp == null ? stamps.remove(topic) : stamps.put(topic, stamp);
        if (before != null) {
            tombstones.remove(before);
        }
        if (stamp != null && stamp.state() != State.PRESENT) {
            tombstones.add(stamp);
        }
    }

    /** The expired tombstones, and the oldest beyond the limit. */
    List<Stamp> evictable(int limit) {
        List<Stamp> evictable = new ArrayList<>();
        for (Stamp oldest : tombstones) {
            if (tombstones.size() - evictable.size() <= limit && isEarly(oldest)) {
                break;
            }
            evictable.add(oldest);
        }
        return evictable;
    }

    /** Whether the tombstone's lifetime has not yet passed. */
    boolean isEarly(Stamp tombstone) {
        return tombstone.since() >= clock.wallMillisAgo(TOMBSTONE_LIFETIME);
    }

    /** The number of tombstones. */
    int tombstones() {
        return tombstones.size();
    }

    List<Known> known(String after, int bytes) {
        List<Known> known = new ArrayList<>();
        int size = 0;
        for (Stamp stamp : stamps.tailMap(after, false).values()) {
            if (stamp.state() != State.MISSING) {
                known.add(new Known(stamp.topic(), stamp.version()));
                size += 32 + stamp.topic().length();
                if (size >= bytes) {
                    break;
                }
            }
        }
        return known;
    }
}
