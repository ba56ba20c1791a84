package io.rotamq.server.stream;

import io.rotamq.core.durablegroup.change.RetiredStreams;
import io.rotamq.core.plaingroup.choice.RoutingKeyText;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupDefinition.FormerStream;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.TopicFilters;
import io.rotamq.core.stream.purge.LetterOrigin;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The streams from which a key is purged: the one that was named, and those that its groups have
 * come from or gone to by changes. The named stream's rule gives a message its key in all of them,
 * because the same text may stand for another device under another rule.
 */
final class PurgeScope {
    final long id;
    final String name;
    final RoutingKey rule;
    private final Catalog catalog;
    private final List<GroupDefinition> groups = new ArrayList<>();
    private final List<GroupDefinition> otherGroups = new ArrayList<>();
    private final Map<Long, StreamDefinition> related = new TreeMap<>();

    private PurgeScope(Catalog catalog, long id, String name, RoutingKey rule) {
        this.catalog = catalog;
        this.id = id;
        this.name = name;
        this.rule = rule;
        catalog.find(name).ifPresent(named -> related.put(id, named));
        for (StreamDefinition stream : catalog.streams()) {
            stream.groups().forEach(group -> addIfRelated(stream, group));
        }
    }

    static PurgeScope of(Catalog catalog, StreamDefinition stream) {
        return new PurgeScope(catalog, stream.id(), stream.name(), stream.key());
    }

    /** For a name whose stream has been deleted since a group left it. */
    static Optional<PurgeScope> ofDeleted(Catalog catalog, String name) throws StreamException {
        List<FormerStream> named =
                catalog.formerStreams().stream()
                        .filter(each -> each.name().equals(name) && catalog.find(name).isEmpty())
                        .toList();
        if (named.stream().mapToLong(FormerStream::id).distinct().count() > 1) {
            throw StreamException.conflict(
                    "several deleted streams had the name %s; name the stream that the group reads now, which rotamq groups show has"
                            .formatted(name));
        }
        return named.stream()
                .findFirst()
                .map(each -> new PurgeScope(catalog, each.id(), name, each.key()));
    }

    private void addIfRelated(StreamDefinition stream, GroupDefinition group) {
        List<StreamDefinition> own = new ArrayList<>(List.of(stream));
        own.addAll(catalog.laterStreams(group));
        if (own.stream().anyMatch(each -> each.id() == id)
                || group.formerStreams().stream().anyMatch(each -> each.id() == id)) {
            groups.add(group);
            group.formerStreams().forEach(each -> each.in(catalog).ifPresent(own::add));
            own.forEach(each -> related.put(each.id(), each));
        } else {
            otherGroups.add(group);
        }
    }

    /** Oldest first. */
    List<StreamDefinition> streams() {
        return related.values().stream().filter(each -> !isSpared(each)).toList();
    }

    /** A stream that also serves other groups or topics is purged only by its own name. */
    private boolean isSpared(StreamDefinition stream) {
        boolean storesNothing = stream.isRetiring() || RetiredStreams.isRetired(stream);
        return stream.id() != id
                && (!groups.containsAll(stream.groups())
                        || hadOtherGroups(stream.id())
                        || !(storesNothing || stream.topics().stream().allMatch(this::isOfAGroup)));
    }

    private boolean hadOtherGroups(long stream) {
        return otherGroups.stream()
                .flatMap(each -> each.formerStreams().stream())
                .anyMatch(each -> each.id() == stream);
    }

    private boolean isOfAGroup(TopicFilter topics) {
        return groupNames().anyMatch(each -> TopicFilters.covers(each.filter(), topics));
    }

    private Stream<SubscriptionFilter> groupNames() {
        return groups.stream()
                .flatMap(
                        each -> Stream.concat(Stream.of(each.group()), each.otherNames().stream()));
    }

    /** Null if the stored keys of its messages can be compared. */
    @Nullable RoutingKey ruleIn(StreamDefinition stream) {
        return stream.key().equals(rule) ? null : rule;
    }

    private Stream<FormerStream> formerStreams() {
        return groups.stream().flatMap(each -> each.formerStreams().stream());
    }

    /** The streams and groups whose dead letters and rejected messages are meant. */
    List<LetterOrigin> origins() {
        List<LetterOrigin> origins = new ArrayList<>();
        groupNames().forEach(each -> origins.add(LetterOrigin.named(each.toString())));
        streams().forEach(each -> origins.add(LetterOrigin.of(each)));
        formerStreams()
                .filter(each -> each.in(catalog).isEmpty() && !hadOtherGroups(each.id()))
                .forEach(each ->
                        origins.add(new LetterOrigin(each.name(), each.id(), each.sealedAt())));
        return origins;
    }

    TracedKey traced(String key) {
        Stream<TopicFilter> topics =
                Stream.concat(
                        streams().stream().flatMap(each -> each.topics().stream()),
                        groupNames().map(SubscriptionFilter::filter));
        return new TracedKey(
                key,
                RoutingKeyText.of(rule),
                topics.map(TopicFilter::toString).distinct().toList(),
                streams().stream()
                        .filter(each -> ruleIn(each) == null)
                        .map(StreamDefinition::name)
                        .toList());
    }

    boolean mayHaveLetters(StreamDefinition other) {
        return !related.containsKey(other.id())
                && (other.key().equals(DefaultDeadLetters.KEY)
                        || related.values().stream()
                                .flatMap(PurgeScope::letterTopics)
                                .anyMatch(other::captures));
    }

    private static Stream<TopicName> letterTopics(StreamDefinition stream) {
        return Stream.concat(
                Catalog.deadLetterTopics(stream).stream(), stream.gate().rejectedTopics().stream());
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        for (StreamDefinition each : related.values()) {
            if (isSpared(each)) {
                warnings.add(
                        "stream %1$s has jobs of the same group, but also serves other groups or topics, so it was not purged; its key is %2$s: rotamq streams purge %1$s --key KEY"
                                .formatted(each.name(), RoutingKeyText.of(each.key())));
            } else if (each.id() > id && ruleIn(each) != null) {
                warnings.add(
                        "the key was read as %s, as in stream %s; to purge by the newer key %s, name stream %s"
                                .formatted(
                                        RoutingKeyText.of(rule),
                                        name,
                                        RoutingKeyText.of(each.key()),
                                        each.name()));
            }
        }
        otherGroups.stream()
                .filter(this::hasTheName)
                .forEach(each ->
                        warnings.add(
                                "stream %s is not that of the group %s, which reads stream %s"
                                        .formatted(
                                                name,
                                                each.group(),
                                                catalog.serving(each.group())
                                                        .orElseThrow()
                                                        .name())));
        return warnings;
    }

    /** Whether the operator may have meant this group. */
    private boolean hasTheName(GroupDefinition other) {
        return other.share().equals(name)
                || other.formerStreams().stream().anyMatch(each -> each.name().equals(name));
    }
}
