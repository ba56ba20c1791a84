package io.rotamq.cluster.supervisor;

import io.rotamq.cluster.supervisor.EtcdMembership.Founding;
import io.rotamq.formats.address.Peer;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides a peer's next step from its own report and the others'. It has no state.
 *
 * <p>While some member has a quorum, every change goes through etcd's own membership protocol. An
 * empty cluster is founded only when every listed peer answers and their data cannot form a quorum,
 * since a silent peer may be part of one. That covers the first start, a lost majority and new
 * addresses alike; the brokers then refill etcd from their disks.
 *
 * <p>etcd's {@code --force-new-cluster} is not used: it would keep one member's state, which may be
 * the older.
 */
final class Plan {

    sealed interface Step {
        /** Nothing changes; {@code reason} is what the peer waits for, or empty. */
        record Stay(String reason) implements Step {}

        /** Becomes a founding member. */
        record Found(EtcdMembership membership) implements Step {}

        /** Compares its membership with the list of a member that has a quorum. */
        record Check(Peer via) implements Step {}

        /** Gives up what it has, and is added through a member that has a quorum. */
        record Join(Peer via, Founding founding) implements Step {}
    }

    private final MemberReport own;
    private final Map<String, MemberReport> reports = new TreeMap<>();

    private Plan(MemberReport own, Collection<MemberReport> others) {
        this.own = own;
        others.forEach(report -> reports.put(report.self().name(), report));
        reports.put(own.self().name(), own);
    }

    /** {@code others} are the reports of the peers that answer. */
    static Step next(MemberReport own, Collection<MemberReport> others) {
        Plan plan = new Plan(own, others);
        return plan.acceptInvitation().or(plan::followQuorum).orElseGet(plan::found);
    }

    private Optional<Step> acceptInvitation() {
        return reports.values().stream()
                .map(MemberReport::membership)
                .filter(Objects::nonNull)
                .filter(other -> !own.isServing() && other.founding().invites(own))
                .max(Comparator.comparingLong(other -> other.founding().generation()))
                .map(other ->
                        new Step.Found(
                                EtcdMembership.founding(
                                        other.founding(), own.self(), own.listed())));
    }

    private Optional<Step> followQuorum() {
        return reports.values().stream()
                .filter(MemberReport::isServing)
                .max(Comparator.comparingLong(MemberReport::generation).thenComparing(own::equals))
                .map(this::follow);
    }

    private Step follow(MemberReport serving) {
        Founding theirs = Objects.requireNonNull(serving.membership()).founding();
        EtcdMembership stored = own.membership();
        if (serving.equals(own)
                || (stored != null && stored.role() == EtcdMembership.Role.RETIRED)) {
            return new Step.Stay("");
        }
        EtcdMembership mine = own.usable();
        if (mine != null && mine.isIn(theirs)) {
            return new Step.Check(serving.self());
        }
        if (mine != null
                && theirs.generation() <= own.generation()
                && canHaveQuorum(mine.founding())) {
            return new Step.Stay(serving.self().name() + " belongs to another etcd cluster");
        }
        return new Step.Join(serving.self(), theirs);
    }

    private Step found() {
        List<String> silent = names(peer -> !reports.containsKey(peer.name()));
        if (!silent.isEmpty()) {
            return new Step.Stay("waiting for " + String.join(", ", silent));
        }
        if (reports.values().stream()
                .map(MemberReport::usable)
                .anyMatch(each -> each != null && canHaveQuorum(each.founding()))) {
            return new Step.Stay("waiting for its members to elect a leader");
        }
        List<String> differing =
                names(peer ->
                        !Set.copyOf(reportOf(peer).listed()).equals(Set.copyOf(own.listed())));
        if (!differing.isEmpty()) {
            return new Step.Stay(
                    "cluster.peers differs at %s: start all peers from the same file"
                            .formatted(String.join(", ", differing)));
        }
        String founder = own.listed().stream().map(Peer::name).sorted().findFirst().orElseThrow();
        if (!founder.equals(own.self().name())) {
            return new Step.Stay("waiting for " + founder + " to reach all peers");
        }
        Founding founding =
                new Founding(
                        1
                                + reports.values().stream()
                                        .mapToLong(MemberReport::generation)
                                        .max()
                                        .orElseThrow(),
                        UUID.randomUUID().toString(),
                        own.listed().stream()
                                .collect(
                                        Collectors.toMap(
                                                Peer::name, peer -> reportOf(peer).ticket())));
        return new Step.Found(EtcdMembership.founding(founding, own.self(), own.listed()));
    }

    /** Whether a majority of the voters, as last seen by any member, answer and have their vote. */
    private boolean canHaveQuorum(Founding founding) {
        List<Peer> voters =
                membersOf(founding)
                        .map(EtcdMembership::voters)
                        .max(Comparator.comparingLong(EtcdMembership.Voters::index))
                        .orElseThrow()
                        .peers();
        long present = voters.stream().filter(voter -> canVote(voter, founding)).count();
        return 2 * present > voters.size();
    }

    private Stream<EtcdMembership> membersOf(Founding founding) {
        return reports.values().stream()
                .map(MemberReport::membership)
                .filter(Objects::nonNull)
                .filter(each -> each.isIn(founding));
    }

    private boolean canVote(Peer voter, Founding founding) {
        MemberReport report = reports.get(voter.name());
        if (report == null || !report.self().equals(voter)) {
            return false;
        }
        EtcdMembership usable = report.usable();
        return founding.invites(report)
                || (usable != null
                        && usable.isIn(founding)
                        && usable.role() != EtcdMembership.Role.LEARNER);
    }

    private MemberReport reportOf(Peer peer) {
        return Objects.requireNonNull(reports.get(peer.name()));
    }

    private List<String> names(Predicate<Peer> which) {
        return own.listed().stream().filter(which).map(Peer::toString).toList();
    }
}
