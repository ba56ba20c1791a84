package io.rotamq.server.node.clock;

import io.rotamq.api.HealthCheck;
import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.server.node.clock.SteadyClock.Jump;
import io.rotamq.server.node.clock.SteadyClock.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares a {@link SteadyClock} with the system clock, reports a jump, and carries the time over a
 * restart in a file of the data directory. Thread-safe.
 */
public final class ClockMonitor implements MetricsSource, HealthCheck, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClockMonitor.class);
    private static final String FILE = "clock.json";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Duration SAVE_INTERVAL = Duration.ofMinutes(1);

    private final SteadyClock clock;
    private final @Nullable Path file;
    private final String boot;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("rotamq-clock").factory());
    private @Nullable Jump reported;
    private long nextSave;
    private boolean running;

    /**
     * @param boot names the run of the operating system; empty if unknown
     */
    private record Saved(@Nullable String boot, @Nullable State state) {}

    ClockMonitor(SteadyClock clock, @Nullable Path directory, String boot) {
        this.clock = clock;
        this.file = directory == null ? null : directory.resolve(FILE);
        this.boot = boot;
        if (file != null) {
            restore(file);
        }
    }

    /** Sets the process's clock by the data directory, if there is one. Writes nothing yet. */
    public static ClockMonitor open(@Nullable Path directory) {
        String boot;
        try {
            boot = Files.readString(BOOT_ID).strip();
        } catch (IOException _) {
            boot = ""; // not Linux
        }
        return new ClockMonitor(SteadyClock.SYSTEM, directory, boot);
    }

    private void restore(Path from) {
        try {
            Saved saved = JsonMapper.shared().readValue(Files.readString(from), Saved.class);
            if (saved == null || saved.state() == null || saved.state().skips() == null) {
                throw new IOException("it has no time");
            }
            clock.restore(saved.state(), !boot.isEmpty() && boot.equals(saved.boot()));
        } catch (NoSuchFileException _) {
            // The first start.
        } catch (IOException | JacksonException e) {
            LOG.warn("Cannot read {}, so the system clock is trusted: {}", from, e.getMessage());
        }
    }

    /** Call once this process holds the data directory. */
    public synchronized void start() {
        running = true;
        check();
        var _ = timer.scheduleWithFixedDelay(this::check, 1, 1, TimeUnit.SECONDS);
    }

    synchronized void check() {
        long adopted = clock.check();
        Jump jump = clock.jump();
        boolean changed = adopted != 0 || !Objects.equals(jump, reported);
        if (adopted != 0) {
            LOG.info("The broker now follows the system clock, which was {}", describe(adopted));
        } else if (changed && jump != null) {
            LOG.warn("The clock has jumped: {}", problem());
        } else if (changed) {
            LOG.info("The system clock is right again");
        }
        reported = jump;
        if (changed || clock.millis() >= nextSave) {
            nextSave = clock.millis() + SAVE_INTERVAL.toMillis();
            save();
        }
    }

    private void save() {
        if (file == null || !running) {
            return;
        }
        Path next = file.resolveSibling(FILE + ".new");
        try {
            Files.writeString(
                    next,
                    JsonMapper.shared().writeValueAsString(new Saved(boot, clock.state())),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            // The store reports a full or failed disk, and the previous file still serves.
            LOG.debug("Cannot write {}", file, e);
        }
    }

    @Override
    public String problem() {
        Jump jump = clock.jump();
        if (jump == null) {
            return "";
        }
        long adoption = jump.since() + jump.millis() + SteadyClock.PROBATION.toMillis();
        return "the system clock is %s the broker's, which will follow it unless it is set right before it shows %s"
                .formatted(
                        describe(jump.millis()) + (jump.millis() > 0 ? " of" : ""),
                        Instant.ofEpochMilli(adoption).truncatedTo(ChronoUnit.SECONDS));
    }

    private static String describe(long ahead) {
        return Math.round(Math.abs(ahead) / 1_000.0) + (ahead > 0 ? " s ahead" : " s behind");
    }

    @Override
    public void collect(MetricsSink sink) {
        Jump jump = clock.jump();
        sink.gauge(
                "rotamq_clock_jump_seconds",
                "By how much the system clock is ahead of the broker's after a jump",
                jump == null ? 0 : jump.millis() / 1_000.0);
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
        save();
        running = false;
    }
}
