package io.rotamq.restarts;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Exactly once, in both directions, over a restart of the broker. */
class Qos2RestartIT extends Restarted {

    /** One exchange repeats its PUBLISH with DUP, one without, one goes on with PUBREL. */
    @ParameterizedTest
    @Tag("C30")
    @Tag("C35")
    @EnumSource
    void aPublishersExchangesGoOnAndAreDeliveredOnce(Ending ending) {
        start(ending);
        subscriber(lasting("plain"), topic, 2);
        member(lasting("sharing"));
        RawClient first = client(lasting("publisher"));
        for (int id = 1; id <= 3; id++) {
            first.send(PublishPacket.of(topic, "p " + id).qos(2, id));
            first.expect(Type.PUBREC, id);
        }
        restart();
        RawClient publisher = back(lasting("publisher"));
        publisher.send(PublishPacket.of(topic, "p 1").qos(2, 1).dup());
        assertThat(publisher.expect(Type.PUBREC, 1).code()).isZero();
        publisher.send(PublishPacket.of(topic, "p 2").qos(2, 2));
        assertThat(publisher.expect(Type.PUBREC, 2).code()).isZero();
        for (int id = 1; id <= 3; id++) {
            publisher.send(AckPacket.pubrel(id));
            assertThat(publisher.expect(Type.PUBCOMP, id).code()).as("PUBCOMP " + id).isZero();
        }
        assertThat(texts(drain(back(lasting("plain"))))).isEqualTo(range("p", 1, 3));
        assertThat(texts(drain(back(lasting("sharing"))))).isEqualTo(range("p", 1, 3));
    }

    @Test
    @Tag("C31")
    void everyDuplicateBeforePubrelIsAnsweredWithSuccessWhateverRestarts() {
        start();
        subscriber(lasting("plain"), topic, 2);
        RawClient publisher = client(lasting("publisher"));
        publisher.send(PublishPacket.of(topic, "p 1").qos(2, 1));
        publisher.expect(Type.PUBREC, 1);
        for (int life = 0; life < 2; life++) {
            restart();
            publisher = back(lasting("publisher"));
            for (int i = 0; i < 3; i++) {
                publisher.send(PublishPacket.of(topic, "p 1").qos(2, 1).dup());
                assertThat(publisher.expect(Type.PUBREC, 1).code()).isZero();
            }
        }
        publisher.send(AckPacket.pubrel(1));
        assertThat(publisher.expect(Type.PUBCOMP, 1).code()).isZero();
        restart();
        publisher = back(lasting("publisher"));
        publisher.send(AckPacket.pubrel(1));
        assertThat(publisher.expect(Type.PUBCOMP, 1).code()).isEqualTo(0x92);
        assertThat(texts(drain(back(lasting("plain"))))).containsExactly("p 1");
    }

    @ParameterizedTest(name = "{0}, message expiry {1}")
    @Tag("C33")
    @Tag("C34")
    @CsvSource({"STOPPED, 0", "KILLED, 1"})
    void pubrelIsOwedAfterARestartWhateverTheMessageExpiry(Ending ending, int expiry) {
        start(ending);
        RawClient plain = subscriber(lasting("plain"), topic, 2);
        RawClient sharing = member(lasting("sharing"));
        PublishPacket publish = PublishPacket.of(topic, "x").qos(2, 1);
        publish(expiry == 0 ? publish : publish.with(Property.MESSAGE_EXPIRY, expiry));
        int atPlain = received(plain);
        int atSharing = received(sharing);
        down();
        Await.elapsed(Duration.ofMillis(expiry * 1_200L));
        up();
        finishes(back(lasting("plain")), atPlain);
        finishes(back(lasting("sharing")), atSharing);
    }

    private static int received(RawClient client) {
        int id = client.delivery().packetId();
        client.send(AckPacket.pubrec(id));
        client.expect(Type.PUBREL, id);
        return id;
    }

