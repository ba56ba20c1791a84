package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker.Peer;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.InitialPick;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.RoutingKey.Topic;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.Store.Kind;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DurableGroupTest {
    private static final String GROUP = "$share/g/t";

    private final DurableBroker broker = new DurableBroker(2);

    private Peer worker(int shard, String id, long expiry, int qos) {
        Peer peer = broker.peer(shard, id).connect(false, expiry, null);
        peer.subscribe(GROUP, qos);
        broker.settle();
        assertThat(peer.news()).containsExactly("NEW", "SUBACK");
        return peer;
    }

    private Peer publisher(int shard) {
        Peer peer = broker.peer(shard, "p").connect(false, 0, null);
        broker.settle();
        peer.news();
        return peer;
    }

    private Peer again(String id) {
        Peer peer = broker.peer(0, id).connect();
        broker.settle();
        return peer;
    }

    private void nothingIsLeft() {
        broker.settle();
        assertThat(broker.entries(Kind.BACKLOG)).isZero();
        assertThat(broker.entries(Kind.DELIVERY)).isZero();
        assertThat(broker.entries(Kind.MESSAGE)).isZero();
    }

    @Test
    void aGroupOfWorkersWithoutExpiryNeverTouchesTheStore() {
        Peer a = worker(0, "a", 0, 2);
        Peer p = publisher(1);
        p.publish("t", 2, 1);
        broker.work();
        assertThat(broker.store().queued()).isZero();
        assertThat(a.news()).containsExactly("1/2/1");
    }

    @Test
    void aQos2MessageReachesAWorkerWithoutExpiryOnlyOnceItsPublisherCannotRepeatIt() {
        Peer a = worker(0, "a", 0, 2);
        Peer p = broker.peer(1, "p").connect();
        broker.settle();
        p.publish("t", 2, 1);
        p.publish("t", 1, 2);
        broker.work();
        assertThat(a.news()).isEmpty();
        broker.settle();
        assertThat(a.news()).containsExactly("1/2/1", "2/1/2");

        broker.crash();
        Peer b = worker(0, "b", 0, 2);
        again("p").publish("t", 2, 1);
        broker.settle();
        assertThat(b.news()).isEmpty();
    }

    @Test
    void aFailedStoreDoesNotBlockAWorkerWithoutExpiry() {
        Peer a = worker(0, "a", 0, 2);
        Peer p = broker.peer(1, "p").connect();
        broker.settle();
        p.publish("t", 2, 1);
        broker.work();
        broker.store().fail("disk");
        broker.settle();
        broker.peer(0, "q").connect(false, 0, null).publish("t", 1, 2);
        broker.settle();
        assertThat(a.news()).containsExactly("1/2/1", "2/1/2");
    }

    @Test
    void whatWaitsForAGroupIsThereAfterACrashInOrder() {
        worker(0, "a", 3_600, 1).drop();
        Peer p = publisher(1);
        for (int i = 1; i <= 4; i++) {
            p.publish("t", 1 + i % 2, i);
        }
        broker.work();
        assertThat(p.news()).isEmpty();
        broker.settle();
        assertThat(p.news()).hasSize(4);
        assertThat(broker.entries(Kind.BACKLOG)).isEqualTo(4);
        broker.crash();
        Peer again = again("a");
        assertThat(again.news()).containsExactly("RESUMED", "1/1/1", "2/1/2", "3/1/3", "4/1/4");
        for (int i = 1; i <= 4; i++) {
            again.puback(i);
        }
        nothingIsLeft();
    }

    @Test
    void whatAWorkerWithoutExpiryHoldsGoesToAnotherAfterACrash() {
        worker(1, "durable", 3_600, 1).drop();
        Peer a = worker(0, "a", 0, 1);
        publisher(1).publish("t", 1, 1);
        broker.settle();
        assertThat(a.news()).containsExactly("1/1/1");
        assertThat(broker.entries(Kind.BACKLOG)).isEqualTo(1);
        broker.crash();
        Peer again = again("durable");
        assertThat(again.news()).containsExactly("RESUMED", "1/1/1");
        again.puback(1);
        nothingIsLeft();
    }

    @Test
    void aQos2MessageThatAWorkerWithoutExpiryMayHaveIsGivenToNobodyElse() {
        worker(1, "durable", 3_600, 2).drop();
        Peer a = worker(0, "a", 0, 2);
        publisher(1).publish("t", 2, 1);
        broker.work();
        assertThat(a.news()).isEmpty();
        broker.settle();
        assertThat(a.news()).containsExactly("1/2/1");
        broker.crash();
        assertThat(again("durable").news()).containsExactly("RESUMED");
        assertThat(broker.node().dropped(DropReason.QOS2_SESSION_ENDED)).isEqualTo(1);
        nothingIsLeft();
    }

    @Test
    void aQos2ExchangeResumesWithItsWorker() {
        Peer a = worker(0, "a", 3_600, 2);
        publisher(1).publish("t", 2, 1);
        broker.settle();
        assertThat(a.news()).containsExactly("1/2/1");
        assertThat(broker.entries(Kind.BACKLOG)).isZero();
        broker.crash();
        worker(1, "b", 3_600, 2);
        Peer again = again("a");
        assertThat(again.news()).containsExactly("RESUMED", "1/2/1!");
        again.pubrec(1);
        broker.settle();
        again.pubcomp(1);
        nothingIsLeft();
    }

    @Test
    void whatADurableWorkerDidNotAcknowledgeGoesToAnother() {
        Peer a = worker(0, "a", 3_600, 1);
        publisher(1).publish("t", 1, 1);
        broker.settle();
        a.drop();
        broker.settle();
        Peer b = broker.peer(1, "b").connect();
        b.subscribe(GROUP, 1);
        broker.settle();
        assertThat(b.news()).containsExactlyInAnyOrder("NEW", "SUBACK", "1/1/1");
        assertThat(broker.entries(Kind.DELIVERY)).isEqualTo(1);
        broker.crash();
        assertThat(again("b").news()).containsExactly("RESUMED", "1/1/1!");
        assertThat(again("a").news()).containsExactly("RESUMED");
    }

    @Test
    void whatWasOfferedOutlivesTheSessionThatHeldIt() {
        Peer a = worker(0, "a", 3_600, 1);
        worker(1, "b", 3_600, 1).drop();
        publisher(1).publish("t", 1, 1);
        broker.settle();
        a.drop();
        broker.settle();
        broker.peer(0, "a").connect(true, 0, null);
        broker.settle();
        assertThat(broker.entries(Kind.BACKLOG)).isEqualTo(1);
        broker.crash();
        Peer b = again("b");
        assertThat(b.news()).containsExactly("RESUMED", "1/1/1");
        b.puback(1);
        nothingIsLeft();
    }

    /** Its record is the only one until another worker has written down that it has the message. */
    @Test
    void whatWasHeldByASessionThatEndsIsNotLostWhateverTheMomentOfTheCrash() {
        for (int seed = 0; seed < 600; seed++) {
            Random random = new Random(seed);
            DurableBroker torn = new DurableBroker(2);
            Peer holder = torn.peer(seed % 2, "holder").connect();
            holder.subscribe(GROUP, 1);
            torn.settle();
            torn.peer(0, "publisher").connect(false, 0, null).publish("t", 1, 1);
            torn.settle();
            assertThat(holder.news()).containsExactly("NEW", "SUBACK", "1/1/1");
            torn.peer(1 - seed % 2, "other").connect().subscribe(GROUP, 1);
            torn.settle();
            holder.drop();
            boolean early = random.nextBoolean();
            if (early) {
                torn.node().kick("holder");
            }
            for (int steps = random.nextInt(12); steps > 0; steps--) {
                if (!early && steps == 3) {
                    torn.node().kick("holder");
                }
                if (random.nextInt(3) == 0) {
                    torn.store().step();
                } else {
                    torn.shard(random.nextInt(2)).run();
                }
            }
            torn.crash();
            Peer other = torn.peer(0, "other").connect();
            torn.settle();
            assertThat(other.news())
                    .as("seed %d", seed)
                    .hasSize(2)
                    .last()
                    .asString()
                    .startsWith("1/1/1");
        }
    }

    /** Though the shard of what waits counts in front of that of what was sent. */
    @Test
    void aKeyStaysWithWhatWasSentWhenItsWorkerReturnsAfterACrash() {
        Choice byTopic = new Choice(StrategyName.KEY_SHARED, InitialPick.RANDOM, new Topic());
        CoreSettings defaults = CoreSettings.defaults(2);
        DurableBroker keyed =
                new DurableBroker(
                        new CoreSettings(
                                2,
                                defaults.protocol(),
                                defaults.limits(),
                                defaults.sessions(),
                                SharingSettings.of(
                                        new GroupSettings(
                                                "test",
                                                byTopic,
                                                OfflineWorkers.SKIP,
                                                GroupSettings.DEFAULTS.backlog(),
                                                GroupSettings.DEFAULTS.maximumWorkers(),
                                                GroupOptions.DEFAULTS.with(
                                                        RetryPolicy.IMMEDIATE)))));
        keyed.peer(0, "a").connect().subscribe(GROUP, 1);
        Peer busy = keyed.peer(0, "busy").connect(false, 0, null);
        Peer idle = keyed.peer(1, "idle").connect(false, 0, null);
        keyed.settle();
        for (int i = 0; i < 5; i++) {
            busy.publish("nobody's", 0, 0);
        }
        busy.publish("t", 1, 1);
        keyed.settle();
        idle.publish("t", 1, 2);
        keyed.settle();
        keyed.crash();
        Peer again = keyed.peer(0, "a").connect();
        keyed.settle();
        assertThat(again.news()).containsExactly("RESUMED", "1/1/1!");
        again.puback(1);
        keyed.settle();
        assertThat(again.news()).singleElement().asString().startsWith("2/1/");
    }

    @Test
    void aGroupThatEndedKeepsNothing() {
        worker(0, "a", 3_600, 1).drop();
        publisher(1).publish("t", 1, 1);
        broker.settle();
        broker.peer(0, "a").connect(true, 0, null);
        nothingIsLeft();
    }

    @Test
    void workersAreThereBeforeTheyReturn() {
        worker(0, "a", 3_600, 1);
        broker.crash();
        Peer p = publisher(1);
        p.publish("t", 1, 1);
        broker.settle();
        assertThat(p.news()).containsExactly("PUBACK 1");
        assertThat(again("a").news()).containsExactly("RESUMED", "1/1/1");
    }
}
