package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimit;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Under {@code slow}, publishers whose windows together hold more than a backlog's limit. */
class SlowedPublishersTest {
    private static final int PUBLISHERS = 10;
    private static final int WINDOW = 5;
    private static final int SENT = PUBLISHERS * WINDOW;
    private static final int SLOW_LIMIT = 30_000;

    enum Limit {
        MESSAGES(StrategyName.RANDOM, 20, 1 << 20, 20, DropReason.BACKLOG_FULL),
        BYTES(StrategyName.RANDOM, 1_000, 2_000, 1_000, DropReason.BACKLOG_FULL),
        MESSAGES_OF_KEYS(StrategyName.KEY_SHARED, 20, 1 << 20, 20, DropReason.BACKLOG_FULL),
        ONE_KEY(StrategyName.KEY_SHARED, 1_000, 1 << 20, 20, DropReason.LANE_FULL);

        private final StrategyName strategy;
        private final int messages;
        private final long bytes;
        private final int keyMessages;
        private final DropReason reason;

        Limit(StrategyName strategy, int messages, long bytes, int keyMessages, DropReason reason) {
            this.strategy = strategy;
            this.messages = messages;
            this.bytes = bytes;
            this.keyMessages = keyMessages;
            this.reason = reason;
        }

        SharedWorld world() {
            GroupSettings usual = SharedWorld.settings(strategy);
            return new SharedWorld(
                    2,
                    new GroupSettings(
                            "test",
                            usual.choice(),
                            usual.offlineWorkers(),
                            new BacklogLimits(
                                    Overflow.SLOW,
                                    messages,
                                    bytes,
                                    keyMessages,
                                    Math.min(messages, 500),
                                    SLOW_LIMIT,
                                    Set.of(BacklogLimit.values())),
                            3,
                            GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE)));
        }
    }

    private static void fillWindows(SharedWorld world) {
        int number = 0;
        for (int i = 0; i < PUBLISHERS; i++) {
            TestPeer publisher = TestPeer.connect(world.last, "p" + i, 100);
            for (int sent = 0; sent < WINDOW; sent++) {
                publisher.publish("k/hot", 1, ++number, -1);
            }
            world.run();
        }
    }

    /** The numbers of the messages that the worker gets, if it acknowledges each. */
    private static List<Integer> drain(SharedWorld world, TestPeer worker) {
        List<Integer> numbers = new ArrayList<>();
        for (List<String> news = worker.news(); !news.isEmpty(); news = worker.news()) {
            for (String delivery : news) {
                String[] parts = delivery.split("/", -1);
                numbers.add(Integer.parseInt(parts[0]));
                worker.puback(Integer.parseInt(parts[2]));
            }
            world.run();
        }
        return numbers;
    }

    @ParameterizedTest
    @EnumSource
    void nothingIsDroppedWithinTheTimeLimit(Limit limit) {
        SharedWorld world = limit.world();
        TestPeer worker = world.worker("a", 1);
        fillWindows(world);
        world.pass(SLOW_LIMIT - 1_000);
        world.publish("hot", SENT + 1);

        assertThat(world.publisher.news()).isEmpty();
        assertThat(drain(world, worker))
                .isEqualTo(IntStream.rangeClosed(1, SENT + 1).boxed().toList());
        assertThat(world.publisher.news()).containsExactly("PUBACK " + (SENT + 1));
    }

    @ParameterizedTest
    @EnumSource
    void publishesAreRefusedAfterTheTimeLimitUntilThereIsRoom(Limit limit) {
        SharedWorld world = limit.world();
        TestPeer worker = world.worker("a", 1);
        fillWindows(world);
        world.pass(SLOW_LIMIT + 1_000);
        world.publish("hot", SENT + 1);

        assertThat(world.node.dropped(DropReason.BACKLOG_REJECTED)).isEqualTo(1);
        assertThat(drain(world, worker)).isEqualTo(IntStream.rangeClosed(1, SENT).boxed().toList());
        world.publish("hot", SENT + 2);
        assertThat(drain(world, worker)).containsExactly(SENT + 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"MESSAGES_OF_KEYS", "ONE_KEY"})
    void qos0IsDroppedAtTheLimit(Limit limit) {
        SharedWorld world = limit.world();
        world.worker("a", 1);
        world.publish("hot", 1);
        world.publish("hot", 0, IntStream.rangeClosed(2, SENT).toArray());

        assertThat(world.group().pending()).isEqualTo(limit.keyMessages);
        assertThat(world.node.dropped(limit.reason)).isEqualTo(SENT - 1 - limit.keyMessages);
    }
}
