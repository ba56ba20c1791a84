package io.rotamq.server.backup;

import io.rotamq.api.MetricsSink;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** When this node last gave out a whole backup. A file keeps that through restarts. Thread-safe. */
public final class LastBackup {
    private static final Logger LOG = LoggerFactory.getLogger(LastBackup.class);

    private final Path file;
    private volatile long seconds;

    public LastBackup(Path file) {
        this.file = file;
        try {
            if (Files.exists(file)) {
                seconds = Instant.parse(Files.readString(file).strip()).getEpochSecond();
            }
        } catch (IOException | DateTimeParseException e) {
            LOG.warn("The time of the last backup is unknown: {}: {}", file, e.getMessage());
        }
    }

    public synchronized void record(Instant began) {
        seconds = began.getEpochSecond();
        try {
            DurableFiles.write(file, began + "\n");
        } catch (IOException e) {
            LOG.warn("A restart will forget the time of this backup: {}: {}", file, e.getMessage());
        }
    }

    public void collect(MetricsSink sink) {
        sink.gauge(
                "last_backup_timestamp_seconds",
                "When this node began its last backup that succeeded without a warning; 0 for"
                        + " never",
                seconds);
    }
}
