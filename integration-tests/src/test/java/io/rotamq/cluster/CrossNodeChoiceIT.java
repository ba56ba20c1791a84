package io.rotamq.cluster;

import static io.rotamq.cluster.Balance.eachOnce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Strategies across nodes, in a cluster whose links and etcd ask for certificates, and etcd for a
 * password.
 */
class CrossNodeChoiceIT {
    private static final int KEYS = 40;

    @TempDir private static Path directory;
    private static ThreeNodes nodes;

    @AutoClose private final Crew crew = new Crew();
    private final List<String> sent = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        Pem pem = Pem.make(directory, "ours");
        EtcdProcess etcd =
                EtcdProcess.startEncrypted(
                        directory,
                        "--cert-file=" + pem.certificate(),
                        "--key-file=" + pem.key(),
                        "--client-cert-auth",
                        "--trusted-ca-file=" + pem.certificate());
        try (EtcdUser root = EtcdUser.of(etcd, pem)) {
            root.requireUser("broker", "secret", "/locked/");
        }
        List<String> settings =
                new ArrayList<>(
                        List.of(
                                "cluster.prefix=/locked/",
                                "cluster.etcd.user=broker",
                                "cluster.etcd.password=secret"));
        for (String section : List.of("cluster.etcd", "cluster.link")) {
            settings.add(section + ".ca=" + pem.certificate());
            settings.add(section + ".certificate=" + pem.certificate());
            settings.add(section + ".private-key=" + pem.key());
        }
        nodes = ThreeNodes.start(directory, etcd, settings.toArray(String[]::new));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    /** One member on each of these nodes, which all nodes know, as they know the strategy. */
    private List<Consumer> group(String strategy, List<BrokerNode> places) {
        String share = Fresh.id();
        String filter = crew.topic + "/#";
        nodes.n1.admin().rule(share, "*", "\"strategy\":\"" + strategy + "\"");
        places.forEach(node ->
                crew.consumer(
                        node.v5(),
                        SubscribePacket.id(1).filter("$share/" + share + "/" + filter, 1)));
        return crew.consumers();
    }

    private void publish(RawClient publisher, String level, String label) {
        String text = label + ":" + sent.size();
        sent.add(text);
        publisher.publish(crew.topic + "/" + level, text, 1);
    }

    /** How many with that label each member got. */
    private List<Long> shares(String label) {
        return crew.consumers().stream()
                .map(member ->
                        member.texts().stream()
                                .filter(text -> text.startsWith(label + ":"))
                                .count())
                .toList();
    }

    private void assertEachKeyHasOneMemberAndAllHaveKeys() {
        eachOnce(sent, crew.consumers());
        for (int key = 0; key < KEYS; key++) {
            assertThat(shares("k" + key)).as("key %d", key).containsExactlyInAnyOrder(3L, 0L, 0L);
        }
        assertThat(crew.consumers()).allMatch(member -> member.count() > 0);
    }

    @Test
    void localStaysOnItsNodeUnlessThatHasNoMember() {
        List<Consumer> members = group("local", List.of(nodes.n1, nodes.n2));
        for (BrokerNode node : nodes.all()) {
            RawClient publisher = node.v5();
            IntStream.range(0, 30).forEach(_ -> publish(publisher, "t", node.name));
        }
        eachOnce(sent, members);
        assertThat(shares("N1")).containsExactly(30L, 0L);
        assertThat(shares("N2")).containsExactly(0L, 30L);
        assertThat(shares("N3")).doesNotContain(0L);
    }

    @Test
    void roundRobinTakesTurnsOverAllNodesForEachPublisher() {
        List<Consumer> members = group("round_robin", nodes.all());
        // As many as there are members: a cursor that they shared would give each a single member.
        List<RawClient> publishers = Stream.generate(nodes.n2::v5).limit(3).toList();
        IntStream.range(0, 27).forEach(i -> publish(publishers.get(i % 3), "t", "p" + i % 3));
        eachOnce(sent, members);
        assertThat(List.of(shares("p0"), shares("p1"), shares("p2")))
                .containsOnly(List.of(3L, 3L, 3L));
    }

    @Test
    void stickyKeepsEachPublisherWithOneMemberOnWhicheverNode() {
        group("sticky", nodes.all());
        for (int key = 0; key < KEYS; key++) {
            RawClient publisher = nodes.n1.v5();
            for (int i = 0; i < 3; i++) {
                publish(publisher, "t" + i, "k" + key);
            }
        }
        assertEachKeyHasOneMemberAndAllHaveKeys();
    }

    @Test
    void allNodesGiveATopicToTheSameMember() {
        group("hash_topic", nodes.all());
        for (BrokerNode node : nodes.all()) {
            RawClient publisher = node.v5();
            IntStream.range(0, KEYS).forEach(key -> publish(publisher, "t" + key, "k" + key));
        }
        assertEachKeyHasOneMemberAndAllHaveKeys();
    }

    @Test
    void allNodesGiveAPublisherToTheSameMember() {
        group("hash_clientid", nodes.all());
        for (BrokerNode node : nodes.all()) {
            for (int key = 0; key < KEYS; key++) {
                publish(node.client(ConnectPacket.v5("device" + key)), node.name, "k" + key);
            }
        }
        assertEachKeyHasOneMemberAndAllHaveKeys();
    }

    @Test
    @Tag("full") // long waits; LinkTlsIT covers this without --full
    void aNodeWithACertificateOfAnotherAuthorityGetsNoLink()
            throws IOException, InterruptedException {
        Pem other = Pem.make(directory, "theirs");
        nodes.n3.stop();
        nodes.n3.start(
                "cluster.link.certificate=" + other.certificate(),
                "cluster.link.private-key=" + other.key());
        try {
            await().untilAsserted(
                            () -> assertThat(nodes.n1.peer(nodes.n3).toString()).contains("certi"));
            assertThat(nodes.n1.reaches(nodes.n3) || nodes.n3.reaches(nodes.n1)).isFalse();
        } finally {
            nodes.n3.kill();
            nodes.n3.start();
            nodes.awaitWhole();
        }
    }
}
