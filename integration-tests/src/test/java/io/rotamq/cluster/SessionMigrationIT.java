package io.rotamq.cluster;

import static io.rotamq.cluster.Balance.eachOnce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WillMessage;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Sessions whose clients connect elsewhere, while all nodes are well. */
@ExtendWith(SharedCluster.class)
class SessionMigrationIT {
    private static final int QUEUED = 100;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static ThreeNodes nodes;

    @AutoClose private final Crew crew = new Crew();
    private final String id = Fresh.id();
    private final String share = "keep" + crew.topic;

    @BeforeAll
    static void use(ThreeNodes shared) {
        nodes = shared;
    }

    @BeforeEach
    void keepTheShareOfOfflineMembers() {
        nodes.n1.admin().rule(share, "*", "\"offline-members\":\"keep\"");
        nodes.all().forEach(node -> await().until(() -> node.admin().rules().contains(share)));
    }

    private ConnectPacket lasting() {
        return ConnectPacket.v5(id).lasting(3_600).with(Property.RECEIVE_MAXIMUM, 4);
    }

    private static void publish(BrokerNode node, String topic, List<String> payloads, int qos) {
        RawClient publisher = node.v5();
        payloads.forEach(payload -> publisher.publish(topic, payload, qos));
        publisher.leave();
    }

    private static List<String> texts(String name, int count) {
        return IntStream.range(0, count).mapToObj(i -> name + ":" + i).toList();
    }

    private static List<Received> hold(RawClient client, int count) {
        return Stream.generate(client::delivery).limit(count).toList();
    }

    /** A session at N1 with two of QoS 1 and two of QoS 2 in flight, and a hundred behind them. */
    private List<Received> leaveSessionAtN1() {
        RawClient client =
                nodes.n1.client(lasting().will(WillMessage.of("will/" + crew.topic, "gone")));
        client.subscribe(
                SubscribePacket.id(1)
                        .filter(crew.topic, 2 | SubscribePacket.RETAIN_AS_PUBLISHED)
                        .identifier(7));
        client.subscribe(SubscribePacket.id(2).filter(crew.filter(share), 2).identifier(8));
        publish(nodes.n1, crew.topic, List.of("one"), 1);
        publish(nodes.n2, crew.topic, List.of("two"), 2);
        List<Received> held = hold(client, 4);
        publish(nodes.n3, crew.topic, texts("queued", QUEUED), 1);
        client.reset();
        return held;
    }

    @Test
    @DisplayName("a session moves with all that it has to the node where its client connects")
    void movesWithAllThatItHas() {
        List<Received> held = leaveSessionAtN1();
        RawClient client = nodes.n2.open();
        assertThat(client.connect(lasting()).sessionPresent()).isTrue();
        List<Received> again = hold(client, 4);
        for (int i = 0; i < 4; i++) {
            assertThat(again.get(i).dup()).as("DUP of %s", again.get(i)).isTrue();
            assertThat(again.get(i).packetId()).isEqualTo(held.get(i).packetId());
            assertThat(again.get(i).text()).isEqualTo(held.get(i).text());
            assertThat(again.get(i).identifiers()).isEqualTo(held.get(i).identifiers());
        }
        again.forEach(client::acknowledge);
        List<String> plain = new ArrayList<>();
        List<String> shared = new ArrayList<>();
        for (Received next; (next = client.poll(Duration.ofSeconds(2))) != null; ) {
            client.acknowledge(next);
            (next.identifiers().contains(7L) ? plain : shared).add(next.text());
        }
        assertThat(plain).isEqualTo(texts("queued", QUEUED));
        assertThat(shared).isEqualTo(texts("queued", QUEUED));
        publish(nodes.n3, crew.topic, List.of("new"), 1);
        assertThat(client.receive(2)).extracting(Received::text).containsOnly("new");
        assertThat(client.poll(Balance.QUIET)).isNull();
    }

