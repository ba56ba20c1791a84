package io.rotamq.core.stream;

import io.rotamq.core.Node;
import io.rotamq.core.durablegroup.change.NewDefinition;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import java.util.List;

/** The group {@code billing}, in whatever stream and with whatever filter it has by now. */
final class ChangingGroup {
    private ChangingGroup() {}

    /** As {@code groups create} makes it. */
    static StreamDefinition ownStream(int partitions, GroupOptions options) {
        return new StreamDefinition(
                        0,
                        StreamWorld.STREAM,
                        List.of(StreamWorld.filter("orders/#")),
                        partitions,
                        new RoutingKey.TopicLevel(2),
                        new Retention(0, 0, 0, true),
                        false,
                        List.of(StreamWorld.group("billing", GroupType.KEY_SHARED, options)),
                        GateOptions.NONE,
                        SlotMap.NONE)
                .with(new SlotMap(Math.min(partitions, 3), List.of()));
    }

    /** Leaves time for all that needs no worker. */
    static void change(StreamWorld world, String filter, RoutingKey key, int partitions) {
        NewDefinition wanted =
                new NewDefinition(
                        StreamWorld.filter(filter), key, partitions, GroupType.KEY_SHARED);
        world.<Catalog>call(then ->
                world.node
                        .streams()
                        .changes()
                        .begin(group(world.node).group(), wanted, false, then));
        world.pass(1_000);
    }

    static StreamClient subscriber(StreamWorld world, String id, String filter) {
        StreamClient client = world.connect(id, 32, 0);
        client.subscribe(filter, 1);
        world.await(() -> !client.subacks.isEmpty());
        return client;
    }

    static List<String> streams(StreamWorld world) {
        return world.node.streams().catalog().streams().stream()
                .map(StreamDefinition::name)
                .toList();
    }

    static StreamDefinition stream(Node node) {
        return node.streams().catalog().serving(group(node).group()).orElseThrow();
    }

    static GroupDefinition group(Node node) {
        return node.streams().catalog().streams().stream()
                .flatMap(each -> each.groups().stream())
                .filter(each -> each.share().equals("billing"))
                .findFirst()
                .orElseThrow();
    }
}
