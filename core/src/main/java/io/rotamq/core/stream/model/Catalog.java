package io.rotamq.core.stream.model;

import io.rotamq.core.port.RoutingKey;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** All declared streams. Immutable; each change returns another catalog. */
public final class Catalog {
    /** User property of a dead letter that holds its routing key. */
    public static final String ORIGINAL_KEY = "original-key";

    /** Leaves room for a suffix within the 100 characters of a name. */
    private static final int MAX_STEM = 90;

    private static final TopicFilter EVERYTHING = Objects.requireNonNull(TopicFilter.parse("#"));

    private final Map<String, StreamDefinition> streams = new TreeMap<>();

    public Catalog(Collection<StreamDefinition> all) {
        all.forEach(stream -> streams.put(stream.name(), stream));
    }

    /** Sorted by name. */
    public List<StreamDefinition> streams() {
        return List.copyOf(streams.values());
    }

    public Optional<StreamDefinition> find(String name) {
        return Optional.ofNullable(streams.get(name));
    }

    public StreamDefinition get(String name) throws StreamException {
        return find(name)
                .orElseThrow(() -> StreamException.notFound("there is no stream \"" + name + "\""));
    }

    /**
     * The one stream that keeps the dead letters or rejected messages on a topic: the oldest that
     * captures it. A stream that merely takes them along with other messages is the last choice.
     */
    public Optional<StreamDefinition> capturing(TopicName topic) {
        return allCapturing(topic).stream()
                .min(
                        Comparator.<StreamDefinition, Boolean>comparing(
                                        each -> isArchive(each, topic))
                                .thenComparingLong(
                                        each -> each.id() == 0 ? Long.MAX_VALUE : each.id()));
    }

    /** The streams that store a message on this topic. */
    public List<StreamDefinition> allCapturing(TopicName topic) {
        return streams.values().stream()
                .filter(stream -> stream.captures(topic) && !stream.isRetiring())
                .toList();
    }

    /** The streams that a group with this filter can read. */
    public List<StreamDefinition> allCovering(TopicFilter filter) {
        Set<String> reserved = reservedStreams().keySet();
        return streams.values().stream()
                .filter(stream -> stream.covers(filter))
                .filter(stream -> !stream.isRetiring() && !reserved.contains(stream.name()))
                .toList();
    }

    /** By name, the streams that collect the later jobs of a changing group, with that group. */
    public Map<String, GroupDefinition> reservedStreams() {
        Map<String, GroupDefinition> reserved = new TreeMap<>();
        for (StreamDefinition stream : streams.values()) {
            for (GroupDefinition each : stream.groups()) {
                each.changes().forEach(change -> reserved.put(change.stream(), each));
            }
        }
        return reserved;
    }

    /** The streams that hold a group's later jobs, in their order; none unless it is changing. */
    public List<StreamDefinition> laterStreams(GroupDefinition group) {
        return group.changes().stream().flatMap(each -> find(each.stream()).stream()).toList();
    }

    /** Those of all groups. */
    public List<GroupDefinition.FormerStream> formerStreams() {
        return streams.values().stream()
                .flatMap(stream -> stream.groups().stream())
                .flatMap(group -> group.formerStreams().stream())
                .toList();
    }

    /** The group that has had this share name and filter, or is about to get them. */
    public Optional<GroupDefinition> reserving(SubscriptionFilter name) {
        return streams.values().stream()
                .flatMap(stream -> stream.groups().stream())
                .filter(each ->
                        each.share().equals(name.shareName()) && each.otherNames().contains(name))
                .findFirst();
    }

    /** Whether a stream's dead letters on this topic are copies of those that another one keeps. */
    public boolean hasOnlyCopies(String stream, TopicName topic) {
        return find(stream).filter(each -> each.captures(topic)).isPresent()
                && !capturing(topic).orElseThrow().name().equals(stream);
    }

    /**
     * Whether the dead letters of a plain group on this topic lack a stream that is meant for them.
     */
    public boolean needsStoreFor(TopicName topic) {
        return allCapturing(topic).stream().allMatch(each -> isArchive(each, topic));
    }

    private boolean isArchive(StreamDefinition stream, TopicName topic) {
        return stream.covers(EVERYTHING) || sharesTopicsWithSender(stream, topic);
    }

