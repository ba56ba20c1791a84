package io.rotamq.restarts;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers that are away when the broker restarts, as {@code offline-members: skip} treats them. */
class OfflineWorkerRestartIT extends Restarted {

    @Test
    @Tag("C24")
    void onlineWorkersGetEverythingWhileARestoredOneIsAway() {
        start();
        member(lasting("a")).leave();
        member(lasting("b"));
        restart();
        RawClient b = back(lasting("b"));
        RawClient publisher = v5();
        for (int i = 0; i < 50; i++) {
            publisher.publish(topic, "one " + i, 1);
            publisher.publish(topic, "zero " + i, 0);
            assertThat(texts(b.receive(2))).containsExactly("one " + i, "zero " + i);
        }
        nothingMoreAt(back(lasting("a")), b);
    }

    @ParameterizedTest
    @Tag("C25")
    @CsvSource({"STOPPED, 1", "KILLED, 2"})
    void theOnlyWorkerGetsItsMessagesWhenItReturns(Ending ending, int qos) {
        start(ending);
        subscriber(lasting("a"), group, qos).leave();
        publish(List.of("before"), qos);
        restart();
        publish(List.of("after"), qos);
        List<Received> got = back(lasting("a")).receive(2);
        assertThat(texts(got)).containsExactly("before", "after");
        assertThat(got).allMatch(each -> each.qos() == qos).noneMatch(Received::dup);
    }

    @Test
    @Tag("C25")
    void fourWorkersThatAreAwayLoseNothing() {
        start();
        List<String> ids = List.of("a", "b", "c", "d");
        ids.forEach(id -> subscriber(lasting(id), group, 1).leave());
        publish(range("p", 1, 6), 1);
        restart();
        publish(range("p", 7, 12), 1);
        List<String> received = new ArrayList<>();
        ids.forEach(id -> received.addAll(texts(drain(back(lasting(id))))));
        assertThat(received).containsExactlyInAnyOrderElementsOf(range("p", 1, 12));
    }

    @Test
    @Tag("C25")
    void whoWasGrantedQos0HasNothingToComeBackTo() {
        start();
        subscriber(lasting("a"), group, 0).leave();
        publish(range("zero", 1, 3), 0);
        restart();
        publish(range("zero", 4, 6), 0);
        nothingMoreAt(back(lasting("a")));
    }

    @ParameterizedTest
    @Tag("C26")
    @ValueSource(booleans = {true, false})
    void theBacklogBelongsToTheGroupAndDrainsToWhoeverComes(boolean oneOfThem) {
        start();
        member(lasting("a")).leave();
        member(lasting("b")).leave();
        publish(range("p", 1, 100), 1);
        restart();
        RawClient first = oneOfThem ? back(lasting("a")) : member(ConnectPacket.v5("new"));
        assertThat(texts(first.receive(100))).isEqualTo(range("p", 1, 100));
        nothingMoreAt(back(lasting("b")), first);
    }

    @ParameterizedTest
    @Tag("C27")
    @CsvSource({"STOPPED, 4", "KILLED, 5"})
    void aResumedWorkerGetsEveryProperty(Ending ending, int level) {
        start(ending);
        RawClient away = client(lasting("a"));
        away.subscribe(SubscribePacket.id(1).filter(group, 1).identifier(5));
        away.leave();
        publish(
                PublishPacket.of(topic, "rich")
                        .qos(1, 1)
                        .with(Property.MESSAGE_EXPIRY, 100)
                        .with(Property.PAYLOAD_FORMAT, 1)
                        .with(Property.CONTENT_TYPE, "text/plain")
                        .with(Property.RESPONSE_TOPIC, "answers/1")
                        .with(Property.CORRELATION_DATA, "abc".getBytes(StandardCharsets.UTF_8))
                        .user("b", "2")
                        .user("a", "1")
                        .user("b", "2"));
        restart();
        Received delivery = back(ConnectPacket.of(level, "a").resume()).receive();
        assertThat(delivery.text()).isEqualTo("rich");
        if (level == 5) {
            assertThat(delivery.identifiers()).containsExactly(5L);
            assertThat(delivery.properties().number(Property.MESSAGE_EXPIRY)).isBetween(80L, 100L);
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

    @Test
    @Tag("C28")
    void restoredWildcardGroupsMatchAsBefore() {
        start();
        subscriber(lasting("a"), "$share/g/" + topic + "/+/#", 1).leave();
        publish(topic + "/a", List.of("before"), 1);
        restart();
        publish(topic + "/a", List.of("deep 0"), 1);
        publish(topic + "/a/b/c", List.of("deep 2"), 1);
        v5().publish(topic, "no match", 1);
        RawClient back = back(lasting("a"));
        assertThat(texts(back.receive(3))).containsExactly("before", "deep 0", "deep 2");
        nothingMoreAt(back);
    }
}
