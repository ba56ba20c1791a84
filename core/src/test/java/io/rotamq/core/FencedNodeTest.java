package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node counts as dropped when it goes on after a pause in which it was adopted. */
class FencedNodeTest {
    private static final int MESSAGES = 30;

    private final ClusterWorld world =
            new ClusterWorld(1, 2, SharedWorld.settings(StrategyName.ROUND_ROBIN), true);

    @ParameterizedTest
    @CsvSource({
        "t, 1, true, 3600",
        "t, 2, true, 3600",
        "t, 1, false, 3600",
        "t, 2, false, 3600",
        "t, 1, false, 20",
        "t, 2, true, 20",
        "$share/g/t, 1, true, 3600",
        "$share/g/t, 2, true, 3600",
        "$share/g/t, 1, false, 3600",
        "$share/g/t, 1, false, 20"
    })
    void itCountsNoDropForASessionThatLivesOn(String filter, int qos, boolean online, long expiry) {
        ClusterClient device = queueAtFirstNode(filter, qos, expiry);
        if (!online) {
            device.drop();
        }

        ClusterWorld.Box paused = pauseAndAdopt();
        ClusterClient moved = world.box("n3").client(0, "device");
        world.pass(30_000);
        world.resumeFenced(paused);
        world.pass(60_000);

        assertThat(moved.received).hasSize(MESSAGES);
        assertThat(drops()).isEmpty();
    }

    @Test
    void theMessagesOfASessionThatHasEndedMeanwhileAreCountedOnce() {
        queueAtFirstNode("t", 1, 20).drop();

        ClusterWorld.Box paused = pauseAndAdopt();
        world.pass(30_000);
        world.resumeFenced(paused);
        world.pass(60_000);

        assertThat(drops()).isEqualTo(Map.of(DropReason.SESSION_ENDED, (long) MESSAGES));
    }

    @Test
    void itCountsWhatOnlyItsMemoryHeld() {
        ClusterClient device = queueAtFirstNode("t", 1, 0);

        world.resumeFenced(pauseAndAdopt());
        device.drop();
        world.pass(1_000);

        assertThat(drops()).isEqualTo(Map.of(DropReason.SESSION_ENDED, (long) MESSAGES));
    }

    /** Some of the messages are in flight, and the others queued. */
    private ClusterClient queueAtFirstNode(String filter, int qos, long expiry) {
        world.cluster = new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, true);
        List.of("n1", "n2", "n3").forEach(world::start);
        world.pass(200);
        ClusterClient device =
                new ClusterClient(world.box("n1").node, 0, "device").connect(10, expiry).stuck();
        ClusterClient publisher = world.box("n1").client(0, "publisher");
        world.pass(200);
        device.subscribe(filter, qos);
        world.pass(200);
        IntStream.range(0, MESSAGES).forEach(i -> publisher.publish("t", qos, "m" + i));
        world.pass(200);
        return device;
    }

    private ClusterWorld.Box pauseAndAdopt() {
        world.pass(200);
        ClusterWorld.Box paused = world.box("n1");
        world.pause("n1");
        world.links.kill("n1");
        paused.registry.expireLease();
        paused.registry.loseWatch();
        world.pass(4_000);
        world.adopt(paused, "n2");
        world.stop("n1");
        return paused;
    }

    private Map<DropReason, Long> drops() {
        return Arrays.stream(DropReason.values())
                .filter(reason -> dropped(reason) > 0)
                .collect(Collectors.toMap(reason -> reason, this::dropped));
    }

    private long dropped(DropReason reason) {
        return world.boxes().stream().mapToLong(box -> box.dropped(reason)).sum();
    }
}
