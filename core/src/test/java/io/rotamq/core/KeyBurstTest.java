package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.GroupSettings.StrategyName;
import org.junit.jupiter.api.Test;

/** Bursts for a {@code key_shared} group whose owner shard does not run for a while. */
class KeyBurstTest {
    private static final int KEY_LIMIT = 60;
    private static final int WINDOW = 5;
    private static final int MESSAGES = 120;

    private final SharedWorld world =
            new SharedWorld(
                    2,
                    SharedWorld.settings(
                            StrategyName.KEY_SHARED,
                            OfflineWorkers.SKIP,
                            Overflow.SLOW,
                            KEY_LIMIT));
    private final TestPeer worker = world.worker("a", 10);
    private final Shard notOwner = world.node.shard(1 - world.group().owner());
    private final Publisher hot = new Publisher("hot");

    /** Sends as long as its window has room. */
    private final class Publisher {
        private final TestPeer peer;
        private int sent;
        private long acknowledged;

        Publisher(String clientId) {
            peer = TestPeer.connect(notOwner, clientId, 100);
            world.run();
        }

        void burst(boolean oneKey) {
            while (sent < MESSAGES && unacknowledged() < WINDOW) {
                sent++;
                peer.publish("k/" + (oneKey ? 0 : sent), 1, sent, -1);
                notOwner.run();
            }
        }

        long unacknowledged() {
            acknowledged += peer.news().stream().filter(it -> it.startsWith("PUBACK")).count();
            return sent - acknowledged;
        }
    }

    @Test
    void aHotKeyIsSlowedBeforeItsQueueOverflows() {
        for (int id = 1; id <= MESSAGES; id++) {
            hot.burst(true);
            world.run();
            assertThat(world.node.dropped(DropReason.LANE_FULL)).isZero();
            assertThat(worker.news()).containsExactly(id + "/1/" + id);
            worker.puback(id);
        }
    }

    @Test
    void publishersOfManyKeysResumeOnceTheOwnerShardHasCaughtUp() {
        hot.burst(false);
        assertThat(hot.unacknowledged()).isEqualTo(WINDOW);
        world.run();
        assertThat(hot.unacknowledged()).isZero();
    }

    @Test
    void aHotKeyStaysSlowedWhenTheBurstOfOtherKeysIsOver() {
        hot.burst(true);
        world.run();
        new Publisher("other").burst(false);
        assertThat(world.group().isBehind()).isTrue();
        hot.burst(true);
        world.run();
        assertThat(world.group().isBehind()).isFalse();
        assertThat(hot.unacknowledged()).isEqualTo(WINDOW);
    }
}
