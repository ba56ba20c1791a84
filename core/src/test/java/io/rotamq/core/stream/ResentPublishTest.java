package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.port.Store;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.GateOptions.OnGap;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.mqtt.ProtocolVersion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which QoS 2 publishes a stream takes for repeats, and what it keeps to tell. */
class ResentPublishTest {
    private static final long DAY = 86_400_000;

    private final StreamWorld world = new StreamWorld();
    private final GateRig rig = new GateRig(world);
    private Qos2Device device = new Qos2Device("device", ProtocolVersion.MQTT_5);

    @BeforeEach
    void start() {
        rig.declare(1, null, null);
        world.pass(500);
        connect(false);
    }

    @Test
    void aResendIsStoredOnceAndTheNextUseOfItsIdentifierIsStoredToo() {
        device.publish("orders/a", "on");
        crashBetweenTheCommits();
        assertThat(stored()).containsExactly("on");
        connect(false);
        assertThat(stored()).containsExactly("on");

        publishOnlyAsResend("on");

        assertThat(stored()).containsExactly("on", "on");
    }

    @Test
    void theSameHoldsIfTheClockGoesBack() {
        device.publish("orders/a", "on");
        crashBetweenTheCommits();
        world.wallError = -DAY;
        connect(false);
        assertThat(stored()).containsExactly("on");

        publishOnlyAsResend("on");

        assertThat(stored()).containsExactly("on", "on");
    }

    @Test
    void aNewSessionRepeatsNothingOfTheOldOne() {
        device.publish("orders/a", "on");
        crashBetweenTheCommits();
        connect(true);

        publishOnlyAsResend("on");

        assertThat(stored()).containsExactly("on", "on");
    }

    @Test
    void aRefusalEndsTheExchange() {
        device.publish("orders/a", "on");
        crashBetweenTheCommits();
        world.logs.values().forEach(log -> log.fail("the disk has failed"));
        connect(false);
        assertThat(device.refused).hasSize(1);
        world.crash();

        publishOnlyAsResend("on");

        assertThat(stored()).containsExactly("on", "on");
    }

    @Test
    void whatTheGateRefusesGetsNoReceipt() {
        rig.update(null, GateRig.numbers(DAY, OnGap.STOP, 1));
        device.publish("orders/a", "{\"boot\":1,\"seq\":3}");
        device.publish("orders/a", "{\"boot\":1,\"seq\":4}");
        crashBetweenTheCommits();

        connect(false);

        assertThat(device.accepted).singleElement().asString().endsWith("3}");
        assertThat(device.refused).singleElement().asString().endsWith("4}");
    }

    @Test
    void aGroupThatStartsBehindTheFirstCopyGetsTheResend() {
        device.publish("orders/a", "a:0");
        crashBetweenTheCommits();
        GroupDefinition late =
                new GroupDefinition(
                        0,
                        "billing",
                        StreamWorld.filter("orders/#"),
                        GroupType.KEY_SHARED,
                        Position.LATEST,
                        GroupOptions.DEFAULTS,
                        false);
        world.change(catalog -> catalog.with(catalog.get(StreamWorld.STREAM).with(late)));
        StreamClient worker = world.worker("worker");

        connect(false);
        world.pass(500);

        assertThat(worker.seen).hasSize(1);
    }

    @Test
    void receiptsDoNotGrowWithMessagesAndExpire() {
        for (int i = 0; i < 20; i++) {
            device.publish("orders/a", "on");
        }
        exchange();
        device.publish("orders/a", "on");
        exchange();
        assertThat(receipts()).hasSize(1);
        Log.Row first = receipts().getFirst();
        assertThat(first.value()).hasSizeLessThan(50);

        world.tick(31 * DAY);
        device = new Qos2Device("other", ProtocolVersion.MQTT_5);
        connect(false);
        publishOnlyAsResend("on");

        assertThat(receipts()).hasSize(1);
        assertThat(receipts().getFirst().key()).isNotEqualTo(first.key());
    }

    @Test
    void otherPublishesLeaveNothing() {
        world.publish(3, "a");
        device.publish("elsewhere", "on");
        exchange();

        List<byte[]> inbound = new ArrayList<>();
        world.store.forEach(Store.Kind.INBOUND, (key, _) -> inbound.add(key));
        assertThat(inbound).isEmpty();
        assertThat(receipts()).isEmpty();
    }

    /** The logs commit, and the sessions' store does not. */
    private void crashBetweenTheCommits() {
        for (int i = 0; i < 50; i++) {
            device.step();
            world.run(0);
            world.run(1);
            world.logs.values().forEach(MemoryLog::run);
        }
        world.crash();
    }

    /** Its first transmission is lost. */
    private void publishOnlyAsResend(String payload) {
        device.publish("orders/a", payload);
        connect(false);
    }

    private void connect(boolean cleanStart) {
        device.connect(world.node, cleanStart);
        exchange();
    }

    private void exchange() {
        do {
            world.settle();
        } while (device.step());
    }

    private List<String> stored() {
        return rig.all(StreamWorld.STREAM).stream().map(StreamWorld::payload).toList();
    }

    private List<Log.Row> receipts() {
        return world.logs.values().stream()
                .flatMap(log -> log.rows(RowTable.RECEIPTS.all()).stream())
                .toList();
    }
}
