package io.rotamq.core.plaingroup;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.plaingroup.strategy.FakeRecipient;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.plaingroup.strategy.Strategy;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class GroupTest {
    private final Group group =
            new Group(
                    "g",
                    Objects.requireNonNull(TopicFilter.parse("t")),
                    0,
                    with(StrategyName.STICKY));
    private final FakeRecipient recipient = new FakeRecipient("a", 1);
    private final Worker worker = new Worker(group, recipient, Grant.of(1, false, false, 0, 1));

    @Test
    void retiresItsStrategyWithItsLastWorker() {
        group.workers().join(worker);
        Strategy strategy = group.strategy();
        assertThat(strategy.hasRetired()).isFalse();
        group.workers().leave(worker);
        assertThat(strategy.hasRetired()).isTrue();
    }

    @Test
    void retiresAStrategyThatAnotherTakesThePlaceOf() {
        group.workers().join(worker);
        Strategy strategy = group.strategy();
        group.reconfigure(with(StrategyName.ROUND_ROBIN));
        assertThat(strategy.hasRetired()).isTrue();
        assertThat(group.strategy().hasRetired()).isFalse();
    }

    @Test
    void tellsRostersApartWhenAWorkerSubscribesAgain() {
        group.workers().join(worker);
        Roster before = group.roster();
        group.workers().resubscribe(worker, worker.grant(), KeyFilter.of(List.of("k")));
        assertThat(group.roster()).isNotSameAs(before);
        assertThat(worker.keys().globs()).containsExactly("k");
    }

    @Test
    void refreshesTheWorkerThatItIsToldOf() {
        group.workers().join(worker);
        recipient.disconnect();
        group.workers().refresh(worker);
        assertThat(group.roster().rotationSize()).isZero();
        assertThat(group.roster().size()).isEqualTo(1);
        recipient.reconnect(1);
        group.workers().refresh(worker);
        assertThat(group.roster().rotationSize()).isEqualTo(1);
    }

    private static GroupSettings with(StrategyName strategy) {
        GroupSettings usual = GroupSettings.DEFAULTS;
        return new GroupSettings(
                "test",
                Choice.of(strategy),
                usual.offlineWorkers(),
                usual.backlog(),
                usual.maximumWorkers(),
                GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
    }
}
