package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings.UnmatchedKeys;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeySharedStreamTest {
    private static final boolean FULL = Boolean.getBoolean("rotamq.full");

    private final StreamWorld world = new StreamWorld();

    @BeforeEach
    void declare() {
        world.declare(GroupType.KEY_SHARED, 2, StreamWorld.policy(30_000, 5));
    }

    @Test
    void theKeysOfADeadWorkerMoveInOrderAndNoOthers() {
        StreamClient a = world.worker("a");
        StreamClient dying = world.worker("b", 200);
        StreamClient c = world.worker("c");
        world.publish(6, StreamWorld.keys(600));
        Set<String> ofA = a.keys();
        Set<String> held = dying.keys();
        assertThat(dying.seen).isNotEmpty().allMatch(seen -> seen.sequence() == 0);

        dying.kill();
        world.publish(1, StreamWorld.keys(600));

        assertThat(a.seen.size() + c.seen.size()).isEqualTo(4_200);
        assertThat(c.keys()).doesNotContainAnyElementsOf(ofA);
        for (StreamClient each : List.of(a, c)) {
            assertThat(
                            each.seen.stream()
                                    .collect(
                                            Collectors.groupingBy(
                                                    Seen::key,
                                                    Collectors.mapping(
                                                            Seen::sequence, Collectors.toList())))
                                    .values())
                    .containsOnly(List.of(0, 1, 2, 3, 4, 5, 6));
            assertThat(each.seen)
                    .allMatch(seen ->
                            seen.attempt()
                                    == (seen.sequence() == 0 && held.contains(seen.key()) ? 2 : 1));
        }
    }

    @Test
    void aJoinerGetsAHeldKeyOnlyAfterItsAcknowledgement() {
        StreamClient holder = world.worker("a", 30);
        world.publish(2, StreamWorld.keys(500));
        Set<String> held = holder.keys();

        StreamClient joiner = world.worker("b");
        world.pass(10_000);
        assertThat(joiner.keys()).hasSizeGreaterThan(180).doesNotContainAnyElementsOf(held);

        holder.work();
        assertThat(joiner.keys()).containsAnyElementsOf(held);
        assertThat(holder.seen.size() + joiner.seen.size()).isEqualTo(1_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 9})
    void aJoinMovesOnlyTheJoinersShareOfKeys(int count) {
        world.publish(1, StreamWorld.keys(10_000));
        for (int set = 0; set < (FULL ? 20 : 1); set++) {
            world.seek(Position.LATEST);
            List<StreamClient> all = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                all.add(world.worker("set" + set + "-" + i));
            }
            List<Set<String>> before = replay(all);
            all.add(world.worker("joiner" + set));
            List<Set<String>> after = replay(all);
            int mean = 10_000 / (count + 1);

            assertThat(after.getLast().size()).isBetween(mean - 200, mean + 200);
            for (int i = 0; i < count; i++) {
                assertThat(before.get(i).containsAll(after.get(i))).isTrue();
                assertThat(after.get(i).size()).isLessThan(mean * 135 / 100);
            }
            all.removeLast().kill();
            assertThat(replay(all)).isEqualTo(before);
            all.forEach(StreamClient::kill);
        }
    }

    private List<Set<String>> replay(List<StreamClient> workers) {
        workers.forEach(each -> each.seen.clear());
        world.seek(Position.EARLIEST);
        return workers.stream().map(StreamClient::keys).toList();
    }

    @Test
    void keysThatNoFilterMatchesAreSkippedAndCounted() {
        StreamClient a = world.worker("a", "key-filter", "payment");
        StreamClient b = world.worker("b", "key-filter", "ship*");
        StreamClient c = world.worker("c", "key-filter", "eu-west-?");
        String[] unmatched = {"payments", "eu-west-10", "other", "", "*", "x".repeat(60_000)};
        StreamClient rest = world.worker("d");
        world.publish(1, unmatched);
        rest.kill();
        world.publish(1, unmatched);
        world.publish(1, "payment", "shipping", "ship", "eu-west-1", "eu-west-é");

        assertThat(rest.keys()).containsOnly(unmatched);
        assertThat(a.keys()).containsOnly("payment");
        assertThat(b.keys()).containsOnly("shipping", "ship");
        assertThat(c.keys()).containsOnly("eu-west-1", "eu-west-é");
        assertThat(world.node.dropped(DropReason.KEY_FILTERED)).isEqualTo(6);
        assertThat(world.status().lag()).isZero();
    }

    @Test
    void heldKeysWaitForAWorkerWhoseFilterMatches() {
        world.declare(
                GroupType.KEY_SHARED,
                2,
                GroupOptions.DEFAULTS
                        .with(RetryPolicy.DEFAULTS)
                        .with(GroupOption.UNMATCHED_KEYS, UnmatchedKeys.HOLD));
        StreamClient a = world.worker("a", "key-filter", "payment");
        world.publish(100, "shipping", "order", "payment");
        assertThat(a.seen).hasSize(100);
        assertThat(world.status().blockedKeys()).isEqualTo(2);

        StreamClient b = world.worker("b", "key-filter", "ship*");
        assertThat(b.seen).extracting(Seen::sequence).hasSize(100).isSorted();
        b.subscribe(StreamWorld.GROUP, 1, "key-filter", "order*");
        world.publish(1, "shipping");

        assertThat(b.seen.subList(100, b.seen.size()))
                .extracting(Seen::key)
                .hasSize(100)
                .containsOnly("order");
    }

    @Test
    void aHotKeyDelaysNoOtherKey() {
        StreamClient a =
                world.worker("a", 10)
                        .work(seen -> seen.key().equals("hot") ? Answer.NONE : Answer.ACK);
        world.publish(100_000, "hot");
        world.publish(10, StreamWorld.keys(999));

        assertThat(a.seen).hasSize(1 + 9_990);
        assertThat(
                        world.status().partitions().stream()
                                .flatMap(each -> each.blocked().oldest().stream()))
                .containsExactly(new GroupStatus.BlockedKey("hot", 0, 99_999, "unacknowledged"));
    }

    @Test
    void aStalledWorkerDoesNotFillTheReadAhead() {
        StreamClient stalled = world.worker("a", 1, "key-filter", "k*");
        StreamClient other = world.worker("b", "key-filter", "other");
        world.publish(1, StreamWorld.keys(49_000));
        world.publish(1, "other");
        assertThat(other.seen).hasSize(1);
        world.publish(1, StreamWorld.keys(6_000));
        world.publish(1, "other");
        assertThat(other.seen).hasSize(2);

        stalled.work();

        assertThat(stalled.seen).hasSize(55_000);
    }

    @Test
    void missingEmptyAndHugeKeysKeepTheirOrderAndBlockNoOther() {
        StreamClient a = world.worker("a", 10);
        StreamClient device = world.connect("device", 1, 0);
        String[] topics = {"orders", "orders/", "orders/" + "k".repeat(65_000), "orders/k"};
        for (int i = 0; i < 2 * topics.length; i++) {
            device.publish(topics[i % 4], world.next("t" + i % 4), 1, -1);
        }
        world.settle();
        assertThat(a.payloads()).containsExactlyInAnyOrder("t0:0", "t1:0", "t2:0", "t3:0");

        a.work();

        assertThat(a.seen).hasSize(8);
        assertThat(world.status().lag()).isZero();
    }

    @Test
    void aWorkerWithoutCreditStopsOnlyItsOwnKeys() {
        StreamClient stalled = world.worker("stalled", 1);
        StreamClient a = world.worker("a");
        world.publish(10, StreamWorld.keys(1_000));
        int received = a.seen.size();

        stalled.work();

        assertThat(a.seen).hasSize(received).hasSizeBetween(4_000, 6_000);
        assertThat(stalled.seen).hasSize(10_000 - received);
    }
}
