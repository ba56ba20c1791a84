package io.rotamq.restarts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.FullCheck;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What users lost elsewhere when a broker was stopped or killed and started again. */
class PersistenceRestartIT extends Restarted {
    static List<Arguments> endingsAndQos() {
        return FullCheck.widen(
                List.of(arguments(Ending.STOPPED, 1), arguments(Ending.STOPPED, 2)),
                List.of(arguments(Ending.KILLED, 1), arguments(Ending.KILLED, 2)));
    }

    static List<Arguments> endingsAndStrategies() {
        return FullCheck.widen(
                List.of(
                        arguments(Ending.STOPPED, "round_robin_per_group"),
                        arguments(Ending.STOPPED, "failover"),
                        arguments(Ending.KILLED, "key_shared")),
                List.of(arguments(Ending.KILLED, "round_robin_per_group")));
    }

    /** The publisher is there as soon as the port is open, and its messages are not for nobody. */
    @ParameterizedTest
    @Tag("C107")
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void restoredSessionsAndGroupsGetWhatIsPublishedBeforeTheyReturn(Ending ending) {
        start(ending);
        subscriber(lasting("plain"), topic, 1);
        member(lasting("sharing"));
        restart();
        Received ack = v5().publish(topic, "first", 1);
        assertThat(ack.code()).as("matching subscribers").isZero();
        assertThat(texts(drain(back(lasting("plain"))))).containsExactly("first");
        assertThat(texts(drain(back(lasting("sharing"))))).containsExactly("first");
    }

    /** 100 sessions, and groups that have only such members; one client comes back. */
    @ParameterizedTest
    @Tag("C113")
    @MethodSource("endingsAndQos")
    void subscribersThatDoNotReturnBlockNoPublisher(Ending ending, int qos) {
        start(ending);
        for (int i = 0; i < 100; i++) {
            RawClient client = subscriber(lasting("dead" + i), topic, 2);
            client.subscribe("$share/g" + i % 7 + "/" + topic, 2);
        }
        restart();
        publish(range("p", 1, 20), qos);
        List<Received> got = drain(back(lasting("dead42")));
        assertThat(texts(got).stream().distinct()).containsExactlyElementsOf(range("p", 1, 20));
        assertThat(got).as("its own copies and those of its group").hasSize(40);
    }

    @ParameterizedTest
    @Tag("C111")
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void theQueueOfASessionIsThereInOrderWithItsPropertiesAfterTwoRestarts(Ending ending) {
        start(ending, "session.max-queued-messages=2000");
        subscriber(lasting("reader"), topic + "/+", 2).leave();
        int count = 900;
        RawClient publisher = v5();
        for (int i = 1; i <= count; i++) {
            publisher.publish(
                    PublishPacket.of(topic + "/" + i % 3, "p " + i)
                            .qos(1 + i % 2, i)
                            .user("number", String.valueOf(i)));
        }
        restart();
        restart();
        List<Received> got = back(lasting("reader")).receive(count);
        assertThat(texts(got)).isEqualTo(range("p", 1, count));
        assertThat(got)
                .allSatisfy(each -> {
                    int number = Integer.parseInt(each.text().substring(2));
                    assertThat(each.topic()).isEqualTo(topic + "/" + number % 3);
                    assertThat(each.qos()).isEqualTo(1 + number % 2);
                    assertThat(each.properties().users())
                            .extracting(pair -> pair.value())
                            .containsExactly(String.valueOf(number));
                });
    }

    /** Some before, some between two restarts, some after; the client returns in between. */
    @ParameterizedTest
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void theOrderOfAPublisherIsKeptOverRestartsAndReconnects(Ending ending) {
        start(ending);
        ConnectPacket small = lasting("reader").with(Property.RECEIVE_MAXIMUM, 10);
        RawClient reader = subscriber(small, topic + "/#", 2);
        publishTurnwise(1, 60);
        List<Received> got = new ArrayList<>(reader.receive(25));
        hold(reader, 10); // and loses them
        settle(reader);
        restart();
        publishTurnwise(61, 120);
        RawClient back = back(small);
        List<Received> rest = drain(back);
        got.addAll(rest);
        restart();
        publishTurnwise(121, 150);
        got.addAll(drain(back(small)));
        for (String name : List.of(topic + "/a", topic + "/b")) {
            assertThat(got.stream().filter(each -> each.topic().equals(name)).map(Received::text))
                    .as(name)
                    .containsExactlyElementsOf(range("p", 1, 150));
        }
    }

