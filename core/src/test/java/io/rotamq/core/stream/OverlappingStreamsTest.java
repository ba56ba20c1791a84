package io.rotamq.core.stream;

import static io.rotamq.core.stream.StreamWorld.filter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GateOptions.OnGap;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Several streams capture one topic. */
class OverlappingStreamsTest {
    private StreamWorld world = new StreamWorld();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachStoresAMessageOnceUnderItsOwnKeyAndKeepsItThroughACrash(boolean cluster) {
        world = cluster ? new StreamCluster() : world;
        world.declare(GroupType.KEY_SHARED, 1);
        world.declare(stream("archive", "#", "orders/#", "orders/+"));

        world.publish(2, "a");
        world.crash();

        assertThat(world.read("orders", 0)).map(StreamRecord::key).containsExactly("a", "a");
        assertThat(world.read("archive", 0))
                .map(StreamRecord::key)
                .containsExactly("orders/a", "orders/a");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aPublishIsAcknowledgedOnlyWhenAllHaveCommitted(int qos) {
        world.declare(GroupType.SHARED, 1);
        world.declare(stream("archive", "#"));
        StreamClient device = world.connect("device", 1, 60);
        String slow = definition("archive").logName(0);
        world.settle();
        var log = world.logs.remove(slow);

        device.publish("orders/a", "a:0", qos, -1);
        world.settle();

        assertThat(world.read("orders", 0)).hasSize(1);
        assertThat(device.unconfirmed).hasSize(1);
        world.logs.put(slow, log);
        world.settle();
        assertThat(device.confirmed).containsExactly("a:0");
    }

    @Test
    void aPublishThatOneStreamIsKnownToRefuseIsWrittenToNone() {
        StreamCluster cluster = new StreamCluster();
        world = cluster;
        world.declare(GroupType.SHARED, 1);
        world.declare(stream("archive", "#"));
        cluster.electEverywhere("n3");
        cluster.slots.elect(definition("archive").slots().places().getFirst().slot(), "n1");
        cluster.slots.tellDeposed();
        StreamClient device = cluster.at("n1").connect("device", 1, 0);
        cluster.isolate("n3");

        device.publish("orders/a", "a:0", 1, -1);
        world.pass(12_000);
        device.publish("orders/a", "a:0", 1, -1);
        world.settle();

        assertThat(device.refused).containsExactly("a:0", "a:0");
        assertThat(cluster.at("n1").read("archive", 0)).as("only the first try").hasSize(1);
    }

    @Test
    void matchingOneStreamAllocatesNoResult() {
        world.declare(stream("orders", "orders/#", "orders/+"));
        StreamMatcher matcher = new StreamMatcher(world.node.streams());

        assertThat(matcher.matchAll(TopicName.of("orders/a")))
                .hasSize(1)
                .isSameAs(matcher.matchAll(TopicName.of("orders/b/c")));
    }

    @Test
    void anArchiveGetsEachDeadLetterOnceButIsNotWhereTheyAreKept() {
        world.declare(stream("archive", "#"));
        world.declare(GroupType.SHARED, 1, StreamWorld.policy(5_000, 1));
        world.worker("worker", 1).work(_ -> StreamClient.Answer.REJECT);

        world.publish(1, "a");
        world.pass(5_000);

        assertThat(world.deadLetters()).hasSize(1);
        assertThat(topics("archive")).containsExactly("orders/a", "dead/orders");
        assertThat(world.node.streams().catalog().capturing(TopicName.of("dead/orders")))
                .contains(definition("orders-dead"));
        world.change(catalog -> catalog.without("archive"));
    }

    @Test
    void aDeadLetterTopicThatComesBackThroughAnyStreamIsRefused() {
        world.declare(stream("letters", "dead/#"));

        assertThatThrownBy(() ->
                        world.declare(
                                stream("archive", "#")
                                        .with(group("archive", "#", StreamWorld.policy(0, 1)))))
                .hasMessageContaining("dead-letter loop archive -> archive")
                .hasMessageContaining("$dead/archive");
    }

    @Test
    void anArchiveThatGivesJobsUpDoesNotGetItsOwnDeadLetters() {
        GroupOptions once =
                GroupOptions.DEFAULTS.with(new RetryPolicy(0, 1, 0, TopicName.of("$dead/archive")));
        world.declare(
                stream("archive", "#")
                        .with(
                                group(
                                        "archive",
                                        "#",
                                        once.with(GroupOption.ON_REJECT, OnReject.REDELIVER))));
        StreamClient worker = world.connect("worker", 1, 0);
        worker.subscribe("$share/archive/#", 1);
        worker.work(_ -> StreamClient.Answer.REJECT);

        world.publish(1, "a");
        world.pass(5_000);

        assertThat(topics("archive")).containsExactly("orders/a");
        assertThat(world.read("archive-dead", 0)).hasSize(1);
    }

    @Test
    void aGateOrdersOnlyItsOwnStreamAndItsRejectionsHaveTheirOwn() {
        world.declare(stream("archive", "#"));
        new GateRig(world).declare(1, null, GateRig.numbers(1_000, OnGap.SKIP, 10));
        StreamClient device = world.connect("device", 1, 0);

        for (String payload : List.of("{\"seq\":2}", "{\"seq\":1}", "no number")) {
            device.publish("orders/a", payload, 1, -1);
        }
        world.pass(1_000);

        assertThat(world.read("orders", 0)).map(GateRig::number).containsExactly(1L, 2L);
        assertThat(world.read(GateRig.REJECTED, 0)).hasSize(1);
        assertThat(topics("archive"))
                .containsExactly("orders/a", "orders/a", "orders/a", "rejected/orders");
    }

    @Test
    void aDelayedMessageThatOneStreamKeepsRefusingIsStoredOnceInTheOther() {
        world.node.streams().delayed().releasing(true);
        GateRig gate = new GateRig(world);
        gate.declare(1, null, GateRig.numbers(1_000, OnGap.STOP, 1));
        StreamClient device = world.connect("device", 1, 0);
        device.publish("orders/a", "{\"seq\":2}", 1, -1);
        world.pass(100);
        world.declare(stream("archive", "#"));

        device.publish("$delayed/1/orders/a", "{\"seq\":3}", 1, -1);
        world.pass(30_000);
        assertThat(world.read("orders", 0)).isEmpty();
        gate.skip(0, "a");
        world.pass(30_000);

        assertThat(world.read("orders", 0)).map(GateRig::number).containsExactly(2L, 3L);
        assertThat(world.read("archive", 0)).hasSize(1);
    }

    @Test
    void aSubscribeThatFitsTwoStreamsIsRefusedWithTheirNamesAndAKeyChooses() {
        world.declare(StreamWorld.stream(1, Retention.FOREVER));
        world.declare(stream("archive", "#"));

        StreamClient unclear = world.worker("unclear", 1, "subscription-type", "shared");
        assertThat(unclear.granted().isError()).isTrue();
        assertThat(unclear.subacks.getLast().toString())
                .contains("the streams archive and orders fit");

        world.worker("keyed", 1, "subscription-key", "topic-level:2");
        assertThat(world.node.streams().catalog().serving(StreamWorld.group()))
                .contains(definition("orders"));
        assertThat(world.worker("later", 1).granted().isError()).isFalse();
    }

    private StreamDefinition definition(String name) {
        return world.node.streams().catalog().find(name).orElseThrow();
    }

    private List<String> topics(String stream) {
        return world.read(stream, 0).stream().map(each -> each.topic().toString()).toList();
    }

    private static GroupDefinition group(String share, String filter, GroupOptions options) {
        return new GroupDefinition(
                0, share, filter(filter), GroupType.SHARED, Position.EARLIEST, options, false);
    }

    private static StreamDefinition stream(String name, String... topics) {
        return stream(name, RoutingKey.BY_TOPIC, topics);
    }

    private static StreamDefinition stream(String name, RoutingKey key, String... topics) {
        return new StreamDefinition(
                0,
                name,
                Arrays.stream(topics).map(StreamWorld::filter).toList(),
                1,
                key,
                Retention.FOREVER,
                true,
                List.of(),
                GateOptions.NONE,
                SlotMap.NONE);
    }
}
