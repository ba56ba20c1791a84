package io.rotamq.cluster.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.cluster.EtcdRegistry;
import io.rotamq.cluster.EtcdSettings;
import io.rotamq.core.cluster.Outcome;
import io.rotamq.core.cluster.Replica;
import io.rotamq.core.cluster.registry.Registry.Write;
import io.rotamq.formats.address.Peer;
import io.rotamq.testkit.process.SlowDisk;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the nodes' registries notice of a member that is slow, hangs or is defragmented. */
class StalledEtcdMemberIT extends SupervisedPeers {
    private static final Duration TWO_LEASES = Duration.ofSeconds(2 * EtcdSettings.LEASE_SECONDS);

    private final Map<String, SlowDisk> disks = new TreeMap<>();
    private final Map<String, Client> clients = new TreeMap<>();

    /** A node's registry, which prefers the node's own member. */
    private final class Client {
        final Replica replica = new Replica();
        final EtcdRegistry registry;
        private final String node;
        private int writes;

        Client(String node) {
            this.node = node;
            List<String> endpoints =
                    peers.values().stream()
                            .sorted(Comparator.comparing(peer -> !peer.name().equals(node)))
                            .map(peer -> peer.url(Peer.Port.ETCD_CLIENT))
                            .toList();
            registry =
                    new EtcdRegistry(
                            new EtcdSettings(
                                    endpoints,
                                    new EtcdSettings.Tls(tls.ca(), tls.certificate(), tls.key()),
                                    null,
                                    EtcdSettings.PREFIX,
                                    EtcdSettings.LEASE_SECONDS,
                                    EtcdSettings.CALL_TIMEOUT,
                                    running.get(node)::isDemoted));
            registry.watch(replica);
        }

        Outcome write() {
            Outcome outcome = new Outcome();
            registry.write(Write.put(node, Integer.toString(++writes), true), outcome);
            return outcome;
        }

        boolean uses(String member) {
            return registry.statistics()
                    .endpoint()
                    .equals(peers.get(member).address(Peer.Port.ETCD_CLIENT));
        }
    }

    private void startMembersAndClients() throws IOException {
        for (String node : List.of("a", "b", "c")) {
            disks.put(node, disk(node));
        }
        startThreeWithAKey();
        peers.keySet().forEach(node -> clients.put(node, new Client(node)));
        awaitAgreement();
    }

    @AfterEach
    void closeClients() {
        disks.values().forEach(SlowDisk::heal);
        clients.values().forEach(client -> client.registry.close());
        assertThat(clients.values()).allMatch(client -> client.replica.faults().isEmpty());
    }

    private void writeUntil(Callable<Boolean> condition) {
        eventually()
                .until(() -> {
                    clients.values().forEach(Client::write);
                    return condition.call();
                });
    }

    private void writeFor(Duration time) {
        Instant end = Instant.now().plus(time);
        writeUntil(() -> Instant.now().isAfter(end));
    }

    /** Every client can write, and every watch has the latest value of each. */
    private void awaitAgreement() {
        Map<String, String> latest = new TreeMap<>();
        for (Client client : clients.values()) {
            eventually()
                    .until(() -> {
                        Outcome outcome = client.write();
                        eventually().until(outcome::isTold);
                        return outcome.isWritten();
                    });
            latest.put(client.node, Integer.toString(client.writes));
        }
        eventually()
                .untilAsserted(() ->
                        assertThat(clients.values())
                                .allMatch(each -> each.replica.values().equals(latest)));
    }

    private void assertNoLeaseWasLost() {
        assertThat(clients.values()).map(client -> client.replica.leasesLost()).containsOnly(0);
    }

    private boolean nobodyUses(String member) {
        return clients.values().stream().noneMatch(client -> client.uses(member));
    }

    @Test
    void aLeaderWhoseDiskHangsAndReturnsCostsNoLease() throws IOException {
        startMembersAndClients();
        String leader = awaitLeader();

        disks.get(leader).freeze();
        writeFor(TWO_LEASES);
        awaitAgreement();
        assertThat(nobodyUses(leader)).isTrue();

        disks.get(leader).heal();
        awaitServing(3);
        assertThat(hasKey(leader)).isTrue();
        writeFor(Duration.ofSeconds(2));
        awaitAgreement();
        assertNoLeaseWasLost();
    }

