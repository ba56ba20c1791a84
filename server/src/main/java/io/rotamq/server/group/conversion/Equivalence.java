package io.rotamq.server.group.conversion;

import io.rotamq.config.settings.StreamOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamDefinition;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Which type of durable group, and which stream, keep the order of a plain strategy. */
final class Equivalence {
    private Equivalence() {}

    static GroupType typeOf(GroupSettings.StrategyName strategy) {
        return switch (strategy) {
            case ROUND_ROBIN_PER_GROUP, ROUND_ROBIN, RANDOM, LOCAL, LEAST_INFLIGHT ->
                    GroupType.SHARED;
            case STICKY, HASH_CLIENTID, HASH_TOPIC, KEY_SHARED -> GroupType.KEY_SHARED;
            case FAILOVER -> GroupType.FAILOVER;
            case EXCLUSIVE -> GroupType.EXCLUSIVE;
        };
    }

    /** Empty unless the strategy keeps order by a key. */
    static Optional<RoutingKey> keyOf(GroupSettings.Choice choice) {
        return switch (choice.strategy()) {
            case STICKY, HASH_CLIENTID -> Optional.of(RoutingKey.BY_CLIENT_ID);
            case HASH_TOPIC -> Optional.of(RoutingKey.BY_TOPIC);
            case KEY_SHARED -> Optional.of(choice.key());
            default -> Optional.empty();
        };
    }

    /** Which order of the strategy the stream cannot keep; null if none. */
    static @Nullable String lostOrder(GroupSettings.Choice choice, StreamDefinition stream) {
        Optional<RoutingKey> key = keyOf(choice);
        if (key.isPresent() && !key.get().equals(stream.key())) {
            return "the group keeps order by %s, but stream %s by %s"
                    .formatted(
                            StreamOptions.describe(key.get()),
                            stream.name(),
                            StreamOptions.describe(stream.key()));
        }
        GroupType type = typeOf(choice.strategy());
        return (type == GroupType.FAILOVER || type == GroupType.EXCLUSIVE)
                        && stream.partitions() > 1
                ? "the group keeps the order of all messages, but stream %s only that within each of its %d partitions"
                        .formatted(stream.name(), stream.partitions())
                : null;
    }
}
