package io.rotamq.api.deadletter;

import io.rotamq.api.BlockingCall;
import io.rotamq.core.job.deadletter.DeadLetterStore;
import io.rotamq.core.job.deadletter.queue.DeadLetterReply;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest.Action;
import io.rotamq.core.job.deadletter.queue.StoredDeadLetter;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored dead letters of plain and durable groups, as blocking calls; never for a shard's
 * thread. A group's letters are in the stream that captures its dead-letter topic, in one that was
 * created for an earlier topic, or in the default stream.
 */
public final class DeadLetterService {
    public static final int MAX_LISTED = 1_000;
    public static final int MAX_DECIDED = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterService.class);
    private static final Pattern ID = Pattern.compile("([^:]+):([0-9]{1,3}):([0-9]{1,18})");

    private static final long MAX_PAGE_BYTES = 4 << 20;
    private static final long MIN_DEFAULT_BYTES = 16 << 20;

    /** After this time a request to decide all letters ends with those that it has done. */
    private static final long WORK_NANOS = 10_000_000_000L;

    /** The default stream may take a twentieth of the disk. */
    private static final int DISK_SHARES = 20;

    private final Streams streams;
    private volatile @Nullable DeadLetterStore defaultStore;

    /**
     * The letters that await a decision.
     *
     * @param byGroup by {@code $share/name/filter}
     * @param complete false if a partition did not answer, or has not been scanned to its end yet
     * @param expiring the groups with a letter that retention will soon remove
     */
    public record Counts(Map<String, Long> byGroup, boolean complete, Set<String> expiring) {
        public long of(SubscriptionFilter group) {
            return byGroup.getOrDefault(group.toString(), 0L);
        }
    }

    /** One dead letter. */
    public record Letter(String id, StoredDeadLetter stored) {}

    /**
     * Some of a group's letters, in each partition oldest first.
     *
     * @param next continues the list; null at its end
     * @param stream where new letters are kept; null if nowhere
     */
    public record Page(
            List<Letter> letters, long total, @Nullable String next, @Nullable String stream) {}

    /**
     * What a redrive or a discard did.
     *
     * @param unknown the identifiers of the request that awaited no decision
     */
    public record Decided(long count, long remaining, List<String> unknown) {}

    record Place(String stream, int partition) implements Comparable<Place> {
        @Override
        public int compareTo(Place other) {
            return Comparator.comparing(Place::stream)
                    .thenComparingInt(Place::partition)
                    .compare(this, other);
        }

        String id(long offset) {
            return StoredDeadLetter.id(stream, partition, offset);
        }

        Letter letter(StreamRecord record) {
            return new Letter(
                    id(record.offset()), Objects.requireNonNull(StoredDeadLetter.of(record)));
        }
    }

    private record Id(Place place, long offset) {}

    public DeadLetterService(Streams streams) {
        this.streams = streams;
    }

    /** From now on, dead letters that no topic takes are kept. */
    public void enable(DeadLetterStore store, long diskBytes) {
        store.enable(Math.max(diskBytes / DISK_SHARES, MIN_DEFAULT_BYTES));
        defaultStore = store;
    }

    /** The stream that keeps the group's new letters; null if there is none. */
    public @Nullable String streamOf(SubscriptionFilter group) {
        TopicName topic = topicOf(group);
        Optional<StreamDefinition> own =
                topic == null ? Optional.empty() : streams.catalog().capturing(topic);
        DeadLetterStore store = defaultStore;
        if (own.isPresent() || store == null) {
            return own.map(StreamDefinition::name).orElse(null);
        }
        return topic == null || !hasSubscriber(group, topic) ? store.name().orElse(null) : null;
    }

    /** Whether a subscription other than the group's own matches the topic. */
    private boolean hasSubscriber(SubscriptionFilter group, TopicName topic) {
        return !streams.host().routes().match(topic).without(group.toString()).isEmpty();
    }

    /** Whether this node keeps the letters that no topic takes. */
    public boolean keepsByDefault() {
        return defaultStore != null;
    }

    /** Of the whole cluster. */
    public Counts counts() {
        return countsAt(places(topics()));
    }

    /** Only the letters in one stream. */
    public Counts countsIn(String stream) {
        return countsAt(
                places(topics()).stream().filter(each -> each.stream().equals(stream)).toList());
    }

    private Counts countsAt(List<Place> places) {
        List<BlockingCall.Request<List<DeadLetterReply>>> requests = new ArrayList<>();
        for (Place place : places) {
            requests.add(then ->
                    streams.deadLetters(
                            place.stream(),
                            place.partition(),
                            DeadLetterRequest.COUNT,
                            then.after(reply -> then.done(List.of(reply)))));
        }
        return sum(requests);
    }

    /** Of the partitions that this node leads, so that metrics add up over a cluster. */
    public Counts localCounts() {
        List<BlockingCall.Request<List<DeadLetterReply>>> requests = new ArrayList<>();
        places(topics()).stream()
                .map(Place::stream)
                .distinct()
                .forEach(name -> requests.add(then -> streams.localDeadLetters(name, then)));
        return sum(requests);
    }

    private static Counts sum(List<BlockingCall.Request<List<DeadLetterReply>>> requests) {
        Map<String, Long> byGroup = new TreeMap<>();
        Set<String> expiring = new HashSet<>();
        boolean complete = true;
        for (BlockingCall<List<DeadLetterReply>> pending :
                requests.stream().map(BlockingCall::start).toList()) {
            try {
                for (DeadLetterReply reply : pending.await()) {
                    reply.counts()
                            .forEach((group, count) -> byGroup.merge(group, count, Long::sum));
                    complete &= reply.unscanned() == 0;
                    expiring.addAll(reply.expiring());
                }
            } catch (StreamException e) {
                complete = false;
            }
        }
        return new Counts(byGroup, complete, expiring);
    }

    /** Up to {@code limit} letters after the one with this identifier; fewer if they are large. */
    public Page list(SubscriptionFilter group, @Nullable String after, int limit)
            throws StreamException {
        Id last = after == null ? null : parse("cursor", after);
        List<Letter> letters = new ArrayList<>();
        long total = 0;
        long bytes = 0;
        boolean more = false;
        for (Place place : places(group)) {
            int order = last == null ? 1 : place.compareTo(last.place());
            long from = last != null && order == 0 ? last.offset() + 1 : 0;
            DeadLetterReply reply;
            do {
                int wanted = order < 0 || more ? 0 : limit + 1 - letters.size();
                reply =
                        ask(
                                place,
                                new DeadLetterRequest(
                                        Action.LIST, group.toString(), List.of(), from, wanted));
                for (StreamRecord record : reply.listed()) {
                    more |= letters.size() == limit || bytes >= MAX_PAGE_BYTES;
                    letters.addAll(more ? List.of() : List.of(place.letter(record)));
                    bytes += record.size();
                    from = record.offset() + 1;
                }
            } while (!more && !reply.listed().isEmpty());
            total += reply.count(group.toString());
        }
        return new Page(letters, total, more ? letters.getLast().id() : null, streamOf(group));
    }

    public DeadLetterSearch search(SubscriptionFilter group) throws StreamException {
        return new DeadLetterSearch(streams, group, places(group));
    }

    /** The letter with this identifier, which must await a decision. */
    Letter get(SubscriptionFilter group, String text) throws StreamException {
        Id id = parse("id", text);
        DeadLetterRequest request =
                new DeadLetterRequest(Action.LIST, group.toString(), List.of(id.offset()), 0, 1);
        List<StreamRecord> found =
                places(group).contains(id.place()) ? ask(id.place(), request).listed() : List.of();
        if (found.isEmpty()) {
            throw missing(group, id.place().id(id.offset()));
        }
        return id.place().letter(found.getFirst());
    }

    private static StreamException missing(SubscriptionFilter group, String id) {
        return StreamException.notFound(
                "%s has no dead letter %s that awaits a decision".formatted(group, id));
    }

    /** Gives letters back to the group alone: these, or up to {@code limit} of all if null. */
    public Decided redrive(SubscriptionFilter group, @Nullable List<String> ids, int limit)
            throws StreamException {
        return decide(Action.REDRIVE, group, ids, limit);
    }

    /** Gives letters up for good; they stay in their stream until its retention removes them. */
    public Decided discard(SubscriptionFilter group, @Nullable List<String> ids, int limit)
            throws StreamException {
        return decide(Action.DISCARD, group, ids, limit);
    }

    private Decided decide(
            Action action, SubscriptionFilter group, @Nullable List<String> ids, int limit)
            throws StreamException {
        Map<Place, Set<Long>> selected = new TreeMap<>();
        for (String text : ids == null ? List.<String>of() : ids) {
            Id id = parse("ids", text);
            selected.computeIfAbsent(id.place(), _ -> new LinkedHashSet<>()).add(id.offset());
        }
        long begun = System.nanoTime();
        long count = 0;
        long remaining = 0;
        for (Place place : places(group)) {
            Set<Long> offsets = selected.getOrDefault(place, new HashSet<>());
            DeadLetterReply reply;
            SubscriptionFilter name;
            do {
                name = currentName(group);
                long left = System.nanoTime() - begun > WORK_NANOS ? 0 : limit - count;
                reply =
                        ask(
                                place,
                                new DeadLetterRequest(
                                        action,
                                        name.toString(),
                                        List.copyOf(offsets),
                                        0,
                                        ids == null ? (int) left : offsets.size()));
                reply.decided().forEach(offsets::remove);
                count += reply.decided().size();
            } while (!name.equals(currentName(group))
                    || (!offsets.isEmpty()
                            && (!reply.decided().isEmpty() || reply.unscanned() > 0)));
            remaining += reply.count(name.toString());
        }
        List<String> unknown = new ArrayList<>();
        selected.forEach((place, offsets) -> offsets.forEach(each -> unknown.add(place.id(each))));
        if (count == 0 && !unknown.isEmpty()) {
            throw missing(group, unknown.getFirst());
        }
        return new Decided(count, remaining, unknown);
    }

    /** A group's letters take its new filter when its change ends, which a request may outlast. */
    SubscriptionFilter currentName(SubscriptionFilter group) {
        String name = streams.changes().currentNames().get(group.toString());
        return name == null ? group : Objects.requireNonNull(SubscriptionFilter.parse(name));
    }

    /** Creates a stream for a dead-letter topic, named after the share, unless it has one. */
    public StreamDefinition keep(String share, TopicName topic) throws StreamException {
        if (streams.catalog().needsStoreFor(topic)) {
            BlockingCall.<Catalog>of(
                    then -> streams.change(current -> current.withDeadLetters(share, topic), then));
            LOG.info("Created a stream for the dead letters on {}", topic);
        }
        return streams.catalog()
                .capturing(topic)
                .orElseThrow(() ->
                        StreamException.notFound("the stream for " + topic + " has been deleted"));
    }

    private DeadLetterReply ask(Place place, DeadLetterRequest request) throws StreamException {
        return BlockingCall.of(
                then -> streams.deadLetters(place.stream(), place.partition(), request, then));
    }

    private static Id parse(String field, String text) throws StreamException {
        Matcher id = ID.matcher(text.strip());
        if (!id.matches()) {
            throw StreamException.invalid(
                    "%s: \"%.100s\" is not the id of a dead letter, such as orders-dead:0:17"
                            .formatted(field, text));
        }
        return new Id(
                new Place(id.group(1), Integer.parseInt(id.group(2))), Long.parseLong(id.group(3)));
    }

    private @Nullable TopicName topicOf(SubscriptionFilter group) {
        if (!group.isShared()) {
            return null; // a bridge
        }
        Optional<GroupDefinition> durable =
                streams.catalog().serving(group).flatMap(each -> each.group(group));
        return durable.isPresent()
                ? durable.get().retry().deadLetterTopic()
                : streams.host().routes().settingsOf(group).retry().deadLetterTopic();
    }

    /** The dead-letter topics of all durable groups, and of the plain ones that have workers. */
    private Set<TopicName> topics() {
        Set<TopicName> topics = new HashSet<>();
        List<StreamDefinition> all = streams.catalog().streams();
        if (!all.isEmpty()) {
            all.forEach(each -> topics.addAll(Catalog.deadLetterTopics(each)));
            streams.host()
                    .routes()
                    .forEachGroup(group ->
                            Optional.ofNullable(group.settings().retry().deadLetterTopic())
                                    .ifPresent(topics::add));
        }
        return topics;
    }

    private List<Place> places(SubscriptionFilter group) {
        Set<TopicName> topics = topics();
        Optional.ofNullable(topicOf(group)).ifPresent(topics::add);
        return places(topics);
    }

    /** Sorted. */
    private List<Place> places(Set<TopicName> topics) {
        List<Place> places = new ArrayList<>();
        Catalog catalog = streams.catalog();
        // Other streams may have copies of the letters, as of any message.
        Set<String> keeping = new HashSet<>();
        topics.forEach(
                topic -> catalog.capturing(topic).ifPresent(each -> keeping.add(each.name())));
        for (StreamDefinition stream : catalog.streams()) {
            if (stream.key().equals(DefaultDeadLetters.KEY) || keeping.contains(stream.name())) {
                stream.indexes().forEach(each -> places.add(new Place(stream.name(), each)));
            }
        }
        return places;
    }
}
