package io.rotamq.server.cluster.folder;

import io.rotamq.cluster.supervisor.EtcdSupervisor;
import io.rotamq.cluster.supervisor.SupervisorStatus;
import io.rotamq.cluster.supervisor.SupervisorStatus.State;
import io.rotamq.config.CurrentPeers;
import io.rotamq.config.peers.PeerSettings;
import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's {@link EtcdSupervisor} on the current {@code cluster.peers}. While etcd has a
 * quorum, its own membership counts and an outdated list does no harm. Without one, the peers can
 * found it again only if their lists agree, so the supervisor is started anew with the list of the
 * file. Thread-safe.
 */
final class PeersEtcd implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeersEtcd.class);
    private static final long PERIOD_SECONDS = 2;

    private final String node;
    private final PeerSettings settings;
    private final Starter starter;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("rotamq-peers").daemon().factory());
    private volatile EtcdSupervisor supervisor;

    /** Not empty while no supervisor runs. */
    private volatile String failure = "";

    /** Guarded by this. */
    private boolean demoted;

    // Confined to the timer.
    private List<Peer> inUse;
    private List<Peer> lastRead = List.of();

    /** Starts a supervisor with that list. */
    interface Starter {
        EtcdSupervisor start(List<Peer> peers) throws IOException;
    }

    PeersEtcd(String node, PeerSettings settings, Starter starter) throws IOException {
        this.node = node;
        this.settings = settings;
        this.starter = starter;
        inUse = settings.listed();
        supervisor = starter.start(inUse);
        var _ =
                timer.scheduleWithFixedDelay(
                        this::follow, PERIOD_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
    }

    EtcdSupervisor supervisor() {
        return supervisor;
    }

    synchronized void setDemoted(boolean demoted) {
        this.demoted = demoted;
        supervisor.setDemoted(demoted);
    }

    private synchronized void use(EtcdSupervisor next) {
        next.setDemoted(demoted);
        supervisor = next;
    }

    /** What is wrong now; empty if nothing is. */
    String problem() {
        String cause = failure;
        return cause.isEmpty() ? supervisor.status().problem() : cause;
    }

    private void follow() {
        if (!failure.isEmpty()) {
            start();
            return;
        }
        SupervisorStatus status = supervisor.status();
        List<Peer> before = lastRead;
        lastRead = status.count(State.SERVING) > 0 ? List.of() : CurrentPeers.read(settings);
        // Twice the same, so that neither an election nor a half-written file counts.
        if (lastRead.equals(before)
                && !Set.copyOf(lastRead).equals(Set.copyOf(inUse))
                && mayFollow(node, inUse, lastRead, status)) {
            LOG.warn("etcd has no quorum, and cluster.peers has changed: using {}", lastRead);
            inUse = lastRead;
            supervisor.close();
            start();
        }
    }

    /**
     * A list that leaves out a voter gives that member up, which takes the operator's restart. So
     * does a change of this node's own address.
     */
    static boolean mayFollow(
            String node, List<Peer> inUse, List<Peer> next, SupervisorStatus status) {
        List<String> voters =
                status.members().stream()
                        .map(member -> member.peer().name())
                        .filter(status::hasVoter)
                        .toList();
        return !voters.isEmpty()
                && voters.stream().allMatch(voter -> find(voter, next).isPresent())
                && find(node, next).equals(find(node, inUse));
    }

    private static Optional<Peer> find(String node, List<Peer> peers) {
        return peers.stream().filter(peer -> peer.name().equals(node)).findFirst();
    }

    private void start() {
        try {
            use(starter.start(inUse));
            failure = "";
        } catch (IOException e) {
            failure = "etcd cannot start again: " + e.getMessage();
            LOG.error("{}", failure);
        }
    }

    @Override
    public void close() {
        timer.close();
        if (failure.isEmpty()) {
            supervisor.close();
        }
    }
}
