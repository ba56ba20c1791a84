package io.rotamq.server.group;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.consent.Consent;
import io.rotamq.core.durablegroup.seek.SeekRequest;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.server.stream.Seeks;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Drops a group's backlog on all nodes. Jobs that have arrived after a confirmed count stay. A
 * durable group may also have a backlog from the time when it was plain. Blocks.
 */
final class BacklogPurge {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final GroupDirectory groups;
    private final NodeQuery<Boolean, JsonNode> backlogs;
    private final NodeQuery<GroupName, Long> purge;
    private final NodeQuery<Part, Long> purgePart;

    record Purged(long purged, boolean exact, List<String> unreachable, List<String> warnings) {}

    /** The number of its oldest messages that each node drops. */
    record Part(GroupName group, Map<String, Long> byNode) {}

    /** Makes the answer. */
    interface View {
        Object of(Purged purged) throws ApiException, IOException;
    }

    BacklogPurge(
            GroupDirectory groups,
            LocalGroups local,
            Nodes nodes,
            NodeQuery<Boolean, JsonNode> backlogs) {
        this.groups = groups;
        this.backlogs = backlogs;
        this.purge =
                nodes.register(
                        "purge",
                        GroupName.class,
                        Long.class,
                        name -> local.purge(name, Long.MAX_VALUE));
        this.purgePart =
                nodes.register(
                        "purge-part",
                        Part.class,
                        Long.class,
                        part ->
                                local.purge(
                                        part.group(),
                                        part.byNode().getOrDefault(local.nodeName(), 0L)));
    }

    Object run(GroupName name, Consent consent, View view) throws ApiException, IOException {
        if (consent.isCounted()) {
            return consent.run(List::of, () -> view.of(purgeCounted(name, consent)));
        }
        return consent.run(
                () -> List.of(count(name).loss(name.subscription())),
                () ->
                        view.of(
                                purged(
                                        seek(name, Position.LATEST, false),
                                        purge.askAll(name, TIMEOUT))));
    }

    /** What a purge of the whole backlog would drop. */
    Seeks.Moved count(GroupName name) throws ApiException, StreamException {
        Seeks.Moved inStream = seek(name, Position.LATEST, true);
        long queued = queued(name).values().stream().mapToLong(Long::longValue).sum();
        return new Seeks.Moved(
                inStream.dropped() + queued, 0, inStream.exact(), inStream.warnings());
    }

    private Purged purgeCounted(GroupName name, Consent consent)
            throws ApiException, StreamException {
        Position counted = new Position.Time(consent.asOf());
        Seeks.Moved all = seek(name, Position.LATEST, true);
        Seeks.Moved earlier = seek(name, counted, true);
        // A cursor cannot pass the earlier jobs without bringing back later ones that are finished.
        boolean repeats = earlier.dropped() > 0 && earlier.replayed() > 0;
        if (repeats || earlier.dropped() > consent.limit()) {
            throw consent.refusal(List.of(count(name).loss(name.subscription())));
        }
        long dropped = earlier.dropped() == 0 ? 0 : seek(name, counted, false).dropped();
        Part part = new Part(name, shares(queued(name), Math.max(0, consent.limit() - dropped)));
        return purged(
                new Seeks.Moved(dropped, 0, all.exact(), all.warnings()),
                purgePart.askAll(part, TIMEOUT));
    }

    /** Divides a limit among the nodes in proportion to their backlogs. */
    private static Map<String, Long> shares(Map<String, Long> queued, long limit) {
        long rest = queued.values().stream().mapToLong(Long::longValue).sum();
        long left = Math.min(limit, rest);
        Map<String, Long> shares = new HashMap<>();
        for (Map.Entry<String, Long> node : queued.entrySet()) {
            long share = rest == 0 ? 0 : Math.round((double) left * node.getValue() / rest);
            shares.put(node.getKey(), share);
            left -= share;
            rest -= node.getValue();
        }
        return shares;
    }

    private Map<String, Long> queued(GroupName name) throws ApiException {
        Map<String, Long> byNode = new HashMap<>();
        backlogs.askAll(true)
                .byNode()
                .forEach((node, sizes) -> byNode.put(node, sizes.path(name.toString()).asLong(0)));
        return byNode;
    }

    private Seeks.Moved seek(GroupName name, Position to, boolean dryRun) throws StreamException {
        GroupDirectory.Durable durable = groups.durable(name);
        return durable == null
                ? new Seeks.Moved(0, 0, true, List.of())
                : groups.streams()
                        .seeks()
                        .move(
                                durable.stream().name(),
                                name.subscription(),
                                null,
                                SeekRequest.seek(to).withDryRun(dryRun));
    }

    private static Purged purged(Seeks.Moved inStream, Answers<Long> plain) {
        long queued = plain.byNode().values().stream().mapToLong(count -> Math.max(0, count)).sum();
        return new Purged(
                inStream.dropped() + queued,
                inStream.exact(),
                plain.unreachable(),
                inStream.warnings());
    }
}
