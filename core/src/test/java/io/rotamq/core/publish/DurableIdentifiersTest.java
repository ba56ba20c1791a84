package io.rotamq.core.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.DurableBroker.Peer;
import io.rotamq.core.port.Store.Kind;
import org.junit.jupiter.api.Test;

/**
 * What is sent again after a crash: under its original identifier, with DUP, in the original order
 * and before newer messages [MQTT-4.4.0-1] [MQTT-2.2.1-4].
 */
class DurableIdentifiersTest {
    private static final String GROUP = "$share/g/t";

    private final DurableBroker broker = new DurableBroker(2);
    private final Peer publisher = broker.peer(1, "p").connect(false, 0, null);

    private Peer subscriber(String id, String filter, int qos) {
        Peer peer = broker.peer(0, id).connect();
        peer.subscribe(filter, qos);
        broker.settle();
        assertThat(peer.news()).containsExactly("NEW", "SUBACK");
        return peer;
    }

    private void publish(int qos, int number) {
        publisher.publish("t", qos, number);
        broker.settle();
    }

    /** After a crash nobody has a connection. */
    private Peer publisher() {
        Peer peer = broker.peer(1, "p").connect(false, 0, null);
        broker.settle();
        return peer;
    }

    private Peer again(String id) {
        Peer peer = broker.peer(0, id).connect();
        broker.settle();
        return peer;
    }

    @Test
    void resendsKeepIdentifierAndOrderAndComeBeforeNewerMessages() {
        Peer a = subscriber("a", "t", 1);
        for (int i = 1; i <= 5; i++) {
            publish(1, i);
        }
        a.puback(1);
        a.puback(3);
        broker.settle();
        broker.crash();
        publisher().publish("t", 1, 6);
        broker.settle();
        Peer again = again("a");
        assertThat(again.news()).containsExactly("RESUMED", "2/1/2!", "4/1/4!", "5/1/5!", "6/1/6");
        for (int id : new int[] {2, 4, 5, 6}) {
            again.puback(id);
        }
        broker.settle();
        assertThat(broker.entries(Kind.DELIVERY)).isZero();
        broker.crash();
        assertThat(again("a").news()).containsExactly("RESUMED");
    }

    @Test
    void whatWasQueuedHasItsIdentifierFromTheMomentThatItIsSent() {
        subscriber("a", "t", 1).drop();
        publish(1, 1);
        publish(1, 2);
        broker.crash();
        Peer a = broker.peer(0, "a").connectFor(1);
        broker.settle();
        assertThat(a.news()).containsExactly("RESUMED", "1/1/1");
        broker.crash();
        assertThat(again("a").news()).containsExactly("RESUMED", "1/1/1!", "2/1/2");
    }

    @Test
    void sendingDoesNotWaitForTheCommitAndACrashBeforeItSendsAnew() {
        subscriber("a", "t", 1).drop();
        publish(1, 1);
        Peer a = broker.peer(0, "a").connect();
        broker.work();
        while (a.received.size() < 2 && broker.commit()) {
            // Until it is sent.
        }
        assertThat(a.news()).containsExactly("RESUMED", "1/1/1");
        broker.crash();
        assertThat(again("a").news()).containsExactly("RESUMED", "1/1/1");
    }

    @Test
    void theSendQuotaHoldsForResends() {
        subscriber("a", "t", 1);
        for (int i = 1; i <= 3; i++) {
            publish(1, i);
        }
        broker.crash();
        Peer a = broker.peer(0, "a").connectFor(2);
        broker.settle();
        assertThat(a.news()).containsExactly("RESUMED", "1/1/1!", "2/1/2!");
        publisher().publish("t", 1, 4);
        broker.settle();
        assertThat(a.news()).isEmpty();
        a.puback(1);
        broker.settle();
        assertThat(a.news()).containsExactly("3/1/3!");
        a.puback(2);
        a.puback(3);
        broker.settle();
        assertThat(a.news()).containsExactly("4/1/4");
        a.puback(4);
        for (int i = 5; i <= 7; i++) {
            publisher().publish("t", 1, i);
            broker.settle();
        }
        assertThat(a.news()).containsExactly("5/1/5", "6/1/6");
    }

