package io.rotamq.core.stream.model;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A declared stream.
 *
 * @param id tells it from deleted streams of the same name; 0 until the catalog assigns it
 * @param clientSubscriptions whether SUBSCRIBE may declare durable groups
 */
public record StreamDefinition(
        long id,
        String name,
        List<TopicFilter> topics,
        int partitions,
        RoutingKey key,
        Retention retention,
        boolean clientSubscriptions,
        List<GroupDefinition> groups,
        GateOptions gate,
        SlotMap slots) {
    public static final int MAX_PARTITIONS = 256;
    public static final int MAX_SUBSCRIPTIONS = 256;

    public StreamDefinition {
        topics = List.copyOf(topics);
        groups = List.copyOf(groups);
        assert slots.wanted() <= partitions;
    }

    /**
     * The type of a group that is made on this stream without one. A key that the operator has
     * chosen asks for its order; that of a stream for dead letters is the broker's choice.
     */
    public GroupType defaultType() {
        boolean keyed =
                gate.isOn()
                        || !(key.equals(RoutingKey.BY_CLIENT_ID)
                                || key.equals(DefaultDeadLetters.KEY));
        return keyed ? GroupType.KEY_SHARED : GroupType.SHARED;
    }

    public StreamDefinition with(GateOptions next) {
        return new StreamDefinition(
                id,
                name,
                topics,
                partitions,
                key,
                retention,
                clientSubscriptions,
                groups,
                next,
                slots);
    }

    public StreamDefinition with(SlotMap next) {
        return new StreamDefinition(
                id,
                name,
                topics,
                partitions,
                key,
                retention,
                clientSubscriptions,
                groups,
                gate,
                next);
    }

    public String logName(int partition) {
        return name + "-" + id + "/" + partition;
    }

    public List<Integer> indexes() {
        return IntStream.range(0, partitions).boxed().toList();
    }

    /** The indexes of all partitions, or the given one if it exists. */
    public List<Integer> select(@Nullable Integer index) throws StreamException {
        if (index == null) {
            return indexes();
        }
        if (index < 0 || index >= partitions) {
            throw StreamException.invalid(
                    "there is no partition " + index + "; allowed: 0 to " + (partitions - 1));
        }
        return List.of(index);
    }

    /** The highest identifier of the stream and its groups. */
    public long highestId() {
        return groups.stream().mapToLong(GroupDefinition::id).reduce(id, Math::max);
    }

    public boolean captures(TopicName topic) {
        return topics.stream().anyMatch(filter -> filter.matches(topic));
    }

    /** Whether it captures every topic that the filter matches. */
    public boolean covers(TopicFilter filter) {
        return topics.stream().anyMatch(captured -> TopicFilters.covers(captured, filter));
    }

    /** Whether some topic is captured by both. */
    public boolean overlaps(StreamDefinition other) {
        return topics.stream()
                .anyMatch(own ->
                        other.topics.stream().anyMatch(each -> TopicFilters.overlap(own, each)));
    }

    public Optional<GroupDefinition> group(long subscriptionId) {
        return groups.stream().filter(each -> each.id() == subscriptionId).findFirst();
    }

    public Optional<GroupDefinition> group(SubscriptionFilter group) {
        return groups.stream().filter(each -> each.group().equals(group)).findFirst();
    }

    /**
     * Finds a group by its share name.
     *
     * @param filter needed only if several groups have that share name
     */
    public GroupDefinition group(String share, @Nullable String filter) throws StreamException {
        List<GroupDefinition> found =
                groups.stream()
                        .filter(each -> each.share().equals(share))
                        .filter(each -> filter == null || each.filter().toString().equals(filter))
                        .toList();
        if (found.isEmpty()) {
            throw StreamException.notFound(
                    "stream %s has no durable group \"%s\"%s"
                            .formatted(
                                    name, share, filter == null ? "" : " with filter " + filter));
        }
        if (found.size() > 1) {
            throw StreamException.invalid(
                    "several durable groups are named \"%s\"; give the filter, one of %s"
                            .formatted(
                                    share, found.stream().map(GroupDefinition::filter).toList()));
        }
        return found.getFirst();
    }

    /** Adds a group, or replaces the one with the same name and filter. */
    public StreamDefinition with(GroupDefinition group) {
        List<GroupDefinition> all = new ArrayList<>(groups);
        group(group.group())
                .ifPresentOrElse(old -> all.set(all.indexOf(old), group), () -> all.add(group));
        return with(id, all);
    }

    public StreamDefinition with(long newId, List<GroupDefinition> all) {
        return new StreamDefinition(
                newId,
                name,
                topics,
                partitions,
                key,
                retention,
                clientSubscriptions,
                all,
                gate,
                slots);
    }

    public StreamDefinition without(SubscriptionFilter group) {
        return with(id, groups.stream().filter(each -> !each.group().equals(group)).toList());
    }

    /**
     * The group that skips new records, because its later jobs go to another stream. A record can
     * name only one, which is the one that does not know its ends yet, if there is one.
     */
    public Optional<GroupDefinition> leaving() {
        return groups.stream()
                .filter(each -> each.change() != null)
                .min(
                        Comparator.comparing(
                                each -> Objects.requireNonNull(each.change()).isSealed()));
    }

    /** Whether it only holds the earlier jobs of its groups, which have all changed. */
    public boolean isRetiring() {
        return groups.stream()
                .map(GroupDefinition::change)
                .anyMatch(change -> change != null && change.retires());
    }

    /** Whether a group changes twice, or several groups leave it. */
    public boolean hasSeveralChanges() {
        return (isRetiring() && groups.size() > 1)
                || groups.stream().anyMatch(each -> each.changes().size() > 1);
    }

    /** The group that is importing a backlog; there is at most one. */
    public Optional<GroupDefinition> importing() {
        return groups.stream()
                .filter(each -> each.backlog() == GroupDefinition.Backlog.IMPORTING)
                .findFirst();
    }

    /** The longest {@code keep} of its groups, in milliseconds. */
    public long keep() {
        return groups.stream().mapToLong(each -> each.get(GroupOption.KEEP)).max().orElse(0);
    }
}
