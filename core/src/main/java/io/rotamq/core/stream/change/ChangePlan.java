package io.rotamq.core.stream.change;

import io.rotamq.core.stream.change.ChangeReport.Part;
import io.rotamq.core.stream.failure.JobId;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.model.SubscriptionDefinition.Change;
import io.rotamq.core.stream.model.SubscriptionDefinition.FormerStream;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The three steps of a change, each as the next catalog: it begins, is sealed and is completed. Any
 * node may repeat the last two.
 */
public final class ChangePlan {
    private ChangePlan() {}

    /**
     * Creates the stream for the group's later jobs. It has no limits yet, because no group could
     * count what they would remove.
     *
     * @param declared whether the configuration file declares the group's stream, which then stays
     */
    static Catalog begin(
            Catalog catalog, SubscriptionFilter name, NewDefinition wanted, boolean declared)
            throws StreamException {
        StreamDefinition stream =
                catalog.serving(name)
                        .orElseThrow(
                                () ->
                                        StreamException.notFound(
                                                name + " has been deleted or changed"));
        SubscriptionDefinition group = stream.subscription(name).orElseThrow();
        NewDefinition present = NewDefinition.of(catalog, stream, group);
        if (group.change() == null ? wanted.storesLike(present) : wanted.equals(present)) {
            return catalog;
        }
        checkReady(stream, group);
        checkFree(catalog, group, new SubscriptionFilter(group.share(), wanted.filter()));
        StreamDefinition next =
                new StreamDefinition(
                        0,
                        nextName(catalog, stream, group),
                        List.of(wanted.filter()),
                        wanted.partitions(),
                        wanted.key(),
                        Retention.FOREVER,
                        false,
                        List.of(),
                        stream.gate(),
                        new SlotMap(
                                Math.min(stream.slots().wanted(), wanted.partitions()), List.of()));
        Change change =
                new Change(
                        next.name(),
                        wanted.filter(),
                        wanted.type(),
                        !declared && isOwn(catalog, stream, name),
                        List.of());
        Catalog begun =
                catalog.with(next)
                        .with(stream.with(group.withChange(group.formerFilters(), change)));
        checkCompletion(begun, group.id(), catalog);
        return begun;
    }

    private static void checkReady(StreamDefinition stream, SubscriptionDefinition group)
            throws StreamException {
        if (group.change() != null) {
            throw unfinished(group);
        }
        if (stream.gate().sequence() != null) {
            throw StreamException.conflict(
                    "stream %1$s has the option sequence, whose checkpoints cannot move to another stream. Remove it with rotamq streams update %1$s --sequence none, change the group, and then give the option to its new stream"
                            .formatted(stream.name()));
        }
        Optional<SubscriptionDefinition> busy = stream.importing().or(() -> unsealed(stream));
        if (busy.isPresent()) {
            throw busy(busy.get(), stream);
        }
    }

    private static StreamException unfinished(SubscriptionDefinition group) {
        return StreamException.conflict(
                group.group()
                        + " has yet to finish the jobs from before its last change; see rotamq"
                        + " groups show, and change it again after that");
    }

    private static Optional<SubscriptionDefinition> unsealed(StreamDefinition stream) {
        return stream.leaving().filter(each -> !changeOf(each).isSealed());
    }

    /** A record can name only one subscription that skips it. */
    private static StreamException busy(SubscriptionDefinition other, StreamDefinition stream) {
        return StreamException.conflict(
                "%s is moving into or out of stream %s; try again in a moment"
                        .formatted(other.group(), stream.name()));
    }

    private static void checkFree(
            Catalog catalog, SubscriptionDefinition group, SubscriptionFilter name)
            throws StreamException {
        Optional<SubscriptionDefinition> other =
                catalog.serving(name)
                        .flatMap(stream -> stream.subscription(name))
                        .or(() -> catalog.reserving(name))
                        .filter(each -> each.id() != group.id());
        if (other.isPresent()) {
            throw StreamException.conflict(
                    "filter: %s belongs to another group; delete that first, with rotamq groups delete '%s'"
                            .formatted(name, other.get().group()));
        }
    }

    /** The rule by which a stream is deleted with its last group. */
    private static boolean isOwn(
            Catalog catalog, StreamDefinition stream, SubscriptionFilter group) {
        if (stream.subscriptions().size() > 1
                || !stream.retention().untilAcknowledged()
                || stream.clientSubscriptions()) {
            return false;
        }
        try {
            catalog.with(stream.without(group)).without(stream.name());
            return true;
        } catch (StreamException holdsDeadLetters) {
            return false;
        }
    }

    /** The number rises, so that a dead letter's origin never names a later stream of its group. */
    private static String nextName(
            Catalog catalog, StreamDefinition stream, SubscriptionDefinition group) {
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
                        .flatMap(each -> each.subscriptions().stream())
                        .anyMatch(each -> each.share().equals(name));
    }

    /** Nobody could be told if the last step were refused. */
    private static void checkCompletion(Catalog catalog, long subscription, Catalog previous)
            throws StreamException {
        complete(catalog, subscription).resolve(previous, () -> 0);
    }