    @Test
    void newIdentifiersNeverMeetThoseInFlight() {
        Peer a = subscriber("a", "t", 2);
        for (int i = 1; i <= 4; i++) {
            publish(1 + i % 2, i);
        }
        assertThat(a.news()).containsExactly("1/2/1", "2/1/2", "3/2/3", "4/1/4");
        a.puback(4);
        a.pubrec(3);
        broker.settle();
        broker.crash();
        Peer p = publisher();
        for (int i = 5; i <= 8; i++) {
            p.publish("t", 1 + i % 2, i);
            broker.settle();
        }
        assertThat(again("a").news())
                .containsExactly(
                        "RESUMED",
                        "PUBREL 3",
                        "1/2/1!",
                        "2/1/2!",
                        "5/2/4",
                        "6/1/5",
                        "7/2/6",
                        "8/1/7");
    }

    @Test
    void aMessageThatPassedByAnOlderOneIsSentAgainBeforeIt() {
        Peer a = broker.peer(0, "a").connectFor(2);
        a.subscribe("t", 1);
        a.subscribe("$share/g/u", 1);
        broker.settle();
        a.news();
        publisher.publish("t", 1, 1);
        publisher.publish("t", 1, 2);
        publisher.publish("u", 1, 3);
        broker.settle();
        assertThat(a.news()).containsExactly("1/1/1", "3/1/2");
        a.puback(1);
        broker.settle();
        assertThat(a.news()).containsExactly("2/1/3");
        broker.crash();
        assertThat(again("a").news()).containsExactly("RESUMED", "3/1/2!", "2/1/3!");
        assertThat(broker.entries(Kind.DELIVERY)).isEqualTo(2);
    }

    @Test
    void aWorkerThatReturnsFirstGoesOnWithItsIdentifier() {
        subscriber("a", GROUP, 1);
        for (int i = 1; i <= 3; i++) {
            publish(1, i);
        }
        broker.crash();
        Peer again = again("a");
        assertThat(again.news()).containsExactly("RESUMED", "1/1/1!", "2/1/2!", "3/1/3!");
        for (int i = 1; i <= 3; i++) {
            again.puback(i);
        }
        broker.settle();
        assertThat(broker.entries(Kind.DELIVERY)).isZero();
        assertThat(broker.entries(Kind.MESSAGE)).isZero();
    }

    @Test
    void aWorkerThatReturnsLaterFindsWhatItHadWithAnother() {
        subscriber("a", GROUP, 1);
        publish(1, 1);
        broker.crash();
        Peer b = late("b");
        assertThat(b.news()).contains("NEW", "SUBACK", "1/1/1");
        Peer again = again("a");
        assertThat(again.news()).containsExactly("RESUMED");
        again.puback(1);
        b.puback(1);
        broker.settle();
        assertThat(broker.entries(Kind.DELIVERY)).isZero();
        assertThat(broker.entries(Kind.MESSAGE)).isZero();
    }

    private Peer late(String id) {
        Peer peer = broker.peer(1, id).connect();
        peer.subscribe(GROUP, 1);
        broker.settle();
        return peer;
    }

    @Test
    void whoHasLeftAGroupCompletesWhatItWasSentOrTheGroupGetsItBack() {
        Peer a = subscriber("a", GROUP, 1);
        publish(1, 1);
        publish(1, 2);
        subscriber("b", GROUP, 1).drop();
        a.unsubscribe(GROUP);
        broker.settle();
        broker.crash();
        Peer again = again("a");
        assertThat(again.news()).containsExactly("RESUMED", "1/1/1!", "2/1/2!");
        again.puback(1);
        broker.settle();
        broker.peer(0, "a").connect(true, 0, null);
        broker.settle();
        assertThat(again("b").news()).containsExactly("RESUMED", "2/1/1");
    }
}
