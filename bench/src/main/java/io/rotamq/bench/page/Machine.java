package io.rotamq.bench.page;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The hardware and software that figures depend on. */
public final class Machine {
    private Machine() {}

    /** A sentence that stays the same between runs on one machine. */
    public static String describe() throws IOException {
        String kibibytes = find("/proc/meminfo", "MemTotal:\\s*(\\d+)").orElseThrow();
        return "Machine: %s, %d %s, %d GiB, %s, JDK %d."
                .formatted(
                        find("/proc/cpuinfo", "model name\\s*: (.+)")
                                .orElse(System.getProperty("os.arch")),
                        Runtime.getRuntime().availableProcessors(),
                        find("/proc/cpuinfo", "flags.* (hypervisor)").isPresent()
                                ? "virtual cores"
                                : "cores",
                        Math.round(Double.parseDouble(kibibytes) / (1 << 20)),
                        find("/etc/os-release", "PRETTY_NAME=\"(.+)\"")
                                .orElse(System.getProperty("os.name")),
                        Runtime.version().feature());
    }

    private static Optional<String> find(String file, String regex) throws IOException {
        if (!Files.exists(Path.of(file))) {
            return Optional.empty();
        }
        Matcher line = Pattern.compile("(?m)^" + regex).matcher(Files.readString(Path.of(file)));
        return line.find() ? Optional.of(line.group(1).strip()) : Optional.empty();
    }
}
