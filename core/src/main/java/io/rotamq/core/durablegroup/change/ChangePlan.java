package io.rotamq.core.durablegroup.change;

import io.rotamq.core.durablegroup.change.ChangeReport.Part;
import io.rotamq.core.job.failure.JobId;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupDefinition.Change;
import io.rotamq.core.stream.model.GroupDefinition.FormerStream;
import io.rotamq.core.stream.model.PendingChange;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The three steps of a change, each as the next catalog: it begins, is sealed and is completed. Any
 * node may repeat the last two. A group may have several changes, which take each step in their
 * order.
 */
public final class ChangePlan {
    private ChangePlan() {}

    /**
     * Creates the stream for the group's later jobs. It has no limits yet, because no group could
     * count what they would remove.
     *
     * @param stays whether the group's stream must go on, as when the configuration file declares
     *     it
     */
    static Catalog begin(
            Catalog catalog, SubscriptionFilter name, NewDefinition wanted, boolean stays)
            throws StreamException {
        StreamDefinition stream =
                catalog.serving(name)
                        .orElseThrow(() ->
                                StreamException.notFound(name + " has been deleted or changed"));
        GroupDefinition group = stream.group(name).orElseThrow();
        NewDefinition present = NewDefinition.of(catalog, stream, group);
        if (group.change() == null ? wanted.storesLike(present) : wanted.equals(present)) {
            return catalog;
        }
        List<Change> changes = new ArrayList<>(group.changes());
        Catalog begun = catalog;
        if (wanted.storesLike(present)) {
            // No job of the last stream has been delivered, so its type can change in place.
            Change last = changes.removeLast();
            changes.add(
                    new Change(
                            last.stream(),
                            last.filter(),
                            wanted.type(),
                            last.retires(),
                            last.ends(),
                            null));
        } else {
            checkFree(catalog, group, new SubscriptionFilter(group.share(), wanted.filter()));
            StreamDefinition source = stream;
            if (changes.isEmpty()) {
                checkReady(stream);
            } else {
                source = catalog.get(changes.getLast().stream());
                begun = begun.with(RetiredStreams.closed(source, Retention.FOREVER));
            }
            StreamDefinition next = nextStream(nextName(catalog, source, group), stream, wanted);
            changes.add(
                    new Change(
                            next.name(),
                            wanted.filter(),
                            wanted.type(),
                            !changes.isEmpty(),
                            List.of(),
                            null));
            begun = begun.with(next);
        }
        GroupDefinition changing =
                group.withChange(group.formerFilters(), Change.of(changes)).withoutUnusedAffinity();
        begun = begun.with(stream.with(changing));
        begun = stays ? begun : retireIfLeft(begun, stream.name());
        checkCompletion(begun, name, catalog);
        return begun;
    }

    private static StreamDefinition nextStream(
            String name, StreamDefinition old, NewDefinition wanted) {
        return new StreamDefinition(
                0,
                name,
                List.of(wanted.filter()),
                wanted.partitions(),
                wanted.key(),
                Retention.FOREVER,
                false,
                List.of(),
                old.gate(),
                new SlotMap(Math.min(old.slots().wanted(), wanted.partitions()), List.of()));
    }

    private static void checkReady(StreamDefinition stream) throws StreamException {
        if (stream.gate().sequence() != null) {
            throw StreamException.conflict(
                    "stream %1$s has the option sequence, whose checkpoints cannot move to another stream. Remove it with rotamq streams update %1$s --sequence none, change the group, and then give the option to its new stream"
                            .formatted(stream.name()));
        }
        Optional<GroupDefinition> busy = stream.importing().or(() -> unsealed(stream));
        if (busy.isPresent()) {
            throw busy(busy.get(), stream);
        }
    }

    private static Optional<GroupDefinition> unsealed(StreamDefinition stream) {
        return stream.leaving().filter(each -> !changeOf(each).isSealed());
    }

    /** A record can name only one group that skips it. */
    static StreamException busy(GroupDefinition other, StreamDefinition stream) {
        return StreamException.conflict(
                "%s is moving into or out of stream %s; try again in a moment"
                        .formatted(other.group(), stream.name()));
    }

