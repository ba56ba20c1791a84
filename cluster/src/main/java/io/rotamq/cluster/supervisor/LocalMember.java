package io.rotamq.cluster.supervisor;

import io.etcd.jetcd.api.StatusResponse;
import io.rotamq.cluster.supervisor.EtcdAdmin.Member;
import io.rotamq.cluster.supervisor.EtcdMembership.Role;
import io.rotamq.cluster.supervisor.NameCheck.Verdict;
import io.rotamq.cluster.supervisor.Plan.Step;
import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listed peer's own etcd member: carries out the {@link Plan}. Confined to the supervisor's
 * thread, except for {@link #report} and {@link #leadership}.
 */
final class LocalMember {
    private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);
    private static final Duration CLEAN_EXIT = Duration.ofSeconds(2);
    private static final long TURN_MILLIS = 60_000;
    private static final String CATCHING_UP = "the local member is catching up";

    private final Peer self;
    private final Connections connections;
    private final MemberFiles files;
    private final RestartingEtcd etcd;
    private final EtcdAdmin own;
    private final Leadership leadership;
    private final DeposedLeaderGuard guard;
    private final EtcdMaintenance maintenance;
    private volatile MemberReport report;
    private volatile boolean full;
    private long databaseBytes;

    /** {@code others} are the latest reports of the peers that answer. */
    LocalMember(
            Peer self,
            SupervisorSettings settings,
            Connections connections,
            MemberFiles files,
            Supplier<List<MemberReport>> others)
            throws IOException {
        this.self = self;
        this.connections = connections;
        this.files = files;
        etcd = new RestartingEtcd(settings, connections, files);
        etcd.requireFreePorts(
                self, List.of(Peer.Port.ETCD_CLIENT, Peer.Port.ETCD_PEER, Peer.Port.SUPERVISOR));
        own = new EtcdAdmin(connections, self);
        leadership = new Leadership(own, this::report, others);
        guard = new DeposedLeaderGuard(own, this::report, others, etcd::kill);
        maintenance = new EtcdMaintenance(own, leadership, settings.quota());
        report =
                new MemberReport(
                        self,
                        settings.peers(),
                        newTicket(),
                        files.read(),
                        MemberReport.Health.WAITING);
    }

    /** Starts the threads that watch its leadership. */
    void start() {
        leadership.start();
        guard.start();
    }

    MemberReport report() {
        return report.withDemoted(leadership.isDemoted());
    }

    Leadership leadership() {
        return leadership;
    }

    /** Whether etcd's quota is used up. Any thread. */
    boolean isFull() {
        return full;
    }

    long restarts() {
        return etcd.restarts();
    }

    long databaseBytes() {
        return databaseBytes;
    }

    /** Runs and probes etcd. {@code others} are the latest reports. */
    void observe(Collection<MemberReport> others) throws IOException, InterruptedException {
        EtcdMembership stored = report.membership();
        if (stored == null || stored.role() == Role.RETIRED || !stored.self().equals(self)) {
            return;
        }
        if (!etcd.isRunning()) {
            setNotServing();
            if (files.read() == null) { // deleted while the node ran
                discard();
                return;
            }
        }
        etcd.keepRunning(stored);
        List<Member> members;
        StatusResponse status;
        try {
            members = own.members();
            status = own.status();
        } catch (IOException e) {
            LOG.debug("The local etcd does not serve: {}", e.getMessage());
            setNotServing();
            etcd.didNotServe(self, others.stream().anyMatch(MemberReport::isServing));
            return;
        }
        etcd.served();
        report = report.withHealth(MemberReport.Health.SERVING, "", status.getLeader());
        databaseBytes = status.getDbSize();
        full = EtcdMaintenance.isFull(status);
        List<Peer> voters = voters(members, stored);
        if (stored.role() != Role.VOTER || !voters.equals(stored.voters().peers())) {
            store(
                    stored.voting(
                            status.getHeader().getMemberId(),
                            new EtcdMembership.Voters(voters, status.getRaftIndex())));
        }
        long serving = others.stream().filter(MemberReport::isServing).count();
        maintenance.run(
                status,
                serving > 0,
                serving + 1 >= voters.size()
                        && System.currentTimeMillis() / TURN_MILLIS % voters.size()
                                == voters.indexOf(self));
    }

    private static List<Peer> voters(List<Member> members, EtcdMembership stored) {
        return members.stream()
                .filter(member -> !member.learner())
                .map(member -> member.name().isEmpty() ? known(member, stored) : member.peer())
                .sorted(Comparator.comparing(Peer::name))
                .toList();
    }

    private static Peer known(Member member, EtcdMembership stored) {
        return stored.voters().peers().stream()
                .filter(member::isAt)
                .findFirst()
                .orElse(member.peer());
    }

    private void setNotServing() {
        full = false;
        MemberReport.Health health =
                etcd.isDamaged() ? MemberReport.Health.DAMAGED : MemberReport.Health.WAITING;
        report = report.withHealth(health, etcd.fault(), 0);
    }

    /** Takes the next step; returns why the member does not serve, or nothing. */
    String act(Collection<MemberReport> others) throws IOException, InterruptedException {
        NameCheck names = NameCheck.through(connections, others);
        String waiting =
                switch (Plan.next(report, others)) {
                    case Step.Stay(String reason) -> reason;
                    case Step.Found(EtcdMembership founding) -> found(founding);
                    case Step.Check(Peer via) -> check(new EtcdAdmin(connections, via), names);
                    case Step.Join(Peer via, EtcdMembership.Founding founding) ->
                            join(new EtcdAdmin(connections, via), founding, names);
                };
        if (waiting.isEmpty() || etcd.fault().isEmpty()) {
            return waiting;
        }
        return waiting.equals(CATCHING_UP) ? etcd.fault() : waiting + "; " + etcd.fault();
    }

    private String found(EtcdMembership founding) throws IOException, InterruptedException {
        if (founding.founding().generation() > 1) {
            LOG.warn(
                    "The peers' etcd data cannot form a quorum: starting an empty etcd, which the"
                            + " nodes refill from their disks");
        }
        discard();
        begin(founding);
        return "starting";
    }

    private String check(EtcdAdmin via, NameCheck names) throws IOException, InterruptedException {
        EtcdMembership stored = Objects.requireNonNull(report.membership());
        List<Member> members = via.members();
        Optional<Member> listed =
                members.stream()
                        .filter(member ->
                                stored.id() == 0 ? member.isAt(self) : member.id() == stored.id())
                        .findFirst();
        if (listed.isPresent()) {
            if (listed.get().learner()) {
                promote(via, listed.get());
            }
            return CATCHING_UP;
        }
        if (stored.role() == Role.LEARNER || members.stream().anyMatch(this::isFormerSelf)) {
            return join(via, stored.founding(), names);
        }
        LOG.warn("This node was removed from the cluster, and runs no etcd member any more");
        etcd.reset();
        store(stored.retired());
        return "";
    }

    private static void promote(EtcdAdmin via, Member learner) {
        try {
            via.promote(learner.id());
            LOG.info("The local etcd member has caught up and votes");
        } catch (IOException e) {
            LOG.debug("The local etcd member cannot vote yet: {}", e.getMessage());
        }
    }

    private String join(EtcdAdmin via, EtcdMembership.Founding founding, NameCheck names)
            throws IOException, InterruptedException {
        List<Member> members = via.members();
        String obstacle = obstacleToJoining(members, names);
        if (!obstacle.isEmpty()) {
            return obstacle;
        }
        etcd.requireVersionOf(via.member());
        if (etcd.isDamaged()) {
            LOG.warn("The local etcd member's data is damaged, and is replaced: {}", etcd.fault());
        }
        discard();
        for (Member member : members) {
            if (member.learner() || isFormerSelf(member)) {
                LOG.info("Removing the former etcd member {}", member.peer());
                via.remove(member.id());
            }
        }
        List<Member> all = via.addLearner(self);
        long id = all.stream().filter(member -> member.isAt(self)).findFirst().orElseThrow().id();
        LOG.info("Joining the peers' etcd through {}", via.member().name());
        begin(
                new EtcdMembership(
                        founding,
                        self,
                        id,
                        Role.LEARNER,
                        all.stream()
                                .map(member ->
                                        (member.id() == id ? self : member.peer()).name()
                                                + "="
                                                + member.url())
                                .collect(Collectors.joining(",")),
                        new EtcdMembership.Voters(
                                all.stream()
                                        .filter(member -> !member.learner())
                                        .map(Member::peer)
                                        .toList(),
                                0)));
        return CATCHING_UP;
    }

    private boolean isFormerSelf(Member member) {
        return member.name().equals(self.name()) || member.isAt(self);
    }

    /** Joining removes the members that are in the way, so none of those may have a node. */
    private String obstacleToJoining(List<Member> members, NameCheck names) {
        for (Member member : members) {
            if (member.learner() && !isFormerSelf(member) && isSupervised(member, names)) {
                return "waiting for %s to finish joining" // etcd takes one learner
                        .formatted(member.peer());
            }
        }
        return switch (names.judge(report, members.stream().map(Member::peer).toList())) {
            case Verdict.Taken(String reason) -> reason;
            case Verdict.Unreachable(String reason) -> reason;
            case Verdict.Unknown() ->
                    "cannot tell which node answers as %s: let this machine reach that address, or upgrade another peer"
                            .formatted(self);
            case Verdict.Own() -> "";
        };
    }

    /** Whether a node runs that member. */
    private static boolean isSupervised(Member member, NameCheck names) {
        return names.reportAt(member.peer())
                .filter(there -> there.usable() != null && member.isAt(there.self()))
                .isPresent();
    }

    private void discard() throws IOException, InterruptedException {
        etcd.reset();
        replace(null);
        files.clear();
    }

    private void begin(EtcdMembership membership) throws IOException, InterruptedException {
        files.write(membership);
        replace(membership);
        etcd.keepRunning(membership);
    }

    private void replace(@Nullable EtcdMembership membership) {
        report =
                new MemberReport(
                        self,
                        report.listed(),
                        newTicket(),
                        membership,
                        MemberReport.Health.WAITING);
    }

    private void store(EtcdMembership membership) throws IOException {
        files.write(membership);
        report =
                new MemberReport(
                        self,
                        report.listed(),
                        report.ticket(),
                        membership,
                        report.health(),
                        "",
                        report.leader(),
                        false);
    }

    private static String newTicket() {
        return UUID.randomUUID().toString();
    }

    void stop() throws InterruptedException {
        leadership.demote(Leadership.Reason.STOP);
        try {
            leadership.awaitHandOver();
        } finally {
            leadership.close();
            guard.close();
        }
        setNotServing();
        etcd.stop(CLEAN_EXIT);
    }
}
