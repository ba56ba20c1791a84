package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.KeyAffinity;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.mqtt.UserProperty;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How many jobs a worker gets that has stated its concurrency. */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class PrefetchTest {
    private static final int PARTITIONS = 6;
    private static final int RECEIVE_MAXIMUM = 8;

    private final StreamWorld world;

    PrefetchTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
    }

    @ParameterizedTest
    @CsvSource({
        "NONE,  0, 2,    , 2",
        "NONE,  0, 2,   0, 2",
        "NONE,  0, 2,   3, 5",
        "NONE,  0, 2,  -1, 2",
        "NONE,  0, 2, all, 2",
        "NONE,  0, 999999999, 999999999, 8",
        "NONE,  0,  ,   3, 8",
        "NONE, 50, 2,   3, 2",
        "HASH,  0, 2,    , 8",
        "HASH,  0, 2,   3, 8",
        "HASH, 50, 2,   3, 2"
    })
    void theGroupDecidesWhetherAWorkerHoldsJobsThatItCannotStart(
            KeyAffinity affinity,
            int maxRunning,
            @Nullable String concurrency,
            @Nullable String prefetch,
            int held) {
        declare(options(affinity).with(GroupOption.MAX_RUNNING, maxRunning));
        StreamClient worker = worker(concurrency, prefetch);
        world.publish(1, StreamWorld.keys(60));
        world.pass(2_000);

        assertThat(worker.unanswered).hasSize(held);
    }

    @Test
    void aSwitchOfTheAffinityAppliesToAConnectedWorker() {
        declare(options(KeyAffinity.NONE));
        StreamClient worker = worker("2", null);
        world.publish(1, StreamWorld.keys(60));
        world.pass(1_000);
        assertThat(worker.unanswered).hasSize(2);

        declare(options(KeyAffinity.HASH));
        world.pass(1_000);
        assertThat(worker.unanswered).hasSize(RECEIVE_MAXIMUM);

        declare(options(KeyAffinity.NONE));
        world.pass(1_000);
        for (int held = RECEIVE_MAXIMUM; held > 0; held--) {
            assertThat(worker.unanswered).hasSize(Math.max(held, 2));
            worker.answer(worker.unanswered.getFirst(), true);
            world.pass(1_000);
        }
        assertThat(worker.seen).allMatch(job -> job.attempt() == 1);
    }

    private static GroupOptions options(KeyAffinity affinity) {
        return StreamWorld.policy(0, 0).with(GroupOption.AFFINITY, affinity);
    }

    private void declare(GroupOptions options) {
        world.declare(GroupType.KEY_SHARED, PARTITIONS, options);
    }

    private StreamClient worker(@Nullable String concurrency, @Nullable String prefetch) {
        List<UserProperty> stated = new ArrayList<>();
        if (concurrency != null) {
            stated.add(new UserProperty("rotamq-concurrency", concurrency));
        }
        if (prefetch != null) {
            stated.add(new UserProperty("rotamq-prefetch", prefetch));
        }
        world.connectProperties = stated;
        return world.worker("worker", RECEIVE_MAXIMUM);
    }
}
