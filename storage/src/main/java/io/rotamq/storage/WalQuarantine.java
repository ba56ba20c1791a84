package io.rotamq.storage;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preserves write-ahead log files that turn out to be damaged. RocksDB deletes them as soon as it
 * has replayed what it could, so they are linked aside before it opens.
 */
final class WalQuarantine {
    private static final Logger LOG = LoggerFactory.getLogger(WalQuarantine.class);
    private static final String DAMAGED = "damaged-";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);

    private final Path store;
    private final Path pending;

    WalQuarantine(Path store) {
        this.store = store;
        this.pending = store.resolve("recovering");
    }

    /** Links the log files aside; those of an interrupted recovery stay. */
    void prepare() {
        try {
            for (Path log : list(StoreDirectory.database(store), "*.log")) {
                Path link = pending.resolve(log.getFileName());
                if (Files.size(log) > 0 && !Files.exists(link)) {
                    Files.createDirectories(pending);
                    linkOrCopy(log, link);
                }
            }
        } catch (IOException e) {
            LOG.warn("recovering without a copy of the write-ahead log: {}", e.toString());
        }
    }

    private static void linkOrCopy(Path file, Path target) throws IOException {
        try {
            Files.createLink(target, file);
        } catch (IOException | UnsupportedOperationException noHardLinks) {
            Files.copy(file, target);
        }
    }

    void discard() throws IOException {
        for (Path file : list(pending, "*")) {
            Files.delete(file);
        }
        Files.deleteIfExists(pending);
    }

    /** Keeps the files, with a report, until an operator removes them. */
    void keep(long lostWrites) throws IOException {
        String report =
                "the write-ahead log was damaged or missing: %d committed writes are lost"
                        .formatted(lostWrites);
        Path target = store.resolve(DAMAGED + TIME.format(Instant.now()));
        LOG.error("{}; what remains of the log is kept in {}", report, target);
        Files.writeString(Files.createDirectories(pending).resolve("report.txt"), report + "\n");
        Files.move(pending, target);
        StoreDirectory.sync(store);
    }

    /** The directories kept by this and earlier recoveries. */
    List<Path> kept() throws IOException {
        return list(store, DAMAGED + "*");
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
                files.forEach(found::add);
            }
        }
        return found.stream().sorted().toList();
    }
}
