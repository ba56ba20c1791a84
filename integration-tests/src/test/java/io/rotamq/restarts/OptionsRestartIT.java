package io.rotamq.restarts;

import static io.rotamq.testkit.SubscribePacket.NO_LOCAL;
import static io.rotamq.testkit.SubscribePacket.RETAIN_AS_PUBLISHED;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.WillMessage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Everything that belongs to a session comes back with it. */
class OptionsRestartIT extends Restarted {

    @ParameterizedTest
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void subscriptionsKeepTheirOptionsAndIdentifiers(Ending ending) {
        start(ending);
        RawClient before = client(lasting("s"));
        before.subscribe(
                SubscribePacket.id(1)
                        .filter(topic + "/published", 1 | RETAIN_AS_PUBLISHED)
                        .identifier(7));
        before.subscribe(
                SubscribePacket.id(2).filter(topic + "/local", 2 | NO_LOCAL).identifier(8));
        before.subscribe(SubscribePacket.id(3).filter(topic + "/plain", 0));
        before.subscribe(SubscribePacket.id(4).filter(group + "/#", 1).identifier(268_435_455));
        restart();
        RawClient s = back(lasting("s"));
        RawClient other = v5();

        other.publish(PublishPacket.of(topic + "/published", "kept").qos(2, 1).retain());
        List<Received> two = s.receive(2);
        assertThat(two).extracting(Received::text).containsOnly("kept");
        assertThat(two).extracting(Received::qos).containsOnly(1);
        assertThat(two.stream().filter(Received::retain).map(Received::identifiers))
                .containsExactly(List.of(7L));
        assertThat(two.stream().filter(each -> !each.retain()).map(Received::identifiers))
                .containsExactly(List.of(268_435_455L));

        s.publish(topic + "/local", "own", 2);
        assertThat(s.receive().identifiers()).as("its group alone").containsExactly(268_435_455L);
        other.publish(topic + "/local", "foreign", 2);
        assertThat(s.receive(2).stream().flatMap(each -> each.identifiers().stream()))
                .containsExactlyInAnyOrder(8L, 268_435_455L);

        other.publish(topic + "/plain", "zero", 2);
        two = s.receive(2);
        assertThat(two).extracting(Received::qos).containsExactlyInAnyOrder(0, 1);
        nothingMoreAt(s);
    }

    /** Of overlapping subscriptions those that matched when it was queued. */
    @Test
    @Tag("C53")
    void aQueuedMessageKeepsTheIdentifiersThatMatchedIt() {
        start();
        RawClient before = client(lasting("s"));
        before.subscribe(SubscribePacket.id(1).filter(topic + "/+", 1).identifier(11));
        before.subscribe(SubscribePacket.id(2).filter(topic + "/#", 2).identifier(22));
        before.leave();
        publish(topic + "/a", List.of("queued"), 2);
        restart();
        RawClient s = back(lasting("s"));
        assertThat(s.receive(2))
                .map(copy -> "QoS " + copy.qos() + " " + copy.identifiers())
                .containsExactlyInAnyOrder("QoS 1 [11]", "QoS 2 [22]");
        s.unsubscribe(topic + "/+");
        publish(topic + "/a", List.of("live"), 2);
        assertThat(s.receive().identifiers()).containsExactly(22L);
    }

    @Test
    void anUnsubscribedFilterStaysGoneAndAReplacedOneIsTheLatest() {
        start();
        RawClient before = client(lasting("s"));
        before.subscribe(topic, 2);
        before.subscribe(group, 2);
        before.unsubscribe(topic);
        before.subscribe(SubscribePacket.id(1).filter(group, 2).identifier(1));
        before.subscribe(SubscribePacket.id(1).filter(group, 1).identifier(2));
        restart();
        publish(List.of("x"), 2);
        RawClient s = back(lasting("s"));
        Received delivery = s.receive();
        assertThat(delivery.identifiers()).containsExactly(2L);
        assertThat(delivery.qos()).isEqualTo(1);
        nothingMoreAt(s);
    }

