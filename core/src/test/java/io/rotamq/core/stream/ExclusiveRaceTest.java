package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.connection.client.Refusal;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Workers on three nodes race for an exclusive durable group. */
class ExclusiveRaceTest {
    static IntStream seeds() {
        return IntStream.range(0, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneIsGrantedAndNoOtherGetsAJob(int seed) {
        Random random = new Random(seed);
        StreamCluster world = new StreamCluster(random);
        world.declare(GroupType.EXCLUSIVE, 3);
        world.publish(2, StreamWorld.keys(5));
        List<StreamClient> rivals =
                Stream.of("n3", "n1", "n2")
                        .map(node -> world.at(node).connect("at-" + node, 10, 0).work())
                        .toList();

        for (StreamClient rival : rivals) {
            rival.subscribe(StreamWorld.GROUP, 1);
            for (int steps = random.nextInt(8); steps > 0; steps--) {
                world.step(random, "");
            }
        }
        world.pass(1_000);

        assertThat(rivals.stream().map(each -> each.granted() + " " + each.seen.size()))
                .containsExactlyInAnyOrder(
                        ReasonCode.GRANTED_QOS_1 + " 10",
                        ReasonCode.QUOTA_EXCEEDED + " 0",
                        ReasonCode.QUOTA_EXCEEDED + " 0");
        List<Refusal> listed = new ArrayList<>();
        for (String node : List.of("n1", "n2", "n3")) {
            world.at(node)
                    .node
                    .admin()
                    .shards()
                    .forEach(each -> each.refusals(null, listed::addAll));
        }
        world.settle();
        assertThat(listed)
                .extracting(Refusal::reason)
                .containsExactly("quota_exceeded", "quota_exceeded");
    }

    @Test
    void aSuccessorOnAnotherNodeIsGrantedOnceTheDepartureHasArrived() {
        StreamCluster world = new StreamCluster();
        world.declare(GroupType.EXCLUSIVE, 3);
        world.publish(2, StreamWorld.keys(5));
        StreamClient first = world.at("n1").worker("first", 10);
        StreamClient next = world.at("n2").connect("next", 10, 0).work();

        first.unsubscribe();
        first.cut();
        next.subscribe(StreamWorld.GROUP, 1); // may be refused: n2 has not heard of the departure
        world.settle();
        next.subscribe(StreamWorld.GROUP, 1);
        world.pass(1_000);

        assertThat(next.granted()).isEqualTo(ReasonCode.GRANTED_QOS_1);
        assertThat(next.payloads()).hasSize(10).containsAll(first.payloads());
    }
}
