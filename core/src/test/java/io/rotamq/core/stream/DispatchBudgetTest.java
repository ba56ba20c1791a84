package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.durablegroup.memory.DispatchBudget;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** All groups of a node share one budget of heap, which is small here. */
class DispatchBudgetTest {
    private static final int GROUPS = 6;
    private static final int KEYS = 1_000;
    private static final long BUDGET = 1 << 20;
    private static final String[] LONG_KEYS =
            IntStream.range(0, KEYS).mapToObj(i -> "bad%237d".formatted(i)).toArray(String[]::new);

    private final StreamWorld world = new StreamWorld();
    private final DispatchBudget budget = new DispatchBudget(BUDGET);

    /** How many jobs are done, by group and key. */
    private final Map<String, Integer> done = new HashMap<>();

    private boolean fixed;
    private long mostUsed;

    @Test
    void failingKeysOfAllGroupsStayWithinItAndHoldUpNoOther() {
        declare(
                StreamWorld.policy(0, 0)
                        .with(new RetryPolicy(0, 0, 2_000, null))
                        .with(GroupOption.RETRY_DELAY, 2_000L));
        world.publish(2, LONG_KEYS);
        IntStream.range(0, GROUPS).forEach(group -> join(group, job -> answer(group, job)));
        world.pass(3_000);
        world.publish(1, "good");

        assertThat(done).hasSize(GROUPS);
        assertThat(groups()).allMatch(each -> each.failing().count() == KEYS);

        fixed = true;
        world.pass(4_000);

        assertThat(groups()).allMatch(each -> each.lag() == 0);
        assertThat(mostUsed).isBetween(BUDGET / 4, BUDGET);
        assertThat(budget.used()).isLessThan(GROUPS * 4_096);
    }

    @Test
    void groupsWhoseWorkersHangLeaveRoomForAnotherAndGiveItBack() {
        declare(StreamWorld.policy(0, 0));
        world.publish(10, LONG_KEYS);
        fixed = true;
        for (int group = 1; group < GROUPS; group++) {
            join(group, job -> job.sequence() == 0 ? Answer.ACK : Answer.NONE);
        }
        join(0, job -> answer(0, job));

        assertThat(done).hasSize(KEYS).allSatisfy((_, jobs) -> assertThat(jobs).isEqualTo(10));
        assertThat(mostUsed).isBetween(BUDGET / 8, BUDGET / 2);

        world.change(catalog -> catalog.without(StreamWorld.STREAM));
        assertThat(budget.used()).isZero();
    }

    @Test
    void keysWithADeadLetterStayWithinIt() {
        declare(StreamWorld.policy(0, 1));
        world.publish(1, LONG_KEYS);
        IntStream.range(0, GROUPS).forEach(group -> join(group, _ -> Answer.REJECT));
        world.pass(6_000);

        assertThat(groups()).allMatch(each -> each.lag() == 0);
        assertThat(budget.used()).isBetween(BUDGET / 16, BUDGET / 6);
    }

    private void declare(GroupOptions options) {
        world.node.streams().parking().budget(budget);
        world.declare(
                StreamWorld.stream(
                        1,
                        Retention.FOREVER,
                        IntStream.range(0, GROUPS)
                                .mapToObj(i ->
                                        StreamWorld.group("g" + i, GroupType.KEY_SHARED, options))
                                .toArray(GroupDefinition[]::new)));
    }

    private void join(int group, Function<Seen, Answer> behaviour) {
        StreamClient worker = world.connect("w" + group, 32, 0);
        worker.observer = _ -> mostUsed = Math.max(mostUsed, budget.used());
        worker.subscribe("$share/g" + group + "/orders/#", 1);
        worker.work(behaviour);
    }

    private Answer answer(int group, Seen job) {
        if (!fixed && job.key().startsWith("bad")) {
            return Answer.REJECT;
        }
        assertThat(done.merge(group + job.key(), 1, Integer::sum)).isEqualTo(job.sequence() + 1);
        return Answer.ACK;
    }

    private List<GroupStatus> groups() {
        return world.streamStatus().groups();
    }
}
