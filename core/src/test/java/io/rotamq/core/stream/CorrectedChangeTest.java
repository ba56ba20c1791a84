package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.mqtt.ReasonCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group's change is corrected or undone while it waits. */
class CorrectedChangeTest {
    private static final String NARROW = "$share/billing/orders/a";

    private StreamWorld world = new StreamWorld();

    private void declare(boolean cluster) {
        world = cluster ? new StreamCluster() : world;
        world.declare(ChangingGroup.ownStream(2, StreamWorld.policy(0, 1)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMistypedFilterIsUndoneAtOnceAndItsWorkersStay(boolean cluster) {
        declare(cluster);
        StreamClient worker = world.worker("w", 32).work(_ -> Answer.NONE);
        world.publish(1, "a");
        ChangingGroup.change(world, "order/#", new RoutingKey.TopicLevel(2), 2);
        ChangingGroup.change(world, "odrers/#", new RoutingKey.TopicLevel(2), 2);
        ChangingGroup.change(world, "orders/#", new RoutingKey.TopicLevel(2), 2);
        world.publish(2, "a");
        assertThat(ChangingGroup.streams(world))
                .containsExactly("billing-4", "orders", "orders-dead");

        worker.work();
        world.pass(2_000);
        assertThat(worker.payloads()).containsExactly("a:0", "a:1", "a:2");
        assertThat(worker.isClosed()).isFalse();
        assertThat(ChangingGroup.streams(world)).containsExactly("billing-4", "orders-dead");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runsTheJobsOfEachCorrectedChangeInTurnAlsoAfterARestart(boolean cluster) {
        declare(cluster);
        world.publish(1, "a");
        ChangingGroup.change(world, "orders/a", RoutingKey.BY_TOPIC, 1);
        world.publish(1, "a");
        ChangingGroup.change(world, "orders/#", RoutingKey.BY_TOPIC, 3);
        world.publish(1, "a");
        world.crash();

        StreamClient first = world.worker("first");
        world.pass(2_000);
        assertThat(first.payloads()).containsExactly("a:0");
        assertThat(first.isClosed()).as("so that a runner looks the filter up").isTrue();

        StreamClient last = ChangingGroup.subscriber(world, "last", StreamWorld.GROUP).work();
        StreamClient between = ChangingGroup.subscriber(world, "between", NARROW).work();
        world.pass(2_000);
        assertThat(between.payloads()).containsExactly("a:1");
        assertThat(last.payloads()).containsExactly("a:2");
        assertThat(ChangingGroup.streams(world)).containsExactly("billing-3", "orders-dead");
    }

    @Test
    void aRunnerWhoseLookupIsOutdatedIsToldToTryAgain() {
        declare(false);
        StreamClient runner = world.connect("runner", 1, 0);
        runner.subscribe("$SYS/group", 1, "rotamq-find-group", "billing");
        world.pass(100);
        ChangingGroup.change(world, "orders/a", RoutingKey.BY_TOPIC, 1);
        world.publish(1, "a");
        ChangingGroup.change(world, "orders/#", RoutingKey.BY_TOPIC, 1);
        runner.subscribe(StreamWorld.GROUP, 1);
        world.pass(100);

        assertThat(runner.granted()).isEqualTo(ReasonCode.UNSPECIFIED_ERROR);
    }
}
