package io.rotamq.server.node.tuning;

import com.sun.management.UnixOperatingSystemMXBean;
import io.rotamq.formats.limit.UnknownPeers;
import io.rotamq.storage.StorageSettings;
import java.lang.management.ManagementFactory;

/**
 * Divides the process's file descriptors, so that clients cannot take those that the store needs:
 * RocksDB fails permanently when it cannot open a file.
 *
 * @param limit of the process ({@code ulimit -n})
 * @param open when this was measured
 */
public record FileDescriptors(long limit, long open) {
    /** A limit that allows fewer deserves a warning. */
    public static final int FEW_CONNECTIONS = 10_000;

    /**
     * For listeners, connections that are closing, etcd, reloads and the files that the store is
     * writing.
     */
    private static final int SPARE = 128;

    /** Two connections for each of at most 64 peers, and those of strangers. */
    private static final int LINKS = 128 + UnknownPeers.DESCRIPTORS;

    /** Logs, locks and connections of about nine replicas; their table files equal one store's. */
    private static final int REPLICAS = 160 + UnknownPeers.DESCRIPTORS;

    private static final int MIN_ADMIN_CONNECTIONS = 16;
    private static final int MAX_ADMIN_CONNECTIONS = 4_096;

    /** RocksDB's own minimum. */
    private static final int MIN_STORE_FILES = 20;

    public static FileDescriptors ofProcess() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os
                        && os.getMaxFileDescriptorCount() > 0
                ? new FileDescriptors(
                        os.getMaxFileDescriptorCount(), os.getOpenFileDescriptorCount())
                : new FileDescriptors(Long.MAX_VALUE, 0);
    }

    /** Table files that the store may keep open. */
    public int storeFiles() {
        return Math.clamp(limit / 8, MIN_STORE_FILES, StorageSettings.OPEN_FILES);
    }

    /** Connections that the admin port may keep open. */
    public int adminConnections() {
        return Math.clamp(limit / 16, MIN_ADMIN_CONNECTIONS, MAX_ADMIN_CONNECTIONS);
    }

    /** What remains for MQTT connections; at least 1. */
    public int connections(boolean stored, boolean clustered) {
        long reserved =
                open
                        + SPARE
                        + adminConnections()
                        + (stored ? storeFiles() : 0)
                        + (clustered ? LINKS : 0);
        if (stored && clustered) {
            reserved += storeFiles() + REPLICAS;
        }
        return Math.clamp(limit - reserved, 1, Integer.MAX_VALUE);
    }
}
