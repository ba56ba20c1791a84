package io.rotamq.core.memory.paging;

import static io.rotamq.core.memory.paging.PagingRig.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimit;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A will that finds a backlog or the disk full waits for room. */
class WillWithoutRoomTest {
    private static final int LIMIT = 10;
    private static final int WILL = 99;

    private final PagingRig rig = new PagingRig(PagingRig.PAGING, shortBacklog());

    private static GroupSettings shortBacklog() {
        GroupSettings usual = GroupSettings.DEFAULTS;
        BacklogLimits limits =
                new BacklogLimits(
                        Overflow.SLOW,
                        LIMIT,
                        1 << 20,
                        LIMIT,
                        LIMIT,
                        0,
                        Set.of(BacklogLimit.values()));
        return new GroupSettings(
                "test",
                usual.choice(),
                usual.offlineWorkers(),
                limits,
                100,
                GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
    }

    private DurableBroker.Peer device() {
        byte[] payload = String.valueOf(WILL).getBytes(StandardCharsets.UTF_8);
        Will will = new Will(TopicName.of("t"), payload, 1, false, 0, -1, new byte[0], null);
        DurableBroker.Peer device = rig.broker.peer(0, "device").connect(true, 0, will);
        rig.broker.settle();
        return device;
    }

    private void fillBacklog() {
        rig.subscribe("worker", "$share/g/t", 1).drop();
        DurableBroker.Peer publisher = rig.connect("filler");
        range(1, LIMIT).forEach(number -> publisher.publish("t", 1, number));
        rig.passSeconds(2);
    }

    @Test
    void itFollowsTheBacklogAndReachesOtherSubscribersAtOnce() {
        fillBacklog();
        DurableBroker.Peer watcher = rig.subscribe("watcher", "t", 1);

        device().drop();
        rig.passSeconds(60);
        assertThat(rig.drain(watcher)).containsExactly(WILL);

        DurableBroker.Peer worker = rig.connect("worker");
        assertThat(rig.drain(worker)).isEqualTo(range(1, LIMIT));
        rig.passSeconds(2);
        assertThat(rig.drain(worker)).containsExactly(WILL);
        assertThat(rig.drain(watcher)).isEmpty();
    }

    @Test
    void itIsNotPublishedOnceItsClientHasReturned() {
        fillBacklog();
        device().drop();
        rig.passSeconds(2);

        rig.connect("device");
        DurableBroker.Peer worker = rig.connect("worker");

        assertThat(rig.drain(worker)).isEqualTo(range(1, LIMIT));
        rig.passSeconds(2);
        assertThat(rig.drain(worker)).isEmpty();
    }

    @Test
    void itWaitsForTheDisk() {
        DurableBroker.Peer worker = rig.subscribe("worker", "$share/g/t", 1);
        DurableBroker.Peer device = device();
        rig.broker.store().setFreeBytes(0);

        device.drop();
        rig.passSeconds(2);
        assertThat(rig.drain(worker)).isEmpty();

        rig.broker.store().setFreeBytes(1L << 40);
        rig.passSeconds(2);
        assertThat(rig.drain(worker)).containsExactly(WILL);
    }
}
