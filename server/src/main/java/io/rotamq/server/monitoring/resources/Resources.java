package io.rotamq.server.monitoring.resources;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What a broker process uses, and what its machine or container has. Null is unknown.
 *
 * @param cpuUsed in cores, over the last seconds
 * @param memoryUsed the resident bytes, which only Linux reports
 * @param diskUsed by all programs, on the disk of the data directory; null without storage
 */
public record Resources(
        @Nullable Double cpuUsed,
        int cpuTotal,
        @Nullable Long memoryUsed,
        @Nullable Long memoryTotal,
        @Nullable Long diskUsed,
        @Nullable Long diskTotal) {

    static Resources read(@Nullable Double cpuUsed, @Nullable Path data) {
        Long diskUsed = null;
        Long diskTotal = null;
        try {
            if (data != null) {
                FileStore disk = Files.getFileStore(data);
                diskUsed = disk.getTotalSpace() - disk.getUnallocatedSpace();
                diskTotal = diskUsed + disk.getUsableSpace(); // as df, without root's reserve
            }
        } catch (IOException e) {
            // Unknown; the node's health reports a failed disk.
        }
        return new Resources(
                cpuUsed,
                Runtime.getRuntime().availableProcessors(),
                resident(),
                ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                        ? system.getTotalMemorySize()
                        : null,
                diskUsed,
                diskTotal);
    }

    private static @Nullable Long resident() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .map(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
                    .findAny()
                    .orElse(null);
        } catch (IOException notLinux) {
            return null;
        }
    }
}
