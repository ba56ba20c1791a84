package io.rotamq.core.durablegroup.change;

import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupDefinition.Change;
import io.rotamq.core.stream.model.GroupDefinition.FormerStream;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Keeps the changes of groups intact under every edit of the catalog but their own steps. */
public final class OtherEdits {
    private OtherEdits() {}

    /**
     * Carries changes, former filters and databases over any other edit of the catalog, and refuses
     * one that would disturb them. A group that is deleted takes its later and retired streams
     * along.
     */
    public static Catalog carry(Catalog edited, Catalog previous) throws StreamException {
        Catalog next = edited;
        for (StreamDefinition old : previous.streams()) {
            for (GroupDefinition group : old.groups()) {
                if (group.change() != null
                        || !group.formerFilters().isEmpty()
                        || !group.formerStreams().isEmpty()
                        || !group.databases().isEmpty()) {
                    next = carry(next, previous, old, group);
                }
            }
        }
        return next;
    }

    private static Catalog carry(
            Catalog edited, Catalog previous, StreamDefinition old, GroupDefinition group)
            throws StreamException {
        StreamDefinition stream = edited.find(old.name()).orElse(null);
        GroupDefinition now = stream == null ? null : stream.group(group.group()).orElse(null);
        Change change = group.change();
        if (stream == null || now == null) {
            return withoutStreamsOf(group, edited);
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
            throw StreamException.conflict(
                    "%s is changing, and its earlier jobs keep their type; give the later ones another with rotamq groups set --type"
                            .formatted(group.group()));
        }
        StreamDefinition kept = stream.with(now.withChangesOf(group));
        Catalog next = edited.with(kept);
        if (change != null) {
            checkUndisturbed(next, previous, kept, group);
        }
        return next;
    }

    private static Catalog withoutStreamsOf(GroupDefinition deleted, Catalog edited) {
        Set<String> gone = new HashSet<>();
        deleted.changes().forEach(each -> gone.add(each.stream()));
        List<Long> needed = edited.formerStreams().stream().map(FormerStream::id).toList();
        deleted.formerStreams().stream()
                .flatMap(each -> each.in(edited).stream())
                .filter(each -> RetiredStreams.isRetired(each) && !needed.contains(each.id()))
                .forEach(each -> gone.add(each.name()));
        return new Catalog(
                edited.streams().stream().filter(each -> !gone.contains(each.name())).toList());
    }

    private static void checkUndisturbed(
            Catalog next, Catalog previous, StreamDefinition stream, GroupDefinition group)
            throws StreamException {
        Change change = ChangePlan.changeOf(group);
        StreamDefinition old = previous.get(stream.name());
        List<StreamDefinition> later = previous.laterStreams(group);
        for (StreamDefinition target : later) {
            if (next.find(target.name()).filter(target::equals).isEmpty()) {
                throw StreamException.conflict(
                        "stream %s collects the later jobs of %s, and cannot be changed or read by a group until that has finished the earlier ones. It will get the options of stream %s"
                                .formatted(target.name(), group.group(), stream.name()));
            }
        }
        boolean captures =
                stream.groups().stream().anyMatch(each -> old.group(each.group()).isEmpty())
                        || stream.clientSubscriptions()
                        || !stream.topics().equals(old.topics());
        if ((change.retires() && captures) || stream.gate().sequence() != null) {
            throw StreamException.conflict(
                    "%s is leaving stream %s for stream %s; make this change there, once it has finished its earlier jobs"
                            .formatted(group.group(), stream.name(), later.getLast().name()));
        }
        if (!change.isSealed() && stream.importing().isPresent()) {
            throw ChangePlan.busy(group, stream);
        }
        if (!stream.equals(old)) {
            ChangePlan.checkCompletion(next.resolve(previous, () -> 0), group.group(), previous);
        }
    }
}
