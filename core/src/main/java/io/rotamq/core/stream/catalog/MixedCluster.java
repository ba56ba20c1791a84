package io.rotamq.core.stream.catalog;

import io.rotamq.core.json.JsonPath;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.strategy.RoutingKeys;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.FieldSource;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the streams that a node of an earlier release would misread, while there is one.
 *
 * @param nodesBelow names the nodes below a feature level
 */
public record MixedCluster(IntFunction<List<String>> nodesBelow) {
    /** An older node stores a message in only one of the streams that capture it. */
    private static final int OVERLAP_LEVEL = 3;

    private static final String INDEX_NEEDS = "an index into a JSON array needs";

    public void check(Catalog after, Catalog before) throws StreamException {
        for (StreamDefinition next : after.streams()) {
            StreamDefinition old = before.find(next.name()).orElse(null);
            checkOptions(next, old);
            NewerOptions.refuse(next, before, nodesBelow);
            if (old == null || !old.topics().equals(next.topics())) {
                checkOverlap(next, after);
            }
        }
    }

    private void checkOptions(StreamDefinition next, @Nullable StreamDefinition old)
            throws StreamException {
        if (old == null && next.key() instanceof RoutingKey.Json) {
            int level = RoutingKeys.featureLevel(next.key());
            require(
                    level,
                    next,
                    level == JsonPath.INDEX_LEVEL
                            ? INDEX_NEEDS
                            : "a key of the form json:FIELD needs");
        }
        if (next.leaving().isPresent() && (old == null || old.leaving().isEmpty())) {
            require(
                    SubscriptionDefinition.Change.FEATURE_LEVEL,
                    next,
                    "changing a group's key, filter or partitions needs");
        }
        if (next.hasSeveralChanges() && (old == null || !old.hasSeveralChanges())) {
            require(
                    SubscriptionDefinition.Change.SEVERAL_LEVEL,
                    next,
                    "a second change before the end of the first needs");
        }
        if (next.gate().isOn() && (old == null || !old.gate().equals(next.gate()))) {
            if (next.gate().sources().anyMatch(FieldSource::hasIndex)) {
                require(JsonPath.INDEX_LEVEL, next, INDEX_NEEDS);
            }
            GateOptions.Sequence sequence = next.gate().sequence();
            if (sequence != null && sequence.modulus() > 0) {
                require(GateOptions.Sequence.MODULUS_LEVEL, next, "sequence.modulus needs");
            }
        }
    }

    private void checkOverlap(StreamDefinition next, Catalog after) throws StreamException {
        for (StreamDefinition other : after.streams()) {
            if (!other.name().equals(next.name()) && next.overlaps(other)) {
                require(
                        OVERLAP_LEVEL,
                        next,
                        "sharing topics with stream " + other.name() + " needs");
            }
        }
    }

    private void require(int level, StreamDefinition stream, String what) throws StreamException {
        List<String> older = nodesBelow.apply(level);
        if (!older.isEmpty()) {
            throw StreamException.conflict(
                    "stream %s: %s a newer RotaMQ on every node; upgrade %s"
                            .formatted(stream.name(), what, String.join(", ", older)));
        }
    }
}
