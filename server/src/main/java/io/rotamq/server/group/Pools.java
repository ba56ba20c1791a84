package io.rotamq.server.group;

import io.rotamq.api.BlockingCall;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.group.conversion.DuplicateShareNames;
import io.rotamq.server.group.conversion.GroupConversion;
import io.rotamq.server.group.conversion.GroupPatch;
import io.rotamq.server.stream.LaterJobs;
import io.rotamq.server.stream.StreamService;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and deletes a durable group together with its stream. Blocks; never for a shard's thread.
 */
public record Pools(Streams streams, StreamService service) {
    private static final Logger LOG = LoggerFactory.getLogger(Pools.class);
    private static final String KEY = "key";
    private static final String START = "start";

    /** The group as it is now; {@code created} is false if it was durable before. */
    public record Creation(
            StreamDefinition stream,
            GroupDefinition definition,
            boolean created,
            boolean streamCreated,
            List<String> warnings) {}

    /** The name of the stream if that was deleted too, and the jobs that were unfinished. */
    record Deletion(@Nullable String stream, long dropped) {}

    /**
     * Repeating it changes nothing. A plain group of that name is converted, and keeps its backlog,
     * its order and the options that it was given.
     *
     * @param stated options of the group and of its stream
     */
    public Creation create(SubscriptionFilter group, Map<String, String> stated)
            throws StreamException {
        Map<String, String> request = new LinkedHashMap<>(stated);
        if (request.containsKey(KEY) && !request.containsKey("strategy")) {
            request.putIfAbsent("type", "key_shared");
        }
        if (service.streamOf(group).isEmpty()) {
            try {
                return add(group, request);
            } catch (StreamException e) {
                // Another request may have created it meanwhile.
                if (e.kind() != StreamException.Kind.CONFLICT
                        || service.streamOf(group).isEmpty()) {
                    throw e;
                }
            }
        }
        Creation existing = existing(group, request);
        service.conversions().awaitImport(group);
        return existing;
    }

    private Creation add(SubscriptionFilter group, Map<String, String> stated)
            throws StreamException {
        boolean plain =
                streams.host().routes().group(String.valueOf(group.shareName()), group.filter())
                        != null;
        GroupConversion.Outcome made =
                plain
                        ? service.conversions().makeDurable(group, stated)
                        : subscribe(group, new LinkedHashMap<>(stated));
        List<String> warnings = new ArrayList<>(made.warnings());
        warnings.addAll(DuplicateShareNames.ofCreated(group, streams.catalog()));
        warnings.addAll(warnings(made.stream(), group));
        if (made.streamCreated()) {
            warnings.addAll(overlaps(made.stream()));
        }
        return new Creation(made.stream(), made.definition(), true, made.streamCreated(), warnings);
    }

    private GroupConversion.Outcome subscribe(SubscriptionFilter group, Map<String, Object> request)
            throws StreamException {
        Object start = request.remove(START);
        GroupConversion conversion = GroupConversion.ofNew(group, request);
        GroupConversion.Outcome plan = conversion.plan(streams.catalog());
        Streams.Change change =
                current -> current.with(startingAt(start, conversion.plan(current)));
        StreamDefinition stream =
                BlockingCall.<Catalog>of(then -> streams.change(change, then))
                        .serving(group)
                        .orElseThrow();
        service.log(LOG).info("Created {} in stream {}", group, stream.name());
        return new GroupConversion.Outcome(
                stream,
                stream.group(group).orElseThrow(),
                plan.streamCreated(),
                false,
                stream.retention().equals(Retention.FOREVER) && !DefaultDeadLetters.isIt(stream)
                        ? List.of(
                                "stream %1$s also keeps finished jobs, until the disk is full; to remove them: rotamq streams update %1$s --until-acknowledged"
                                        .formatted(stream.name()))
                        : List.of());
    }

    /**
     * A stream that keeps jobs until they are acknowledged would remove what its first group skips.
     */
    private static StreamDefinition startingAt(
            @Nullable Object stated, GroupConversion.Outcome plan) throws StreamException {
        StreamDefinition stream = plan.stream();
        boolean first = stream.retention().untilAcknowledged() && stream.groups().size() == 1;
        // The stream would remove what its first group skips. What it still holds for a later
        // group depends on the first one's progress, so that begins at the end.
        Object start = stated == null && first ? "earliest" : stated;
        return start == null
                ? stream
                : stream.with(
                        StreamOptions.group(
                                StreamOptions.describe(plan.definition()), Map.of(START, start)));
    }

    private List<String> warnings(StreamDefinition stream, SubscriptionFilter group) {
        List<String> warnings = new ArrayList<>();
        Retention retention = stream.retention();
        if (retention.maxAge() > 0 || retention.limitsSize()) {
            warnings.add(
                    "stream %s removes its oldest messages at its limits, also unfinished jobs"
                            .formatted(stream.name()));
        }
        stream.groups().stream()
                .map(GroupDefinition::group)
                .filter(other -> !other.equals(group))
                .findFirst()
                .ifPresent(other ->
                        warnings.add(
                                "%s reads stream %s too: a job that matches both groups is done once by each"
                                        .formatted(other, stream.name())));
        return warnings;
    }

    private List<String> overlaps(StreamDefinition created) {
        List<String> others =
                streams.catalog().streams().stream()
                        .filter(each ->
                                !each.name().equals(created.name()) && each.overlaps(created))
                        .map(StreamDefinition::name)
                        .toList();
        return others.isEmpty()
                ? List.of()
                : List.of(
                        "stream %s shares topics with %s: a message on those is stored in each, and done by the groups of each"
                                .formatted(created.name(), String.join(", ", others)));
    }

