package io.rotamq.server.node.tuning;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * Finds a heap and storage buffers that leave too little of a container or machine for the rest.
 */
public final class MemoryMargin {
    private static final long MIB = 1 << 20;

    /** Code, classes, thread stacks, network buffers and compactions, under load. */
    private static final long REST = 192 * MIB;

    private MemoryMargin() {}

    /** The warning for this process, given the bytes that storage keeps outside the heap. */
    public static Optional<String> warning(long storage) {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? warning(system.getTotalMemorySize(), Runtime.getRuntime().maxMemory(), storage)
                : Optional.empty();
    }

    static Optional<String> warning(long available, long heap, long storage) {
        long needed = heap + storage + REST;
        if (available <= 0 || needed <= available) {
            return Optional.empty();
        }
        return Optional.of(
                ("Under load the broker may need %d MiB (heap %d, storage buffers %d, other %d),"
                     + " but it has %d MiB and could be killed; give it more, or lower -Xmx in"
                     + " ROTAMQ_JAVA_OPTS, storage.write-buffers and storage.block-cache")
                        .formatted(
                                needed / MIB,
                                heap / MIB,
                                storage / MIB,
                                REST / MIB,
                                available / MIB));
    }
}
