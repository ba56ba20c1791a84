package io.rotamq.server.doctor;

import io.rotamq.config.settings.Configuration;
import io.rotamq.formats.text.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;

/** Checks the disk of the data directory: its kind, its free space and its syncs. */
final class DiskChecks {
    private static final String CHECK = "disks";
    private static final String MOVE = "set node.data to a directory on a local disk or volume";
    private static final int SYNCS = 9;

    /** What etcd asks of its disk. */
    private static final Duration SLOW_SYNC = Duration.ofMillis(10);

    private DiskChecks() {}

    static void run(Configuration configuration, boolean write, Consumer<Finding> report) {
        if (!configuration.storage().enabled()) {
            report.accept(Finding.ok(CHECK, "storage.enabled is false, so nothing is stored"));
            return;
        }
        Path data = configuration.node().data().toAbsolutePath().normalize();
        Path existing = data;
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        try {
            FileStore disk = Files.getFileStore(existing);
            kind(data, disk.type(), report);
            long reserve = configuration.storage().reserve();
            report.accept(space(data, disk.getUsableSpace(), disk.getTotalSpace(), reserve));
            if (write) {
                report.accept(sync(existing));
            }
        } catch (IOException e) {
            report.accept(
                    Finding.error(
                            CHECK,
                            "cannot write to " + existing + ": " + FileErrors.cause(e),
                            "give the broker's user the directory " + data + ", or set node.data"));
        }
    }

    static void kind(Path data, String type, Consumer<Finding> report) {
        String problem =
                switch (type) {
                    case "tmpfs", "ramfs" -> "is lost at a reboot";
                    case "overlay" -> "is lost with its container";
                    case "nfs", "nfs4", "cifs", "smb3" -> "may not keep locks and syncs";
                    default -> null;
                };
        if (problem != null) {
            report.accept(
                    Finding.warning(CHECK, data + " is on " + type + ", which " + problem, MOVE));
        }
    }

    static Finding space(Path data, long free, long total, long reserve) {
        String text = "%s has %d MiB free of %d MiB".formatted(data, free >> 20, total >> 20);
        String fix = "free or add space, or shorten the retention of streams";
        if (free < reserve) {
            return Finding.error(
                    CHECK,
                    text + ", less than storage.reserve, so publishes that need it are refused",
                    fix);
        }
        return free - reserve < total / 10
                ? Finding.warning(CHECK, text + ", less than a tenth above storage.reserve", fix)
                : Finding.ok(CHECK, text);
    }

    /** As the running broker has found it. */
    static Finding slow(String problem) {
        return Finding.warning(
                CHECK,
                problem,
                "see whether the volume is throttled or failing, or another program keeps it busy");
    }

    private static Finding sync(Path directory) throws IOException {
        long[] nanos = new long[SYNCS];
        Path file = Files.createTempFile(directory, ".doctor", "");
        try (FileChannel out =
                FileChannel.open(
                        file, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            for (int i = 0; i < SYNCS; i++) {
                long start = System.nanoTime();
                out.write(ByteBuffer.allocate(4096));
                out.force(false);
                nanos[i] = System.nanoTime() - start;
            }
        }
        Arrays.sort(nanos);
        Duration median = Duration.ofNanos(nanos[SYNCS / 2]);
        String text = "a sync takes " + Math.ceilDiv(median.toNanos(), 1_000_000) + " ms";
        return median.compareTo(SLOW_SYNC) > 0
                ? Finding.warning(
                        CHECK,
                        text + ", and each durable publish waits for one",
                        "use an SSD that no other busy program writes to")
                : Finding.ok(CHECK, text);
    }
}