    private static void finishes(RawClient client, int id) {
        client.expect(Type.PUBREL, id);
        client.send(AckPacket.pubcomp(id));
        nothingMoreAt(client);
    }

    @ParameterizedTest
    @Tag("C36")
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void resendsOnReconnectWithDupInOrderAndAtNoOtherTime(Ending ending) {
        start(ending);
        RawClient two = subscriber(lasting("two"), topic, 2);
        RawClient one = subscriber(lasting("one"), topic, 1);
        publish(range("p", 1, 3), 2);
        List<Received> atTwo = hold(two, 3);
        List<Received> atOne = hold(one, 3);
        restart();
        RawClient twoAgain = back(lasting("two"));
        RawClient oneAgain = back(lasting("one"));
        isSentAgain(atTwo, hold(twoAgain, 3));
        isSentAgain(atOne, hold(oneAgain, 3));
        nothingMoreAt(twoAgain, oneAgain);
    }

    @ParameterizedTest
    @Tag("C37")
    @ValueSource(booleans = {true, false})
    void finishedExchangesFreeTheirSlotWhateverRestarts(boolean isShared) {
        start();
        ConnectPacket connect = lasting("reader").with(Property.RECEIVE_MAXIMUM, 5);
        subscriber(connect, isShared ? group : topic, 2);
        List<String> received = new ArrayList<>();
        for (int life = 0; life < 6; life++) {
            restart();
            publish(range("life " + life, 1, 3), 2);
            RawClient client = back(connect);
            switch (life % 3) {
                case 0 -> client.delivery(); // and no more
                case 1 -> {
                    Received delivery = client.delivery();
                    received.add(delivery.text());
                    client.send(AckPacket.pubrec(delivery.packetId()));
                    client.await(Type.PUBREL, delivery.packetId());
                }
                default -> received.addAll(texts(finish(client)));
            }
        }
        restart();
        received.addAll(texts(finish(back(connect))));
        List<String> all = new ArrayList<>();
        for (int life = 0; life < 6; life++) {
            all.addAll(range("life " + life, 1, 3));
        }
        assertThat(received).containsExactlyInAnyOrderElementsOf(all);
    }

    /** Takes what comes, exchanges that another connection began included. */
    private static List<Received> finish(RawClient client) {
        List<Received> all = new ArrayList<>();
        for (Received next; (next = client.poll(Duration.ofMillis(250))) != null; ) {
            if (next.type() == Type.PUBREL) {
                client.send(AckPacket.pubcomp(next.packetId()));
            } else {
                all.add(next);
                client.send(AckPacket.pubrec(next.packetId()));
            }
        }
        return all;
    }

    @Test
    @Tag("C38")
    void theMessageWrittenIntoAConnectionOfADeadBrokerIsNotMissing() {
        start(Ending.KILLED);
        subscriber(lasting("one"), topic, 1);
        subscriber(lasting("two"), topic, 2);
        publish(range("p", 1, 3), 2); // written to both, and read by nobody
        restart();
        publish(range("p", 4, 6), 2);
        assertThat(texts(drain(back(lasting("one"))))).isEqualTo(range("p", 1, 6));
        assertThat(texts(drain(back(lasting("two"))))).isEqualTo(range("p", 1, 6));
    }

    @ParameterizedTest
    @Tag("C39")
    @ValueSource(ints = {0, 1, 2})
    void aRetainedMessageThatWasRestoredComesAsAnOrdinaryExchange(int qos) {
        start();
        subscriber(lasting("early"), "other", 2);
        publish(PublishPacket.of(topic, "x").qos(2, 1).retain());
        restart();
        for (ConnectPacket connect : List.of(lasting("early"), ConnectPacket.v5(Fresh.id()))) {
            RawClient client = subscriber(connect, topic, qos);
            Received delivery = client.receive();
            assertThat(delivery.text()).isEqualTo("x");
            assertThat(delivery.qos()).isEqualTo(qos);
            assertThat(delivery.retain()).isTrue();
            nothingMoreAt(client);
        }
    }
}
