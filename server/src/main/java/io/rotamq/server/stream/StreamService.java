package io.rotamq.server.stream;

import io.rotamq.api.BlockingCall;
import io.rotamq.api.deadletter.DeadLetterService;
import io.rotamq.config.lint.Problem;
import io.rotamq.config.parser.Suggestions;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.config.settings.StreamSettings;
import io.rotamq.core.durablegroup.memory.DispatchBudget;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.delay.DelayedReply;
import io.rotamq.core.stream.delay.DelayedRequest;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.DelayedStream;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.SlotStatus;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.group.conversion.GroupPatch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/**
 * What operators do with streams, as blocking calls; never for a shard's thread. What the
 * configuration file declares cannot be changed here, since the next start would undo that.
 */
public final class StreamService {
    private static final Logger LOG = LoggerFactory.getLogger(StreamService.class);

    private final Streams streams;
    private final Catalog file;
    private final DeadLetterService deadLetters;

    public StreamService(Streams streams, StreamSettings settings) {
        this(streams, new Catalog(settings.declared()), new DeadLetterService(streams));
    }

    private StreamService(Streams streams, Catalog file, DeadLetterService deadLetters) {
        this.streams = streams;
        this.file = file;
        this.deadLetters = deadLetters;
    }

    /** The same operations on {@linkplain Streams#dryRun a copy} of the definitions. */
    public StreamService dryRun() {
        return new StreamService(streams.dryRun(), file, deadLetters);
    }

    public Streams streams() {
        return streams;
    }

    /** A dry run logs nothing, since nothing has happened. */
    public Logger log(Logger real) {
        return streams.isDryRun() ? NOPLogger.NOP_LOGGER : real;
    }

    public DeadLetterService deadLetters() {
        return deadLetters;
    }

    /** The stream that serves a group; empty if the group is plain. */
    public Optional<StreamDefinition> streamOf(SubscriptionFilter group) {
        return streams.catalog().serving(group);
    }

    /** The changing group whose later jobs a stream collects. */
    Optional<SubscriptionFilter> reservedFor(String name) {
        return Optional.ofNullable(streams.catalog().reservedStreams().get(name))
                .map(GroupDefinition::group);
    }

    /** Whether the configuration file declares the stream, so that it cannot be changed here. */
    public boolean isInFile(String name) {
        return file.find(name).isPresent();
    }

    /** The same for one of its groups. */
    public boolean isInFile(String name, SubscriptionFilter group) {
        return file.find(name).flatMap(stream -> stream.group(group)).isPresent();
    }

    StreamSearch search(String name, StreamSearch.Query query) throws StreamException {
        return new StreamSearch(streams, definition(name), query);
    }

    public List<StreamStatus> list() throws StreamException {
        return LoadedStatuses.read(streams::status);
    }

    /** Covers only the partitions that this node leads, so that metrics add up over a cluster. */
    public List<StreamStatus> listLocal() throws StreamException {
        return BlockingCall.of(streams::localStatus);
    }

    public StreamStatus status(String name) throws StreamException {
        String known = definition(name).name();
        return LoadedStatuses.read(
                        then -> streams.status(known, then.after(one -> then.done(List.of(one)))))
                .getFirst();
    }

    public GroupStatus status(String name, SubscriptionFilter group) throws StreamException {
        return status(name).groups().stream()
                .filter(each -> each.definition().group().equals(group))
                .findFirst()
                .orElseThrow(() -> gone(group));
    }

    public StreamDefinition definition(String name) throws StreamException {
        return named(streams.catalog(), name);
    }

    public StreamStatus create(Map<?, ?> request) throws StreamException {
        StreamDefinition stream = StreamOptions.stream(Map.of(), request);
        checkSlots(stream);
        change(current -> {
            if (current.find(stream.name()).isPresent()) {
                throw StreamException.conflict(
                        "stream "
                                + stream.name()
                                + " exists already; change it with rotamq streams update "
                                + stream.name());
            }
            return current.with(stream);
        });
        log(LOG).info("Created stream {}", stream.name());
        return status(stream.name());
    }