    private static void checkFree(Catalog catalog, GroupDefinition group, SubscriptionFilter name)
            throws StreamException {
        Optional<GroupDefinition> other =
                catalog.serving(name)
                        .flatMap(stream -> stream.group(name))
                        .or(() -> catalog.reserving(name))
                        .filter(each -> each.id() != group.id());
        if (other.isPresent()) {
            throw StreamException.conflict(
                    "filter: %s belongs to another group; delete that first, with rotamq groups delete '%s'"
                            .formatted(name, other.get().group()));
        }
    }

    /** Ends the capturing of a stream that will be deleted, once all its groups are leaving it. */
    static Catalog retireIfLeft(Catalog catalog, String name) {
        StreamDefinition stream = catalog.find(name).orElse(null);
        if (stream == null
                || stream.groups().stream().anyMatch(each -> each.change() == null)
                || !goesWithItsGroups(catalog, stream)) {
            return catalog;
        }
        StreamDefinition retiring = stream;
        for (GroupDefinition group : stream.groups()) {
            Change old = changeOf(group);
            Change next =
                    new Change(
                            old.stream(), old.filter(), old.type(), true, old.ends(), old.next());
            retiring = retiring.with(group.withChange(group.formerFilters(), next));
        }
        return catalog.with(retiring);
    }

    /** The rule by which a stream is deleted with its last group. */
    private static boolean goesWithItsGroups(Catalog catalog, StreamDefinition stream) {
        if (!stream.retention().untilAcknowledged() || stream.clientSubscriptions()) {
            return false;
        }
        StreamDefinition empty = stream;
        for (GroupDefinition group : stream.groups()) {
            empty = empty.without(group.group());
        }
        try {
            catalog.with(empty).without(stream.name());
            return true;
        } catch (StreamException holdsDeadLetters) {
            return false;
        }
    }

    /** The number rises, so that a dead letter's origin never names a later stream of its group. */
    private static String nextName(
            Catalog catalog, StreamDefinition stream, GroupDefinition group) {
        String stem = new Catalog(List.of()).freeName(group.share(), "-");
        Matcher numbered =
                Pattern.compile(Pattern.quote(stem) + "([0-9]{1,8})").matcher(stream.name());
        int number = numbered.matches() ? Integer.parseInt(numbered.group(1)) + 1 : 2;
        while (isTaken(catalog, stem + number)) {
            number++;
        }
        return stem + number;
    }

    /** Operators take a group's name for its stream's, and may purge by that of a former one. */
    private static boolean isTaken(Catalog catalog, String name) {
        return catalog.find(name).isPresent()
                || catalog.formerStreams().stream().anyMatch(each -> each.name().equals(name))
                || catalog.streams().stream()
                        .flatMap(each -> each.groups().stream())
                        .anyMatch(each -> each.share().equals(name));
    }

    /** Nobody could be told if one of the last steps were refused. */
    static void checkCompletion(Catalog catalog, SubscriptionFilter name, Catalog previous)
            throws StreamException {
        Catalog moved = catalog;
        StreamDefinition stream = moved.serving(name).orElseThrow();
        GroupDefinition group = stream.group(name).orElseThrow();
        while (group.change() != null) {
            moved = move(moved, stream, group);
            moved.resolve(previous, () -> 0);
            stream = moved.get(changeOf(group).stream());
            group = stream.groups().getFirst();
        }
    }

    /** The change could end in the middle of a replay, whose jobs would then overlap later ones. */
    public static void checkReplay(GroupDefinition group) throws StreamException {
        if (group.change() != null) {
            throw StreamException.conflict(
                    group.group()
                            + " is changing, so the jobs from before that cannot be replayed; see"
                            + " rotamq groups show");
        }
    }

