package io.rotamq.server.stream;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.BlockingCall;
import io.rotamq.api.Refusals;
import io.rotamq.api.Route;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.gate.GapRequest;
import io.rotamq.core.stream.gate.GapRequest.Action;
import io.rotamq.core.stream.gate.WaitingKey;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.formats.text.Tokens;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code /api/v1/streams/NAME/gaps}: the keys that wait for a missing number. */
public record GapRoutes(Streams streams, StreamService service) implements ApiModule {
    private static final Logger LOG = LoggerFactory.getLogger(GapRoutes.class);
    private static final String GAPS = "/api/v1/streams/{stream}/gaps";
    private static final String KEY = "key";
    private static final String GENERATION = "generation";
    private static final int MAX_LIMIT = 1_000;
    private static final int MAX_KEY_BYTES = 65_535;
    private static final Comparator<WaitingKey> MOST_URGENT =
            Comparator.comparing(WaitingKey::stopped).thenComparingLong(WaitingKey::age).reversed();

    record Gap(
            String key,
            String generation,
            int partition,
            long next,
            long missing,
            int parked,
            double ageSeconds,
            boolean stopped) {}

    record Listed(List<Gap> items, long total, List<Integer> unavailablePartitions) {}

    record Changed(List<Gap> items) {}

    private interface Handler {
        Object answer(StreamDefinition stream, ApiRequest request)
                throws StreamException, ApiException, IOException;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                route("GET", GAPS, this::list),
                route(
                        "POST",
                        GAPS + "/skip",
                        (stream, request) ->
                                change(stream, Action.SKIP, request.fields(KEY, GENERATION))),
                route(
                        "POST",
                        GAPS + "/set",
                        (stream, request) ->
                                change(
                                        stream,
                                        Action.SET,
                                        request.fields(KEY, GENERATION, "number"))));
    }

    @Override
    public String openApi() {
        return "/openapi/gaps.yaml";
    }

    /** Listing is guarded like changing, since it shows keys. */
    private Route route(String method, String path, Handler handler) {
        return Route.of(
                method,
                path,
                request -> {
                    if (request.hasBody()) {
                        request.requireJson();
                    }
                    try {
                        return handler.answer(service.definition(request.path("stream")), request);
                    } catch (StreamException e) {
                        throw Refusals.of(e);
                    }
                });
    }

    private Listed list(StreamDefinition stream, ApiRequest request) throws StreamException {
        sequenceOf(stream);
        Map<String, String> query = request.query();
        MessageRequests.allowOnly(query, KEY, "limit");
        long limit = number("limit", query.getOrDefault("limit", "100"), 1, MAX_LIMIT);
        String key = bounded(KEY, query.get(KEY));
        GapRequest asked = new GapRequest(Action.LIST, key, null, limit);
        if (key != null) {
            List<WaitingKey> found =
                    ask(stream, Stream.partitionOf(key, stream.partitions()), asked).await();
            return new Listed(views(stream, found, limit), found.size(), List.of());
        }
        StreamStatus status = service.status(stream.name());
        List<WaitingKey> found = new ArrayList<>();
        for (BlockingCall<List<WaitingKey>> each :
                status.partitions().stream()
                        .map(each -> ask(stream, each.partition(), asked))
                        .toList()) {
            found.addAll(each.await());
        }
        return new Listed(
                views(stream, found, limit),
                found.size() < limit
                        ? found.size()
                        : Math.max(
                                found.size(),
                                status.gate().getOrDefault(GateFigure.WAITING_KEYS, 0L)),
                status.unavailablePartitions());
    }

    private Changed change(StreamDefinition stream, Action action, Map<String, String> body)
            throws StreamException {
        Sequence sequence = sequenceOf(stream);
        String key = bounded(KEY, body.get(KEY));
        String generation = bounded(GENERATION, body.get(GENERATION));
        if (key == null) {
            throw StreamException.invalid("key: is required");
        }
        if (action == Action.SET
                && generation != null
                && generation.isEmpty() != (sequence.generation() == null)) {
            throw StreamException.invalid(
                    generation.isEmpty()
                            ? "generation: is empty"
                            : "generation: stream "
                                    + stream.name()
                                    + " has no sequence.generation");
        }
        long number =
                action == Action.SET
                        ? number("number", body.getOrDefault("number", ""), 0, Sequence.MAX_NUMBER)
                        : 0;
        List<WaitingKey> changed =
                ask(
                                stream,
                                Stream.partitionOf(key, stream.partitions()),
                                new GapRequest(action, key, generation, number))
                        .await();
        LOG.info(
                "{} a key of stream {}",
                action == Action.SET ? "Set the checkpoint of" : "Skipped the gap of",
                stream.name());
        return new Changed(views(stream, changed, MAX_LIMIT));
    }

    private BlockingCall<List<WaitingKey>> ask(
            StreamDefinition stream, int partition, GapRequest request) {
        return BlockingCall.start(then -> streams.gaps(stream.name(), partition, request, then));
    }

    private static Sequence sequenceOf(StreamDefinition stream) throws StreamException {
        Sequence sequence = stream.gate().sequence();
        if (sequence == null) {
            throw StreamException.conflict(
                    "stream %1$s has no option sequence; add it with rotamq streams update %1$s --sequence SOURCE"
                            .formatted(stream.name()));
        }
        return sequence;
    }

    private static List<Gap> views(StreamDefinition stream, List<WaitingKey> keys, long limit) {
        return keys.stream()
                .sorted(MOST_URGENT)
                .limit(limit)
                .map(each ->
                        new Gap(
                                each.key(),
                                each.generation(),
                                Stream.partitionOf(each.key(), stream.partitions()),
                                each.next(),
                                each.missing(),
                                each.parked(),
                                each.age() / 1_000.0,
                                each.stopped()))
                .toList();
    }

    private static @Nullable String bounded(String name, @Nullable String text)
            throws StreamException {
        if (text != null && text.getBytes(StandardCharsets.UTF_8).length > MAX_KEY_BYTES) {
            throw StreamException.invalid(name + ": has more than " + MAX_KEY_BYTES + " bytes");
        }
        return text;
    }

    private static long number(String name, String text, long min, long max)
            throws StreamException {
        // Nineteen digits that overflow are negative.
        long value =
                text.strip().matches("[0-9]{1,19}") ? Long.parseUnsignedLong(text.strip()) : -1;
        if (value < min || value > max) {
            throw StreamException.invalid(
                    "%s: \"%s\" is not a whole number from %d to %d"
                            .formatted(name, Tokens.abbreviate(text), min, max));
        }
        return value;
    }
}
