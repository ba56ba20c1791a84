package io.rotamq.restarts;

import static io.rotamq.testkit.SubscribePacket.RETAIN_AS_PUBLISHED;
import static io.rotamq.testkit.SubscribePacket.RETAIN_IF_NEW;
import static io.rotamq.testkit.SubscribePacket.RETAIN_NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Retained messages over a restart of the broker. */
class RetainedRestartIT extends Restarted {

    private void retain(String name, String payload) {
        publish(PublishPacket.of(name, payload).qos(1, 1).retain());
    }

    @Test
    @Tag("C40")
    void joiningAGroupReplaysNothingThatWasRestored() {
        start();
        retain(topic, "retained");
        member(lasting("before")).leave();
        restart();
        RawClient before = back(lasting("before"));
        before.subscribe(group, 1);
        RawClient plainOptions = subscriber(ConnectPacket.v5("0"), group, 1);
        RawClient ifNew = subscriber(ConnectPacket.v5("1"), group, 1 | RETAIN_IF_NEW);
        RawClient asPublished = subscriber(ConnectPacket.v5("2"), group, 1 | RETAIN_AS_PUBLISHED);
        nothingMoreAt(before, plainOptions, ifNew, asPublished);
        for (int i = 0; i < 4; i++) {
            retain(topic, "live " + i);
        }
        assertThat(before.receive().retain()).isFalse();
        assertThat(plainOptions.receive().retain()).isFalse();
        assertThat(ifNew.receive().retain()).isFalse();
        assertThat(asPublished.receive().retain()).isTrue();
        nothingMoreAt(before, plainOptions, ifNew, asPublished);
    }

    @Test
    @Tag("C41")
    void resumingARestoredSessionIsNotSubscribing() {
        start();
        for (int i = 0; i < 100; i++) {
            retain(topic + "/" + i, "x");
        }
        RawClient client = subscriber(lasting("reader"), topic + "/#", 1);
        assertThat(drain(client)).hasSize(100);
        restart();
        nothingMoreAt(back(lasting("reader")));
        nothingMoreAt(back(lasting("reader"))); // a takeover
        restart();
        nothingMoreAt(back(lasting("reader")));
    }

    @Test
    @Tag("C42")
    @Tag("C46")
    void subscribingAgainAfterARestartReplaysAsAsked() {
        start();
        retain(topic, "retained");
        subscriber(lasting("reader"), topic, 0).receive();
        restart();
        RawClient reader = back(lasting("reader"));
        reader.subscribe(topic, 1); // the QoS of a subscription that was there
        assertThat(texts(reader.receive(1))).containsExactly("retained");
        reader.subscribe(topic, 1 | RETAIN_IF_NEW); // not new, for it was restored
        reader.subscribe(topic, 1 | RETAIN_NEVER);
        nothingMoreAt(reader);
        restart();
        RawClient again = back(lasting("reader"));
        again.subscribe(topic, 1 | RETAIN_IF_NEW);
        nothingMoreAt(again);
        publish(range("p", 1, 1), 1);
        assertThat(again.receive().qos()).isEqualTo(1);
        again.unsubscribe(topic);
        again.subscribe(topic, 1 | RETAIN_IF_NEW);
        assertThat(again.receive().text()).isEqualTo("retained");
    }

    @ParameterizedTest
    @Tag("C43")
    @EnumSource
    void whatWasClearedStaysGoneAndWhatWasReplacedIsTheLatest(Ending ending) {
        start(ending);
        RawClient plain = subscriber(lasting("plain"), topic + "/#", 1);
        subscriber(lasting("sharing"), "$share/g/" + topic + "/gone", 1);
        retain(topic + "/gone", "x");
        retain(topic + "/gone", "");
        retain(topic + "/stays", "old");
        retain(topic + "/stays", "new");
        plain.leave();
        restart();
        List<Received> atPlain = drain(back(lasting("plain")));
        assertThat(texts(atPlain)).containsExactly("x", "", "old", "new");
        assertThat(atPlain).noneMatch(Received::retain);
        assertThat(texts(drain(back(lasting("sharing"))))).containsExactly("x", "");
        List<Received> retained = drain(subscriber(ConnectPacket.v5("new"), topic + "/#", 1));
        assertThat(texts(retained)).containsExactly("new");
        retain(topic + "/stays", "");
        restart();
        nothingMoreAt(subscriber(ConnectPacket.v5("newer"), topic + "/#", 1));
    }

    @Test
    @Tag("C44")
    void veryManyRestoredMessagesAreReplayedToASlowSubscriber() {
        start();
        int count = 5_000; // several times what may wait in a session
        RawClient publisher = v5();
        for (int i = 0; i < count; i++) {
            publisher.publish(PublishPacket.of(topic + "/" + i, "x").qos(1, 1).retain());
        }
        restart();
        RawClient slow =
                subscriber(
                        ConnectPacket.v5("slow").with(Property.RECEIVE_MAXIMUM, 7),
                        topic + "/+",
                        1);
        assertThat(slow.receive(count).stream().map(Received::topic))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, count).mapToObj(i -> topic + "/" + i).toList());
        nothingMoreAt(slow);
    }

    @ParameterizedTest
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void aRetainedMessageKeepsEveryProperty(Ending ending) {
        start(ending);
        publish(
                PublishPacket.of(topic, "rich")
                        .qos(2, 1)
                        .retain()
                        .with(Property.PAYLOAD_FORMAT, 1)
                        .with(Property.CONTENT_TYPE, "text/plain")
                        .with(Property.RESPONSE_TOPIC, "answers/1")
                        .with(Property.CORRELATION_DATA, "abc".getBytes(StandardCharsets.UTF_8))
                        .user("b", "2")
                        .user("a", "1")
                        .user("b", "2"));
        restart();
        Received delivery = subscriber(ConnectPacket.v5("new"), topic, 2).receive();
        assertThat(delivery.qos()).isEqualTo(2);
        assertThat(delivery.properties().number(Property.PAYLOAD_FORMAT)).isEqualTo(1);
        assertThat(delivery.properties().text(Property.CONTENT_TYPE)).isEqualTo("text/plain");
        assertThat(delivery.properties().text(Property.RESPONSE_TOPIC)).isEqualTo("answers/1");
        assertThat(delivery.properties().binary(Property.CORRELATION_DATA))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("abc");
        assertThat(delivery.properties().users())
                .extracting(pair -> pair.name() + pair.value())
                .containsExactly("b2", "a1", "b2");
    }
}
