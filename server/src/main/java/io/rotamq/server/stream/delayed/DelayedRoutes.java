package io.rotamq.server.stream.delayed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.BlockingCall;
import io.rotamq.api.Refusals;
import io.rotamq.api.Route;
import io.rotamq.api.consent.Consent;
import io.rotamq.api.consent.Loss;
import io.rotamq.core.stream.DelayedStore;
import io.rotamq.core.stream.delay.DelayedId;
import io.rotamq.core.stream.delay.DelayedReply;
import io.rotamq.core.stream.delay.DelayedRequest;
import io.rotamq.core.stream.delay.DelayedRequest.Action;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.TopicFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists and cancels delayed messages. Their leader answers, a page of rows at a time. */
public final class DelayedRoutes implements ApiModule {
    private static final String PATH = "/api/v1/delayed";
    private static final int PREVIEW_LENGTH = 120;

    /** A request that takes longer returns a cursor, so that its caller can show progress. */
    private static final Duration SCAN_TIME = Duration.ofSeconds(2);

    private static final Duration COUNT_TIME = Duration.ofSeconds(10);

    private final DelayedStore store;

    record Item(
            String id,
            String due,
            String published,
            String topic,
            String publisher,
            int qos,
            boolean retain,
            int bytes,
            @Nullable String preview) {}

    record Listing(
            List<Item> items,
            @Nullable String nextCursor,
            long storedMessages,
            long storedBytes,
            long overdueSeconds) {}

    record Cancelled(long cancelled, long uncertain, @Nullable String nextCursor) {}

    public DelayedRoutes(DelayedStore store) {
        this.store = store;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(PATH, this::list),
                Route.delete(PATH, this::cancelMatching),
                Route.delete(PATH + "/{id}", this::cancel));
    }

    @Override
    public String openApi() {
        return "/openapi/delayed.yaml";
    }

    private Listing list(ApiRequest request) throws ApiException {
        TopicFilter filter = filter(request);
        int limit = request.number("limit", 100, 1, 1_000);
        long began = System.nanoTime();
        List<Item> items = new ArrayList<>();
        DelayedId from = cursor(request);
        DelayedReply reply;
        do {
            reply = ask(new DelayedRequest(Action.LIST, from, filter, limit - items.size()));
            reply.listed().forEach(each -> items.add(item(each)));
            from = reply.next();
        } while (from != null && items.size() < limit && hasTime(began));
        DelayedReply.Totals totals = reply.totals();
        return new Listing(
                items,
                text(from),
                totals.messages(),
                totals.bytes(),
                totals.overdueMillis() / 1_000);
    }

    private Object cancelMatching(ApiRequest request) throws ApiException, IOException {
        TopicFilter filter = filter(request);
        if (request.flag("all") == (filter != null)) {
            throw ApiException.badRequest("give either filter or all=true");
        }
        // A request that continues another has been counted.
        boolean first = cursor(request).equals(DelayedId.FIRST);
        return Consent.impliedBy(request)
                .run(
                        () ->
                                List.of(
                                        Loss.of(
                                                first ? count(filter) : 0,
                                                true,
                                                "delayed message",
                                                "")),
                        () -> cancel(filter, request));
    }

    private long count(@Nullable TopicFilter filter) throws ApiException {
        if (filter == null) {
            return ask(DelayedRequest.TOTALS).totals().messages();
        }
        long began = System.nanoTime();
        long count = 0;
        DelayedId from = DelayedId.FIRST;
        while (from != null && System.nanoTime() - began < COUNT_TIME.toNanos()) {
            DelayedReply reply = ask(new DelayedRequest(Action.LIST, from, filter, 1_000));
            count += reply.listed().size();
            from = reply.next();
        }
        return from == null ? count : Loss.UNKNOWN;
    }

    private Cancelled cancel(@Nullable TopicFilter filter, ApiRequest request) throws ApiException {
        long began = System.nanoTime();
        long cancelled = 0;
        long uncertain = 0;
        DelayedId from = cursor(request);
        do {
            DelayedReply reply = ask(new DelayedRequest(Action.CANCEL, from, filter, 0));
            cancelled += reply.cancelled();
            uncertain += reply.uncertain();
            from = reply.next();
        } while (from != null && hasTime(began));
        request.auditAs(
                (cancelled + uncertain)
                        + " messages to "
                        + (filter == null ? "any topic" : filter));
        return new Cancelled(cancelled, uncertain, text(from));
    }

    private Cancelled cancel(ApiRequest request) throws ApiException {
        DelayedId id = id("id", request.path("id"), "an id from the list of delayed messages");
        DelayedReply reply = ask(new DelayedRequest(Action.CANCEL_ONE, id, null, 0));
        if (reply.uncertain() > 0) {
            throw ApiException.conflict(
                    "the delayed message "
                            + id
                            + " is removed, but it was due before a restart, an election or a"
                            + " failed release, and may have been delivered");
        }
        if (reply.cancelled() == 0) {
            throw ApiException.notFound(
                    "there is no delayed message " + id + "; it may be released or cancelled");
        }
        return new Cancelled(1, 0, null);
    }

    private DelayedReply ask(DelayedRequest request) throws ApiException {
        try {
            return BlockingCall.of(then -> store.request(request, then));
        } catch (StreamException e) {
            throw Refusals.of(e);
        }
    }

    private static boolean hasTime(long began) {
        return System.nanoTime() - began < SCAN_TIME.toNanos();
    }

    private static @Nullable TopicFilter filter(ApiRequest request) throws ApiException {
        String text = request.query("filter").orElse("");
        if (text.startsWith("$delayed/")) {
            throw ApiRequest.invalid(
                    "filter", text, "a filter of the topics after $delayed/SECONDS/");
        }
        return text.isEmpty() ? null : Refusals.parseFilter(text);
    }

    private static DelayedId cursor(ApiRequest request) throws ApiException {
        String text = request.query("cursor").orElse("");
        return text.isEmpty()
                ? DelayedId.FIRST
                : id("cursor", text, "the next-cursor of the previous answer");
    }

    private static DelayedId id(String name, String text, String allowed) throws ApiException {
        return DelayedId.parse(text).orElseThrow(() -> ApiRequest.invalid(name, text, allowed));
    }

    private static @Nullable String text(@Nullable DelayedId id) {
        return id == null ? null : id.toString();
    }

    private static Item item(DelayedReply.Listed message) {
        CharBuffer preview = CharBuffer.allocate(PREVIEW_LENGTH);
        boolean whole = message.preview().length == message.bytes();
        boolean binary =
                UTF_8.newDecoder()
                        .decode(ByteBuffer.wrap(message.preview()), preview, whole)
                        .isError();
        return new Item(
                message.id().toString(),
                Instant.ofEpochMilli(message.due()).toString(),
                Instant.ofEpochMilli(message.published()).toString(),
                message.topic(),
                message.publisher(),
                message.qos(),
                message.retain(),
                message.bytes(),
                binary ? null : preview.flip().toString());
    }
}
