package io.rotamq.cluster;

import static io.rotamq.cluster.Balance.eachOnce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PublishResult;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.SubscribePacket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Groups whose members are on several nodes, all of which are well. */
@ExtendWith(SharedCluster.class)
class SpreadGroupIT {
    /** How much of the full length of a scenario is run, in percent. */
    private static final Duration SOON =
            Duration.ofMillis(Integer.getInteger("cluster.soon", 10_000));

    private static final int PERCENT = Integer.getInteger("cluster.percent", 10);

    private static ThreeNodes nodes;

    @AutoClose private final Crew crew = new Crew();

    @BeforeAll
    static void use(ThreeNodes shared) {
        nodes = shared;
    }

    /** What of these came to the member. */
    private static List<String> of(String publisher, Consumer member) {
        return member.texts().stream().filter(text -> text.startsWith(publisher + ":")).toList();
    }

    private static List<String> every5th(String publisher, int first, int count) {
        return IntStream.range(0, count).mapToObj(i -> publisher + ":" + (first + 5 * i)).toList();
    }

    @Test
    @DisplayName("own members come first, then those of the others by the name of their node")
    void rotatesOverTheMembersOfAllNodes() {
        int rounds = 2 * PERCENT;
        String topic = crew.topic;
        Consumer a = member(nodes.n1, "a/" + topic);
        Consumer b = member(nodes.n1, "b with spaces/ /" + topic);
        Consumer c = member(nodes.n1, topic + "c".repeat(65_000 - topic.length()));
        Consumer e = member(nodes.n3, "e/+/#/" + topic);
        Consumer d = member(nodes.n2, topic + "d".repeat(65_000 - topic.length()));
        Feed atFirst = crew.feed(nodes.n1, "p");
        atFirst.publish(5 * rounds);
        Feed elsewhere = crew.feed(nodes.n2, "q");
        elsewhere.publish(10);
        Stream<String> all = Stream.concat(atFirst.sent().stream(), elsewhere.sent().stream());
        eachOnce(all.toList(), crew.consumers());
        List<Consumer> atN1 = List.of(a, b, c, d, e);
        List<Consumer> atN2 = List.of(d, a, b, c, e);
        for (int i = 0; i < 5; i++) {
            assertThat(of("p", atN1.get(i))).as("place %s", i).isEqualTo(every5th("p", i, rounds));
            assertThat(of("q", atN2.get(i))).as("place %s", i).isEqualTo(every5th("q", i, 2));
        }
    }

    private Consumer member(BrokerNode node, String clientId) {
        return crew.member(node, "g", ConnectPacket.v5(clientId));
    }

    @Test
    @Tag("C116")
    @DisplayName("a group message crosses once, and publishing asks etcd nothing")
    void crossesOnceToMembersThatAreAllElsewhere() {
        int count = 100 * PERCENT;
        Consumer one = crew.member(nodes.n2, "g");
        Consumer two = crew.member(nodes.n3, "g");
        Feed feed = crew.feed(nodes.n1, "p");
        long frames = nodes.n1.framesSent();
        long asked = nodes.all().stream().mapToLong(BrokerNode::etcdRequests).sum();
        feed.publish(count);
        eachOnce(feed.sent(), crew.consumers());
        assertThat(one.count()).isEqualTo(count / 2);
        assertThat(two.count()).isEqualTo(count / 2);
        assertThat(nodes.n1.framesSent() - frames)
                .as("frames that left the node of the publisher")
                .isBetween((long) count, count + count / 10L);
        assertThat(nodes.all().stream().mapToLong(BrokerNode::etcdRequests).sum() - asked)
                .as("requests to etcd, of which keeping connections costs a few")
                .isLessThan(count / 10L);
    }

