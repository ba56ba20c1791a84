package io.rotamq.cluster.supervisor;

import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs etcd on an empty directory, with the member's flags and certificates but alone and on other
 * ports. That tells a fault of the data from one of the program or the machine, which etcd's exit
 * status does not.
 */
final class TrialRun {
    private static final Logger LOG = LoggerFactory.getLogger(TrialRun.class);
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String HOST = "127.0.0.1";

    private TrialRun() {}

    /** Blocks until that etcd answers or ends. */
    static boolean succeeds(EtcdProgram program, SupervisorSettings settings, MemberFiles files)
            throws IOException, InterruptedException {
        InetAddress loopback = InetAddress.ofLiteral(HOST);
        Peer alone = new Peer("trial", HOST, freePorts(loopback));
        EtcdMembership membership =
                EtcdMembership.founding(
                        new EtcdMembership.Founding(1, UUID.randomUUID().toString(), Map.of()),
                        alone,
                        List.of(alone));
        PeerPort port =
                new PeerPort(
                        settings.tls(),
                        new InetSocketAddress(loopback, alone.port(Peer.Port.ETCD_PEER)));
        files.clearTrial();
        EtcdChild child = new EtcdChild(program.command(settings, membership, HOST, files.trial()));
        try {
            return answers(child, port);
        } finally {
            child.stop(Duration.ZERO);
            files.clearTrial();
        }
    }

    /** Only the peer port is known to be free; a trial that fails is repeated. */
    private static int freePorts(InetAddress address) throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, address)) {
            return socket.getLocalPort() - Peer.Port.ETCD_PEER.from(0);
        }
    }

    private static boolean answers(EtcdChild child, PeerPort port) throws InterruptedException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!child.endsWithin(POLL) && System.nanoTime() - deadline < 0) {
            try {
                var _ = port.clusterMinor();
                return true;
            } catch (IOException e) {
                LOG.debug("The trial run of etcd does not answer yet: {}", e.getMessage());
            }
        }
        return false;
    }
}