    /** Changes the options that the request names. */
    public StreamStatus update(String name, Map<?, ?> request) throws StreamException {
        // The next start keeps the slots of a stream whose file does not name any.
        boolean onlySlots = request.keySet().equals(Set.of("slots"));
        refuseIfInFile(
                file.find(name)
                        .filter(declared -> !onlySlots || declared.slots().wanted() > 0)
                        .isPresent(),
                "stream " + name);
        Map<?, ?> own = new LinkedHashMap<>(request);
        Object listed = own.remove("subscriptions");
        change(current -> {
            StreamDefinition next =
                    StreamOptions.stream(StreamOptions.describe(named(current, name)), own);
            if (!next.name().equals(name)) {
                throw StreamException.invalid("name: a stream cannot be renamed");
            }
            checkKeyOfGate(named(current, name), next, own.containsKey("key"));
            if (own.containsKey("slots")) {
                checkSlots(next);
            }
            Catalog merged = current.merge(next);
            return listed == null ? merged : merged.with(withGroups(merged.get(name), listed));
        });
        log(LOG).info("Updated stream {}", name);
        return status(name);
    }

    /** The definition does not tell whether anybody has chosen the default key. */
    private static void checkKeyOfGate(
            StreamDefinition old, StreamDefinition next, boolean keyGiven) throws StreamException {
        if (next.gate().isOn()
                && !old.gate().isOn()
                && !keyGiven
                && old.key().equals(RoutingKey.BY_CLIENT_ID)) {
            throw StreamException.invalid(
                    "deduplicate and sequence count per key, and that of stream %s is the publisher's client identifier; first give its group a key with rotamq groups set NAME --key KEY, or add --key client-id if every publisher keeps its identifier"
                            .formatted(old.name()));
        }
    }

    /** A file may name slots, so that it also serves the cluster that its broker becomes. */
    private void checkSlots(StreamDefinition stream) throws StreamException {
        if (stream.slots().wanted() > 1 && !streams.hasSlots()) {
            throw StreamException.conflict(
                    "slots: a standalone broker has no slots to spread a stream over");
        }
    }

    /** What needs attention in a stream, each with its fix. */
    public List<Problem> problems(StreamStatus stream) {
        String name = stream.definition().name();
        List<Problem> found = new ArrayList<>(GateViews.problems(stream));
        found.addAll(KeyProblems.of(stream));
        UnreadStreams.problem(streams.catalog(), stream.definition(), isInFile(name))
                .ifPresent(found::add);
        found.addAll(SlotViews.problems(name, slotStatus(name)));
        return found;
    }

    DispatchBudget dispatchBudget() {
        return streams.parking().budget();
    }

    public SlotStatus slotStatus(String name) {
        return streams.slotStatus(name);
    }

    /** Creates the listed groups, or changes what the list names of them. */
    private StreamDefinition withGroups(StreamDefinition stream, Object listed)
            throws StreamException {
        List<GroupDefinition> parsed =
                StreamOptions.stream(
                                StreamOptions.describe(stream), Map.of("subscriptions", listed))
                        .groups();
        StreamDefinition next = stream;
        for (int i = 0; i < parsed.size(); i++) {
            GroupDefinition old = stream.group(parsed.get(i).group()).orElse(null);
            Map<?, ?> options = new LinkedHashMap<>((Map<?, ?>) ((List<?>) listed).get(i));
            // As in the file, the start counts only at creation.
            options.remove("start");
            next =
                    next.with(
                            old == null
                                    ? parsed.get(i)
                                    : GroupPatch.toStore(streams, old, stream, options));
        }
        return next;
    }

    /** Returns the unfinished jobs of its groups. */
    public long delete(String name) throws StreamException {
        refuseIfInFile(isInFile(name), "stream " + name);
        if (DelayedStream.isIt(definition(name))) {
            refuseIfDelaying(name);
        }
        StreamStatus last = status(name);
        Map<SubscriptionFilter, Long> jobs = new LinkedHashMap<>();
        for (GroupStatus each : last.groups()) {
            SubscriptionFilter group = each.definition().group();
            jobs.put(group, each.lag() + LaterJobs.read(streams, this, group).count());
        }
        change(current -> current.without(name));
        log(LOG).info("Deleted stream {} with {} messages", name, last.unpurged());
        return jobs.entrySet().stream()
                .mapToLong(each -> countDeleted(each.getKey(), each.getValue()))
                .sum();
    }

