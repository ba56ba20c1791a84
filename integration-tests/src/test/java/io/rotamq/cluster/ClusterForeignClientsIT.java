package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.clients.ForeignClient;
import io.rotamq.clients.Inbox;
import io.rotamq.clients.Kind;
import io.rotamq.testkit.Fresh;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients that somebody else wrote, on three nodes. */
@Tag("full") // the short run has ForeignClientsIT and SessionMigrationIT
class ClusterForeignClientsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Those that are there without Node.js; three nodes have two of them each. */
    private static final List<Kind> MIXED =
            List.of(
                    Kind.HIVEMQ_5,
                    Kind.PAHO_5,
                    Kind.MOSQUITTO_5,
                    Kind.HIVEMQ_3,
                    Kind.PAHO_3,
                    Kind.MOSQUITTO_3);

    @TempDir private static Path directory;
    private static ThreeNodes nodes;

    private final String topic = Fresh.topic();

    @BeforeAll
    static void start() {
        nodes = ThreeNodes.start(directory);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static BrokerNode node(int place) {
        return nodes.all().get(place % 3);
    }

    private static List<String> texts(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }

    @Test
    @DisplayName("clients of many kinds on three nodes take turns in one group, at each node")
    void takeTurnsInOneGroupOverThreeNodes() {
        List<ForeignClient> members = new ArrayList<>();
        try {
            for (Kind kind : MIXED) {
                ForeignClient member = kind.resume(node(members.size()).port(), Fresh.id());
                members.add(member);
                member.subscribe("$share/all/" + topic, 1);
            }
            int size = members.size();
            int turns = 3;
            for (int place = 0; place < 3; place++) {
                int from = place * turns * size;
                List<String> sent = texts(from, from + turns * size);
                try (ForeignClient publisher =
                        Kind.HIVEMQ_3.resume(node(place).port(), Fresh.id())) {
                    publisher.publishAll(topic, sent, 1);
                }
                Inbox.awaitTotal((place + 1) * sent.size(), inboxes(members));
            }
            List<String> got =
                    members.stream().flatMap(each -> each.inbox().payloads().stream()).toList();
            assertThat(got).containsExactlyInAnyOrderElementsOf(texts(0, 3 * turns * size));
            assertThat(members).allMatch(member -> member.inbox().size() >= turns);
        } finally {
            members.forEach(ForeignClient::close);
        }
    }

    private static List<Inbox> inboxes(List<ForeignClient> clients) {
        return clients.stream().map(ForeignClient::inbox).toList();
    }

    /**
     * It goes when it has nothing in flight: what these clients remember of an exchange ends with
     * the object, or the process. Mosquitto's library queues a QoS 2 message twice that is sent
     * again; so it gets QoS 1.
     */
    @ParameterizedTest(name = "{0}")
    @EnumSource
    @DisplayName("a client with a session goes from node to node and misses nothing")
    void missesNothingOnItsWayFromNodeToNode(Kind kind) {
        int qos = kind.subscribesAnew() ? 1 : 2;
        String id = Fresh.id();
        try (ForeignClient first = kind.resume(node(0).port(), id)) {
            assertThat(first.sessionPresent().orElse(false)).isFalse();
            subscribe(first, qos);
        }
        int sent = 0;
        for (int place = 1; place <= 3; place++) {
            List<String> waiting = texts(sent, sent += 10);
            List<String> later = texts(sent, sent += 10);
            try (ForeignClient publisher = Kind.PAHO_3.resume(node(place + 1).port(), Fresh.id())) {
                publisher.publishAll(topic, waiting, qos);
                try (ForeignClient there = kind.resume(node(place).port(), id)) {
                    assertThat(there.sessionPresent().orElse(true)).isTrue();
                    if (kind.subscribesAnew()) {
                        subscribe(there, qos);
                    }
                    there.inbox().await(2 * waiting.size());
                    nodes.all().forEach(node -> node.awaitMembers(share(), topic, 1));
                    publisher.publishAll(topic, later, qos);
                    there.inbox().await(2 * (waiting.size() + later.size()));
                    assertReceived(there, waiting, later);
                    awaitQuiet(publisher, there);
                }
            }
        }
    }

    private void subscribe(ForeignClient client, int qos) {
        client.subscribe(topic, qos);
        client.subscribe("$share/" + share() + "/" + topic, qos);
    }

    private String share() {
        return topic.replace('/', '-');
    }

    /** Everything as a plain subscriber and as the only member of a group: twice each, no more. */
    private static void assertReceived(
            ForeignClient client, List<String> waiting, List<String> later) {
        List<String> all = new ArrayList<>(waiting);
        all.addAll(waiting);
        all.addAll(later);
        all.addAll(later);
        assertThat(client.inbox().payloads()).containsExactlyInAnyOrderElementsOf(all);
    }

    /** What comes behind a last message says that nothing is in flight any more. */
    private void awaitQuiet(ForeignClient publisher, ForeignClient client) {
        Inbox inbox = client.inbox();
        int before = inbox.size();
        publisher.publish(topic, "last", 0);
        await().atMost(PATIENCE).until(() -> inbox.size() == before + 2);
    }
}
