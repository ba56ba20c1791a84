package io.rotamq.core.session.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.DurableBroker.Peer;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A device retains "online", and leaves "offline" as its will. The status never stays wrong. */
class RetainedStatusTest {
    private DurableBroker broker = new DurableBroker(2);

    @ParameterizedTest(name = "session expiry {0}, QoS {1}")
    @CsvSource({"0, 0", "0, 1", "0, 2", "3600, 0", "3600, 1", "3600, 2"})
    void aDeviceThatWasConnectedAtACrashIsOffline(long expiry, int qos) {
        online(expiry, qos);

        broker.crash();

        assertThat(status()).containsExactly("offline");
    }

    @ParameterizedTest(name = "session expiry {0}, QoS {1}")
    @CsvSource({"0, 0", "0, 1", "0, 2", "3600, 0", "3600, 1", "3600, 2"})
    void aLostDeviceIsOfflineWhateverTheMomentOfTheCrash(long expiry, int qos) {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            broker = new DurableBroker(2);
            broker.peer(1, "mirror").connect().subscribe("status", 2);
            online(expiry, qos).drop();
            for (int steps = random.nextInt(8); steps > 0; steps--) {
                if (random.nextBoolean()) {
                    broker.store().step();
                } else {
                    broker.shard(random.nextInt(2)).run();
                }
            }

            broker.crash();

            assertThat(status()).as("seed %d", seed).containsExactly("offline");
        }
    }

    @Test
    void aNormalDisconnectDeletesTheStoredWillOfACleanSession() {
        online(0, 1).disconnect(-1);
        broker.settle();
        assertThat(broker.entries(Kind.SESSION)).isZero();

        broker.crash();

        assertThat(status()).containsExactly("online");
    }

    @Test
    void theWillOfACleanSessionIsNotPublishedAgainAtTheNextStart() {
        online(0, 1);
        broker.crash();
        broker.settle();

        assertThat(broker.entries(Kind.SESSION)).isZero();
    }

    @Test
    void aFullDiskLetsACleanSessionWithAWillIn() {
        broker.store().setFreeBytes(0);

        Peer device = broker.peer(0, "device").connect(true, 0, will(1));
        broker.work();

        assertThat(device.news()).containsExactly("NEW");
    }

    @Test
    void onAFullDiskSubscribersGetTheWillAndTheOldStatusNeverReturns() {
        Peer device = online(0, 1);
        Peer mirror = broker.peer(1, "mirror").connect();
        mirror.subscribe("status", 1);
        broker.settle();
        mirror.news();
        broker.store().setFreeBytes(0);

        device.drop();

        assertThat(status()).containsExactly("offline");
        assertThat(mirror.news()).containsExactly("offline/0/0");
        broker.crash();
        assertThat(status()).isEmpty();
    }

    private Peer online(long expiry, int qos) {
        Peer device = broker.peer(0, "device").connect(true, expiry, will(qos));
        broker.settle();
        device.publish("status", qos, qos == 0 ? 0 : 1, true, "online");
        broker.settle();
        return device;
    }

    private static Will will(int qos) {
        byte[] payload = "offline".getBytes(StandardCharsets.UTF_8);
        return new Will(TopicName.of("status"), payload, qos, true, 0, -1, Publish.NO_PROPERTIES);
    }

    /** The retained message that a new subscriber gets, if any. */
    private List<String> status() {
        broker.settle();
        Peer reader = broker.peer(0, "reader").connect(true, 0, null);
        reader.subscribe("status", 0);
        broker.settle();
        return reader.news().stream()
                .filter(each -> each.contains("/"))
                .map(each -> each.replaceAll("/.*", ""))
                .toList();
    }
}
