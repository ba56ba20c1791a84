package io.rotamq.core.durablegroup.change;

import io.rotamq.core.durablegroup.binding.GroupBinding;
import io.rotamq.core.durablegroup.binding.GroupHost;
import io.rotamq.core.durablegroup.conversion.ImportGate;
import io.rotamq.core.durablegroup.conversion.TargetStream;
import io.rotamq.core.durablegroup.source.GroupSources;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupCounts;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupDefinition.Change;
import io.rotamq.core.stream.model.GroupDefinition.FormerStream;
import io.rotamq.core.stream.model.PendingChange;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Begins the changes of groups, and makes this node follow those in the catalog. Any thread; {@link
 * #prepare} is called under the monitor that orders the catalogs.
 */
public final class RunningChanges {
    private final GroupHost host;
    private final CatalogWriter catalog;
    private final RetiredStreams retired;
    private final Map<Long, GroupChange> running = new ConcurrentHashMap<>();
    private final Map<Long, GroupCounts> counts = new ConcurrentHashMap<>();
    private Map<SubscriptionFilter, ReservedFilter> reserved = Map.of();
    private volatile Map<String, String> currentNames = Map.of();

    /** Where a change records its steps. */
    @FunctionalInterface
    public interface CatalogWriter {
        /** The callback follows the commit. */
        void change(Step step, Callback<Catalog> then) throws StreamException;
    }

    /** Derives the next catalog. */
    @FunctionalInterface
    public interface Step {
        Catalog apply(Catalog current) throws StreamException;
    }

    /**
     * A stream on this node.
     *
     * @param nodes null on a standalone broker
     */
    public record Local(TargetStream capture, SourceStream source, @Nullable ChangeNodes nodes) {}

    public RunningChanges(GroupHost host, CatalogWriter catalog) {
        this.host = host;
        this.catalog = catalog;
        this.retired = new RetiredStreams(catalog);
    }

    /**
     * Gives a group a new definition, unless it has that or is about to. The callback follows once
     * publishes are its jobs under that definition, on every node.
     *
     * @param stays whether the group's stream must go on, as when the configuration file declares
     *     it
     */
    public void begin(
            SubscriptionFilter group, NewDefinition wanted, boolean stays, Callback<Catalog> then)
            throws StreamException {
        catalog.change(current -> plan(current, group, wanted, stays), then);
    }

    /** The catalog that {@link #begin} would make, without identifiers; refuses the same. */
    public Catalog plan(
            Catalog current, SubscriptionFilter group, NewDefinition wanted, boolean stays)
            throws StreamException {
        SubscriptionFilter name = new SubscriptionFilter(group.shareName(), wanted.filter());
        if (host.routes().group(name) != null && !host.routes().sources().feeds(name.toString())) {
            throw StreamException.conflict(
                    "filter: %1$s is a plain group now, whose workers run these jobs too. Stop them, remove what is left with rotamq groups delete '%1$s', and start them again after this change"
                            .formatted(name));
        }
        return ChangePlan.begin(current, group, wanted, stays);
    }

    /**
     * Call it when a group has been deleted: the stream then goes with the others, if all leave.
     */
    public void retireIfLeft(String stream, Callback<Catalog> then) throws StreamException {
        catalog.change(current -> ChangePlan.retireIfLeft(current, stream), then);
    }

    /** What a worker with a former filter is told. */
    public static String redirection(GroupDefinition group) {
        return "the group's filter has changed: subscribe to '%s', or use rotamq work --group"
                .formatted(group.changed().group());
    }

    /** Whether the share name and filter stay bound, although their group has ended. */
    public static boolean continues(Catalog after, SubscriptionFilter group) {
        return after.serving(group).isPresent() || after.reserving(group).isPresent();
    }

    /** By a group's former {@code $share/name/filter}, its present one. */
    public Map<String, String> currentNames() {
        return currentNames;
    }

    /** The same in all the streams that a group has, one after another, by its changes. */
    public GroupCounts counts(GroupDefinition group) {
        return counts.computeIfAbsent(group.firstId(), _ -> new GroupCounts());
    }

    /** The nodes that the changes of a group are waiting for. */
    public List<String> awaited(GroupDefinition group) {
        return running.values().stream()
                .filter(each -> each.group() == group.id())
                .flatMap(each -> each.awaited().stream())
                .distinct()
                .toList();
    }

    /** This node's report for another. Called and answered on the shard of the group's stream. */
    public void report(long groupId, boolean save, Callback<ChangeReport> then) {
        GroupChange change = running.get(groupId);
        if (change == null) {
            then.failed(StreamException.notFound("this node knows of no such change"));
        } else {
            change.report(save, then);
        }
    }

    /**
     * Call it before the next catalog is installed, and run the result after that.
     *
     * @param streams finds those of the next catalog
     */
    public Runnable prepare(
            Catalog before, Catalog after, Function<StreamDefinition, Local> streams) {
        List<Runnable> then = new ArrayList<>();
        for (FormerStream left : after.formerStreams()) {
            if (isNews(left, before)) {
                running.values().forEach(each -> each.ended(left.name()));
                if (!running.containsKey(left.groupId())) {
                    left.in(after)
                            .map(streams)
                            .ifPresent(each -> then.add(() -> abandonRecords(each)));
                }
            }
        }
        Set<Long> changing = new HashSet<>();
        for (PendingChange each : PendingChange.all(after)) {
            if (each.index() == 0 || !each.change().isSealed()) {
                changing.add(each.id());
                then.add(
                        follow(
                                each,
                                before.find(each.source().name()).isPresent(),
                                after,
                                streams));
            }
        }
        for (long ended : List.copyOf(running.keySet())) {
            if (!changing.contains(ended)) {
                Objects.requireNonNull(running.remove(ended)).close();
            }
        }
        before.streams()
                .forEach(old -> after.missing(old).forEach(each -> then.add(left(each, after))));
        counts.keySet()
                .retainAll(
                        after.streams().stream()
                                .flatMap(each -> each.groups().stream())
                                .map(GroupDefinition::firstId)
                                .collect(Collectors.toSet()));
        then.add(reserve(after));
        then.add(() -> retired.follow(after, host.loop(0)));
        return () -> then.forEach(Runnable::run);
    }

    /** Whether this node had the stream, and did not know where the group's jobs end in it. */
    private static boolean isNews(FormerStream left, Catalog before) {
        return left.in(before).isPresent() && !before.formerStreams().contains(left);
    }

    /**
     * @param published false if this node is starting, and so has no earlier jobs on their way
     */
    private Runnable follow(
            PendingChange pending,
            boolean published,
            Catalog after,
            Function<StreamDefinition, Local> streams) {
        Change change = pending.change();
        GroupDefinition group = pending.group();
        GroupChange known = running.get(pending.id());
        if (known != null) {
            return change.isSealed() ? known::seal : () -> {};
        }
        Local local = streams.apply(pending.source());
        GroupChange added = new GroupChange(host, catalog, local.source(), local.nodes(), pending);
        running.put(pending.id(), added);
        if (change.isSealed()) {
            added.seal();
            return () -> added.start(null, null);
        }
        TargetStream target = streams.apply(after.find(change.stream()).orElseThrow()).capture();
        GroupChange.Hold hold =
                local.nodes() == null
                        ? null
                        : new GroupChange.Hold(
                                new ImportGate(target, group.group().toString(), target.loop()),
                                target.loop());
        return () -> added.start(hold, published ? local.nodes() : null);
    }

    /** A group has left a stream; if that completes a change, it has another by now. */
    private Runnable left(GroupDefinition group, Catalog after) {
        SubscriptionFilter name = group.group();
        if (!continues(after, name)) {
            return () -> {};
        }
        boolean retyped =
                after.serving(name)
                        .flatMap(stream -> stream.group(name))
                        .filter(next -> next.type() != group.type())
                        .isPresent();
        boolean returns = after.reserving(name).filter(next -> isComing(name, next)).isPresent();
        return () -> {
            // They may wait under this filter, but those that follow the group must look it up.
            if (returns) {
                GroupBinding.expel(
                        host,
                        name,
                        _ -> true,
                        "the group's filter has changed for a while; subscribe again");
            }
            // A runner chooses how to order jobs and keep checkpoints when it subscribes.
            if (retyped) {
                GroupBinding.expel(
                        host,
                        name,
                        worker -> worker.grant().explicitSettlement(),
                        "the group's type has changed; subscribe again");
            }
        };
    }

    private static boolean isComing(SubscriptionFilter name, GroupDefinition group) {
        return group.changes().stream().anyMatch(each -> each.filter().equals(name.filter()));
    }

    /** The others have gone on without this node, and the group would not read its records. */
    private static void abandonRecords(Local local) {
        ChangeNodes nodes = local.nodes();
        if (nodes != null) {
            local.source().loop().execute(nodes::abandonRecords);
        }
    }

    private Runnable reserve(Catalog after) {
        Map<SubscriptionFilter, ReservedFilter> next = new HashMap<>();
        Map<String, String> names = new HashMap<>();
        for (StreamDefinition stream : after.streams()) {
            for (GroupDefinition group : stream.groups()) {
                for (SubscriptionFilter name : group.otherNames()) {
                    boolean coming = isComing(name, group);
                    next.put(
                            name,
                            new ReservedFilter(host, name, coming ? null : redirection(group)));
                }
                group.formerFilters()
                        .forEach(each ->
                                names.put(
                                        new SubscriptionFilter(group.share(), each).toString(),
                                        group.group().toString()));
            }
        }
        GroupSources sources = host.routes().sources();
        List<ReservedFilter> added =
                next.values().stream()
                        .filter(each -> !each.equals(reserved.get(each.name())))
                        .toList();
        added.forEach(each -> sources.bind(each.name().toString(), each));
        reserved.keySet().stream()
                .filter(name -> !next.containsKey(name) && after.serving(name).isEmpty())
                .forEach(name -> sources.unbind(name.toString()));
        reserved = next;
        currentNames = names;
        return () -> added.forEach(ReservedFilter::workersChanged);
    }
}