    private boolean lacksStoreFor(TopicName topic) {
        return allCapturing(topic).stream().allMatch(each -> sharesTopicsWithSender(each, topic));
    }

    /** Whether it also captures jobs of a stream that sends its failed ones to this topic. */
    private boolean sharesTopicsWithSender(StreamDefinition stream, TopicName topic) {
        // A stream that the broker has made for the topic is never replaced.
        return !stream.key().equals(DefaultDeadLetters.KEY)
                && streams.values().stream()
                        .anyMatch(sender ->
                                (deadLetterTopics(sender).contains(topic)
                                                || sender.gate().rejects(topic))
                                        && sender.overlaps(stream));
    }

    private boolean keepsAny(StreamDefinition stream, List<TopicName> topics) {
        return topics.stream()
                .anyMatch(topic ->
                        stream.captures(topic) && capturing(topic).equals(Optional.of(stream)));
    }

    /** The stream of a durable group. */
    public Optional<StreamDefinition> serving(SubscriptionFilter group) {
        return streams.values().stream()
                .filter(stream -> stream.group(group).isPresent())
                .findFirst();
    }

    /** The groups of a stream that it does not have in this catalog. */
    public List<GroupDefinition> missing(StreamDefinition stream) {
        Set<Long> ids = new HashSet<>();
        find(stream.name()).ifPresent(same -> same.groups().forEach(each -> ids.add(each.id())));
        return stream.groups().stream().filter(each -> !ids.contains(each.id())).toList();
    }

    /** Adds a stream, or replaces the one of the same name. */
    public Catalog with(StreamDefinition stream) {
        Catalog next = new Catalog(streams.values());
        next.streams.put(stream.name(), stream);
        return next;
    }

    /**
     * Like {@link #with}, but groups that the stream does not mention stay, and paused ones stay
     * paused.
     */
    public Catalog merge(StreamDefinition stream) {
        StreamDefinition merged = stream;
        for (GroupDefinition old :
                find(stream.name()).map(StreamDefinition::groups).orElse(List.of())) {
            GroupDefinition next = stream.group(old.group()).orElse(old);
            // An age was fixed to a time when the group was created.
            Position start = next.start() instanceof Position.Ago ? old.start() : next.start();
            merged = merged.with(next.withStart(start).withPaused(old.paused()).withChangesOf(old));
        }
        return with(merged);
    }

    /**
     * Fixes the start of each group that the previous catalog lacks; see {@link
     * Position#forCursor}.
     */
    public Catalog withStartsAt(long now, Catalog previous) throws StreamException {
        Catalog next = new Catalog(streams.values());
        for (StreamDefinition stream : streams.values()) {
            List<GroupDefinition> fixed = new ArrayList<>();
            for (GroupDefinition each : stream.groups()) {
                boolean exists =
                        previous.find(stream.name())
                                .flatMap(old -> old.group(each.group()))
                                .isPresent();
                fixed.add(
                        each.withStart(
                                exists
                                        ? Position.absolute(each.start(), now)
                                        : Position.forCursor(each.start(), now)));
            }
            next.streams.put(stream.name(), stream.with(stream.id(), fixed));
        }
        return next;
    }

    /** Records that a group has imported its backlog, unless it has been deleted. */
    public Catalog withImported(SubscriptionFilter group, long id) {
        return serving(group)
                .flatMap(stream ->
                        stream.group(id)
                                .map(each ->
                                        stream.with(
                                                each.withBacklog(
                                                        GroupDefinition.Backlog.IMPORTED))))
                .map(this::with)
                .orElse(this);
    }

    public Catalog without(String name) throws StreamException {
        StreamDefinition removed = get(name);
        for (StreamDefinition stream : streams.values()) {
            if (keepsAny(removed, deadLetterTopics(stream))) {
                throw StreamException.conflict(
                        "stream %s holds the dead letters of stream %s; change that dead-letter-topic first"
                                .formatted(name, stream.name()));
            }
            if (keepsAny(removed, stream.gate().rejectedTopics())) {
                throw StreamException.conflict(
                        "stream %s holds the rejected messages of stream %s; change that rejected-topic first"
                                .formatted(name, stream.name()));
            }
        }
        Catalog next = new Catalog(streams.values());
        next.streams.remove(name);
        return next;
    }

