package io.rotamq.cluster.supervisor;

import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the local etcd again when it has ended or hangs, and finds out why it keeps failing.
 * Confined to the supervisor's thread, except for {@link #kill}.
 */
final class RestartingEtcd {
    private static final Logger LOG = LoggerFactory.getLogger(RestartingEtcd.class);

    // Hangs are counted in failed probes, not in time, so that a pause of this process is none.
    private static final int SILENT_PROBES = 3;
    private static final int SILENT_PROBES_AT_START = 30;
    private static final int PROBES_BEHIND_OTHERS = 120;
    private static final int FAILURES_BEFORE_TRIAL = 2;
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

    /** In the last words of an etcd that is older than its cluster. */
    private static final Pattern CLUSTER_VERSION =
            Pattern.compile("determined.cluster.version\\W+(3\\.\\d+)");

    private final SupervisorSettings settings;
    private final Connections connections;
    private final MemberFiles files;
    private EtcdProgram program;
    private volatile @Nullable EtcdChild child;
    private boolean hasAnswered;
    private int silent;
    private int behind;
    private int failures;
    private long notBefore = System.nanoTime();
    private boolean passedTrial;
    private boolean damaged;
    private String fault = "";
    private long restarts;

    RestartingEtcd(SupervisorSettings settings, Connections connections, MemberFiles files)
            throws IOException {
        this.settings = settings;
        this.connections = connections;
        this.files = files;
        program = findProgram();
    }

    /** Asked anew each time, because a package can be replaced or removed under a running node. */
    private EtcdProgram findProgram() throws IOException {
        try {
            return EtcdProgram.find(settings.program());
        } catch (IOException e) {
            String version = files.version();
            throw version.isEmpty()
                    ? e
                    : new IOException(
                            "this member's data needs etcd %s, but %s"
                                    .formatted(version, e.getMessage()),
                            e);
        }
    }

    /** Fails, with a message for the operator, if that member's cluster would refuse this etcd. */
    void requireVersionOf(Peer member) throws IOException {
        EtcdProgram installed = findProgram();
        InetSocketAddress address =
                new InetSocketAddress(member.host(), member.port(Peer.Port.ETCD_PEER));
        int needed;
        try {
            needed = new PeerPort(settings.tls(), address).clusterMinor().orElse(0);
        } catch (IOException e) {
            throw new IOException(
                    "cannot ask %s for its version of etcd: %s".formatted(member, e.getMessage()),
                    e);
        }
        if (installed.minor() < needed) {
            throw new IOException(tooOld(installed, "3." + needed));
        }
    }

    private static String tooOld(EtcdProgram program, String needed) {
        return "%s is version %s, but the cluster needs etcd %s: install that"
                .formatted(program.path(), program.version(), needed);
    }

