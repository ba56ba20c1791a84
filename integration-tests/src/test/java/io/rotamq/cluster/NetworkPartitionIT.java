package io.rotamq.cluster;

import static io.rotamq.cluster.Balance.eachOnce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The network between the nodes, or etcd, is not there for a while. */
@Timeout(900)
@ExtendWith(SharedCluster.class)
class NetworkPartitionIT {
    /** How long the network is parted; the soak takes the full length. */
    private static final Duration PARTED =
            Duration.ofMillis(Integer.getInteger("cluster.parted", 6_000));

    private static final Duration RECONNECT =
            Duration.ofMillis(Integer.getInteger("cluster.reconnect", 10_000));
    private static final Duration CONVERGENCE =
            Duration.ofMillis(Integer.getInteger("cluster.convergence", 30_000));
    private static final Duration DETECTION = Duration.ofSeconds(40);
    private static final int SERVER_UNAVAILABLE = 0x88;

    private static ThreeNodes nodes;

    @AutoClose private final Crew crew = new Crew();

    @BeforeAll
    static void use(ThreeNodes shared) {
        nodes = shared;
    }

    @AfterEach
    void makeWhole() {
        nodes.all().forEach(nodes::heal);
        nodes.awaitWhole();
    }

    @Test
    @Tag("C121")
    @DisplayName("a node that is cut off serves its own; a client that went over has one owner")
    void servesItsOwnAndGivesUpWhoWentOver() {
        // With one replica, the client of a stored session would be refused.
        ConnectPacket connect = ConnectPacket.v5(Fresh.id());
        RawClient ghost = nodes.n1.client(connect);
        ghost.subscribe(crew.topic, 1);
        Consumer own = crew.member(nodes.n1, "g");
        Consumer far = crew.member(nodes.n2, "g");
        Consumer farther = crew.member(nodes.n3, "g");
        RawClient publisher = nodes.n1.v5();
        nodes.isolate(nodes.n1);
        long start = System.nanoTime();
        RawClient client = nodes.n2.client(connect);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(RECONNECT);
        client.subscribe(crew.topic, 1);
        Consumer consumer = crew.take(client);
        Feed inside = new Feed(publisher, "in", crew.topic, 1);
        inside.publish(50);
        Feed outside = crew.feed(nodes.n2, "out");
        outside.publish(50);
        await().untilAsserted(
                        () -> assertThat(Balance.missing(inside.sent(), List.of(own))).isEmpty());
        eachOnce(outside.sent(), far, farther);
        Await.elapsed(PARTED.minusNanos(System.nanoTime() - start));
        nodes.heal(nodes.n1);
        start = System.nanoTime();
        nodes.awaitWhole();
        nodes.all().forEach(node -> node.awaitMembers("g", crew.topic, 3));
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(CONVERGENCE);
        List<Received> last = ghost.readUntilClosed(DETECTION);
        assertThat(last.getLast().code()).isEqualTo(0x8E);
        Feed later = crew.feed(nodes.n3, "later");
        later.publish(30);
        Stream<String> others = Stream.concat(outside.sent().stream(), later.sent().stream());
        List<String> all = Stream.concat(others, inside.sent().stream()).toList();
        await().untilAsserted(() ->
                assertThat(Balance.missing(all, List.of(own, far, farther))).isEmpty());
        await().untilAsserted(() ->
                assertThat(Balance.missing(later.sent(), List.of(consumer))).isEmpty());
        assertThat(Stream.of(own, far, farther).mapToLong(each -> of("later", each)).sum())
                .isEqualTo(30);
    }

