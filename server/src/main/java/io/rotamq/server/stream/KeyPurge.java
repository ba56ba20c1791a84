package io.rotamq.server.stream;

import io.rotamq.api.BlockingCall;
import io.rotamq.core.plaingroup.strategy.RoutingKeys;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.gate.GapRequest;
import io.rotamq.core.stream.gate.WaitingKey;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.core.stream.purge.PurgeReply;
import io.rotamq.core.stream.purge.PurgeRequest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One bounded step of purging a key: first from the streams of its {@link PurgeScope}, and then
 * from the streams that may have its dead letters. The continuation holds its whole state. Blocks;
 * one thread.
 */
final class KeyPurge {
    private static final long WORK_NANOS = 1_000_000_000L;
    private static final int SAMPLED_PARTITIONS = 16;
    private static final int SAMPLED_RECORDS = 64;

    private final Streams streams;
    private final PurgeScope scope;
    private final String key;
    private final List<Place> places = new ArrayList<>();
    private final boolean dryRun;
    private final @Nullable Position until;
    private final Map<String, Long> jobsByGroup = new TreeMap<>();
    private boolean found;
    private int current;
    private long from;
    private long end = Long.MAX_VALUE;

    /**
     * What a step has removed.
     *
     * @param unfinished the jobs among its messages, over all groups
     * @param remaining the messages that are still to be scanned in the present partition
     */
    record Step(
            long messages,
            long unfinished,
            Map<String, Long> unfinishedByGroup,
            long deadLetters,
            long remaining,
            @Nullable String cursor,
            List<String> warnings) {
        Map<String, @Nullable Object> view(List<String> allWarnings) {
            Map<String, @Nullable Object> view = new LinkedHashMap<>();
            view.put("messages", messages);
            view.put("unfinished", unfinished);
            view.put("unfinished-by-group", unfinishedByGroup);
            view.put("dead-letters", deadLetters);
            view.put("remaining", remaining);
            view.put("next-cursor", cursor);
            view.put("warnings", allWarnings);
            return view;
        }
    }

    private record Place(StreamDefinition stream, int partition, boolean hasLetters) {}

    /**
     * Takes the key as it is stored.
     *
     * @param until what is stored from then on stays; null for now
     */
    KeyPurge(
            Streams streams,
            PurgeScope scope,
            String key,
            boolean dryRun,
            @Nullable Position until) {
        this.until = until;
        this.streams = streams;
        this.scope = scope;
        this.key = key;
        this.dryRun = dryRun;
        for (StreamDefinition stream : scope.streams()) {
            List<Integer> partitions =
                    scope.ruleIn(stream) == null
                            ? List.of(Stream.partitionOf(key, stream.partitions()))
                            : stream.indexes();
            partitions.forEach(each -> places.add(new Place(stream, each, false)));
        }
        streams.catalog().streams().stream()
                .filter(scope::mayHaveLetters)
                .sorted(Comparator.comparingLong(StreamDefinition::id))
                .forEach(other ->
                        other.indexes().forEach(each -> places.add(new Place(other, each, true))));
    }

    /** Continues from an earlier step's cursor, or begins if that is null. */
    Step run(@Nullable String cursor) throws StreamException {
        if (cursor != null) {
            resume(cursor);
        }
        long begun = System.nanoTime();
        long messages = 0;
        long unfinished = 0;
        long letters = 0;
        while (current < places.size() && System.nanoTime() - begun < WORK_NANOS) {
            Place place = places.get(current);
            boolean own = !place.hasLetters();
            PurgeReply reply = purge(place);
            messages += own ? reply.records() : 0;
            unfinished += own ? countJobs(place, reply) : 0;
            letters += own ? 0 : reply.records();
            found |= reply.records() > 0;
            advance(reply);
        }
        return new Step(
                messages,
                unfinished,
                jobsByGroup,
                letters,
                end == Long.MAX_VALUE ? 0 : end - from,
                current < places.size() ? cursor() : null,
                current < places.size() ? List.of() : warnings());
    }

    private PurgeReply purge(Place place) throws StreamException {
        StreamDefinition stream = place.stream();
        try {
            long to = end == Long.MAX_VALUE ? firstSpared(place) : end;
            PurgeRequest request =
                    place.hasLetters()
                            ? new PurgeRequest(key, scope.origins(), from, to, scope.rule, dryRun)
                            : new PurgeRequest(
                                    key, List.of(), from, to, scope.ruleIn(stream), dryRun);
            return BlockingCall.of(
                    then -> streams.purge(stream.name(), place.partition(), request, then));
        } catch (StreamException e) {
            if (streams.catalog().find(stream.name()).isPresent()) {
                throw e;
            }
            // Purging the last earlier job ends a change, which deletes the old stream.
            return new PurgeReply(0, 0, 0, 0, Map.of());
        }
    }

    private long firstSpared(Place place) throws StreamException {
        Position since = until;
        if (since == null) {
            return Long.MAX_VALUE;
        }
        List<StreamRecord> first =
                BlockingCall.of(then ->
                        streams.read(place.stream().name(), place.partition(), since, 1, then));
        return first.isEmpty() ? Long.MAX_VALUE : first.getFirst().offset();
    }