    @ParameterizedTest
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void aQueuedMessageKeepsEveryPropertyAndLargePayloads(Ending ending) {
        start(ending);
        subscriber(lasting("s"), topic, 2).leave();
        byte[] payload = new byte[100_000];
        IntStream.range(0, payload.length).forEach(i -> payload[i] = (byte) (i * 31));
        publish(
                PublishPacket.of(topic, "")
                        .payload(payload)
                        .qos(2, 1)
                        .with(Property.MESSAGE_EXPIRY, 1_000)
                        .with(Property.CONTENT_TYPE, "application/octet-stream")
                        .with(Property.RESPONSE_TOPIC, "answers/\u00fc")
                        .with(Property.CORRELATION_DATA, new byte[] {0, 1, (byte) 0xFF})
                        .user("", "")
                        .user("name", "value")
                        .user("name", "\ud83d\ude00"));
        publish(PublishPacket.of(topic, "").qos(1, 1));
        restart();
        RawClient s = back(lasting("s"));
        Received rich = s.receive();
        assertThat(rich.payload()).isEqualTo(payload);
        assertThat(rich.properties().number(Property.MESSAGE_EXPIRY)).isBetween(900L, 1_000L);
        assertThat(rich.properties().text(Property.CONTENT_TYPE))
                .isEqualTo("application/octet-stream");
        assertThat(rich.properties().text(Property.RESPONSE_TOPIC)).isEqualTo("answers/\u00fc");
        assertThat(rich.properties().binary(Property.CORRELATION_DATA))
                .containsExactly(0, 1, (byte) 0xFF);
        assertThat(rich.properties().users())
                .extracting(pair -> pair.name() + "=" + pair.value())
                .containsExactly("=", "name=value", "name=\ud83d\ude00");
        Received empty = s.receive();
        assertThat(empty.payload()).isEmpty();
        assertThat(empty.properties().entries()).isEmpty();
    }

    /**
     * A killed node: under way at QoS 1 and 2, plain and of a group that keeps; 100 queued;
     * options; a will.
     */
    @Test
    @DisplayName("a client whose node was killed finds everything again")
    void aClientWhoseNodeWasKilledFindsEverythingAgain() {
        start(Ending.KILLED, "sharing.offline-members=keep");
        subscriber(lasting("watcher"), "wills/#", 1).leave();
        WillMessage will = WillMessage.of("wills/s", "gone").qos(1).user("a", "1").delay(2);
        ConnectPacket connect = lasting("s").with(Property.RECEIVE_MAXIMUM, 12).will(will);
        RawClient s = client(connect);
        s.subscribe(
                SubscribePacket.id(1)
                        .filter(topic + "/plain", 2 | RETAIN_AS_PUBLISHED)
                        .identifier(1));
        s.subscribe(SubscribePacket.id(2).filter("$share/g/" + topic + "/shared", 2).identifier(2));
        RawClient publisher = client(lasting("publisher"));
        for (int i = 1; i <= 3; i++) {
            for (int qos = 1; qos <= 2; qos++) {
                publisher.publish(topic + "/plain", "under way " + qos + "." + i, qos);
                publisher.publish(topic + "/shared", "under way " + qos + "." + i, qos);
            }
        }
        List<Received> held = hold(s, 12);
        for (int i = 1; i <= 50; i++) {
            publisher.publish(
                    PublishPacket.of(topic + "/plain", "queued " + i)
                            .qos(1 + i % 2, i)
                            .retain()
                            .user("number", String.valueOf(i)));
            publisher.publish(topic + "/shared", "queued " + i, 1 + i % 2);
        }
        restart();
        publish(topic + "/plain", List.of("after"), 1);
        publish(topic + "/shared", List.of("after"), 1);

        Received news = back(lasting("watcher")).receive();
        assertThat(news.text()).as("its will, for it did not return in time").isEqualTo("gone");
        assertThat(news.properties().users()).hasSize(1);
        RawClient returned = back(connect);
        isSentAgain(held, returned.receive(12));
        checkQueued(returned.receive(102));
        nothingMoreAt(returned);
    }

    private void checkQueued(List<Received> queued) {
        for (String name : List.of("/plain", "/shared")) {
            List<Received> here =
                    queued.stream().filter(each -> each.topic().equals(topic + name)).toList();
            assertThat(texts(here.subList(0, 50))).isEqualTo(range("queued", 1, 50));
            assertThat(here.getLast().text()).isEqualTo("after");
            long identifier = name.equals("/plain") ? 1 : 2;
            assertThat(here).allMatch(each -> each.identifiers().equals(List.of(identifier)));
            assertThat(here).noneMatch(Received::dup);
        }
        assertThat(queued.stream().filter(Received::retain)).as("retain as published").hasSize(50);
        assertThat(queued.stream().filter(each -> !each.properties().users().isEmpty()))
                .hasSize(50)
                .allMatch(each ->
                        new String(each.payload(), StandardCharsets.UTF_8)
                                .equals("queued " + each.properties().users().getFirst().value()));
    }
}
