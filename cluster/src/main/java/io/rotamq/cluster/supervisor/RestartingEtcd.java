package io.rotamq.cluster.supervisor;

import io.rotamq.cluster.tls.ReloadingKeyMaterial;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the local etcd again when it has ended or hangs. Confined to the supervisor's thread. */
final class RestartingEtcd {
    private static final Logger LOG = LoggerFactory.getLogger(RestartingEtcd.class);

    // Hangs are counted in failed probes, not in time, so that a pause of this process is none.
    private static final int SILENT_PROBES = 3;
    private static final int SILENT_PROBES_AT_START = 30;
    private static final int PROBES_BEHIND_OTHERS = 120;
    private static final int FAILURES_AS_DAMAGE = 3;
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

    private final SupervisorSettings settings;
    private final EtcdProgram program;
    private final Connections connections;
    private final MemberFiles files;
    private @Nullable EtcdChild child;
    private boolean hasAnswered;
    private int silent;
    private int behind;
    private int failures;
    private long notBefore = System.nanoTime();
    private String failure = "";
    private long restarts;

    RestartingEtcd(
            SupervisorSettings settings,
            EtcdProgram program,
            Connections connections,
            MemberFiles files) {
        this.settings = settings;
        this.program = program;
        this.connections = connections;
        this.files = files;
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

    void keepRunning(Membership membership) throws IOException, InterruptedException {
        if (child != null && !child.isAlive()) {
            failure = child.ending();
            failures += child.hasFailed() ? 1 : 0;
            LOG.warn("etcd has ended with {}", failure);
            child = null;
            restarts++;
            notBefore =
                    System.nanoTime()
                            + Math.min(
                                    LONGEST_PAUSE.toNanos(),
                                    Duration.ofMillis(500L * failures).toNanos());
        }
        if (child == null && System.nanoTime() - notBefore >= 0) {
            requireFreePorts(
                    membership.self(), List.of(Peer.Port.ETCD_CLIENT, Peer.Port.ETCD_PEER));
            InetAddress address = connections.listening();
            String host =
                    address instanceof Inet6Address
                            ? "[" + address.getHostAddress() + "]"
                            : address.getHostAddress();
            child = new EtcdChild(program.command(settings, membership, host, files.data()));
            LOG.info("Started etcd {} as process {}", program.version(), child.pid());
            hasAnswered = false;
            silent = 0;
            behind = 0;
        }
    }

    boolean isRunning() {
        return child != null && child.isAlive();
    }

    /** Notes that it has served a read. */
    void served() {
        hasAnswered = true;
        silent = 0;
        behind = 0;
        failures = 0;
        failure = "";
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

    /** Unlike the client port, the peer port is served without a quorum too. */
    private boolean isSilent(Peer self) {
        int timeout = (int) Connections.TIMEOUT.toMillis();
        try (Socket socket = context().getSocketFactory().createSocket()) {
            socket.connect(
                    new InetSocketAddress(connections.local(), self.port(Peer.Port.ETCD_PEER)),
                    timeout);
            socket.setSoTimeout(timeout);
            socket.getOutputStream()
                    .write("GET /version HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            hasAnswered |= socket.getInputStream().read() >= 0;
            return false;
        } catch (IOException | GeneralSecurityException e) {
            return e instanceof SocketTimeoutException
                    || e.getCause() instanceof SocketTimeoutException;
        }
    }

    private SSLContext context() throws IOException, GeneralSecurityException {
        SupervisorSettings.Tls tls = settings.tls();
        ReloadingKeyMaterial material =
                new ReloadingKeyMaterial(tls.ca(), tls.certificate(), tls.key());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {material.keys()}, new TrustManager[] {material.trust()}, null);
        return context;
    }

    /** Whether it keeps failing although its ports are free and its disk has space. */
    boolean isDamaged() {
        return failures >= FAILURES_AS_DAMAGE && files.hasSpace();
    }

    /** How it ended last, unless it has served since. */
    String failure() {
        return failure;
    }

    long restarts() {
        return restarts;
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
        failures = 0;
    }
}
