package io.rotamq.core.durablegroup.change;

import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.TopicFilter;

/** The parts of a group's definition that decide which jobs it gets, and in which order. */
public record NewDefinition(TopicFilter filter, RoutingKey key, int partitions, GroupType type) {

    /** What the group has, or will have once its changes have ended. */
    public static NewDefinition of(Catalog catalog, StreamDefinition stream, GroupDefinition group)
            throws StreamException {
        StreamDefinition last =
                group.change() == null ? stream : catalog.get(group.changes().getLast().stream());
        GroupDefinition next = group.changed();
        return new NewDefinition(next.filter(), last.key(), last.partitions(), next.type());
    }

    /** Whether the jobs of both can be in one stream. The type alone changes in place. */
    public boolean storesLike(NewDefinition other) {
        return filter.equals(other.filter)
                && key.equals(other.key)
                && partitions == other.partitions;
    }
}