    @Test
    @DisplayName("a clean start elsewhere restores nothing; the group gives its part to others")
    void endsWithACleanStartElsewhere() {
        leaveSessionAtN1();
        Consumer other = crew.member(nodes.n3, share);
        RawClient client = nodes.n2.open();
        assertThat(client.connect(ConnectPacket.v5(id)).sessionPresent()).isFalse();
        // The first of QoS 1 was in flight; that of QoS 2 is given to nobody else.
        eachOnce(Stream.concat(Stream.of("one"), texts("queued", QUEUED).stream()).toList(), other);
        assertThat(client.poll(Balance.QUIET)).isNull();
    }

    @Test
    @DisplayName("who connects elsewhere replaces the connection that there is")
    void replacesTheConnectionElsewhere() {
        RawClient old = nodes.n1.client(lasting());
        old.subscribe(crew.topic, 1);
        publish(nodes.n3, crew.topic, List.of("held"), 1);
        Received held = old.delivery();
        RawClient client = nodes.n2.open();
        assertThat(client.connect(lasting()).sessionPresent()).isTrue();
        old.expectDisconnect(0x8E);
        Received again = client.receive();
        assertThat(again.dup()).isTrue();
        assertThat(again.packetId()).isEqualTo(held.packetId());
        publish(nodes.n1, crew.topic, List.of("new"), 1);
        assertThat(client.receive().text()).isEqualTo("new");
    }

    @Test
    @DisplayName("an exchange of QoS 2 goes on at another node, both ways")
    void goesOnWithQos2Elsewhere() {
        RawClient old = nodes.n1.client(lasting());
        PublishPacket packet = PublishPacket.of(crew.topic, "once").qos(2, 11);
        Consumer plain = crew.plain(nodes.n3);
        await().until(() -> {
            publish(nodes.n1, crew.topic, List.of("first"), 1);
            return plain.count() > 0;
        });
        int before = plain.count();
        old.send(packet);
        old.await(Type.PUBREC, 11);
        old.reset();
        RawClient client = nodes.n2.open();
        assertThat(client.connect(lasting()).sessionPresent()).isTrue();
        client.publish(packet.dup());
        await().until(() -> plain.count() > before);
        assertThat(client.poll(Balance.QUIET)).isNull();
        assertThat(plain.texts().stream().filter("once"::equals)).hasSize(1);
    }

    @Test
    @Tag("C71")
    @DisplayName("of racing connections of one client on three nodes one is left")
    void leavesOneOfRacingConnections() {
        for (int round = 0; round < 3; round++) {
            List<RawClient> racing =
                    Stream.of(nodes.n1, nodes.n2, nodes.n3, nodes.n1, nodes.n2)
                            .map(BrokerNode::open)
                            .toList();
            CompletableFuture.allOf(
                            racing.stream()
                                    .map(each ->
                                            CompletableFuture.runAsync(
                                                    () -> race(each),
                                                    Thread.ofPlatform().daemon()::start))
                                    .toArray(CompletableFuture<?>[]::new))
                    .join();
            await().atMost(PATIENCE)
                    .until(() -> racing.stream().filter(RawClient::isOpen).count() == 1);
            RawClient winner = racing.stream().filter(RawClient::isOpen).findFirst().orElseThrow();
            winner.expect(Type.CONNACK);
            winner.subscribe(crew.topic, 1);
            publish(nodes.n3, crew.topic, List.of("to the winner"), 1);
            assertThat(winner.receive().text()).isEqualTo("to the winner");
        }
    }

    /** Connects; another may be quicker. */
    private void race(RawClient client) {
        try {
            client.send(lasting());
        } catch (UncheckedIOException e) {
            // Closed already.
        }
    }

    @Test
    @DisplayName("a will precedes the first message of the next connection, at any node")
    void willPrecedesTheReturn() {
        RawClient witness = nodes.n1.v5();
        witness.subscribe(SubscribePacket.id(1).filter(crew.topic, 1));
        ConnectPacket connect = lasting().will(WillMessage.of(crew.topic, "offline"));
        RawClient device = nodes.n1.client(connect);

        for (int i = 0; i < 12; i++) {
            device = nodes.all().get(i / 4).client(connect);
            device.publish(crew.topic, "online", 0);

            assertThat(hold(witness, 2))
                    .extracting(Received::text)
                    .containsExactly("offline", "online");
        }
        device.leave();
        witness.leave();
    }
}
