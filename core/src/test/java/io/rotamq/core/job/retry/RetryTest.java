package io.rotamq.core.job.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.DurableBroker.Peer;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimit;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.Store;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Acknowledgement timeouts, back-off and dead letters on one node, under a simulated clock. */
class RetryTest {
    private static final RetryPolicy ONE_ATTEMPT =
            new RetryPolicy(0, 1, 60_000, TopicName.of("dead"));
    private static final String POOL = "$share/pool/jobs";

    private DurableBroker broker;

    @Test
    void aPoisonMessageIsRetriedOnceAMinuteInTheEnd() {
        start(RetryPolicy.DEFAULTS);
        Peer worker = subscriber("w", POOL);
        publish(1, 1);
        List<Integer> attempts = new ArrayList<>();

        for (int second = 0; second < 200; second++) {
            while (!deliveries(worker).isEmpty()) {
                attempts.add(second);
                worker.drop();
                worker = connect("w");
            }
            pass(1);
        }

        assertThat(attempts).containsExactly(0, 0, 0, 1, 3, 7, 15, 31, 63, 123, 183);
    }

    @Test
    void aTakeoverCountsAsAFailedAttempt() {
        start(ONE_ATTEMPT);
        Peer inspector = subscriber("inspector", "dead");
        subscriber("w", POOL);
        publish(1, 1, 2);
        Peer suspicious = connect("w");
        pass(1);
        assertThat(deliveries(suspicious)).as("a last attempt runs alone").containsExactly("1");
        assertThat(deliveries(inspector)).isEmpty();

        Peer rebooted = connect("w");
        pass(1);

        assertThat(deliveries(rebooted)).containsExactly("2");
        assertThat(deliveries(inspector)).containsExactly("1");
    }

    @Test
    void aPoisonMessageIsFoundThoughItIsNeverTheOldestDelivery() {
        start(new RetryPolicy(0, 2, 0, TopicName.of("dead")));
        Peer inspector = subscriber("inspector", "dead");
        List<Peer> busy = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            busy.add(subscriber("w" + i, POOL));
        }
        // QoS 2 jobs stay where they are, so each worker has an older job of its own.
        publish(2, 1, 2);
        publish(1, 9);

        for (Peer worker : busy) {
            assertThat(deliveries(worker)).hasSize(2).endsWith("9");
            worker.drop();
            pass(1);
        }
        Peer idle = subscriber("idle", POOL);
        assertThat(deliveries(idle)).containsExactly("9");
        idle.drop();
        pass(1);

