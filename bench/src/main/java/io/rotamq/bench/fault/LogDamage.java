package io.rotamq.bench.fault;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Flips one bit in the Raft log of a stopped node. */
final class LogDamage {
    /** A segment begins with "RaftLog1". */
    private static final int HEADER_BYTES = 8;

    /** Less than any entry takes. */
    private static final int FIRST_ENTRY_BYTES = 16;

    private LogDamage() {}

    /**
     * Favours a group's oldest segment and a segment's first entry, since all that follows the
     * damage becomes unreadable. Returns where the bit is.
     */
    static String flipBit(Path data, RandomGenerator random) throws IOException {
        List<List<Path>> logs = logs(data.resolve("replication/groups"));
        if (logs.isEmpty()) {
            throw new IllegalStateException(data + " has no Raft log to damage");
        }
        List<Path> segments = logs.get(random.nextInt(logs.size()));
        Path segment = segments.get(random.nextBoolean() ? 0 : random.nextInt(segments.size()));
        byte[] bytes = Files.readAllBytes(segment);
        int offset =
                random.nextInt(3) == 0
                        ? HEADER_BYTES + random.nextInt(FIRST_ENTRY_BYTES)
                        : random.nextInt(usedLength(bytes));
        int bit = random.nextInt(Byte.SIZE);
        bytes[offset] ^= (byte) (1 << bit);
        Files.write(segment, bytes);
        return "bit " + bit + " of byte " + offset + " in " + data.relativize(segment);
    }

    /** Each group's segments that hold an entry, oldest first. */
    private static List<List<Path>> logs(Path groups) throws IOException {
        List<List<Path>> logs = new ArrayList<>();
        for (Path group : list(groups)) {
            List<Path> segments = new ArrayList<>();
            for (Path file : list(group.resolve("current"))) {
                if (file.getFileName().toString().matches("log_(\\d+-|inprogress_)\\d+")
                        && usedLength(Files.readAllBytes(file))
                                >= HEADER_BYTES + FIRST_ENTRY_BYTES) {
                    segments.add(file);
                }
            }
            segments.sort(Comparator.comparingLong(LogDamage::firstIndex));
            if (!segments.isEmpty()) {
                logs.add(segments);
            }
        }
        return logs;
    }

    private static long firstIndex(Path segment) {
        return Long.parseLong(segment.getFileName().toString().replaceAll("^\\D+|-.*", ""));
    }

    /** The open segment is preallocated with zeros. */
    private static int usedLength(byte[] segment) {
        int length = segment.length;
        while (length > 0 && segment[length - 1] == 0) {
            length--;
        }
        return length;
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
