package io.rotamq.server;

import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.Store.Progress;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the progress of recovery once a second. Owned by the recovering thread. */
final class RecoveryProgress implements Progress {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryProgress.class);
    private static final long INTERVAL = 1_000_000_000;

    private final Map<Kind, Long> seen = new EnumMap<>(Kind.class);
    private final LongSupplier nanos;
    private final Consumer<String> log;
    private final long start;
    private long lastLogged;

    RecoveryProgress() {
        this(System::nanoTime, LOG::info);
    }

    RecoveryProgress(LongSupplier nanos, Consumer<String> log) {
        this.nanos = nanos;
        this.log = log;
        start = nanos.getAsLong();
        lastLogged = start;
    }

    @Override
    public void seen(Kind kind, long done, long estimate) {
        seen.put(kind, done);
        long now = nanos.getAsLong();
        if (now - lastLogged >= INTERVAL) {
            lastLogged = now;
            log.accept(
                    "Recovering: %d of about %d %s entries, %d s so far"
                            .formatted(done, estimate, kind.label(), (now - start) / INTERVAL));
        }
    }

    /** The totals, such as {@code : 3 session, 5 subscription entries}. */
    String summary() {
        String counts =
                seen.entrySet().stream()
                        .filter(each -> each.getValue() > 0)
                        .map(each -> each.getValue() + " " + each.getKey().label())
                        .collect(Collectors.joining(", "));
        return counts.isEmpty() ? "" : String.format(Locale.ROOT, ": %s entries", counts);
    }
}