        assertThat(deliveries(inspector)).containsExactly("9");
    }

    @Test
    void aShutdownIsNoFailedAttempt() {
        start(ONE_ATTEMPT);
        subscriber("w", POOL);
        publish(1, 1);

        broker.shard(0).disconnectAll();
        pass(2);
        broker.crash();

        assertThat(deliveries(connect("w"))).containsExactly("1");
    }

    @Test
    void aQos2ExchangeStaysWithItsSession() {
        start(ONE_ATTEMPT);
        Peer worker = subscriber("w", POOL);
        publish(2, 1);

        worker.drop();
        pass(2);

        assertThat(connect("w").news()).contains("1/2/1!");
    }

    @Test
    void theTimeoutSparesAWorkerThatWorksThroughItsPrefetchedJobs() {
        start(new RetryPolicy(5_000, 0, 0, null));
        Peer worker = subscriber("w", POOL);
        publish(1, 1, 2, 3, 4);

        for (int id = 1; id <= 3; id++) {
            pass(5);
            worker.puback(id);
        }
        pass(5);
        assertThat(worker.isClosed()).isFalse();
        pass(1);

        assertThat(worker.isClosed()).isTrue();
        assertThat(broker.node().total(Counter.ACK_TIMEOUTS)).isOne();
    }

    @Test
    void thereIsNoTimeoutByDefault() {
        start(RetryPolicy.DEFAULTS);
        Peer worker = subscriber("w", POOL);
        publish(1, 1);

        pass(1);
        broker.pass(24 * DurableBroker.HOUR);

        assertThat(worker.isClosed()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
    void aCrashLeavesTheMessageOrItsDeadLetter(int commits) {
        start(ONE_ATTEMPT);
        subscriber("inspector", "dead").drop();
        Peer worker = subscriber("w", POOL);
        publish(1, 1);
        worker.drop();
        broker.work();
        broker.pass(1_000);

        for (int i = 0; i < commits; i++) {
            broker.commit();
        }
        broker.crash();

        List<String> retried = deliveries(connect("w"));
        List<String> dead = deliveries(connect("inspector"));
        assertThat(retried.size() + dead.size()).isBetween(1, 2);
        if (commits == 6) {
            assertThat(retried).isEmpty();
        }
    }

    @Test
    void deadLettersDoNotLoop() {
        start(ONE_ATTEMPT);
        Peer inspector = subscriber("inspector", "$share/repair/dead");
        Peer worker = subscriber("w", "$share/all/#");
        publish(1, 1);

        worker.drop();
        pass(1);
        assertThat(deliveries(inspector)).containsExactly("1");
        inspector.drop();
        pass(1);

        assertThat(deliveries(connect("w"))).isEmpty();
        assertThat(deliveries(connect("inspector"))).isEmpty();
        assertThat(broker.node().dropped(DropReason.MAX_ATTEMPTS)).isOne();
        assertThat(broker.entries(Store.Kind.MESSAGE)).isZero();
    }

    @Test
    void aDeadLetterWithoutASubscriberIsCountedAsDropped() {
        start(ONE_ATTEMPT);
        Peer worker = subscriber("w", "$share/all/#");
        publish(1, 1);

        worker.drop();
        pass(1);

        assertThat(broker.node().dropped(DropReason.MAX_ATTEMPTS)).isOne();
        assertThat(broker.node().total(Counter.DEAD_LETTERS)).isZero();
    }

    @Test
    void aDeadLetterIsPublishedThoughItsGroupEndedWithTheWorker() {
        start(ONE_ATTEMPT);
        Peer inspector = subscriber("inspector", "dead");
        Peer worker = subscriber("w", POOL);
        publish(1, 1);

        worker.disconnect(0);
        pass(1);

        assertThat(deliveries(inspector)).containsExactly("1");
    }

    @Test
    void aRefusedDeadLetterIsKeptUntilThereIsRoom() {
        BacklogLimits one =
                new BacklogLimits(
                        Overflow.REJECT_NEW, 1, 1 << 20, 1, 1, 0, Set.of(BacklogLimit.values()));
        start(
                new GroupSettings(
                        "test",
                        GroupSettings.Choice.DEFAULT,
                        OfflineWorkers.SKIP,
                        one,
                        9,
                        GroupOptions.DEFAULTS.with(ONE_ATTEMPT)));
        subscriber("inspector", "$share/repair/dead").drop();
        for (int job = 1; job <= 2; job++) {
            Peer worker = subscriber("w", POOL);
            publish(1, job);
            worker.drop();
            pass(3);
        }
        assertThat(broker.node().total(Counter.DEAD_LETTERS)).isOne();

        Peer inspector = connect("inspector");
        pass(1);

        assertThat(deliveries(inspector)).containsExactly("1", "2");
    }

    private void start(RetryPolicy policy) {
        start(GroupSettings.DEFAULTS.withRetry(policy));
    }

    private void start(GroupSettings groups) {
        CoreSettings usual = CoreSettings.defaults(2);
        broker =
                new DurableBroker(
                        new CoreSettings(
                                2,
                                usual.protocol(),
                                usual.limits(),
                                usual.sessions(),
                                SharingSettings.of(groups)));
    }

    private Peer connect(String id) {
        Peer peer = broker.peer(id.equals("w") ? 0 : 1, id).connect();
        broker.settle();
        return peer;
    }

    private Peer subscriber(String id, String filter) {
        Peer peer = connect(id);
        peer.subscribe(filter, 2);
        broker.settle();
        return peer;
    }

    private void publish(int qos, int... jobs) {
        Peer device = connect("device");
        for (int job : jobs) {
            device.publish("jobs", qos, job);
        }
        broker.settle();
    }

    private void pass(int seconds) {
        broker.settle();
        for (int i = 0; i < seconds; i++) {
            broker.pass(1_000);
            broker.settle();
        }
    }

    private static List<String> deliveries(Peer peer) {
        return peer.news().stream()
                .filter(packet -> packet.contains("/"))
                .map(packet -> packet.substring(0, packet.indexOf('/')))
                .toList();
    }
}
