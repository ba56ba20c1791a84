package io.rotamq.tools.bench;

import com.sun.management.UnixOperatingSystemMXBean;
import io.rotamq.tools.client.OptionValues;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options and limits of the host that generates the load; a picocli mixin. */
final class HostOptions {
    private static final int SPARE_DESCRIPTORS = 32;

    @Option(
            names = "--source-address",
            split = ",",
            paramLabel = "IP",
            description = "Local addresses to connect from, when one has too few ports.")
    private List<InetAddress> sourceAddresses = new ArrayList<>();

    @Option(
            names = "--pid",
            split = ",",
            paramLabel = "PID",
            description = "Local broker processes, to report their CPU time and memory.")
    private List<Long> pids = new ArrayList<>();

    List<InetAddress> sourceAddresses() {
        return sourceAddresses;
    }

    void requireDescriptors(long connections) {
        if (ManagementFactory.getOperatingSystemMXBean()
                instanceof UnixOperatingSystemMXBean system) {
            long free =
                    system.getMaxFileDescriptorCount()
                            - system.getOpenFileDescriptorCount()
                            - SPARE_DESCRIPTORS;
            OptionValues.require(
                    connections <= free,
                    connections
                            + " connections exceed the "
                            + free
                            + " free file descriptors; raise ulimit -n");
        }
    }

    List<Long> pids() {
        pids.forEach(pid ->
                OptionValues.require(
                        pid > 0 && ProcessHandle.of(pid).isPresent(),
                        "--pid: there is no process " + pid));
        return pids.stream().distinct().toList();
    }
}
