package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Declarations on three simulated nodes. */
class ClusterCatalogTest {
    private final StreamCluster world = new StreamCluster();

    @Test
    void aDeclarationReturnsOnlyWhenEveryNodeCaptures() throws StreamException {
        StreamClient publisher = world.at("n3").connect("p", 1, 0);
        world.declare(stream("orders", "other"));
        world.isolate("n3");
        world.instances.get("n3").registry.pause();
        List<Object> results = declareAt("n1", stream("orders", "orders/#"));
        world.pass(1_000);
        assertThat(results).isEmpty();

        world.heal();
        world.await(() -> !results.isEmpty());
        publisher.publish("orders/k", "k:0", 1, -1);
        world.settle();
        assertThat(results).singleElement().isInstanceOf(Catalog.class);
        assertThat(world.streamStatus().messages()).isOne();
    }

    @Test
    void namesARegisteredNodeThatDoesNotConfirm() {
        world.isolate("n3");
        assertThatThrownBy(() -> world.declare(stream("orders", "orders/#")))
                .hasMessageContaining("nodes [n3] have not confirmed");
    }

    @Test
    void aNodeThatWasDownKnowsTheStreamsWhenItIsReady() {
        world.kill("n3");
        world.declare(stream("orders", "orders/#"));
        world.isolate("n3");
        world.start("n3");
        world.await(() -> world.instances.get("n3").ready);
        assertThat(world.at("n3").node.streams().catalog().find("orders")).isPresent();
    }

    @Test
    void oneOfTwoDeclarationsOfAGroupInDifferentStreamsWins() throws StreamException {
        GroupDefinition group =
                StreamWorld.group("billing", GroupType.SHARED, GroupOptions.DEFAULTS);
        List<Object> first = declareAt("n1", stream("a", "orders/#").with(group));
        List<Object> second = declareAt("n2", stream("b", "#").with(group));
        world.pass(500);
        assertThat(List.of(first.getFirst(), second.getFirst()))
                .filteredOn(StreamException.class::isInstance)
                .singleElement()
                .asString()
                .contains("a group reads one stream");
    }

    @Test
    void streamsWorkWithoutEtcdButCannotBeChanged() {
        world.declare(GroupType.SHARED, 3);
        StreamClient worker = world.worker("a");
        world.publish(1, "k");
        world.etcd.halt();
        assertThatThrownBy(() -> world.declare(stream("b", "b")))
                .hasMessageContaining("nothing was changed");
        world.publish(1, StreamWorld.keys(20));
        assertThat(worker.seen).hasSize(21);
    }

    @Test
    void theNodesRestoreDefinitionsThatEtcdLost() {
        world.declare(GroupType.SHARED, 3);
        world.publish(1, StreamWorld.keys(20));
        String before = world.etcd.values().get(CatalogVersion.KEY);
        world.etcd.wipe();
        world.crash();
        assertThat(world.etcd.values()).containsEntry(CatalogVersion.KEY, before);
        assertThat(world.worker("a").seen).hasSize(20);
    }

    @Test
    void aNodeKeepsItsDefinitionsAndDoesNotJoinAnUnrelatedCatalog() {
        world.declare(stream("orders", "orders/#"));
        StreamCluster.NAMES.forEach(world::kill);
        world.etcd.wipe();
        world.start("new");
        world.pass(500);
        world.at("new").declare(stream("other", "other"));

        world.start("n1");
        world.pass(1_000);
        assertThat(world.instances.get("n1").refusal).contains("[orders]", "unrelated");
        assertThat(CatalogVersion.stored(world.instances.get("n1").disk).catalog().find("orders"))
                .isPresent();
    }

    @Test
    void deletesThePartitionsOfANodeThatWasDown() {
        world.declare(stream("orders", "orders/#"));
        world.publish(1, StreamWorld.keys(30));
        world.kill("n3");
        world.change(catalog -> catalog.without("orders"));
        world.pass(3_000);
        assertThat(world.slots.size()).isPositive();

        world.start("n3");
        world.pass(4_000);
        assertThat(world.slots.size()).isZero();
        assertThat(CatalogVersion.decode(world.etcd.values().get(CatalogVersion.KEY)).records())
                .isEmpty();
    }

    @Test
    void aClientsDeclarationGetsStoredMessagesBeforeLiveOnes() {
        world.declare(stream("orders", "orders/#"));
        world.publish(2, "k");
        StreamClient client = world.connect("a", 10, 0).work();
        client.subscribe(StreamWorld.GROUP, 1, "subscription-type", "key_shared");
        client.publish("orders/k", "k:2", 1, -1);
        world.pass(500);
        assertThat(client.payloads()).containsExactly("k:0", "k:1", "k:2");
    }

    @Test
    void anUnsubscribeDoesNotOvertakeADeclaration() {
        world.declare(stream("orders", "orders/#"));
        StreamClient client = world.connect("a", 10, 0);
        client.subscribe(StreamWorld.GROUP, 1, "subscription-type", "shared");
        client.unsubscribe();
        world.pass(500);
        assertThat(client.granted()).isEqualTo(ReasonCode.GRANTED_QOS_1);
        assertThat(world.status().workers()).isEmpty();
    }

    @Test
    void refusesAClientsStartOutOfRange() {
        world.declare(stream("orders", "orders/#"));
        StreamClient client = world.worker("a", 10, "start", "7");
        world.pass(500);
        assertThat(client.granted()).isEqualTo(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR);
        assertThat(world.streamStatus().groups()).isEmpty();
    }

    private List<Object> declareAt(String node, StreamDefinition stream) throws StreamException {
        List<Object> results = new ArrayList<>();
        world.at(node)
                .node
                .streams()
                .change(catalog -> catalog.with(stream), Callback.of(results::add, results::add));
        return results;
    }

    private static StreamDefinition stream(String name, String topics) {
        return new StreamDefinition(
                        0,
                        name,
                        List.of(StreamWorld.filter(topics)),
                        3,
                        RoutingKey.BY_TOPIC,
                        Retention.FOREVER,
                        true,
                        List.of(),
                        GateOptions.NONE,
                        SlotMap.NONE)
                .with(new SlotMap(3, List.of()));
    }
}