    @Test
    @Tag("full")
    void onlyItsOwnClientNoticesAFollowerWhoseDiskHangs() throws IOException {
        startMembersAndClients();
        String follower = awaitLeader().equals("a") ? "b" : "a";
        Client other = clients.get("c");
        eventually().until(() -> other.uses("c"));
        int snapshots = other.replica.snapshots();

        disks.get(follower).freeze();
        writeFor(TWO_LEASES);
        awaitAgreement();
        assertThat(nobodyUses(follower)).isTrue();

        disks.get(follower).heal();
        writeUntil(() -> clients.get(follower).uses(follower));
        awaitAgreement();
        assertNoLeaseWasLost();
        assertThat(other.replica.snapshots()).isEqualTo(snapshots);
        assertThat(running.get(follower).status().restarts()).isZero();
    }

    @Test
    @Tag("full")
    void aSlowLeaderCostsNoLeaseAndIsLeftOnceItIsDemoted() throws IOException {
        startMembersAndClients();
        String leader = awaitLeader();

        disks.get(leader).delay(Duration.ofMillis(500));
        writeFor(TWO_LEASES);
        running.get(leader).setDemoted(true);

        writeUntil(() -> !running.get(leader).leads() && nobodyUses(leader));
        assertThat(anotherLeads(leader)).isTrue();
        awaitAgreement();
        assertNoLeaseWasLost();
    }

    @Test
    void clientsLeaveADemotedMemberWithoutAFailedWriteOrASnapshot() throws IOException {
        startMembersAndClients();
        String follower = awaitLeader().equals("a") ? "b" : "a";
        Client client = clients.get(follower);
        eventually().until(() -> client.uses(follower));
        int snapshots = client.replica.snapshots();
        int outdated = client.replica.outdated().size();
        long failures = client.registry.statistics().failures();

        running.get(follower).setDemoted(true);
        writeUntil(() -> nobodyUses(follower));

        awaitAgreement();
        assertThat(client.registry.statistics().failures()).isEqualTo(failures);
        assertThat(client.replica.snapshots()).isEqualTo(snapshots);
        assertThat(client.replica.outdated()).hasSize(outdated);
        assertNoLeaseWasLost();
    }

    @Test
    @Tag("full")
    void aMemberIsDefragmentedWithoutItsLeadershipAndItsClients() throws Exception {
        quota = 32 << 20;
        startMembersAndClients();
        // The members take turns by the minute.
        long minute = Instant.now().plusSeconds(30).getEpochSecond() / 60;
        String next = List.copyOf(peers.keySet()).get((int) (minute % 3));
        running.forEach((node, supervisor) -> supervisor.setDemoted(!node.equals(next)));
        eventually().until(() -> leads(next) && clients.get(next).uses(next));
        running.values().forEach(supervisor -> supervisor.setDemoted(false));
        fragment(next);

        holdInDefragmentation(next);

        assertThat(anotherLeads(next)).isTrue();
        assertThat(nobodyUses(next)).isTrue();
        writeFor(TWO_LEASES);
        awaitAgreement();
        disks.get(next).heal();
        eventually().until(() -> status(next).getDbSize() < 2 << 20);
        assertNoLeaseWasLost();
    }

    private void fragment(String member) throws IOException {
        for (int i = 0; i < 8; i++) {
            put(member, 1 << 20);
        }
        put(member, 1);
        try (Connections connections = new Connections(settings("client"))) {
            new EtcdAdmin(connections, peers.get(member))
                    .compact(status(member).getHeader().getRevision());
        }
    }

    private void holdInDefragmentation(String member) {
        File database = directory.resolve(member).resolve("data/member/snap").toFile();
        disks.get(member).delay(Duration.ofMillis(150));
        writeUntil(() -> database.list((_, name) -> name.startsWith("db.tmp")).length > 0);
        disks.get(member).freeze();
    }

    private boolean anotherLeads(String member) throws IOException {
        for (String other : peers.keySet()) {
            if (!other.equals(member) && leads(other)) {
                return true;
            }
        }
        return false;
    }
}
