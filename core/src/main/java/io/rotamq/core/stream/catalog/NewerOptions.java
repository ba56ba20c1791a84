package io.rotamq.core.stream.catalog;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import java.util.List;
import java.util.function.IntFunction;

/** Keeps a durable group from getting an option that some node of the cluster would ignore. */
public final class NewerOptions {
    private NewerOptions() {}

    /** Throws if the change sets such an option, given the nodes that lack a feature level. */
    public static void refuse(Catalog after, Catalog before, IntFunction<List<String>> nodesBelow)
            throws StreamException {
        for (StreamDefinition next : after.streams()) {
            refuse(next, before, nodesBelow);
        }
    }

    private static void refuse(
            StreamDefinition next, Catalog before, IntFunction<List<String>> nodesBelow)
            throws StreamException {
        for (SubscriptionDefinition subscription : next.subscriptions()) {
            GroupOptions old =
                    before.find(next.name())
                            .flatMap(stream -> stream.subscription(subscription.group()))
                            .map(SubscriptionDefinition::options)
                            .orElse(GroupOptions.DEFAULTS);
            for (GroupOption<?> option : GroupOption.OF_SUBSCRIPTIONS) {
                boolean set =
                        !subscription.options().isDefault(option)
                                && !subscription.get(option).equals(old.get(option));
                List<String> older = set ? nodesBelow.apply(option.featureLevel()) : List.of();
                if (!older.isEmpty()) {
                    throw StreamException.conflict(
                            "%s: %s needs a newer RotaMQ on every node; upgrade %s"
                                    .formatted(
                                            subscription.group(),
                                            option.key(),
                                            String.join(", ", older)));
                }
            }
        }
    }
}
