package io.rotamq.cluster.supervisor;

import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An installed etcd of a version that RotaMQ can run.
 *
 * @param minor the 4 of 3.4.23
 */
public record EtcdProgram(Path path, String version, int minor) {
    private static final Pattern VERSION = Pattern.compile("etcd Version: (3\\.(\\d{1,3})\\S*)");
    private static final int OLDEST = 4;
    private static final int VERSION_SECONDS = 30;
    private static final String ADVICE =
            ". Each peer runs etcd 3.4 or later. On Debian or Ubuntu: apt install etcd-server, then"
                + " systemctl disable --now etcd, since the package's own service is not needed."
                + " Elsewhere, unpack a release from https://github.com/etcd-io/etcd/releases and"
                + " name its etcd in cluster.etcd.program";

    /**
     * Runs the program to learn its version.
     *
     * @param configured null for the one on the PATH
     * @throws IOException with advice on how to install it
     */
    public static EtcdProgram find(@Nullable Path configured) throws IOException {
        Path path =
                configured == null
                        ? onPath("etcd")
                                .orElseThrow(
                                        () -> new IOException("etcd is not on the PATH" + ADVICE))
                        : configured.toAbsolutePath();
        if (!isProgram(path)) {
            throw new IOException("cluster.etcd.program: " + path + " is not a program" + ADVICE);
        }
        Matcher version = VERSION.matcher(askVersion(path));
        if (!version.find()) {
            throw new IOException(path + " --version names no version 3 of etcd" + ADVICE);
        }
        int minor = Integer.parseInt(version.group(2));
        if (minor < OLDEST) {
            throw new IOException(path + " is version " + version.group(1) + ADVICE);
        }
        return new EtcdProgram(path, version.group(1), minor);
    }

    /** The etcd project has ended its support of 3.4. */
    public boolean isMaintained() {
        return minor > OLDEST;
    }

    static Optional<Path> onPath(String name) {
        return Stream.of(Objects.requireNonNullElse(System.getenv("PATH"), "").split(":", -1))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, name).toAbsolutePath())
                .filter(EtcdProgram::isProgram)
                .findFirst();
    }

    private static boolean isProgram(Path path) {
        return Files.isRegularFile(path) && Files.isExecutable(path);
    }

    private static String askVersion(Path path) throws IOException {
        Process process = builder(List.of(path.toString(), "--version")).start();
        try {
            return process.waitFor(VERSION_SECONDS, TimeUnit.SECONDS)
                    ? new String(process.getInputStream().readNBytes(4096), StandardCharsets.UTF_8)
                    : "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Without the variables that etcd would read as flags, and without the broker's secrets. */
    static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().retainAll(List.of("PATH", "LD_LIBRARY_PATH", "GOMAXPROCS"));
        // Go wakes an idle thread for each goroutine that it could run, and this etcd is quiet.
        int half = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        builder.environment().putIfAbsent("GOMAXPROCS", Integer.toString(half));
        // Its heap is small, and nearly all that a burst of writes allocates is garbage.
        builder.environment().put("GOGC", "300");
        if (System.getProperty("os.arch", "").equals("aarch64")) {
            builder.environment().put("ETCD_UNSUPPORTED_ARCH", "arm64"); // for 3.4
        }
        return builder;
    }

    /** {@code address} is the IP address to listen on, as in a URL. */
    List<String> command(
            SupervisorSettings settings, EtcdMembership membership, String address, Path data) {
        Peer self = membership.self();
        List<String> command =
                new ArrayList<>(
                        List.of(
                                path.toString(),
                                "--name=" + self.name(),
                                "--data-dir=" + data,
                                "--listen-client-urls=https://"
                                        + address
                                        + ":"
                                        + self.port(Peer.Port.ETCD_CLIENT),
                                "--listen-peer-urls=https://"
                                        + address
                                        + ":"
                                        + self.port(Peer.Port.ETCD_PEER),
                                "--advertise-client-urls=" + self.url(Peer.Port.ETCD_CLIENT),
                                "--initial-advertise-peer-urls=" + self.url(Peer.Port.ETCD_PEER),
                                "--initial-cluster=" + membership.initialCluster(),
                                "--initial-cluster-token=" + membership.founding().token(),
                                "--initial-cluster-state="
                                        + (membership.role() == EtcdMembership.Role.FOUNDING
                                                ? "new"
                                                : "existing"),
                                "--pre-vote=true",
                                // Fewer timers. Elections still begin after a second, and a write
                                // is in the synced log before the backend.
                                "--heartbeat-interval=200",
                                "--backend-batch-interval=500ms",
                                // In 3.4, every read copies the writes of the current batch.
                                "--backend-batch-limit=1000",
                                // It would refuse a learner while any member is down.
                                "--strict-reconfig-check=false",
                                // Addresses are translated and reassigned; the CA signs only nodes.
                                (minor < 6 ? "--experimental-" : "--")
                                        + "peer-skip-client-san-verification=true",
                                "--auto-compaction-mode=periodic",
                                "--auto-compaction-retention=5m",
                                "--quota-backend-bytes=" + settings.quota(),
                                "--snapshot-count=10000",
                                "--max-wals=2",
                                "--logger=zap",
                                "--log-level=warn"));
        for (String side : List.of("--", "--peer-")) {
            command.add(side + "client-cert-auth=true");
            command.add(side + "trusted-ca-file=" + settings.tls().ca().toAbsolutePath());
            command.add(side + "cert-file=" + settings.tls().certificate().toAbsolutePath());
            command.add(side + "key-file=" + settings.tls().key().toAbsolutePath());
        }
        return command;
    }
}
