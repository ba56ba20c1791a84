package io.rotamq.restarts;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.UnsubscribePacket;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts with very many subscriptions: what grows faster than their number does not come to an end.
 */
@Tag("full") // large variants of PersistenceRestartIT and SharingRestartIT
class LoadRestartIT extends Restarted {
    private static final String ROOM = "limits.max-subscriptions-per-session=200000";
    private static final int BATCH = 500;

    private static void subscribe(RawClient client, int count, IntFunction<String> name) {
        for (int i = 0; i < count; i += BATCH) {
            SubscribePacket packet = SubscribePacket.id(9);
            for (int j = i; j < i + BATCH; j++) {
                packet.filter(name.apply(j), 1);
            }
            client.subscribe(packet);
        }
    }

    private static void unsubscribe(RawClient client, int count, IntFunction<String> name) {
        for (int i = 0; i < count; i += BATCH) {
            UnsubscribePacket packet = UnsubscribePacket.id(9);
            for (int j = i; j < i + BATCH; j++) {
                packet.filter(name.apply(j));
            }
            client.send(packet);
            client.await(Type.UNSUBACK, 9);
        }
    }

    private void restartAndTell(String what) {
        down();
        long start = System.nanoTime();
        up();
        System.out.printf("%s: %d ms%n", what, (System.nanoTime() - start) / 1_000_000);
    }

    @ParameterizedTest
    @Tag("C164")
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void veryManyFiltersBelowOneLevelAreThereAfterARestart(Ending ending) {
        int count = 100_000;
        start(ending, ROOM);
        subscribe(client(lasting("many")), count, i -> topic + "/" + i);
        restartAndTell(count + " filters");
        RawClient again = back(lasting("many"));
        RawClient publisher = v5();
        for (int i = 0; i < count; i += count / 100) {
            publisher.publish(topic + "/" + i, "m", 1);
            assertThat(again.receive().topic()).isEqualTo(topic + "/" + i);
        }
        unsubscribe(again, count, i -> topic + "/" + i);
        restartAndTell("none");
        v5().publish(topic + "/1", "nobody's", 1);
        nothingMoreAt(back(lasting("many")));
    }

    @Test
    @Tag("C164")
    void veryManyGroupsOnOneFilterAreThereAfterARestart() {
        int clients = 20;
        int each = 1_000;
        start("session.max-queued-messages=100000");
        for (int c = 0; c < clients; c++) {
            String prefix = "$share/c" + c + "-";
            subscribe(client(lasting("c" + c)), each, i -> prefix + i + "/" + topic);
        }
        restartAndTell(clients * each + " groups");
        assertThat(broker().groups()).isEqualTo(clients * each);
        v5().publish(topic, "m", 1);
        for (int c = 0; c < clients; c++) {
            String prefix = "$share/c" + c + "-";
            RawClient again = back(lasting("c" + c));
            assertThat(texts(again.receive(each))).containsOnly("m");
            unsubscribe(again, each, i -> prefix + i + "/" + topic);
        }
        assertThat(broker().groups()).isZero();
    }

    @Test
    @Tag("C164")
    void veryManyMembersOfOneGroupAreThereAfterARestart() {
        int count = 2_000;
        start();
        for (int i = 0; i < count; i++) {
            RawClient member = RawClient.connect(port());
            member.connect(lasting("m" + i));
            member.subscribe(group, 1);
            member.close();
        }
        restartAndTell(count + " members");
        publish(range("p", 1, 100), 1);
        RawClient one = back(lasting("m7"));
        assertThat(texts(one.receive(100))).isEqualTo(range("p", 1, 100));
    }
}
