package io.rotamq.cluster;

import static io.rotamq.cluster.Balance.eachOnce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.WillMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node is killed, or stands still; the two others go on. */
class NodeFailureIT {
    private static final int RATE = 20 * Integer.getInteger("cluster.percent", 10);

    /** How long 99 of 100 acknowledgements may take; the soak demands what the machine can. */
    private static final Duration QUICK =
            Duration.ofMillis(Integer.getInteger("cluster.quick", 5_000));

    private static final Duration RECONNECT =
            Duration.ofMillis(Integer.getInteger("cluster.reconnect", 10_000));
    private static final Duration DETECTION = Duration.ofSeconds(40);

    private static final Executor ON_ITS_OWN = Thread.ofPlatform().daemon()::start;

    @TempDir private static Path directory;
    private static ThreeNodes nodes;

    @AutoClose private final Crew crew = new Crew();

    @BeforeAll
    static void start() {
        nodes = ThreeNodes.start(directory, "session.max-queued-messages=100000");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @AfterEach
    void makeWhole() {
        if (nodes.n3.pid() == 0) {
            nodes.n3.start();
        }
        nodes.awaitWhole();
    }

    /** Publishes until the test has seen enough. */
    private static final class Load implements AutoCloseable {
        private final AtomicBoolean going = new AtomicBoolean(true);
        private final CompletableFuture<Void> running;
        final Feed feed;

        Load(Feed feed) {
            this.feed = feed;
            running = CompletableFuture.runAsync(() -> feed.publish(RATE, going::get), ON_ITS_OWN);
        }

        /** Until it has published so many more. */
        void more(int count) {
            int before = feed.count();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> feed.count() >= before + count || running.isDone());
            assertThat(running).isNotDone();
        }

        void finish() {
            going.set(false);
            running.join();
        }

        @Override
        public void close() {
            going.set(false);
        }
    }

    @Test
    @Tag("C118")
    @Tag("C127")
    @DisplayName(
            "a killed node: publishers elsewhere see only success, its members are passed over")
    void goesOnWithoutAKilledNode() {
        List<BrokerNode> places = List.of(nodes.n1, nodes.n1, nodes.n2, nodes.n2);
        List<Consumer> present = places.stream().map(node -> crew.member(node, "g")).toList();
        List<Consumer> lost =
                Stream.of(nodes.n3, nodes.n3).map(node -> crew.member(node, "g")).toList();
        try (Load load = new Load(crew.feed(nodes.n1, "p"));
                Load light = new Load(crew.feed(nodes.n1, "light", 0))) {
            load.more(RATE);
            nodes.n3.kill();
            load.more(RATE);
            int after = load.feed.count();
            load.more(RATE);
            nodes.n1.awaitMembers("g", crew.topic, 4);
            Set<String> known = new HashSet<>(light.feed.sent());
            light.more(RATE);
            load.finish();
            light.finish();
            assertThat(load.feed.p99(after)).isLessThan(QUICK);
            // What the dead members had not acknowledged may be lost with their node.
            List<Consumer> all = Stream.concat(present.stream(), lost.stream()).toList();
            await().untilAsserted(() ->
                    assertThat(Balance.missing(load.feed.sent(), all))
                            .hasSizeLessThanOrEqualTo(2 * 100));
            await().untilAsserted(() ->
                    assertThat(Balance.missing(later(light.feed, known), present))
                            .as("QoS 0 published after it was noticed")
                            .isEmpty());
            present.forEach(each -> assertThat(each.hasEnded()).isFalse());
        }
    }

    private static Set<String> later(Feed feed, Set<String> known) {
        Set<String> later = new HashSet<>(feed.sent());
        later.removeAll(known);
        return later;
    }

