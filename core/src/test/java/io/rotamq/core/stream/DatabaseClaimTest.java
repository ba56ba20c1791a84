package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.mqtt.Suback;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All jobs of a key reach one database. */
class DatabaseClaimTest {
    private static final String REFUSAL = "the group writes to another database";

    private StreamWorld world = new StreamWorld();
    private int clients;

    private StreamClient subscribe(String database, String... more) {
        StreamClient worker = world.connect("w" + clients++, 10, 0);
        worker.subscribe(
                StreamWorld.GROUP,
                1,
                Stream.concat(Stream.of("rotamq-database", database), Stream.of(more))
                        .toArray(String[]::new));
        world.await(() -> !worker.subacks.isEmpty());
        return worker;
    }

    /** Empty if it has joined. */
    private static String refusal(StreamClient worker) {
        Suback answer = worker.subacks.getFirst();
        return answer.reasonCodes().getFirst().isError()
                ? Objects.requireNonNull(answer.details().reasonString())
                : "";
    }

    private String join(String database, String... more) {
        return refusal(subscribe(database, more));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstDatabaseKeepsTheGroupThroughACrashUntilItIsReplaced(boolean cluster) {
        world = cluster ? new StreamCluster() : world;
        world.declare(GroupType.KEY_SHARED, 2);
        assertThat(join("1 a.db")).isEmpty();
        assertThat(join("1 a.db")).isEmpty();
        assertThat(join("2 b.db")).contains(REFUSAL, "a.db", "--replace-database 1");
        assertThat(join("2", "rotamq-replace-database", "1")).contains("first stop");

        world.crash();

        assertThat(join("2 b.db")).contains(REFUSAL);
        assertThat(join("2 b.db", "rotamq-replace-database", "3")).contains(REFUSAL);
        assertThat(join("2 b.db", "rotamq-replace-database", "1")).isEmpty();
        assertThat(join("2 b.db", "rotamq-replace-database", "1")).isEmpty();
        assertThat(join("1 a.db")).contains(REFUSAL, "b.db");
    }

    @Test
    void keyFiltersThatDoNotOverlapDivideTheKeys() {
        world.declare(GroupType.KEY_SHARED, 1);
        assertThat(join("1 a.db", "key-filter", "eu-*")).isEmpty();
        assertThat(join("1 a.db", "key-filter", "uk-*")).isEmpty();
        assertThat(join("2 b.db", "key-filter", "us-*")).isEmpty();
        assertThat(join("3", "key-filter", "*-7")).contains(REFUSAL);
        assertThat(join("1 a.db")).contains(REFUSAL, "b.db");

        world.crash();

        assertThat(join("2", "key-filter", "uk-*", "rotamq-replace-database", "1")).isEmpty();
        assertThat(join("2", "key-filter", "eu-1")).contains(REFUSAL, "a.db");
        assertThat(join("1", "key-filter", "uk-*")).contains(REFUSAL, "b.db");
    }

    @Test
    void keyFiltersDivideNothingInAGroupThatIgnoresThem() {
        world.declare(GroupType.FAILOVER, 1);
        assertThat(join("1", "key-filter", "eu-*")).isEmpty();
        assertThat(join("2", "key-filter", "us-*")).contains(REFUSAL);
    }

    @Test
    void oneDatabaseMayHaveAnyNumberOfKeyFilters() {
        world.declare(GroupType.KEY_SHARED, 1);
        for (int i = 0; i < 20; i++) {
            assertThat(join("1", "key-filter", i + "x".repeat(1_000))).isEmpty();
        }
        assertThat(world.status().definition().databases().getFirst().keys()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "a*, b*, false", "a*, *b, true", "a?, a, false", "a?c, ?b?, true", "*a, *b, false",
        "a*b, a*c*, true", "abc, abc, true", "ab, abc, false", "*?, a, true", "??*, a, false"
    })
    void twoGlobsOverlapIfSomeKeyMatchesBoth(String first, String second, boolean overlap) {
        KeyFilter one = KeyFilter.of(List.of(first));
        KeyFilter other = KeyFilter.of(List.of(second));
        assertThat(List.of(one.overlaps(other), other.overlaps(one))).containsOnly(overlap);
    }
}