    /** Fails with a message for the operator. */
    void requireFreePorts(Peer self, List<Peer.Port> ports) throws IOException {
        for (Peer.Port port : ports) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(connections.listening(), self.port(port)));
            } catch (IOException e) {
                throw new IOException(
                        "cannot listen on port %d of %s, which %s needs for etcd: %s"
                                .formatted(self.port(port), settings.host(), self, e.getMessage()),
                        e);
            }
        }
    }

    void keepRunning(EtcdMembership membership) throws IOException, InterruptedException {
        EtcdChild last = child;
        if (last != null && !last.isAlive()) {
            child = null;
            restarts++;
            String ending = last.ending();
            LOG.warn("etcd has ended with {}", ending);
            if (last.hasFailed()) {
                diagnose(ending, membership);
            }
            pause(Duration.ofMillis(500L * failures));
        }
        if (child == null && System.nanoTime() - notBefore >= 0) {
            try {
                start(membership);
            } catch (IOException e) {
                fault = String.valueOf(e.getMessage());
                failures = 0;
                passedTrial = false;
                damaged = false;
                pause(Duration.ofSeconds(1));
            }
        }
    }

    private void pause(Duration wanted) {
        notBefore = System.nanoTime() + Math.min(LONGEST_PAUSE.toNanos(), wanted.toNanos());
    }

    private void start(EtcdMembership membership) throws IOException {
        EtcdProgram installed = findProgram();
        passedTrial &= installed.equals(program);
        program = installed;
        requireFreePorts(membership.self(), List.of(Peer.Port.ETCD_CLIENT, Peer.Port.ETCD_PEER));
        if (Files.notExists(files.data())) {
            files.version(program.version());
        }
        InetAddress address = connections.listening();
        String host =
                address instanceof Inet6Address
                        ? "[" + address.getHostAddress() + "]"
                        : address.getHostAddress();
        child = new EtcdChild(program.command(settings, membership, host, files.data()));
        LOG.info("Started etcd {} as process {}", program.version(), child.pid());
        if (failures == 0) {
            fault = "";
        }
        hasAnswered = false;
        silent = 0;
        behind = 0;
    }

    /**
     * The data is blamed only if the same version has worked with it, runs without it, and then
     * fails on it once more.
     */
    private void diagnose(String ending, EtcdMembership membership)
            throws IOException, InterruptedException {
        failures++;
        damaged = false;
        fault = "the local member ended with " + ending;
        Matcher needed = CLUSTER_VERSION.matcher(ending);
        String worked = files.version();
        if (needed.find()) {
            fault = tooOld(program, needed.group(1));
        } else if (!worked.equals(program.version())
                && membership.role() != EtcdMembership.Role.LEARNER) {
            fault =
                    "etcd %s fails on data from %s: install that again, or delete %s to rebuild the member. It ended with %s"
                            .formatted(
                                    program.version(),
                                    worked.isEmpty() ? "an unknown version" : "etcd " + worked,
                                    files.data(),
                                    ending);
        } else if (!files.hasSpace()) {
            fault += "; its disk is nearly full";
        } else if (passedTrial) {
            damaged = true;
            return;
        } else if (failures >= FAILURES_BEFORE_TRIAL) {
            passedTrial = TrialRun.succeeds(program, settings, files);
            if (!passedTrial) {
                fault =
                        "etcd fails even without data, so its data is kept. It ended with "
                                + ending;
            }
            return;
        }
        passedTrial = false;
    }

    boolean isRunning() {
        return child != null && child.isAlive();
    }

    /** Notes that it has served a read. */
    void served() throws IOException {
        hasAnswered = true;
        silent = 0;
        behind = 0;
        forgetFailures();
        files.version(program.version());
    }

    private void forgetFailures() {
        failures = 0;
        passedTrial = false;
        damaged = false;
        fault = "";
    }

    /** Notes that it has not, and kills it if it hangs. */
    void didNotServe(Peer self, boolean othersServe) throws InterruptedException {
        if (!isRunning()) {
            return;
        }
        silent = isSilent(self) ? silent + 1 : 0;
        behind = othersServe ? behind + 1 : 0;
        if (silent >= (hasAnswered ? SILENT_PROBES : SILENT_PROBES_AT_START)
                || behind >= PROBES_BEHIND_OTHERS) {
            LOG.warn("etcd does not answer: killing it");
            stop(Duration.ZERO);
            restarts++;
        }
    }

    private boolean isSilent(Peer self) {
        InetSocketAddress address =
                new InetSocketAddress(connections.local(), self.port(Peer.Port.ETCD_PEER));
        try {
            var _ = new PeerPort(settings.tls(), address).clusterMinor();
            hasAnswered = true;
            damaged = false; // it has opened its data after all
            return false;
        } catch (IOException e) {
            return e instanceof SocketTimeoutException
                    || e.getCause() instanceof SocketTimeoutException;
        }
    }

    /** Whether its data is known to be the cause of its failures. */
    boolean isDamaged() {
        return damaged;
    }

    /** Why it failed or could not be started, unless it has served since. */
    String fault() {
        return fault;
    }

    long restarts() {
        return restarts;
    }

    /** Does not wait for its end, after which it is started again. */
    void kill() {
        EtcdChild running = child;
        if (running != null) {
            running.kill();
        }
    }

    void stop(Duration patience) throws InterruptedException {
        if (child != null) {
            child.stop(patience);
            child = null;
        }
    }

    /** Stops it, and forgets the failures of the data that is about to be replaced. */
    void reset() throws InterruptedException {
        stop(Duration.ZERO);
        forgetFailures();
    }
}
