package io.rotamq.server.stream;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.server.node.clock.SteadyClock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The requests that read and search a stream's messages. */
record MessageRequests(StreamService streams) {
    private static final int DEFAULT_READ = 100;
    private static final int MAX_LIMIT = 10_000;
    private static final int MAX_FOUND = 1_000;
    private static final int DEFAULT_SCANNED = 100_000;
    private static final int MAX_SCANNED = 1_000_000;

    Map<String, ?> read(ApiRequest request) throws StreamException, ApiException {
        request.reserveForPayloads();
        Map<String, String> query = request.query();
        allowOnly(query, "partition", "from", "limit");
        int partition = partition(query).orElse(0);
        Position from = position("from", query.getOrDefault("from", "earliest"));
        List<StreamRecord> records =
                streams.read(
                        request.path("stream"),
                        partition,
                        from,
                        number(query, "limit", 1, MAX_LIMIT).orElse(DEFAULT_READ));
        return Map.of(
                "from",
                from.toString(),
                "messages",
                records.stream().map(each -> StreamViews.of(partition, each)).toList());
    }

    Map<String, ?> search(ApiRequest request) throws StreamException, ApiException {
        request.reserveForPayloads();
        Map<String, String> given = request.query();
        allowOnly(
                given,
                "key",
                "topic",
                "publisher",
                "from",
                "to",
                "order",
                "limit",
                "max-scanned",
                "cursor");
        // An empty field of a form means any.
        given.values().removeIf(String::isEmpty);
        StreamSearch.Query query =
                new StreamSearch.Query(
                        given.get("key"),
                        topicFilter(given.get("topic")),
                        given.get("publisher"),
                        position("from", given.getOrDefault("from", "earliest")),
                        position("to", given.getOrDefault("to", "latest")),
                        isNewestFirst(given.getOrDefault("order", "oldest")));
        if (query.from() instanceof Position.Time(long from)
                && query.to() instanceof Position.Time(long to)
                && from > to) {
            throw StreamException.invalid("from: " + query.from() + " is after to, " + query.to());
        }
        StreamSearch.Found found =
                streams.search(request.path("stream"), query)
                        .run(
                                given.get("cursor"),
                                number(given, "limit", 1, MAX_FOUND).orElse(DEFAULT_READ),
                                number(given, "max-scanned", 1, MAX_SCANNED)
                                        .orElse(DEFAULT_SCANNED));
        Map<String, @Nullable Object> view = new LinkedHashMap<>();
        view.put("from", query.from().toString());
        view.put("to", query.to().toString());
        view.put(
                "messages",
                found.matches().stream()
                        .map(each -> StreamViews.of(each.partition(), each.record()))
                        .toList());
        view.put("scanned", found.scanned());
        view.put("remaining", found.remaining());
        view.put("next-cursor", found.next());
        return view;
    }

    private static boolean isNewestFirst(String order) throws StreamException {
        if (!order.equals("oldest") && !order.equals("newest")) {
            throw StreamException.invalid("order: allowed: oldest, newest");
        }
        return order.equals("newest");
    }

    private static @Nullable TopicFilter topicFilter(@Nullable String text) throws StreamException {
        TopicFilter filter = text == null ? null : TopicFilter.parse(text);
        if (text != null && filter == null) {
            throw StreamException.invalid("topic: \"" + text + "\" is not a topic filter");
        }
        return filter;
    }

    static void allowOnly(Map<String, String> given, String... keys) throws StreamException {
        for (String key : given.keySet()) {
            if (!List.of(keys).contains(key)) {
                throw StreamException.invalid(
                        key + ": unknown; allowed: " + String.join(", ", keys));
            }
        }
    }

    /** An age becomes a time here, so that the answer can name it. */
    private static Position position(String key, String text) throws StreamException {
        return Position.parse(text, SteadyClock.SYSTEM.wallMillis())
                .map(each -> Position.absolute(each, SteadyClock.SYSTEM.wallMillis()))
                .orElseThrow(() ->
                        StreamException.invalid(
                                key
                                        + ": \""
                                        + text
                                        + "\" is not a position; allowed: "
                                        + Position.ALLOWED));
    }

    private static Optional<Integer> partition(Map<String, String> given) throws StreamException {
        return number(given, "partition", 0, StreamDefinition.MAX_PARTITIONS - 1);
    }

    private static Optional<Integer> number(Map<String, String> given, String key, int min, int max)
            throws StreamException {
        String text = given.get(key);
        if (text == null) {
            return Optional.empty();
        }
        int value = text.strip().matches("[0-9]{1,9}") ? Integer.parseInt(text.strip()) : -1;
        if (value < min || value > max) {
            throw StreamException.invalid(
                    "%s: \"%s\" is not a whole number from %d to %d"
                            .formatted(key, text, min, max));
        }
        return Optional.of(value);
    }
}