    /** Its log is empty, so nothing else shows what a deletion would lose. */
    private void refuseIfDelaying(String name) throws StreamException {
        DelayedReply reply =
                BlockingCall.of(then -> streams.delayed().request(DelayedRequest.TOTALS, then));
        if (reply.totals().messages() > 0) {
            throw StreamException.conflict(
                    "stream %s holds the delayed messages, %d now; first run rotamq delayed cancel --all"
                            .formatted(name, reply.totals().messages()));
        }
    }

    /** Creates a group; its filter may be left out if the stream has only one. */
    public GroupStatus subscribe(String name, Map<?, ?> request) throws StreamException {
        StreamDefinition stream = definition(name);
        Map<String, Object> implied = new LinkedHashMap<>();
        implied.put("type", stream.defaultType().label());
        if (stream.topics().size() == 1) {
            implied.put("filter", stream.topics().getFirst());
        }
        GroupDefinition added = StreamOptions.group(implied, request);
        change(current -> {
            if (named(current, name).group(added.group()).isPresent()) {
                throw StreamException.conflict(
                        "subscription "
                                + added.group()
                                + " exists already; change it with rotamq groups set '"
                                + added.group()
                                + "'");
            }
            return current.with(named(current, name).with(added));
        });
        return status(name, added.group());
    }

    public GroupStatus updateGroup(String name, SubscriptionFilter group, Map<?, ?> request)
            throws StreamException {
        refuseIfInFile(name, group);
        change(current -> {
            StreamDefinition stream = named(current, name);
            GroupDefinition old = group(current, name, group);
            GroupDefinition next = GroupPatch.toStore(streams, old, stream, request);
            return current.with(stream.with(next));
        });
        return status(name, group);
    }

    /** Returns its unfinished jobs. */
    public long unsubscribe(String name, SubscriptionFilter group) throws StreamException {
        refuseIfInFile(name, group);
        long lag = status(name, group).lag() + LaterJobs.read(streams, this, group).count();
        change(current -> current.with(without(current, name, group)));
        return countDeleted(group, lag);
    }

    /** Refuses a group that has left the stream, and so would outlive its deletion. */
    public static StreamDefinition without(Catalog catalog, String name, SubscriptionFilter group)
            throws StreamException {
        return named(catalog, name).without(group(catalog, name, group).group());
    }

    public GroupStatus pause(String name, SubscriptionFilter group, boolean paused)
            throws StreamException {
        change(current ->
                current.with(
                        named(current, name).with(group(current, name, group).withPaused(paused))));
        return status(name, group);
    }

    public Conversions conversions() {
        return new Conversions(streams, this);
    }

    public Seeks seeks() {
        return new Seeks(streams, this);
    }

    /** Counts the unfinished jobs that went with a group, and returns their number. */
    public long countDeleted(SubscriptionFilter group, long jobs) {
        if (streams.isDryRun()) {
            return jobs;
        }
        EventLoop loop = streams.host().loop(0);
        LogSubject subject = LogSubject.of("group", group.toString());
        loop.execute(() -> loop.meter().drop(DropReason.PURGED, jobs, subject, "group deleted"));
        return jobs;
    }

    public List<StreamRecord> read(String name, int partition, Position from, int max)
            throws StreamException {
        String known = definition(name).name();
        return BlockingCall.of(then -> streams.read(known, partition, from, max, then));
    }

    void change(Streams.Change change) throws StreamException {
        BlockingCall.<Catalog>of(then -> streams.change(change, then));
    }

    private static GroupDefinition group(Catalog catalog, String name, SubscriptionFilter group)
            throws StreamException {
        return named(catalog, name).group(group).orElseThrow(() -> gone(group));
    }

    private static StreamException gone(SubscriptionFilter group) {
        return StreamException.notFound("subscription " + group + " has been deleted");
    }

    public void refuseIfInFile(String name, SubscriptionFilter group) throws StreamException {
        refuseIfInFile(isInFile(name, group), "subscription " + group);
    }

    private static void refuseIfInFile(boolean inFile, String what) throws StreamException {
        if (inFile) {
            throw StreamException.conflict(
                    what
                            + " is declared in the configuration file: change or remove it there,"
                            + " and restart the broker");
        }
    }

    private static StreamDefinition named(Catalog catalog, String name) throws StreamException {
        try {
            return catalog.get(name);
        } catch (StreamException e) {
            List<String> names = catalog.streams().stream().map(StreamDefinition::name).toList();
            throw StreamException.notFound(e.getMessage() + Suggestions.suggestion(name, names));
        }
    }
}
