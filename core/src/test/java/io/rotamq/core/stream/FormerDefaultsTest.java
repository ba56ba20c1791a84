package io.rotamq.core.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.GroupSettings.UnmatchedKeys;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a release before 2.0 has stored unasked drops no job after the upgrade. */
class FormerDefaultsTest {
    private static final long DAY = Duration.ofDays(1).toMillis();

    @Test
    void aGroupThatHadEveryDefaultGetsTodays() {
        assertThat(options(fromEarlierRelease(group(GroupOptions.DEFAULTS))))
                .isEqualTo(GroupOptions.DURABLE);
    }

    @Test
    void aGroupOfGroupsCreateHoldsUnmatchedKeys() {
        GroupOptions stored =
                GroupOptions.DURABLE.with(GroupOption.UNMATCHED_KEYS, UnmatchedKeys.SKIP);

        assertThat(options(fromEarlierRelease(group(stored)))).isEqualTo(GroupOptions.DURABLE);
    }

    @Test
    void attemptsThatWereChosenStay() {
        GroupOptions three = GroupOptions.DEFAULTS.with(GroupOption.MAX_ATTEMPTS, 3);
        GroupOptions unlimited =
                GroupOptions.DEFAULTS.with(GroupOption.ON_REJECT, OnReject.REDELIVER);

        assertThat(options(fromEarlierRelease(group(three))))
                .isEqualTo(
                        GroupOptions.DURABLE
                                .with(GroupOption.MAX_ATTEMPTS, 3)
                                .with(GroupOption.RETRY_FOR, 0L));
        assertThat(options(fromEarlierRelease(group(unlimited))))
                .isEqualTo(unlimited.with(GroupOption.UNMATCHED_KEYS, UnmatchedKeys.HOLD));
    }

    @Test
    void theStoreOfDeadLettersLosesTheLimitsThatTheBrokerGaveIt() {
        assertThat(fromEarlierRelease(store(14 * DAY)).retention()).isEqualTo(Retention.FOREVER);
        assertThat(fromEarlierRelease(store(30 * DAY)).retention())
                .isEqualTo(new Retention(30 * DAY, 0, 0, false));
    }

    @Test
    void theSameValuesStayIfTheyAreWrittenNow() {
        for (StreamDefinition stream : List.of(group(GroupOptions.DEFAULTS), store(14 * DAY))) {
            assertThat(CatalogRecord.decode(new CatalogRecord(stream, false).encode()).stream())
                    .isEqualTo(stream);
        }
    }

    /** A reader skips an extension that it does not know, as if it had not been written. */
    private static StreamDefinition fromEarlierRelease(StreamDefinition stream) {
        String record = new String(new CatalogRecord(stream, false).encode(), ISO_8859_1);
        return CatalogRecord.decode(record.replace("as-written", "----------").getBytes(ISO_8859_1))
                .stream();
    }

    private static GroupOptions options(StreamDefinition stream) {
        return stream.groups().getFirst().options();
    }

    private static StreamDefinition group(GroupOptions options) {
        GroupDefinition group =
                new GroupDefinition(
                        2,
                        "billing",
                        StreamWorld.filter("orders/#"),
                        GroupType.KEY_SHARED,
                        Position.EARLIEST,
                        options,
                        false);
        return StreamWorld.stream(1, Retention.FOREVER).with(1, List.of(group));
    }

    private static StreamDefinition store(long maxAge) {
        return new StreamDefinition(
                1,
                DefaultDeadLetters.NAME,
                List.of(StreamWorld.filter(DefaultDeadLetters.TOPIC.toString())),
                1,
                DefaultDeadLetters.KEY,
                new Retention(maxAge, 1 << 30, 0, false),
                false,
                List.of(),
                GateOptions.NONE,
                SlotMap.NONE);
    }
}
