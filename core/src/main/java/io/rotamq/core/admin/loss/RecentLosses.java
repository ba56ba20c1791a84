package io.rotamq.core.admin.loss;

import io.rotamq.core.port.Clock;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One shard's losses, each kept until an hour after its last message or until it is dismissed. Any
 * thread; only a loss takes the lock on the shard.
 */
public final class RecentLosses implements Meter.LossObserver {
    static final long KEPT_MILLIS = 3_600_000;

    /** For each kind, so that a fleet of clients cannot hide a group. */
    static final int MAX_NAMED = 32;

    static final int MAX_NAME_LENGTH = 256;

    private final Clock clock;
    private final Map<Key, Tally> tallies = new HashMap<>();
    private final Map<Loss.Kind, Integer> named = new HashMap<>();

    /** No tally expires before this. */
    private long nextExpiry;

    private record Key(DropReason reason, Loss.Kind kind, @Nullable String name) {}

    private static final class Tally {
        private final long first;
        private long last;
        private long messages;

        Tally(long first) {
            this.first = first;
        }
    }

    /** Reads the group, client or peer from a subject's log fields. */
    private static final class Subject implements BiConsumer<String, String> {
        private Loss.Kind kind = Loss.Kind.NODE;
        private @Nullable String name;

        @Override
        public void accept(String field, String value) {
            Loss.Kind found =
                    switch (field) {
                        case "group", "subscription" -> Loss.Kind.GROUP;
                        case "client" -> Loss.Kind.CLIENT;
                        case "peer" -> Loss.Kind.PEER;
                        default -> null;
                    };
            if (found != null) {
                kind = found;
                name = abbreviate(value);
            }
        }

        private static String abbreviate(String name) {
            if (name.length() <= MAX_NAME_LENGTH) {
                return name;
            }
            boolean splitsPair = Character.isLowSurrogate(name.charAt(MAX_NAME_LENGTH));
            return name.substring(0, MAX_NAME_LENGTH - (splitsPair ? 1 : 0)) + "...";
        }
    }

    public RecentLosses(Clock clock) {
        this.clock = clock;
    }

    @Override
    public void dropped(DropReason reason, long messages, LogSubject subject) {
        if (LossCause.of(reason) != null) {
            Subject read = new Subject();
            subject.logFields(read);
            add(new Key(reason, read.kind, read.name), messages);
        }
    }

    private synchronized void add(Key key, long messages) {
        long now = clock.millis();
        expire(now);
        Tally tally = tallies.get(key);
        if (tally == null) {
            boolean hasName = key.name != null && named.getOrDefault(key.kind, 0) < MAX_NAMED;
            if (hasName) {
                named.merge(key.kind, 1, Integer::sum);
            }
            tally =
                    tallies.computeIfAbsent(
                            hasName ? key : new Key(key.reason, key.kind, null),
                            _ -> new Tally(now));
        }
        tally.last = now;
        tally.messages += messages;
    }

    /** In no particular order. */
    public synchronized List<Loss> list() {
        long now = clock.millis();
        expire(now);
        return tallies.entrySet().stream().map(each -> loss(each, now)).toList();
    }

    /** Removes and returns the losses that have not grown for at least that many milliseconds. */
    public synchronized List<Loss> dismiss(long age) {
        long now = clock.millis();
        expire(now);
        return remove(age, now);
    }

    private void expire(long now) {
        if (now >= nextExpiry) {
            remove(KEPT_MILLIS, now);
            nextExpiry =
                    tallies.values().stream().mapToLong(tally -> tally.last).min().orElse(now)
                            + KEPT_MILLIS;
        }
    }

    private List<Loss> remove(long age, long now) {
        List<Loss> removed = new ArrayList<>();
        for (var entries = tallies.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<Key, Tally> entry = entries.next();
            if (now - entry.getValue().last >= age) {
                removed.add(loss(entry, now));
                if (entry.getKey().name != null) {
                    named.merge(entry.getKey().kind, -1, Integer::sum);
                }
                entries.remove();
            }
        }
        return removed;
    }

    private Loss loss(Map.Entry<Key, Tally> entry, long now) {
        Key key = entry.getKey();
        Tally tally = entry.getValue();
        long toWall = clock.wallMillis() - now;
        return new Loss(
                key.reason,
                key.kind,
                key.name,
                tally.messages,
                tally.first + toWall,
                tally.last + toWall);
    }
}