    /**
     * Records where the earlier jobs end, unless another node has, or the change before it has yet
     * to be sealed.
     */
    static Catalog seal(Catalog catalog, long id, List<Part> parts, long now) {
        for (PendingChange each : PendingChange.all(catalog)) {
            List<Change> changes = each.group().changes();
            if (each.id() == id
                    && changes.stream().filter(Change::isSealed).count() == each.index()) {
                return each.index() > 0 && parts.stream().allMatch(part -> part.end() == 0)
                        ? skip(catalog, each)
                        : seal(catalog, each, parts, now);
            }
        }
        return catalog;
    }

    private static Catalog seal(Catalog catalog, PendingChange change, List<Part> parts, long now) {
        List<String> lastJobs =
                parts.stream()
                        .filter(each -> each.end() > 0)
                        .map(each ->
                                new JobId(each.streamId(), each.index(), each.end() - 1).toString())
                        .toList();
        GroupDefinition group = change.group();
        GroupDefinition leaving = group;
        for (int i = 0; i < change.index(); i++) {
            leaving = leaving.afterFirstChange();
        }
        StreamDefinition source = change.source();
        FormerStream left =
                new FormerStream(
                        source.id(),
                        source.name(),
                        source.key(),
                        change.id(),
                        leaving.filter(),
                        leaving.type(),
                        now,
                        lastJobs);
        List<Change> changes = new ArrayList<>(group.changes());
        changes.set(
                change.index(), change.change().sealedAt(parts.stream().map(Part::end).toList()));
        return replace(
                catalog,
                group.withChange(group.formerFilters(), Change.of(changes)).withFormerStream(left));
    }

    /**
     * Deletes a stream that was corrected before it had a job. Its filter stays reserved, because
     * workers may have subscribed with it.
     */
    private static Catalog skip(Catalog catalog, PendingChange change) {
        GroupDefinition group = change.group();
        List<Change> changes = new ArrayList<>(group.changes());
        Change out = changes.remove(change.index());
        Change in = changes.get(change.index() - 1);
        changes.set(
                change.index() - 1,
                new Change(out.stream(), out.filter(), out.type(), in.retires(), in.ends(), null));
        Set<TopicFilter> former = new LinkedHashSet<>(group.formerFilters());
        former.add(in.filter());
        former.remove(group.filter());
        return replace(
                without(catalog, in.stream()),
                group.withChange(List.copyOf(former), Change.of(changes)));
    }

    private static Catalog replace(Catalog catalog, GroupDefinition group) {
        return catalog.with(catalog.serving(group.group()).orElseThrow().with(group));
    }

    /** Moves the group to its next stream, once it is known which of them have jobs. */
    static Catalog complete(Catalog catalog, long groupId) throws StreamException {
        for (StreamDefinition stream : catalog.streams()) {
            GroupDefinition group = stream.group(groupId).orElse(null);
            if (group != null && group.change() != null && group.changes().getLast().isSealed()) {
                return move(catalog, stream, group);
            }
        }
        return catalog;
    }

    /** The next stream gets the options that the group and its present stream have by now. */
    private static Catalog move(Catalog catalog, StreamDefinition stream, GroupDefinition group)
            throws StreamException {
        Change change = changeOf(group);
        StreamDefinition next = catalog.get(change.stream());
        Catalog moved =
                catalog.with(stream.without(group.group()))
                        .with(
                                new StreamDefinition(
                                        next.id(),
                                        next.name(),
                                        List.of(change.filter()),
                                        next.partitions(),
                                        next.key(),
                                        stream.retention(),
                                        false,
                                        List.of(group.afterFirstChange()),
                                        stream.gate(),
                                        next.slots()));
        return change.retires() && stream.groups().size() == 1 ? retire(moved, stream) : moved;
    }

    private static Catalog retire(Catalog catalog, StreamDefinition old) {
        return RetiredStreams.isNeeded(old)
                ? catalog.with(RetiredStreams.of(old))
                : without(catalog, old.name());
    }

    /** Unlike {@link Catalog#without}: a retiring stream has captured nothing that others need. */
    private static Catalog without(Catalog catalog, String name) {
        return new Catalog(
                catalog.streams().stream().filter(each -> !each.name().equals(name)).toList());
    }

    static Change changeOf(GroupDefinition group) {
        return Objects.requireNonNull(group.change());
    }
}
