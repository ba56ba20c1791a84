package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Which messages the limits of a stream with four partitions remove. */
@ParameterizedClass(name = "cluster: {0}, by bytes: {1}")
@CsvSource({"false, false", "false, true", "true, false", "true, true"})
class RetentionOrderTest {
    private static final int PARTITIONS = 4;
    private static final String[] KEYS = StreamWorld.keys(40);

    private final StreamWorld world;
    private final boolean byBytes;

    RetentionOrderTest(boolean cluster, boolean byBytes) {
        this.world = cluster ? new StreamCluster() : new StreamWorld(2, 0);
        this.byBytes = byBytes;
    }

    @BeforeEach
    void declare() {
        world.declare(stream(Retention.FOREVER));
    }

    @Test
    void removesAcknowledgedMessagesBeforeABurstForOneKey() {
        StreamClient worker = world.worker("a");
        world.publish(25, KEYS);
        world.await(() -> worker.seen.size() == 1_000);
        worker.kill();
        limitTo(stored());
        world.pass(2_000);

        world.publish(500, "hot");
        world.pass(5_000);

        assertThat(world.status().count(GroupCounter.REMOVED)).isZero();
        assertThat(world.status().lag()).isEqualTo(500);
        assertThat(stored().size()).isBetween(byBytes ? 950 : 1_000, 1_000);
    }

    @Test
    void removesAcknowledgedMessagesBeforeOlderUnacknowledgedOnes() {
        world.worker("a", 200).work(seen -> seen.key().equals("stuck") ? Answer.NONE : Answer.ACK);
        world.publish(20, "stuck");
        world.pass(1_000);
        world.publish(10, KEYS);
        world.pass(1_000);
        List<StreamRecord> all = stored();

        limitTo(all.subList(0, 250));
        world.pass(5_000);

        assertThat(world.status().count(GroupCounter.REMOVED)).isZero();
        assertThat(stored().size()).isBetween(byBytes ? 240 : 250, 250);
    }

    @Test
    void keepsTheNewestMessagesOfABacklogWithShiftingKeys() {
        Random random = new Random(1);
        for (int burst = 0; burst < 30; burst++) {
            world.publish(1 + random.nextInt(40), KEYS[random.nextInt(KEYS.length)]);
            world.pass(100);
        }
        world.crash();
        List<StreamRecord> all = stored();
        long cutoff = all.stream().mapToLong(StreamRecord::time).sorted().toArray()[all.size() / 2];
        List<StreamRecord> newest = all.stream().filter(each -> each.time() > cutoff).toList();

        limitTo(newest);
        world.pass(5_000);

        assertThat(stored())
                .extracting(StreamWorld::payload)
                .isEqualTo(newest.stream().map(StreamWorld::payload).toList());
    }

    @Test
    void followsASteadyLoadWithinTwoSeconds() {
        world.publish(10, KEYS);
        limitTo(stored());

        for (int step = 0; step < 60; step++) {
            world.publish(1, KEYS);
            world.pass(250);
            assertThat(world.streamStatus().messages()).isBetween(380L, 400L + 9L * KEYS.length);
        }
    }

    private static StreamDefinition stream(Retention retention) {
        return StreamWorld.stream(
                PARTITIONS,
                retention,
                StreamWorld.group("billing", GroupType.SHARED, GroupOptions.DEFAULTS));
    }

    /** Sets the limit to the size of these records. */
    private void limitTo(List<StreamRecord> records) {
        long bytes = records.stream().mapToLong(StreamRecord::size).sum();
        world.declare(
                stream(new Retention(0, byBytes ? bytes : 0, byBytes ? 0 : records.size(), false)));
    }

    private List<StreamRecord> stored() {
        List<StreamRecord> records = new ArrayList<>();
        IntStream.range(0, PARTITIONS)
                .forEach(each -> records.addAll(world.read(StreamWorld.STREAM, each)));
        return records;
    }
}
