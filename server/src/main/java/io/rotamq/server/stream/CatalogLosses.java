package io.rotamq.server.stream;

import io.rotamq.api.consent.Loss;
import io.rotamq.api.deadletter.DeadLetterService;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Counts what a change of streams and groups would destroy, by comparing the definitions before and
 * after its dry run. So it does not matter which request makes the change. Blocks.
 */
public final class CatalogLosses {
    private final StreamService streams;
    private final Catalog after;
    private final List<Loss> losses = new ArrayList<>();

    private CatalogLosses(StreamService streams, Catalog after) {
        this.streams = streams;
        this.after = after;
    }

    /** Takes the real streams, which hold the messages, and the definitions of a dry run. */
    public static List<Loss> between(StreamService streams, Catalog before, Catalog after)
            throws StreamException {
        CatalogLosses count = new CatalogLosses(streams, after);
        for (StreamDefinition stream : before.streams()) {
            StreamDefinition real = streams.streams().catalog().find(stream.name()).orElse(null);
            // Later jobs are counted with their group.
            if (real != null
                    && real.id() == stream.id()
                    && !before.reservedStreams().containsKey(stream.name())
                    && !after.streams().contains(stream)) {
                count.add(stream, real);
            }
        }
        return count.losses.stream().filter(each -> each.count() != 0).toList();
    }

    /** About how many jobs of a plain group are over these limits, given its {@code waiting}. */
    public static long excess(JsonNode backlog, Retention limits) {
        long jobs = backlog.path("messages").asLong(0);
        long bytes = backlog.path("bytes").asLong(0);
        long room = limits.maxMessages() == 0 ? jobs : limits.maxMessages();
        if (limits.maxBytes() > 0 && bytes > limits.maxBytes()) {
            room = Math.min(room, (long) ((double) limits.maxBytes() / bytes * jobs));
        }
        return jobs - room;
    }

    private void add(StreamDefinition stream, StreamDefinition real) throws StreamException {
        StreamStatus status = streams.status(stream.name());
        StreamDefinition next = after.find(stream.name()).orElse(null);
        for (GroupStatus group : status.groups()) {
            GroupDefinition old = stream.group(group.definition().id()).orElse(null);
            GroupDefinition kept =
                    next == null ? null : next.group(group.definition().id()).orElse(null);
            if (old != null && kept == null) {
                addUnfinished(status, group);
            } else if (old != null && kept != null && endsReplays(old, kept)) {
                Loss jobs =
                        Loss.of(
                                finished(status, group.lag()),
                                true,
                                "finished job",
                                " of group " + old.share());
                losses.add(
                        new Loss(null, jobs.count(), jobs.exact(), "the replay of " + jobs.text()));
            }
        }
        if (next == null) {
            addContents(status, stream);
        } else {
            losses.addAll(LoweredLimits.losses(streams, real, stream, next));
        }
    }

    /** A replay does not reach back beyond a change of the key, filter or partitions. */
    private static boolean endsReplays(GroupDefinition old, GroupDefinition next) {
        return old.change() == null && next.change() != null && next.get(GroupOption.KEEP) > 0;
    }

    private void addUnfinished(StreamStatus stream, GroupStatus status) throws StreamException {
        SubscriptionFilter group = status.definition().group();
        LaterJobs later = LaterJobs.read(streams.streams(), streams, group);
        boolean counted =
                streams.conversions().importProgress(group).isDone()
                        && status.partitions().size() == stream.definition().partitions()
                        && later.uncounted() == 0;
        losses.add(
                Loss.ofJobs(
                        group,
                        counted ? status.lag() + later.count() : Loss.UNKNOWN,
                        true,
                        "unfinished job"));
    }

    /** What a deleted stream holds besides the unfinished jobs of its groups. */
    private void addContents(StreamStatus status, StreamDefinition stream) {
        DeadLetterService.Counts letters = streams.deadLetters().countsIn(stream.name());
        letters.byGroup()
                .forEach((group, count) ->
                        losses.add(Loss.of(count, true, "dead letter", " of " + group)));
        if (!letters.complete()) {
            losses.add(Loss.of(Loss.UNKNOWN, false, "dead letter", ""));
        }
        String where = " in stream " + stream.name();
        if (!status.groups().isEmpty()) {
            long lag = status.groups().stream().mapToLong(GroupStatus::lag).max().orElse(0);
            boolean keeps = LoweredLimits.finishedAge(stream) > 0;
            losses.add(
                    Loss.of(
                            keeps ? finished(status, lag) : 0,
                            status.groups().size() == 1,
                            "finished job",
                            where));
        } else if (!stream.key().equals(DefaultDeadLetters.KEY)) {
            long awaiting = letters.byGroup().values().stream().mapToLong(Long::longValue).sum();
            losses.add(Loss.of(finished(status, awaiting), true, "message", where));
        }
    }

    private static long finished(StreamStatus stream, long unfinished) {
        return stream.unavailablePartitions().isEmpty()
                ? Math.max(0, stream.unpurged() - unfinished)
                : Loss.UNKNOWN;
    }
}
