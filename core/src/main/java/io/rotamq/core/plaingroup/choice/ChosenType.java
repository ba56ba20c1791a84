package io.rotamq.core.plaingroup.choice;

import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A value of the user property {@code subscription-type}. */
public enum ChosenType {
    SHARED(StrategyName.ROUND_ROBIN_PER_GROUP),
    EXCLUSIVE(StrategyName.EXCLUSIVE),
    FAILOVER(StrategyName.FAILOVER),
    KEY_SHARED(StrategyName.KEY_SHARED);

    private final StrategyName strategy;

    ChosenType(StrategyName strategy) {
        this.strategy = strategy;
    }

    static @Nullable ChosenType parse(String text) {
        for (ChosenType type : values()) {
            if (type.label().equalsIgnoreCase(text.strip().replace('-', '_'))) {
                return type;
            }
        }
        return null;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Every balancing strategy is a way of being {@code shared}. */
    boolean isMetBy(StrategyName inForce) {
        return switch (inForce) {
            case ROUND_ROBIN_PER_GROUP, ROUND_ROBIN, RANDOM, LOCAL, LEAST_INFLIGHT ->
                    this == SHARED;
            default -> inForce == strategy;
        };
    }

    /** The strategy of a group of this type, whose default would be {@code standard}. */
    StrategyName strategy(StrategyName standard) {
        return isMetBy(standard) ? standard : strategy;
    }
}
