package io.rotamq.storage;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * The busy share of the machine's processors, or of a container's quota. The JDK measures it from
 * one call to the next, so all stores of a process share this one reading. Thread-safe.
 */
public final class CpuLoad {
    private static final long PERIOD = Duration.ofMillis(250).toNanos();

    private static long readAt = System.nanoTime() - PERIOD;
    private static double load = 1;

    private CpuLoad() {}

    /** Smoothed over about a second, from 0 to 1; 1 where it cannot be measured. */
    public static synchronized double at(long now) {
        if (now - readAt >= PERIOD) {
            double weight = Math.min(1, (now - readAt) / (4.0 * PERIOD));
            readAt = now;
            load += weight * (read() - load);
        }
        return load;
    }

    private static double read() {
        double busy =
                ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                        ? system.getCpuLoad()
                        : -1;
        return busy >= 0 ? busy : 1;
    }
}
