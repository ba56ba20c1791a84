package io.rotamq.core.publish.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.DurableBroker.Peer;
import io.rotamq.core.port.Store.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Retained messages that a new subscription of a durable session was still to get. */
class DurableReplayTest {
    private final DurableBroker broker = new DurableBroker(2);

    private void retain(int from, int to, int qos) {
        Peer p = broker.peer(1, "p").connect(false, 0, null);
        for (int i = from; i <= to; i++) {
            p.publish("r/" + i, qos, i, true, String.valueOf(i));
        }
        broker.settle();
        p.drop();
    }

    /** One that takes so many at a time. */
    private Peer subscriber(int window, int qos) {
        Peer peer = broker.peer(0, "a").connectFor(window);
        peer.subscribe("r/#", qos);
        broker.settle();
        assertThat(peer.received).contains("NEW", "SUBACK");
        return peer;
    }

    private Peer again(int window) {
        Peer peer = broker.peer(0, "a").connectFor(window);
        broker.settle();
        assertThat(peer.received).startsWith("RESUMED");
        return peer;
    }

    private static List<String> publishes(Peer peer) {
        return peer.news().stream().filter(packet -> packet.contains("/")).toList();
    }

    private static String payload(String publish) {
        return publish.substring(0, publish.indexOf('/'));
    }

    private static int identifier(String publish) {
        return Integer.parseInt(publish.replace("!", "").split("/", 3)[2]);
    }

    @Test
    void theRestComesAfterACrashAndWhatWasAcknowledgedDoesNotComeAgain() {
        retain(1, 6, 1);
        Peer a = subscriber(2, 1);
        List<String> first = publishes(a);
        assertThat(first).hasSize(2);
        a.puback(identifier(first.getFirst()));
        broker.settle();
        List<String> more = publishes(a);
        assertThat(more).hasSize(1);
        broker.crash();
        broker.crash();
        Peer again = again(100);
        List<String> rest = publishes(again);
        assertThat(rest).startsWith(first.getLast() + "!", more.getFirst() + "!");
        List<String> got = new ArrayList<>(rest.stream().map(DurableReplayTest::payload).toList());
        got.add(payload(first.getFirst()));
        assertThat(got).containsExactlyInAnyOrder("1", "2", "3", "4", "5", "6");
        rest.forEach(publish -> again.puback(identifier(publish)));
        broker.settle();
        assertThat(broker.entries(Kind.REPLAY)).isZero();
        assertThat(broker.entries(Kind.DELIVERY)).isZero();
        broker.crash();
        assertThat(publishes(again(100))).isEmpty();
    }

    @Test
    void atQos2EachComesOnceHoweverOftenTheProcessEnds() {
        retain(1, 7, 2);
        Peer peer = subscriber(1, 2);
        List<String> got = new ArrayList<>();
        Set<Integer> unreleased = new HashSet<>();
        for (int round = 0; round < 40; round++) {
            for (String packet : peer.news()) {
                if (packet.startsWith("PUBREL ")) {
                    unreleased.remove(Integer.parseInt(packet.substring(7)));
                    peer.pubcomp(Integer.parseInt(packet.substring(7)));
                } else if (packet.contains("/")) {
                    if (unreleased.add(identifier(packet))) {
                        got.add(payload(packet));
                    }
                    peer.pubrec(identifier(packet));
                }
            }
            broker.settle();
            if (round % 3 == 0) {
                broker.crash();
                peer = again(1);
            }
        }
        assertThat(got).containsExactlyInAnyOrder("1", "2", "3", "4", "5", "6", "7");
        assertThat(broker.entries(Kind.REPLAY)).isZero();
    }

    @Test
    void aReplayThatEndsAtOnceIsNotWrittenDown() {
        retain(1, 3, 1);
        Peer a = broker.peer(0, "a").connect();
        a.subscribe("r/#", 1);
        broker.work();
        while (broker.commit()) {
            assertThat(broker.entries(Kind.REPLAY)).isZero();
        }
        assertThat(publishes(a)).hasSize(3);
    }

    @Test
    void nothingIsLeftOfAReplayWhoseSubscriptionOrSessionHasEnded() {
        retain(1, 4, 1);
        Peer a = subscriber(1, 1);
        assertThat(broker.entries(Kind.REPLAY)).isEqualTo(2);
        a.unsubscribe("r/#");
        broker.settle();
        assertThat(broker.entries(Kind.REPLAY)).isZero();
        a.subscribe("r/+", 1);
        broker.settle();
        assertThat(broker.entries(Kind.REPLAY)).isPositive();
        broker.crash();
        broker.peer(1, "a").connect(true, 0, null);
        broker.settle();
        assertThat(broker.entries(Kind.REPLAY)).isZero();
        assertThat(broker.entries(Kind.DELIVERY)).isZero();
    }

    @Test
    void whatChangedMeanwhileIsSentAsItIsNow() {
        retain(1, 3, 1);
        Peer a = subscriber(1, 1);
        String first = publishes(a).getFirst();
        a.drop();
        Peer p = broker.peer(1, "p").connect(false, 0, null);
        for (int i = 1; i <= 3; i++) {
            p.publish("r/" + i, 1, i, true, "");
        }
        p.publish("r/new", 1, 9, true, "new");
        broker.settle();
        broker.crash();
        List<String> rest = publishes(again(100));
        assertThat(rest.getFirst()).isEqualTo(first + "!");
        assertThat(rest.stream().map(DurableReplayTest::payload)).contains("new");
    }

    @Test
    void oneThatIsSubscribedToInTheTurnOfItsPublishIsStoredForThatDelivery() {
        Peer publisher = broker.peer(0, "p").connectFor(10);
        Peer subscriber = broker.peer(0, "a").connectFor(10);
        broker.settle();
        publisher.publish("r/1", 2, 1, true, "1");
        subscriber.subscribe("r/#", 1);
        broker.settle();
        broker.crash();
        assertThat(publishes(again(10))).containsExactly("1/1/1!");
    }
}