    @Test
    @Tag("C121")
    @DisplayName("under load a group loses nothing when one node is cut off, and then all are")
    @Tag("full") // waits for the lease; simulated in SeveralNodesTest
    void losesNothingOfAGroupUnderLoad() {
        List<Consumer> members = nodes.all().stream().map(node -> crew.member(node, "g")).toList();
        List<Feed> feeds = nodes.all().stream().map(node -> crew.feed(node, node.name)).toList();
        long uncertain = uncertain();
        AtomicBoolean going = new AtomicBoolean(true);
        List<CompletableFuture<Void>> running =
                feeds.stream()
                        .map(feed ->
                                CompletableFuture.runAsync(
                                        () -> feed.publish(300, going::get),
                                        Thread.ofPlatform().daemon()::start))
                        .toList();
        try {
            part(List.of(nodes.n1), members);
            part(nodes.all(), members);
        } finally {
            going.set(false);
        }
        running.forEach(CompletableFuture::join);

        List<String> sent = feeds.stream().flatMap(feed -> feed.sent().stream()).toList();
        await().atMost(DETECTION)
                .untilAsserted(() -> assertThat(Balance.missing(sent, members)).isEmpty());
        long doubled = members.stream().mapToLong(Consumer::count).sum() - sent.size();
        assertThat(doubled).isLessThanOrEqualTo(uncertain() - uncertain);
    }

    /** Every member is served at the end of it, too. */
    private void part(List<BrokerNode> alone, List<Consumer> members) {
        alone.forEach(nodes::isolate);
        Await.elapsed(PARTED);
        for (Consumer member : members) {
            int before = member.count();
            await().until(() -> member.count() > before);
        }
        alone.forEach(nodes::heal);
        // Links may be back by what was known before, while nodes have yet to register again.
        awaitService();
        for (BrokerNode node : nodes.all()) {
            nodes.all().forEach(other -> node.awaitNewGroupOf(other.v5()));
        }
        nodes.awaitWhole();
        nodes.all().forEach(node -> node.awaitMembers("g", crew.topic, 3));
    }

    private static long uncertain() {
        return nodes.all().stream()
                .mapToLong(node -> (long) node.admin().metric("rotamq_cluster_uncertain_total"))
                .sum();
    }

    private static long of(String publisher, Consumer consumer) {
        return consumer.texts().stream().filter(text -> text.startsWith(publisher)).count();
    }

    @Test
    @Tag("C127")
    @DisplayName(
            "without etcd what is there goes on, what needs agreement is refused, and later"
                    + " not")
    void goesOnWithoutEtcd() {
        List<Consumer> members = new ArrayList<>();
        nodes.all().forEach(node -> members.add(crew.member(node, "g")));
        Feed feed = crew.feed(nodes.n1, "p");
        nodes.etcd.suspend();
        try {
            await().atMost(DETECTION).until(() -> nodes.n1.admin().ready().text().contains("etcd"));
            RawClient refused = nodes.n1.open();
            assertThat(refused.tryConnect(ConnectPacket.v5(Fresh.id())).code())
                    .isEqualTo(SERVER_UNAVAILABLE);
            RawClient old = nodes.n1.open();
            assertThat(old.tryConnect(ConnectPacket.v4(Fresh.id())).code()).isEqualTo(3);
            feed.publish(60);
            eachOnce(feed.sent(), members);
        } finally {
            nodes.etcd.unsuspend();
        }
        awaitService();
        nodes.all().forEach(node -> node.awaitMembers("g", crew.topic, 3));
        feed.publish(60);
        eachOnce(feed.sent(), members);
        members.forEach(each -> assertThat(each.count()).isEqualTo(40));
    }

    @Test
    @DisplayName("after a restart of etcd new members are known everywhere, and old ones still")
    void goesOnAfterARestartOfEtcd() {
        List<Consumer> members = new ArrayList<>();
        nodes.all().forEach(node -> members.add(crew.member(node, "g")));
        nodes.etcd.kill();
        nodes.etcd.restart();
        awaitService();
        members.add(crew.member(nodes.n3, "g"));
        nodes.all().forEach(node -> node.awaitMembers("g", crew.topic, 4));
        Feed feed = crew.feed(nodes.n1, "p");
        feed.publish(80);
        eachOnce(feed.sent(), members);
        members.forEach(each -> assertThat(each.count()).isEqualTo(20));
    }

    private static void awaitService() {
        await().atMost(DETECTION)
                .ignoreExceptions()
                .until(() -> {
                    for (BrokerNode node : nodes.all()) {
                        try (RawClient client = node.open()) {
                            if (client.tryConnect(ConnectPacket.v5(Fresh.id())).code() != 0) {
                                return false;
                            }
                        }
                    }
                    return true;
                });
    }
}
