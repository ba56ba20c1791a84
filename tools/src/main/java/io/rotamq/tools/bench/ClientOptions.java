package io.rotamq.tools.bench;

import com.sun.management.UnixOperatingSystemMXBean;
import io.rotamq.tools.bench.load.ClientSettings;
import io.rotamq.tools.client.Names;
import io.rotamq.tools.client.OptionValues;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Option;

/** The options that all scenarios apply to their connections; a picocli mixin. */
final class ClientOptions {
    private static final int SPARE_DESCRIPTORS = 32;

    @Option(names = "--mqtt", paramLabel = "VERSION", description = "3.1.1 or 5 (default: 5).")
    private String version = "5";

    @Option(
            names = "--client-prefix",
            paramLabel = "TEXT",
            description = "The start of every client identifier (default: bench).")
    private String clientPrefix = "bench";

    @Option(
            names = "--source-address",
            split = ",",
            paramLabel = "IP",
            description = "Local addresses to connect from, when one has too few ports.")
    private List<InetAddress> sourceAddresses = new ArrayList<>();

    @Option(names = "--threads", paramLabel = "N", description = "Event loops (default: 1).")
    private int threads = 1;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "Connections being opened at a time (default: 100).")
    private int concurrency = 100;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "Give up when the broker makes no progress for this long (default: 10s).")
    private String timeout = "10s";

    @Option(
            names = "--pid",
            split = ",",
            paramLabel = "PID",
            description = "Local broker processes, to report their CPU time and memory.")
    private List<Long> pids = new ArrayList<>();

    ClientSettings settings(long connections) {
        OptionValues.require(
                version.matches("3|311|3\\.1\\.1|5|5\\.0"),
                "--mqtt must be 3.1.1 or 5, not '" + version + "'");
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
        String run = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        return new ClientSettings(
                version.startsWith("5"),
                Names.checked("--client-prefix", clientPrefix, "") + run,
                sourceAddresses,
                OptionValues.within("--threads", threads, 1, 256),
                OptionValues.count("--concurrency", concurrency),
                OptionValues.positiveTime("--timeout", timeout));
    }

    List<Long> pids() {
        pids.forEach(
                pid ->
                        OptionValues.require(
                                pid > 0 && ProcessHandle.of(pid).isPresent(),
                                "--pid: there is no process " + pid));
        return pids.stream().distinct().toList();
    }
}