    /** The change could end in the middle of a replay, whose jobs would then overlap later ones. */
    public static void checkReplay(SubscriptionDefinition group) throws StreamException {
        if (group.change() != null) {
            throw StreamException.conflict(
                    group.group()
                            + " is changing, so the jobs from before that cannot be replayed; see"
                            + " rotamq groups show");
        }
    }

    /** Records where the earlier jobs end, unless another node has. */
    static Catalog seal(Catalog catalog, long subscription, List<Part> parts, long now) {
        List<Long> ends = parts.stream().map(Part::end).toList();
        List<String> lastJobs =
                parts.stream()
                        .filter(each -> each.end() > 0)
                        .map(
                                each ->
                                        new JobId(each.streamId(), each.index(), each.end() - 1)
                                                .toString())
                        .toList();
        for (StreamDefinition stream : catalog.streams()) {
            SubscriptionDefinition group = unsealed(stream).orElse(null);
            if (group != null && group.id() == subscription) {
                FormerStream left =
                        new FormerStream(
                                stream.id(),
                                stream.name(),
                                stream.key(),
                                group.id(),
                                group.filter(),
                                group.type(),
                                now,
                                lastJobs);
                Change sealed = changeOf(group).sealedAt(ends);
                return catalog.with(
                        stream.with(
                                group.withChange(group.formerFilters(), sealed)
                                        .withFormerStream(left)));
            }
        }
        return catalog;
    }

    /** Moves the group to its new stream, with the options that both have by now. */
    static Catalog complete(Catalog catalog, long subscription) throws StreamException {
        for (StreamDefinition stream : catalog.streams()) {
            SubscriptionDefinition group = stream.subscription(subscription).orElse(null);
            if (group != null && group.change() != null) {
                StreamDefinition next = catalog.get(changeOf(group).stream());
                Catalog moved =
                        catalog.with(stream.without(group.group()))
                                .with(
                                        new StreamDefinition(
                                                next.id(),
                                                next.name(),
                                                next.topics(),
                                                next.partitions(),
                                                next.key(),
                                                stream.retention(),
                                                false,
                                                List.of(group.changed()),
                                                stream.gate(),
                                                next.slots()));
                return changeOf(group).retires() ? retire(moved, stream) : moved;
            }
        }
        return catalog;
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

    /**
     * Carries changes and former filters over any other edit of the catalog, and refuses one that
     * would disturb them. A changing group that is deleted takes its new stream along.
     */
    public static Catalog carry(Catalog edited, Catalog previous) throws StreamException {
        Catalog next = edited;
        for (StreamDefinition old : previous.streams()) {
            for (SubscriptionDefinition group : old.subscriptions()) {
                if (group.change() != null
                        || !group.formerFilters().isEmpty()
                        || !group.formerStreams().isEmpty()) {
                    next = carry(next, previous, old, group);
                }
            }
        }
        return next;
    }

    private static Catalog carry(
            Catalog edited, Catalog previous, StreamDefinition old, SubscriptionDefinition group)
            throws StreamException {
        StreamDefinition stream = edited.find(old.name()).orElse(null);
        SubscriptionDefinition now =
                stream == null ? null : stream.subscription(group.group()).orElse(null);
        Change change = group.change();
        if (stream == null || now == null) {
            return change == null ? edited : without(edited, change.stream());
        }
        for (SubscriptionFilter name : group.otherNames()) {
            if (edited.serving(name).isPresent()) {
                throw StreamException.conflict(
                        "%s is the same group as %s, whose filter was changed; change it again with rotamq groups set --filter, or choose another name"
                                .formatted(name, group.group()));
            }
        }
        if (now.equals(group) && change == null) {
            return edited;
        }
        if (change != null && now.type() != group.type()) {
            throw unfinished(group);
        }
        StreamDefinition kept = stream.with(now.withChangesOf(group));
        Catalog next = edited.with(kept);
        if (change != null) {
            checkUndisturbed(next, previous, kept, group);
        }
        return next;
    }

    private static void checkUndisturbed(
            Catalog next, Catalog previous, StreamDefinition stream, SubscriptionDefinition group)
            throws StreamException {
        Change change = changeOf(group);
        StreamDefinition old = previous.get(stream.name());
        StreamDefinition target = previous.get(change.stream());
        if (next.find(target.name()).filter(target::equals).isEmpty()) {
            throw StreamException.conflict(
                    "stream %s collects the later jobs of %s, and cannot be changed or read by a group until that has finished the earlier ones. It will get the options of stream %s"
                            .formatted(target.name(), group.group(), stream.name()));
        }
        boolean captures =
                stream.subscriptions().size() > 1
                        || stream.clientSubscriptions()
                        || !stream.topics().equals(old.topics());
        if ((change.retires() && captures) || stream.gate().sequence() != null) {
            throw StreamException.conflict(
                    "%s is leaving stream %s for stream %s; make this change there, once it has finished its earlier jobs"
                            .formatted(group.group(), stream.name(), target.name()));
        }
        if (!change.isSealed() && stream.importing().isPresent()) {
            throw busy(group, stream);
        }
        if (!stream.equals(old)) {
            checkCompletion(next.resolve(previous, () -> 0), group.id(), previous);
        }
    }

    private static Change changeOf(SubscriptionDefinition group) {
        return Objects.requireNonNull(group.change());
    }
}