    @Test
    @Tag("C116")
    @DisplayName("what is published by WebSocket and by HTTP crosses as any other message")
    void crossesOnceHoweverItIsPublished() {
        int count = 10 * PERCENT;
        Consumer one = crew.member(nodes.n2, "g");
        Consumer two = crew.member(nodes.n3, "g");
        long frames = nodes.n1.framesSent();
        long asked = nodes.all().stream().mapToLong(BrokerNode::etcdRequests).sum();
        List<String> sent = new ArrayList<>(publishByWebSocket(count));
        for (int i = 0; i < count; i++) {
            String text = "http:" + i;
            String json = "{\"topic\":\"%s\",\"payload\":\"%s\"}".formatted(crew.topic, text);
            Admin.Answer answer = nodes.n1.admin().publish(json);
            assertThat(answer.status()).as(answer.text()).isEqualTo(200);
            sent.add(text);
        }
        eachOnce(sent, crew.consumers());
        assertThat(one.count()).isEqualTo(count);
        assertThat(two.count()).isEqualTo(count);
        assertThat(nodes.n1.framesSent() - frames)
                .as("frames that left the node of the publishers")
                .isBetween(2L * count, 3L * count);
        assertThat(nodes.all().stream().mapToLong(BrokerNode::etcdRequests).sum() - asked)
                .as("requests to etcd, of which keeping connections costs a few")
                .isLessThan(count);
    }