    /**
     * Makes this catalog the successor of another: adds a stream for each dead-letter or rejected
     * topic that has none, checks the result, and gives what is new an identifier.
     */
    public Catalog resolve(Catalog previous, LongSupplier ids) throws StreamException {
        Catalog next = new Catalog(streams.values());
        // Looking for a topic's store takes a pass over all streams.
        boolean storesStay = previous.streams.values().stream().allMatch(this::hasSameTopics);
        for (StreamDefinition stream : streams.values()) {
            StreamDefinition old = previous.streams.get(stream.name());
            if (storesStay && stream.equals(old)) {
                continue;
            }
            CatalogRules.checkStream(stream, old);
            for (TopicName topic : deadLetterTopics(stream)) {
                if (next.lacksStoreFor(topic)) {
                    next.captureDeadLetters(stream.name(), topic, stream.clientSubscriptions());
                }
            }
            next.captureRejected(stream);
        }
        CatalogRules.checkTogether(next, previous);
        next.streams.replaceAll(
                (name, stream) -> identified(stream, previous.streams.get(name), ids));
        return next;
    }

    private boolean hasSameTopics(StreamDefinition old) {
        return find(old.name()).filter(now -> now.topics().equals(old.topics())).isPresent();
    }

    public static List<TopicName> deadLetterTopics(StreamDefinition stream) {
        List<TopicName> topics = new ArrayList<>();
        for (GroupDefinition group : stream.groups()) {
            TopicName topic = group.retry().deadLetterTopic();
            if (topic != null) {
                topics.add(topic);
            }
        }
        return topics;
    }

    /** Adds a stream for a dead-letter topic, named after its origin, unless it has one. */
    public Catalog withDeadLetters(String origin, TopicName topic) {
        Catalog next = new Catalog(streams.values());
        if (needsStoreFor(topic)) {
            next.captureDeadLetters(origin, topic, false);
        }
        return next;
    }

    /** A valid stream name that is like this text, and that no stream has. */
    public String freeName(String text, String suffix) {
        String valid = text.replaceAll("[^A-Za-z0-9._-]+", "-").replaceFirst("^[._-]+", "");
        String stem =
                (valid.isEmpty() ? "group" : valid.substring(0, Math.min(valid.length(), MAX_STEM)))
                        + suffix;
        String name = stem;
        for (int n = 2; streams.containsKey(name); n++) {
            name = stem + "-" + n;
        }
        return name;
    }

    private void captureDeadLetters(String origin, TopicName topic, boolean clientSubscriptions) {

        addStore(
                freeName(origin, "-dead"),
                Objects.requireNonNull(TopicFilter.parse(topic.toString())),
                clientSubscriptions);
    }

    private void captureRejected(StreamDefinition origin) {
        GateOptions.Sequence sequence = origin.gate().sequence();
        if (sequence != null
                && origin.gate().rejectedTopics().stream().anyMatch(this::lacksStoreFor)) {
            addStore(
                    freeName(origin.name(), "-rejected"),
                    sequence.rejectedFilter(),
                    origin.clientSubscriptions());
        }
    }

    private void addStore(String name, TopicFilter filter, boolean clientSubscriptions) {
        streams.put(
                name,
                new StreamDefinition(
                        0,
                        name,
                        List.of(filter),
                        1,
                        new RoutingKey.UserProperty(ORIGINAL_KEY),
                        Retention.FOREVER,
                        clientSubscriptions,
                        List.of(),
                        GateOptions.NONE,
                        SlotMap.NONE));
    }

    private static StreamDefinition identified(
            StreamDefinition stream, @Nullable StreamDefinition old, LongSupplier ids) {
        if (stream.equals(old)) {
            return stream;
        }
        List<GroupDefinition> groups = new ArrayList<>();
        for (GroupDefinition each : stream.groups()) {
            Optional<GroupDefinition> known =
                    old == null ? Optional.empty() : old.group(each.group());
            groups.add(each.withId(known.map(GroupDefinition::id).orElseGet(ids::getAsLong)));
        }
        return stream.with(old == null ? ids.getAsLong() : old.id(), groups)
                .with((old == null ? SlotMap.NONE : old.slots()).declared(stream.slots()));
    }
}
