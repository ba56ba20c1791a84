package io.rotamq.server.stream;

import io.rotamq.api.BlockingCall;
import io.rotamq.api.consent.Loss;
import io.rotamq.core.durablegroup.seek.SeekRequest;
import io.rotamq.core.durablegroup.seek.SeekResult;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupDefinition.FormerStream;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.TopicFilters;
import io.rotamq.formats.text.Tokens;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.node.clock.SteadyClock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Seeks and replays of durable groups, with what operators are told of them. Blocks. */
public record Seeks(Streams streams, StreamService service) {
    /**
     * What a request has done, or would do.
     *
     * @param exact false if the counts may include messages that are not the group's
     */
    public record Moved(long dropped, long replayed, boolean exact, List<String> warnings) {
        public Loss loss(SubscriptionFilter group) {
            return Loss.ofJobs(group, dropped, exact, "unfinished job");
        }

        /** The fields that an answer gains. */
        public Map<String, Object> fields() {
            Map<String, Object> counts = new LinkedHashMap<>();
            counts.put("dropped", dropped);
            counts.put("replayed", replayed);
            counts.put("exact", exact);
            return Map.of("moved", counts, "warnings", warnings);
        }
    }

    public Moved move(
            String name, SubscriptionFilter group, @Nullable Integer partition, SeekRequest request)
            throws StreamException {
        StreamDefinition stream = service.definition(name);
        // First, because the seek may end the change.
        long later = LaterJobs.read(streams, service, group).count();
        SeekResult result =
                BlockingCall.of(
                        then -> streams.move(stream.name(), group, partition, request, then));
        List<String> warnings = new ArrayList<>(missingJobs(stream, group, request, result));
        stream.group(group)
                .ifPresent(
                        each -> warnings.addAll(beforeChanges(stream, each, request.position())));
        if (request.position().equals(Position.LATEST)
                && stream.group(group).map(GroupDefinition::change).isPresent()) {
            warnings.add(
                    "the group is changing, and keeps the jobs from after the change (%d); to drop those too, repeat this when the change has ended"
                            .formatted(later));
        }
        return new Moved(result.dropped(), result.replayed(), isOwn(stream, group), warnings);
    }

    public static boolean isDryRun(Map<String, String> body) throws StreamException {
        return Tokens.bool(body.getOrDefault("dry-run", "false"))
                .orElseThrow(() -> StreamException.invalid("dry-run: allowed: true or false"));
    }

    /** Whether every message of the stream is a job of the group. */
    private static boolean isOwn(StreamDefinition stream, SubscriptionFilter group) {
        return stream.topics().stream().allMatch(each -> TopicFilters.covers(group.filter(), each));
    }

    /** Names the former streams that a position reaches back into. */
    private List<String> beforeChanges(
            StreamDefinition stream, GroupDefinition group, Position to) {
        List<String> warnings = new ArrayList<>();
        for (FormerStream former : group.streamsBefore(stream.id())) {
            boolean reached =
                    to instanceof Position.Earliest
                            || (to instanceof Position.Time(long since)
                                    && since < former.sealedAt());
            if (reached && !former.lastJobs().isEmpty()) {
                String where =
                        former.in(streams.catalog()).isPresent()
                                ? "rotamq streams find "
                                        + former.name()
                                        + " shows those that are kept"
                                : "their stream " + former.name() + " has been deleted";
                warnings.add(
                        "the jobs from before the group's change at %s cannot be replayed; %s"
                                .formatted(new Position.Time(former.sealedAt()), where));
            }
        }
        return warnings;
    }

    private static List<String> missingJobs(
            StreamDefinition stream,
            SubscriptionFilter group,
            SeekRequest request,
            SeekResult result) {
        Position to = request.position();
        boolean removesFinished = stream.retention().untilAcknowledged();
        boolean back = to instanceof Position.Time || to instanceof Position.Earliest;
        if (back && removesFinished && stream.keep() == 0) {
            return List.of(
                    "stream %s keeps no finished jobs, so they cannot be replayed; to keep them from now on: rotamq groups set %s --keep 7d"
                            .formatted(stream.name(), group.shareName()));
        }
        if (!(to instanceof Position.Time(long since))) {
            return List.of();
        }
        if (!result.truncated()) {
            // A stream's id is the time of its creation.
            return request.replay() && since < stream.id()
                    ? List.of(
                            "stream %s reaches back only to its creation at %s"
                                    .formatted(stream.name(), new Position.Time(stream.id())))
                    : List.of();
        }
        boolean beyondKeep =
                removesFinished && SteadyClock.SYSTEM.wallMillis() - since > stream.keep();
        // A partition without recent jobs is empty too.
        if (result.reach() == 0 && result.replayed() > 0 && !beyondKeep) {
            return List.of();
        }
        return List.of(
                "stream %s does not reach back to %s: it has removed %s%s"
                        .formatted(
                                stream.name(),
                                to,
                                result.reach() == 0
                                        ? "its earlier messages"
                                        : "messages from before "
                                                + new Position.Time(result.reach()),
                                beyondKeep ? "; a longer --keep would keep more" : ""));
    }
}
