package io.rotamq.core.stream.dispatch;

import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.model.SubscriptionType;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a durable subscription would do with a new record of one key and partition.
 *
 * @param next the consumer in charge, or whose turn it is; null if there is none
 * @param blocked whether earlier records would hold it up
 */
public record DispatchPreview(
        SubscriptionDefinition subscription,
        @Nullable Entry next,
        boolean blocked,
        long lag,
        List<Entry> consumers) {
    /**
     * A connected consumer.
     *
     * @param node null if it is on this one
     */
    public record Entry(
            String clientId, @Nullable String node, boolean hasCredit, boolean acceptsKey) {}

    static DispatchPreview of(PartitionDispatcher dispatcher, String key, boolean held) {
        SubscriptionDefinition definition = dispatcher.context.definition();
        Consumers consumers = dispatcher.context.consumers;
        boolean keyed = definition.type() == SubscriptionType.KEY_SHARED;
        ConsumerState next =
                switch (definition.type()) {
                    case SHARED -> consumers.peekNext();
                    case EXCLUSIVE, FAILOVER -> dispatcher.activeConsumer();
                    case KEY_SHARED -> ((KeyDispatcher) dispatcher).workerFor(key);
                };
        Function<ConsumerState, Entry> entry =
                each ->
                        new Entry(
                                each.consumer.clientId(),
                                each.consumer.node(),
                                each.hasCredit(),
                                !keyed || each.consumer.keys().matches(key));
        return new DispatchPreview(
                definition,
                next == null ? null : entry.apply(next),
                held || dispatcher.blocks(key),
                dispatcher.reader.lag(),
                consumers.all().stream().map(entry).toList());
    }
}
