package io.rotamq.server.node.clock;

import io.rotamq.core.port.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The system clock without its jumps. After a jump it goes on at the pace of the monotonic clock,
 * so a mistake that is soon corrected leaves no trace. A new time that lasts is taken for the
 * correction, and adopted. The time that this skips is {@linkplain #skippedSince not part of any
 * age}. Thread-safe.
 *
 * <p>Never adopting it would leave a node that started with a wrong time apart from its peers.
 */
public final class SteadyClock implements Clock {
    /** The process has one, as it has one system clock. */
    public static final SteadyClock SYSTEM =
            new SteadyClock(
                    () -> Math.floorDiv(System.nanoTime(), 1_000_000), System::currentTimeMillis);

    /** How long the system clock must keep a new time. */
    static final Duration PROBATION = Duration.ofMinutes(10);

    /** A smaller step is followed at once. */
    static final long TOLERANCE_MILLIS = 1_000;

    private static final int MAX_SKIPS = 32;

    private final LongSupplier monotonic;
    private final LongSupplier system;
    private final long origin;

    /** From the monotonic clock to this one. */
    private volatile long offset;

    /** The oldest first. */
    private volatile List<Skip> skips = List.of();

    private volatile @Nullable Jump jump;
    private boolean restored;

    /** An adopted jump forward, to that time. */
    record Skip(long to, long millis) {}

    /**
     * A jump that is not adopted.
     *
     * @param millis by how much the system clock is ahead
     * @param since by this clock
     */
    record Jump(long millis, long since) {}

    /** What the next process needs to go on. */
    record State(long monotonic, long wall, @Nullable Jump jump, List<Skip> skips) {}

    SteadyClock(LongSupplier monotonic, LongSupplier system) {
        this.monotonic = monotonic;
        this.system = system;
        this.origin = monotonic.getAsLong();
        this.offset = system.getAsLong() - monotonic.getAsLong();
    }

    @Override
    public long millis() {
        return monotonic.getAsLong() - origin;
    }

    @Override
    public long wallMillis() {
        long shown = system.getAsLong();
        long steady = monotonic.getAsLong() + offset;
        return Math.abs(shown - steady) <= TOLERANCE_MILLIS ? shown : steady;
    }

    /** For credentials: whichever clock is wrong, none that has expired is accepted. */
    public long latestMillis() {
        return Math.max(wallMillis(), system.getAsLong());
    }

    @Override
    public long skippedSince(long wallMillis) {
        long skipped = 0;
        for (Skip skip : skips) {
            skipped += wallMillis + skipped < skip.to() ? skip.millis() : 0;
        }
        return skipped;
    }

    /** Null while the system clock agrees. */
    @Nullable Jump jump() {
        return jump;
    }

    /** Compares with the system clock; returns the size of a jump that it adopts, or 0. */
    synchronized long check() {
        long steady = monotonic.getAsLong() + offset;
        long ahead = system.getAsLong() - steady;
        if (monotonic.getAsLong() + offset - steady > TOLERANCE_MILLIS / 10) {
            return 0; // the thread was paused between the readings
        }
        Jump known = jump;
        if (Math.abs(ahead) <= TOLERANCE_MILLIS) {
            offset += ahead;
            jump = null;
        } else if (known == null || Math.abs(ahead - known.millis()) > TOLERANCE_MILLIS) {
            jump = new Jump(ahead, steady);
        } else if (steady - known.since() >= PROBATION.toMillis()) {
            adopt(ahead, steady + ahead);
            return ahead;
        }
        return 0;
    }

    /** In this order, a concurrent reader can only underestimate an age. */
    private synchronized void adopt(long ahead, long now) {
        if (ahead > 0) {
            skips = withSkip(new Skip(now, ahead));
            offset += ahead;
        } else {
            offset += ahead;
            skips = withoutSkipsAfter(now);
        }
        jump = null;
    }

    private List<Skip> withSkip(Skip latest) {
        List<Skip> all = new ArrayList<>(skips);
        all.add(latest);
        if (all.size() > MAX_SKIPS) {
            Skip first = all.removeFirst();
            all.set(0, new Skip(all.getFirst().to(), all.getFirst().millis() + first.millis()));
        }
        return List.copyOf(all);
    }

    /** A jump back takes back what was skipped beyond that time. */
    private List<Skip> withoutSkipsAfter(long now) {
        return skips.stream()
                .map(each ->
                        new Skip(
                                Math.min(each.to(), now),
                                each.millis() - Math.max(0, each.to() - now)))
                .filter(each -> each.millis() > 0)
                .toList();
    }

    synchronized State state() {
        long now = monotonic.getAsLong();
        return new State(now, now + offset, jump, skips);
    }

    /**
     * Continues where an earlier process ended, unless this one has done that before.
     *
     * @param sameBoot whether the monotonic clock has run since. Otherwise only the system clock
     *     knows the downtime, and is believed unless it has gone back.
     */
    synchronized void restore(State saved, boolean sameBoot) {
        if (restored) {
            return;
        }
        restored = true;
        long now = monotonic.getAsLong();
        skips = List.copyOf(saved.skips());
        if (sameBoot && now >= saved.monotonic()) {
            offset = saved.wall() - saved.monotonic();
            jump = saved.jump();
        } else {
            offset = Math.max(offset, saved.wall() - now);
            Jump doubted = saved.jump();
            if (doubted != null
                    && doubted.millis() > 0
                    && now + offset - saved.wall() >= doubted.millis()) {
                // That much of the apparent downtime is the jump.
                offset -= doubted.millis();
            }
        }
        check();
    }
}