    /** To two topics at once, from one publisher, which has a session. */
    private void publishTurnwise(int first, int last) {
        RawClient publisher = client(lasting("publisher"));
        for (String payload : range("p", first, last)) {
            publisher.publish(topic + "/a", payload, 1);
            publisher.publish(topic + "/b", payload, 2);
        }
        publisher.leave();
    }

    @ParameterizedTest
    @Tag("C112")
    @MethodSource("endingsAndQos")
    void allOfSeveralComeAfterARestartAndNotOnlyTheLast(Ending ending, int qos) {
        start(ending);
        ConnectPacket one = lasting("reader").with(Property.RECEIVE_MAXIMUM, 1);
        RawClient reader = subscriber(one, topic, qos);
        publish(List.of("A", "B", "C"), qos);
        List<Received> held = hold(reader, 1); // and is stuck with it
        restart();
        RawClient back = back(one);
        List<Received> got = back.receive(3);
        assertThat(texts(got)).containsExactly("A", "B", "C");
        isSentAgain(held, got.subList(0, 1));
        assertThat(got.subList(1, 3)).noneMatch(Received::dup);
        nothingMoreAt(back);
    }

    @ParameterizedTest(name = "{0}, {1}")
    @Tag("C114")
    @MethodSource("endingsAndStrategies")
    void aGroupWithUnacknowledgedMessagesAndNoMemberGoesOnAfterARestart(
            Ending ending, String strategy) {
        start(ending, "sharing.default-strategy=" + strategy, "sharing.key=topic");
        String filter = "$share/g/" + topic + "/+";
        ConnectPacket window = lasting("worker").with(Property.RECEIVE_MAXIMUM, 10);
        RawClient worker = subscriber(window, filter, 1);
        publishToTen("old");
        worker.receive(5);
        settle(worker);
        worker.leave();
        restart();
        publishToTen("new");
        RawClient back = back(window);
        List<Received> got = drain(back);
        List<String> expected = new ArrayList<>(range("old", 6, 10));
        expected.addAll(range("new", 1, 10));
        assertThat(texts(got)).containsExactlyInAnyOrderElementsOf(expected);
        publishToTen("later");
        assertThat(texts(drain(back))).isEqualTo(range("later", 1, 10));
        nothingMoreAt(subscriber(ConnectPacket.v5("another"), filter, 1));
    }

    private void publishToTen(String name) {
        RawClient publisher = v5();
        for (int i = 1; i <= 10; i++) {
            publisher.publish(topic + "/" + i, name + " " + i, 1);
        }
        publisher.leave();
    }

    @Test
    @Tag("C70")
    void sessionPresentTellsTheTruthOverRestarts() {
        start();
        RawClient first = open();
        assertThat(first.connect(lasting("s")).sessionPresent()).isFalse();
        restart();
        back(lasting("s"));
        client(ConnectPacket.v5("s")).leave();
        restart();
        RawClient after = open();
        assertThat(after.connect(lasting("s")).sessionPresent()).as("ended").isFalse();
        restart();
        back(lasting("s"));
        assertThat(broker().kick("s")).isTrue();
        restart();
        RawClient kicked = open();
        assertThat(kicked.connect(lasting("s")).sessionPresent()).as("removed").isFalse();
    }

    @Test
    @Tag("C69")
    void aCleanStartLeavesNothingBehindInTheStore() {
        start();
        subscriber(lasting("s"), topic, 1).leave();
        subscriber(lasting("s"), group, 1).leave();
        publish(range("p", 1, 10), 1);
        client(ConnectPacket.v5("s")).leave();
        restart();
        assertThat(broker().sessions()).isZero();
        assertThat(broker().memoryUsed()).isZero();
        assertThat(v5().publish(topic, "unheard", 1).code()).isEqualTo(0x10);
        nothingMoreAt(client(lasting("s")));
    }
}