    /** The later jobs of a changing group have no cursor yet that would count them. */
    private long countJobs(Place place, PurgeReply reply) {
        GroupDefinition group = streams.catalog().reservedStreams().get(place.stream().name());
        if (group == null || reply.jobs() > 0 || reply.records() == 0) {
            reply.jobsByGroup().forEach((name, jobs) -> jobsByGroup.merge(name, jobs, Long::sum));
            return reply.jobs();
        }
        jobsByGroup.merge(group.group().toString(), reply.records(), Long::sum);
        if (!dryRun) {
            streams.changes().counts(group).add(GroupCounter.PURGED, reply.records());
            EventLoop loop = streams.host().loop(0);
            LogSubject subject = LogSubject.of("group", group.group().toString());
            loop.execute(() ->
                    loop.meter().drop(DropReason.PURGED, reply.records(), subject, "key purged"));
        }
        return reply.records();
    }

    private List<String> warnings() throws StreamException {
        List<String> warnings = new ArrayList<>(scope.warnings());
        for (StreamDefinition stream : scope.streams()) {
            warnings.addAll(waitingAtGate(stream));
        }
        if (!found) {
            warnings.add(
                    "no message has this key; in stream %s, a message's key is %s%s"
                            .formatted(
                                    scope.name,
                                    describe(scope.rule),
                                    example().map(", such as \"%s\""::formatted).orElse("")));
        }
        return warnings;
    }

    private static String describe(RoutingKey rule) {
        return switch (rule) {
            case RoutingKey.Topic() -> "its whole topic";
            case RoutingKey.ClientId() -> "the client identifier of its publisher";
            case RoutingKey.TopicLevel(int level) -> "level " + level + " of its topic";
            case RoutingKey.UserProperty(String name) -> "its user property " + name;
            case RoutingKey.Json(String field) -> "the field " + field + " of its payload";
        };
    }

    /** One of the keys of a few stored messages, if possible one that contains the given key. */
    private Optional<String> example() {
        RoutingKeys rule = new RoutingKeys(scope.rule);
        return scope.streams().stream()
                .flatMap(stream ->
                        stream.indexes().stream().map(each -> new Place(stream, each, false)))
                .limit(SAMPLED_PARTITIONS)
                .flatMap(place -> sample(place).stream())
                .map(record -> record.keyBy(rule))
                .min(Comparator.comparing(each -> !each.contains(key)));
    }

    private List<StreamRecord> sample(Place place) {
        try {
            return BlockingCall.of(then ->
                    streams.read(
                            place.stream().name(),
                            place.partition(),
                            Position.EARLIEST,
                            SAMPLED_RECORDS,
                            then));
        } catch (StreamException e) {
            return List.of(); // The purge has succeeded, and the warning can do without an example.
        }
    }

    /** Messages that wait for a missing number are not in the stream yet. */
    private List<String> waitingAtGate(StreamDefinition stream) throws StreamException {
        if (stream.gate().sequence() == null || scope.ruleIn(stream) != null) {
            return List.of();
        }
        GapRequest request = new GapRequest(GapRequest.Action.LIST, key, null, Integer.MAX_VALUE);
        List<WaitingKey> gaps =
                BlockingCall.of(then ->
                        streams.gaps(
                                stream.name(),
                                Stream.partitionOf(key, stream.partitions()),
                                request,
                                then));
        int waiting = gaps.stream().mapToInt(WaitingKey::parked).sum();
        return waiting == 0
                ? List.of()
                : List.of(
                        "messages of this key wait for a missing number (%d) and were not purged; release them with rotamq streams gaps %s, and purge again"
                                .formatted(waiting, stream.name()));
    }

    private void advance(PurgeReply reply) {
        boolean more = reply.next() < reply.end();
        current += more ? 0 : 1;
        from = more ? reply.next() : 0;
        end = more ? reply.end() : Long.MAX_VALUE;
    }

    private String cursor() {
        Place place = places.get(current);
        Encoder out = new Encoder().number(scope.id).text(key);
        out.number(place.stream().id()).number(place.partition()).number(from).number(end);
        out.flag(found).flag(dryRun);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toBytes());
    }

    private void resume(String cursor) throws StreamException {
        try {
            Decoder in = new Decoder(Base64.getUrlDecoder().decode(cursor));
            boolean ours = in.number() == scope.id && in.text().equals(key);
            long id = in.number();
            int partition = in.integer();
            from = in.number();
            end = in.number();
            found = in.flag();
            // A purge that went on from a dry run would skip what that had only counted.
            ours &= dryRun == in.flag();
            while (current < places.size()
                    && (places.get(current).stream().id() != id
                            || places.get(current).partition() != partition)) {
                current++;
            }
            if (ours && current == places.size()) {
                // That stream has been deleted since, and a second scan of the others does no harm.
                current = 0;
                from = 0;
                end = Long.MAX_VALUE;
            }
            if (ours && current < places.size() && from >= 0 && end >= from) {
                return;
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw StreamException.invalid(
                "cursor: is not the next-cursor of a purge of this key; begin again without it");
    }
}