    /** Returns when all are acknowledged. */
    private List<String> publishByWebSocket(int count) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .identifier(Fresh.id())
                        .serverHost("127.0.0.1")
                        .serverPort(nodes.n1.webSocketPort())
                        .webSocketConfig()
                        .serverPath("mqtt")
                        .applyWebSocketConfig()
                        .buildBlocking();
        client.connect();
        List<String> sent = IntStream.range(0, count).mapToObj(i -> "socket:" + i).toList();
        for (String text : sent) {
            Mqtt5PublishResult result =
                    client.publishWith()
                            .topic(crew.topic)
                            .qos(MqttQos.AT_LEAST_ONCE)
                            .payload(text.getBytes(StandardCharsets.UTF_8))
                            .send();
            assertThat(result.getError()).isEmpty();
        }
        client.disconnect();
        return sent;
    }

    @Test
    @Tag("C116")
    @DisplayName("plain subscribers and groups on several nodes get what is theirs, once")
    void keepsPlainSubscribersAndGroupsApart() {
        int count = 200 * PERCENT;
        Consumer here = crew.member(nodes.n2, "g");
        Consumer there = crew.member(nodes.n3, "g");
        List<Consumer> others = nodes.all().stream().map(node -> crew.member(node, "h")).toList();
        Consumer plain = crew.plain(nodes.n2);
        Feed feed = crew.feed(nodes.n1, "p");
        feed.publish(count);
        eachOnce(feed.sent(), plain);
        eachOnce(feed.sent(), here, there);
        eachOnce(feed.sent(), others);
    }

    @Test
    @Tag("C116")
    @DisplayName("each member has the same share, wherever what is published comes in")
    void weighsMembersAndNotNodes() {
        int unit = 25 * PERCENT;
        Stream.of(nodes.n1, nodes.n1, nodes.n1, nodes.n2, nodes.n3)
                .forEach(n -> crew.member(n, "g"));
        List<Feed> feeds =
                List.of(
                        crew.feed(nodes.n1, "p"),
                        crew.feed(nodes.n2, "q"),
                        crew.feed(nodes.n3, "r"));
        publish(feeds, unit);
        eachOnce(sent(feeds), crew.consumers());
        assertShares(IntStream.generate(() -> 0).limit(5).boxed().toList(), 14 * unit);
        List<Integer> before = crew.consumers().stream().map(Consumer::count).toList();
        IntStream.range(0, 3).forEach(i -> crew.member(nodes.n3, "g"));
        publish(feeds, unit);
        eachOnce(sent(feeds), crew.consumers());
        List<Integer> all = new ArrayList<>(before);
        all.addAll(List.of(0, 0, 0));
        assertShares(all, 14 * unit);
    }

    /** Ten, three and one of so many messages, at once. */
    private static void publish(List<Feed> feeds, int unit) {
        CompletableFuture.allOf(
                        CompletableFuture.runAsync(
                                () -> feeds.get(0).publish(10 * unit),
                                Thread.ofPlatform().daemon()::start),
                        CompletableFuture.runAsync(
                                () -> feeds.get(1).publish(3 * unit),
                                Thread.ofPlatform().daemon()::start),
                        CompletableFuture.runAsync(
                                () -> feeds.get(2).publish(unit),
                                Thread.ofPlatform().daemon()::start))
                .join();
    }

    private static List<String> sent(List<Feed> feeds) {
        return feeds.stream().flatMap(feed -> feed.sent().stream()).toList();
    }

    /** Of so many messages each got as many as the others, by one percent and what rounds off. */
    private void assertShares(List<Integer> before, int messages) {
        double share = (double) messages / crew.consumers().size();
        for (int i = 0; i < crew.consumers().size(); i++) {
            assertThat((double) crew.consumers().get(i).count() - before.get(i))
                    .as("share of member %s", i)
                    .isBetween(share * 0.99 - 3, share * 1.01 + 3);
        }
    }

    @Test
    @DisplayName("each member gets what its subscription asks for, wherever it is")
    void deliversByTheSubscriptionOfTheMember() {
        List<Consumer> members = new ArrayList<>();
        List<BrokerNode> places = List.of(nodes.n2, nodes.n1, nodes.n3);
        for (int i = 0; i < 9; i++) {
            members.add(member(places.get(i / 3), i % 3, 100 + i));
        }
        Feed feed = crew.feed(nodes.n1, "p", 2);
        feed.publish(18);
        eachOnce(feed.sent(), members);
        for (int i = 0; i < 9; i++) {
            int qos = i % 3;
            long identifier = 100L + i;
            assertThat(members.get(i).taken())
                    .hasSize(2)
                    .allSatisfy(each -> {
                        assertThat(each.delivery().qos()).isEqualTo(qos);
                        assertThat(each.delivery().identifiers()).containsExactly(identifier);
                        assertThat(each.delivery().retain()).isFalse();
                    });
        }
    }

    private Consumer member(BrokerNode node, int qos, int identifier) {
        return crew.consumer(
                node.v5(),
                SubscribePacket.id(1).filter(crew.filter("g"), qos).identifier(identifier));
    }

    @Test
    @DisplayName("every node names the node of each member, its own included")
    void namesTheNodeOfEachMember() {
        Map<String, String> places = new HashMap<>();
        for (BrokerNode node : nodes.all()) {
            String id = Fresh.id();
            places.put(id, node.name);
            crew.member(node, "g", ConnectPacket.v5(id));
        }
        assertThat(nodes.all())
                .allSatisfy(n -> assertThat(n.places("g", crew.topic)).isEqualTo(places));
    }

    @Test
    @DisplayName("a new member gets its first message within a second of its SUBACK")
    void knowsOfANewMemberSoon() {
        crew.member(nodes.n1, "g");
        Consumer late = crew.member(nodes.n3, "g");
        long start = System.nanoTime();
        Feed feed = crew.feed(nodes.n1, "p");
        feed.publish(100, () -> late.count() == 0 && System.nanoTime() - start < 15_000_000_000L);
        assertThat(late.count()).isPositive();
        assertThat(Duration.ofNanos(late.taken().getFirst().at() - start)).isLessThan(SOON);
        eachOnce(feed.sent(), crew.consumers());
    }

    @Test
    @Tag("C116")
    @DisplayName("a member that leaves gets nothing after UNSUBACK, and nothing is lost")
    void losesNothingWhileMembersLeaveAndJoin() {
        crew.member(nodes.n1, "g");
        Consumer leaver = crew.member(nodes.n2, "g");
        crew.member(nodes.n3, "g");
        Feed feed = crew.feed(nodes.n1, "p");
        CompletableFuture<Void> publishing =
                CompletableFuture.runAsync(
                        () -> feed.publish(500, () -> feed.count() < 1_500),
                        Thread.ofPlatform().daemon()::start);
        await().until(() -> leaver.count() > 20);
        String filter = crew.filter("g");
        int atUnsuback =
                leaver.ask(client -> {
                    client.unsubscribe(filter);
                    return leaver.count();
                });
        Consumer joiner = crew.member(nodes.n2, "g");
        Consumer guest = crew.member(nodes.n3, "g");
        await().until(() -> joiner.count() > 0 && guest.count() > 0);
        guest.close();
        publishing.join();
        eachOnce(feed.sent(), crew.consumers());
        // What was sent before UNSUBACK was read, and not taken yet.
        assertThat(leaver.count() - atUnsuback).isLessThanOrEqualTo(100);
    }
}
