package io.rotamq.core.stream;

import io.rotamq.core.Node;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.model.SubscriptionType;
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
                        List.of(
                                StreamWorld.subscription(
                                        "billing", SubscriptionType.KEY_SHARED, options)))
                .with(new SlotMap(Math.min(partitions, 3), List.of()));
    }

    static StreamDefinition stream(Node node) {
        return node.streams().catalog().serving(group(node).group()).orElseThrow();
    }

    static SubscriptionDefinition group(Node node) {
        return node.streams().catalog().streams().stream()
                .flatMap(each -> each.subscriptions().stream())
                .filter(each -> each.share().equals("billing"))
                .findFirst()
                .orElseThrow();
    }
}
