package io.rotamq.server.stream;

import io.rotamq.api.BlockingCall;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.gate.GapRequest;
import io.rotamq.core.stream.gate.WaitingKey;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.core.stream.purge.PurgeReply;
import io.rotamq.core.stream.purge.PurgeRequest;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One bounded step of purging a key: first from its partition, and then from the streams that may
 * have its dead letters. The continuation holds its whole state. Blocks; one thread.
 */
final class KeyPurge {
    private static final long WORK_NANOS = 1_000_000_000L;

    private final Streams streams;
    private final StreamDefinition stream;
    private final String key;
    private final List<Place> places = new ArrayList<>();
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
            long deadLetters,
            long remaining,
            @Nullable String cursor,
            List<String> warnings) {
        Map<String, @Nullable Object> view() {
            Map<String, @Nullable Object> view = new LinkedHashMap<>();
            view.put("messages", messages);
            view.put("unfinished", unfinished);
            view.put("dead-letters", deadLetters);
            view.put("remaining", remaining);
            view.put("next-cursor", cursor);
            view.put("warnings", warnings);
            return view;
        }
    }

    private record Place(StreamDefinition stream, int partition) {}

    KeyPurge(Streams streams, StreamDefinition stream, String key) {
        this.streams = streams;
        this.stream = stream;
        this.key = StreamSearch.storedKey(key);
        places.add(new Place(stream, Stream.partitionOf(this.key, stream.partitions())));
        streams.catalog().streams().stream()
                .filter(this::mayHaveLetters)
                .sorted(Comparator.comparingLong(StreamDefinition::id))
                .forEach(
                        other ->
                                other.indexes()
                                        .forEach(each -> places.add(new Place(other, each))));
    }

    /** A group that has changed its stream has kept its earlier letters. */
    private List<String> origins() {
        List<String> names = new ArrayList<>(List.of(stream.name()));
        for (SubscriptionDefinition group : stream.subscriptions()) {
            names.add(group.group().toString());
            group.otherNames().forEach(each -> names.add(each.toString()));
        }
        return names;
    }

    private boolean mayHaveLetters(StreamDefinition other) {
        List<TopicName> topics = new ArrayList<>(Catalog.deadLetterTopics(stream));
        topics.addAll(stream.gate().rejectedTopics());
        return other.id() != stream.id()
                && (other.key().equals(DefaultDeadLetters.KEY)
                        || topics.stream().anyMatch(other::captures));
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
        do {
            Place place = places.get(current);
            boolean own = current == 0;
            PurgeRequest request = new PurgeRequest(key, own ? List.of() : origins(), from, end);
            PurgeReply reply =
                    BlockingCall.of(
                            then ->
                                    streams.purge(
                                            place.stream().name(),
                                            place.partition(),
                                            request,
                                            then));
            messages += own ? reply.records() : 0;
            unfinished += own ? reply.jobs() : 0;
            letters += own ? 0 : reply.records();
            advance(reply);
        } while (current < places.size() && System.nanoTime() - begun < WORK_NANOS);
        return new Step(
                messages,
                unfinished,
                letters,
                end == Long.MAX_VALUE ? 0 : end - from,
                current < places.size() ? cursor() : null,
                current < places.size() ? List.of() : warnings());
    }

    private List<String> warnings() throws StreamException {
        List<String> warnings = new ArrayList<>(waitingAtGate());
        for (SubscriptionDefinition group : stream.subscriptions()) {
            if (group.change() != null) {
                warnings.add(
                        "%s is changing, and its later jobs are in stream %s; purge that too"
                                .formatted(group.group(), group.change().stream()));
            }
        }
        return warnings;
    }

    /** Messages that wait for a missing number are not in the stream yet. */
    private List<String> waitingAtGate() throws StreamException {
        if (stream.gate().sequence() == null) {
            return List.of();
        }
        GapRequest request = new GapRequest(GapRequest.Action.LIST, key, null, Integer.MAX_VALUE);
        List<WaitingKey> gaps =
                BlockingCall.of(
                        then ->
                                streams.gaps(
                                        stream.name(),
                                        places.getFirst().partition(),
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
        Encoder out = new Encoder().number(stream.id()).text(key);
        out.number(place.stream().id()).number(place.partition()).number(from).number(end);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toBytes());
    }

    private void resume(String cursor) throws StreamException {
        try {
            Decoder in = new Decoder(Base64.getUrlDecoder().decode(cursor));
            boolean ours = in.number() == stream.id() && in.text().equals(key);
            long id = in.number();
            int partition = in.integer();
            from = in.number();
            end = in.number();
            while (current < places.size()
                    && (places.get(current).stream().id() != id
                            || places.get(current).partition() != partition)) {
                current++;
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