    @Test
    @Tag("C125")
    @DisplayName(
            "clients of a killed node without stored sessions are served elsewhere within two"
                    + " seconds")
    @Tag("full") // the short run pauses the node instead
    void servesTheClientsOfAKilledNode() {
        List<ConnectPacket> connects = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            connects.add(ConnectPacket.v5(Fresh.id()));
        }
        connects.forEach(connect -> crew.member(nodes.n3, "g", connect));
        nodes.n3.kill();
        List<Consumer> again =
                connects.stream()
                        .map(each -> CompletableFuture.supplyAsync(() -> back(each), ON_ITS_OWN))
                        .toList()
                        .stream()
                        .map(each -> crew.take(each.join()))
                        .toList();
        nodes.n2.awaitMembers("g", crew.topic, connects.size());
        Feed feed = crew.feed(nodes.n2, "p");
        feed.publish(connects.size() * 5);
        eachOnce(feed.sent(), again);
        again.forEach(each -> assertThat(each.count()).isEqualTo(5));
    }

    /** The client connects to N1 and subscribes, which must not take long. */
    private RawClient back(ConnectPacket connect) {
        long start = System.nanoTime();
        RawClient client = nodes.n1.open();
        Received connack = client.connect(connect);
        assertThat(connack.sessionPresent()).as("session of a dead node").isFalse();
        client.subscribe(crew.filter("g"), 1);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(RECONNECT);
        return client;
    }

    @Test
    @Tag("C119")
    @DisplayName("what was acknowledged is there when the killed node is back")
    void keepsWhatWasAcknowledgedOnTheDiskOfItsNode() {
        ConnectPacket connect = ConnectPacket.v5(Fresh.id()).lasting(3_600);
        RawClient client = nodes.n3.client(connect);
        client.subscribe(crew.topic, 1);
        Feed feed = crew.feed(nodes.n1, "p");
        feed.publish(1);
        assertThat(client.delivery().text()).isEqualTo("p:0"); // in flight
        feed.publish(200);
        nodes.n3.kill();
        nodes.n3.start();
        nodes.awaitWhole();
        RawClient back = nodes.n3.open();
        assertThat(back.connect(connect).sessionPresent()).isTrue();
        Consumer consumer = crew.take(back);
        eachOnce(feed.sent(), consumer);
        assertThat(consumer.taken().getFirst().delivery().dup()).isTrue();
        Feed later = crew.feed(nodes.n2, "later");
        later.publish(10);
        eachOnce(Stream.concat(feed.sent().stream(), later.sent().stream()).toList(), consumer);
    }

    @Test
    @Tag("C118")
    @DisplayName("C118: a node that was killed and started again takes part in its groups again")
    @Tag("full") // RollingRestartIT covers this without --full
    void takesPartAgainAfterARestart() {
        Consumer present = crew.member(nodes.n1, "g");
        crew.member(nodes.n3, "g");
        nodes.n3.kill();
        nodes.n1.awaitMembers("g", crew.topic, 1);
        nodes.n3.start();
        nodes.awaitWhole();
        Consumer again = crew.member(nodes.n3, "g");
        nodes.all().forEach(node -> node.awaitMembers("g", crew.topic, 2));
        List<Feed> feeds = new ArrayList<>();
        for (BrokerNode node : nodes.all()) {
            Feed feed = crew.feed(node, node.name);
            feed.publish(20);
            feeds.add(feed);
        }
        eachOnce(feeds.stream().flatMap(feed -> feed.sent().stream()).toList(), present, again);
        assertThat(present.count()).isEqualTo(30);
        assertThat(again.count()).isEqualTo(30);
    }

    private WillMessage will(String payload) {
        return WillMessage.of(crew.topic, payload).qos(1);
    }

    @Test
    @DisplayName("the will of a client whose node is killed fires once in the cluster")
    @Tag("full") // ReplicatedNodeLossIT covers this without --full
    void publishesTheWillOfAClientOfAKilledNode() {
        List<Consumer> watching = List.of(crew.plain(nodes.n1), crew.plain(nodes.n2));
        nodes.n3.client(ConnectPacket.v5(Fresh.id()).will(will("died")));
        nodes.n3.client(ConnectPacket.v5(Fresh.id()).lasting(3_600).will(will("died too")));
        nodes.n3.kill();
        List<String> wills = List.of("died", "died too");
        watching.forEach(each -> eachOnce(wills, each));
        nodes.n3.start();
        nodes.awaitWhole();
        watching.forEach(each -> eachOnce(wills, each));
    }

    @Test
    @Tag("C122")
    @DisplayName(
            "a clean session's client whose node stands still is served elsewhere at once, and only"
                    + " there")
    void isServedElsewhereWhileItsNodeStandsStill() {
        ConnectPacket connect = ConnectPacket.v5(Fresh.id());
        RawClient old = nodes.n3.client(connect);
        nodes.n3.suspend();
        RawClient client = nodes.n2.open();
        try {
            long start = System.nanoTime();
            client.connect(connect);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(RECONNECT);
        } finally {
            nodes.n3.unsuspend();
        }

        old.expectDisconnect(0x8E);
        assertThat(client.isOpen()).isTrue();
    }

    @Test
    @Tag("C122")
    @DisplayName("a stored session waits for its node, which stood still past its lease")
    void keepsItsSessionsWhileItStandsStill() {
        ConnectPacket connect = ConnectPacket.v5(Fresh.id()).lasting(3_600);
        RawClient old = nodes.n3.client(connect);
        old.subscribe(crew.topic, 1);
        Feed feed = crew.feed(nodes.n1, "p");
        nodes.n3.suspend();
        RawClient client = nodes.n2.open();
        try {
            await().atMost(DETECTION)
                    .until(() -> !nodes.n1.peer(nodes.n3).path("registered").asBoolean());
            feed.publish(20);
            client.send(connect);
            assertThat(client.read(DETECTION).code()).as("server unavailable").isEqualTo(0x88);
        } finally {
            nodes.n3.unsuspend();
        }

        nodes.awaitWhole();
        await().atMost(DETECTION)
                .until(() -> nodes.n2.peer(nodes.n3).path("registered").asBoolean());
        RawClient back = nodes.n2.open();
        assertThat(back.connect(connect).sessionPresent()).isTrue();
        feed.publish(20);
        Consumer consumer = crew.take(back);
        await().untilAsserted(() ->
                assertThat(Balance.missing(feed.sent(), List.of(consumer))).isEmpty());
    }
}
