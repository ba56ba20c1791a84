package io.rotamq.cluster.supervisor;

import io.rotamq.cluster.supervisor.SupervisorStatus.State;
import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's part in the peers' etcd. A thread asks the peers for their reports, and on a listed
 * peer drives the {@link LocalMember}. Thread-safe.
 */
public final class EtcdSupervisor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdSupervisor.class);
    private static final Duration CALM_PERIOD = Duration.ofSeconds(2);
    private static final Duration BUSY_PERIOD = Duration.ofMillis(250);
    private static final Duration WARNING_PERIOD = Duration.ofSeconds(10);

    private final SupervisorSettings settings;
    private final Connections connections;
    private final @Nullable MemberFiles files;
    private final @Nullable LocalMember local;
    private final Thread thread;
    private final DuplicateNameGuard admission = new DuplicateNameGuard();
    private final CountDownLatch served = new CountDownLatch(1);
    private final CountDownLatch closing = new CountDownLatch(1);
    private volatile SupervisorStatus status =
            new SupervisorStatus("etcd is starting", List.of(), 0, 0);
    private volatile List<MemberReport> reports = List.of();

    // Confined to the thread.
    private final Map<String, String> failures = new ConcurrentSkipListMap<>();
    private List<Peer> voters = List.of();
    private long warnAfter = System.nanoTime() + WARNING_PERIOD.toNanos() / 2;

    private EtcdSupervisor(
            SupervisorSettings settings, Connections connections, @Nullable MemberFiles files)
            throws IOException {
        this.settings = settings;
        this.connections = connections;
        this.files = files;
        EtcdMembership stored = files == null ? null : files.read();
        if (stored != null && !stored.self().name().equals(settings.node())) {
            throw new IOException(
                    "%s belongs to the node \"%s\", but cluster.node is \"%s\""
                            .formatted(
                                    settings.directory(), stored.self().name(), settings.node()));
        }
        Peer self = settings.self().orElse(null);
        if (self == null) {
            local = null;
            admission.grant();
            LOG.info(
                    "{} is not in cluster.peers: it runs no etcd, and uses the peers'",
                    settings.node());
        } else {
            local =
                    new LocalMember(
                            self,
                            settings,
                            connections,
                            Objects.requireNonNull(files),
                            () -> reports);
            connections.serve(self, local::report);
            local.start();
        }
        thread = Thread.ofPlatform().name("rotamq-supervisor").daemon().unstarted(this::run);
    }

    /**
     * Returns without waiting for etcd or the peers.
     *
     * @throws IOException if etcd is missing, or a port or the directory cannot be used
     */
    public static EtcdSupervisor start(SupervisorSettings settings) throws IOException {
        Connections connections = new Connections(settings);
        MemberFiles files = null;
        try {
            if (settings.self().isPresent() || Files.exists(settings.directory())) {
                files = new MemberFiles(settings.directory());
            }
            EtcdSupervisor supervisor = new EtcdSupervisor(settings, connections, files);
            supervisor.thread.start();
            return supervisor;
        } catch (IOException e) {
            connections.close();
            if (files != null) {
                files.close();
            }
            throw e;
        }
    }

    public SupervisorStatus status() {
        return status;
    }

    /**
     * While it is demoted, the local member hands etcd's leadership to a serving voter that is not,
     * if there is one, and clients use the other members. Does not block.
     */
    public void setDemoted(boolean demoted) {
        if (local == null) {
            return;
        }
        if (demoted) {
            local.leadership().demote(Leadership.Reason.REQUESTED);
        } else {
            local.leadership().restore(Leadership.Reason.REQUESTED);
        }
    }

    /**
     * Whether the local member leads although another could. After a demotion it is true until the
     * member has been asked. Does not block.
     */
    public boolean leads() {
        return local != null && local.leadership().canHandOver();
    }

    /** Whether clients should leave the member at that {@code host:port}. Does not block. */
    public boolean isDemoted(String address) {
        if (local != null && local.isFull()) {
            return false; // a full etcd refuses the write with which a client's session begins
        }
        return allReports()
                .anyMatch(report ->
                        report.demoted()
                                && report.self().address(Peer.Port.ETCD_CLIENT).equals(address));
    }

    /**
     * Returns once a listed peer may take its place in the cluster. One without a member waits for
     * as long as the other peers answer but do not reach it at its address.
     *
     * @throws IOException if another process runs under this node's name, or this one is stopping
     */
    public void awaitAdmission() throws IOException {
        admission.await();
    }

    /** Returns when etcd has served for the first time, or after the limit. */
    public void awaitFirstQuorum(Duration limit) {
        try {
            var _ = served.await(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            for (Duration pause = Duration.ZERO;
                    !admission.isRefused()
                            && !closing.await(pause.toMillis(), TimeUnit.MILLISECONDS); ) {
                String waiting;
                try {
                    waiting = pass();
                } catch (IOException e) {
                    waiting = String.valueOf(e.getMessage());
                } catch (RuntimeException e) { // the top of the loop: nothing else restarts etcd
                    LOG.error("Supervising etcd failed", e);
                    waiting = e.toString();
                }
                publish(waiting);
                pause = waiting.isEmpty() ? CALM_PERIOD : BUSY_PERIOD;
            }
        } catch (InterruptedException e) {
            LOG.debug("The supervisor stops");
        }
    }

    private String pass() throws IOException, InterruptedException {
        if (local != null && !admission.isGranted()) {
            reports = askPeers();
            MemberReport own = local.report();
            String obstacle =
                    admission.decide(
                            NameCheck.through(connections, reports).judge(own, latestVoters()),
                            own);
            if (!obstacle.isEmpty()) {
                return obstacle;
            }
        }
        try {
            if (local != null) {
                local.observe(reports);
            }
        } finally {
            reports = askPeers();
        }
        if (local != null) {
            return local.act(reports);
        }
        leave();
        return reports.stream().anyMatch(MemberReport::isServing) ? "" : "no peer has a quorum";
    }

    /** Also the voters that are not listed, which may be part of a quorum. */
    private List<MemberReport> askPeers() {
        Set<Peer> peers = new LinkedHashSet<>(settings.peers());
        peers.addAll(latestVoters());
        peers.removeIf(peer -> peer.name().equals(settings.node()));
        Map<String, MemberReport> answers = new ConcurrentSkipListMap<>();
        failures.clear();
        try (ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor()) {
            peers.forEach(peer -> calls.execute(() -> ask(peer, answers)));
        }
        failures.keySet().removeAll(answers.keySet());
        return List.copyOf(answers.values());
    }

    private void ask(Peer peer, Map<String, MemberReport> answers) {
        try {
            MemberReport report = connections.reportAt(peer);
            if (report.self().name().equals(peer.name())) {
                answers.put(peer.name(), report);
            } else {
                failures.put(peer.name(), "the node at its address is " + report.self().name());
            }
        } catch (IOException e) {
            failures.put(peer.name(), String.valueOf(e.getMessage()));
        }
    }

    private Stream<MemberReport> allReports() {
        return Stream.concat(reports.stream(), Stream.ofNullable(local).map(LocalMember::report));
    }

    private List<Peer> latestVoters() {
        allReports()
                .map(MemberReport::membership)
                .filter(Objects::nonNull)
                .max(
                        Comparator.<EtcdMembership>comparingLong(
                                        each -> each.founding().generation())
                                .thenComparingLong(each -> each.voters().index()))
                .ifPresent(latest -> voters = latest.voters().peers());
        return voters;
    }

    /** A node that is no longer listed gives up its member, unless another runs under its name. */
    private void leave() throws IOException {
        EtcdMembership stored = files == null ? null : files.read();
        if (files == null
                || stored == null
                || reports.stream().noneMatch(MemberReport::isServing)) {
            return;
        }
        NameCheck names = NameCheck.through(connections, reports);
        for (Peer voter : latestVoters()) {
            if (voter.name().equals(settings.node())
                    && names.reportAt(voter)
                            .filter(there -> there.self().name().equals(voter.name()))
                            .isPresent()) {
                throw new IOException("another running node is named " + voter);
            }
        }
        // A member with another id belongs to the disk that has replaced this one.
        remove(settings.node(), member -> stored.id() == 0 || member.id() == stored.id());
        files.clear();
    }

    /**
     * Takes a peer's member out of etcd for good; does nothing if it has none. Blocks.
     *
     * @throws IOException if etcd has no quorum, or would have none afterwards
     */
    public void remove(String node) throws IOException {
        remove(node, _ -> true);
    }

    private void remove(String node, Predicate<EtcdAdmin.Member> which) throws IOException {
        List<Peer> serving =
                allReports()
                        .filter(report -> report.isServing() && !report.self().name().equals(node))
                        .map(MemberReport::self)
                        .toList();
        if (serving.isEmpty()) {
            throw new IOException("no other peer's etcd has a quorum");
        }
        EtcdAdmin via = new EtcdAdmin(connections, serving.getFirst());
        List<EtcdAdmin.Member> members = via.members();
        Optional<EtcdAdmin.Member> leaving =
                members.stream()
                        .filter(member -> member.name().equals(node))
                        .filter(which)
                        .findFirst();
        if (leaving.isEmpty()) {
            return;
        }
        long staying =
                members.stream()
                        .filter(member -> !member.learner() && !member.equals(leaving.get()))
                        .count();
        if (2L * serving.size() <= staying) {
            throw new IOException(
                    "etcd would have no quorum without " + node + ": start the other peers first");
        }
        via.remove(leaving.get().id());
        LOG.info("Removed the etcd member {}", node);
    }

    private void publish(String waiting) {
        List<SupervisorStatus.Member> members = members();
        List<String> problems = new ArrayList<>();
        if (!waiting.isEmpty()) {
            problems.add("etcd: " + waiting);
        }
        List<String> failing =
                members.stream()
                        .filter(member ->
                                member.state() == State.DOWN || member.state() == State.WAITING)
                        .map(member -> member.peer().name())
                        .toList();
        if (waiting.isEmpty() && !failing.isEmpty()) {
            problems.add("etcd does not serve on " + String.join(", ", failing));
        }
        reports.stream()
                .filter(report -> !report.fault().isEmpty())
                .forEach(report ->
                        problems.add("etcd on " + report.self().name() + ": " + report.fault()));
        status =
                new SupervisorStatus(
                        String.join("; ", problems),
                        members,
                        local == null ? 0 : local.restarts(),
                        local == null ? 0 : local.databaseBytes(),
                        leader());
        long now = System.nanoTime();
        if (waiting.isEmpty()) {
            served.countDown();
            warnAfter = now + WARNING_PERIOD.toNanos() / 2;
        } else if (now - warnAfter >= 0) {
            warnAfter = now + WARNING_PERIOD.toNanos();
            LOG.warn("etcd: {}{}", waiting, failures.isEmpty() ? "" : " " + failures);
        }
    }

    private String leader() {
        Set<Long> named =
                allReports()
                        .map(MemberReport::leader)
                        .filter(id -> id != 0)
                        .collect(Collectors.toSet());
        // The reports disagree for a moment after a change.
        return allReports()
                .filter(report -> named.equals(Set.of(report.id())))
                .map(report -> report.self().name())
                .findFirst()
                .orElse("");
    }

    private List<SupervisorStatus.Member> members() {
        Map<String, MemberReport> byName =
                allReports()
                        .collect(
                                Collectors.toMap(report -> report.self().name(), report -> report));
        Map<String, SupervisorStatus.Member> members = new TreeMap<>();
        settings.peers()
                .forEach(peer ->
                        members.put(peer.name(), new SupervisorStatus.Member(peer, State.ABSENT)));
        for (Peer voter : latestVoters()) {
            MemberReport report = byName.get(voter.name());
            State state =
                    report == null
                            ? State.DOWN
                            : report.isServing() ? State.SERVING : State.WAITING;
            members.put(voter.name(), new SupervisorStatus.Member(voter, state));
        }
        return List.copyOf(members.values());
    }

    /** Stops the local member, and returns when its process has ended. */
    @Override
    public void close() {
        closing.countDown();
        admission.refuse(DuplicateNameGuard.STOPPED);
        thread.interrupt();
        try (connections;
                MemberFiles _ = files) {
            thread.join();
            if (local != null) {
                local.stop();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            LOG.warn("Cannot unlock {}: {}", settings.directory(), e.getMessage());
        }
    }
}