    /** Options that the request does not name may have been changed since. */
    private Creation existing(SubscriptionFilter group, Map<String, String> stated)
            throws StreamException {
        StreamDefinition present = serving(group);
        GroupDefinition old = present.group(group).orElseThrow();
        refuseIfLeft(group, old.changed().group());
        List<StreamDefinition> later = streams.catalog().laterStreams(old);
        StreamDefinition stream = later.isEmpty() ? present : later.getLast();
        List<String> different = new ArrayList<>();
        for (Map.Entry<String, String> option : stated.entrySet()) {
            Map<String, String> one = Map.ofEntries(option);
            boolean same =
                    switch (option.getKey().split("\\.", 2)[0]) {
                        case START -> true; // as in the file, it counts only at creation
                        case "stream" -> option.getValue().strip().equals(stream.name());
                        case String key when StreamOption.isOfNewStream(key) ->
                                StreamOptions.describe(
                                                StreamOptions.stream(
                                                        StreamOptions.describe(stream), one))
                                        .equals(StreamOptions.describe(stream));
                        default ->
                                StreamOptions.describe(GroupPatch.apply(old.changed(), stream, one))
                                        .equals(StreamOptions.describe(old.changed()));
                    };
            if (!same) {
                different.add(option.getKey());
            }
        }
        if (!different.isEmpty()) {
            throw StreamException.conflict(
                    "%s exists already, with another %s; %s"
                            .formatted(
                                    group,
                                    String.join(" and ", different),
                                    advice(group, stream, different, stated)));
        }
        return new Creation(stream, old, false, false, List.of());
    }

    /** A changing group still answers to its former filter, but gets no further jobs by it. */
    private static void refuseIfLeft(SubscriptionFilter asked, SubscriptionFilter group)
            throws StreamException {
        if (!asked.equals(group)) {
            throw StreamException.conflict(
                    "%s has the new filter %s. To give it this one again: rotamq groups set %s --filter %s. For a second group, choose another name"
                            .formatted(
                                    asked,
                                    group.filter(),
                                    GroupName.of(group).argument(),
                                    WorkerCommand.word(asked.filter().toString())));
        }
    }

    /** The commands that give the group the options that differ. */
    private static String advice(
            SubscriptionFilter group,
            StreamDefinition stream,
            List<String> different,
            Map<String, String> stated) {
        if (different.contains("stream")) {
            return "it reads stream %s, and a group cannot be moved to a stream that exists"
                    .formatted(stream.name());
        }
        StringBuilder ofGroup = new StringBuilder();
        StringBuilder ofStream = new StringBuilder();
        for (String key : different) {
            Optional<String> flag =
                    StreamOption.ALL.stream()
                            .filter(each -> each.key().equals(key) && !each.isFixed())
                            .flatMap(each -> each.flags().stream())
                            .findFirst();
            (flag.isPresent() ? ofStream : ofGroup)
                    .append(
                            " --%s %s"
                                    .formatted(
                                            flag.orElse(key),
                                            WorkerCommand.word(
                                                    String.valueOf(stated.get(key)).strip())));
        }
        List<String> commands = new ArrayList<>();
        if (!ofStream.isEmpty()) {
            commands.add("rotamq streams update " + stream.name() + ofStream);
        }
        if (!ofGroup.isEmpty()) {
            commands.add("rotamq groups set " + GroupName.of(group).argument() + ofGroup);
        }
        return "change it with " + String.join(", and then ", commands);
    }

    /**
     * Also deletes a stream that keeps jobs until they are acknowledged once no group can read it,
     * since it would fill the disk.
     *
     * @param discard whether unfinished jobs may be given up
     */
    Deletion delete(SubscriptionFilter group, boolean discard) throws StreamException {
        StreamDefinition stream = serving(group);
        String name = stream.name();
        service.refuseIfInFile(name, group);
        GroupStatus status = service.status(name, group);
        // The later jobs of a changing group go with it.
        LaterJobs later = LaterJobs.read(streams, service, group);
        long lag = status.lag() + later.count();
        boolean uncounted =
                !service.conversions().importProgress(group).isDone()
                        || status.partitions().size() < stream.partitions()
                        || later.uncounted() > 0;
        if (!discard && (lag > 0 || uncounted)) {
            throw StreamException.conflict(
                    "%s has unfinished jobs (%s); let its workers finish, or give the jobs up with --discard"
                            .formatted(group, uncounted ? "they cannot be counted now" : lag));
        }
        Streams.Change change =
                current -> {
                    StreamDefinition rest = StreamService.without(current, name, group);
                    boolean unused =
                            rest.groups().isEmpty()
                                    && (rest.retention().untilAcknowledged()
                                            || current.get(name).isRetiring())
                                    && !rest.clientSubscriptions()
                                    && !service.isInFile(name);
                    return unused ? current.with(rest).without(name) : current.with(rest);
                };
        Catalog after = BlockingCall.of(then -> streams.change(change, then));
        if (after.find(name).flatMap(StreamDefinition::leaving).isPresent()
                && !service.isInFile(name)) {
            BlockingCall.<Catalog>of(then -> streams.changes().retireIfLeft(name, then));
        }
        service.log(LOG).info("Deleted {} with {} unfinished jobs", group, lag);
        return new Deletion(
                after.find(name).isEmpty() ? name : null, service.countDeleted(group, lag));
    }

    private StreamDefinition serving(SubscriptionFilter group) throws StreamException {
        return service.streamOf(group)
                .orElseThrow(() ->
                        StreamException.conflict(
                                group
                                        + " is not durable; a plain group ends with the"
                                        + " session of its last worker"));
    }
}
