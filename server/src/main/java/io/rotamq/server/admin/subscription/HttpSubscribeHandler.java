package io.rotamq.server.admin.subscription;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Futures;
import io.rotamq.api.MessageViews;
import io.rotamq.api.Responder;
import io.rotamq.api.Route;
import io.rotamq.api.http.Exchange;
import io.rotamq.core.Node;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.admin.resource.SessionReader;
import io.rotamq.server.admin.subscription.LocalSubscriber.Delivery;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * {@code POST /subscribe}: answers with one JSON line per event, for as long as the caller reads.
 * The subscription ends with the response, so it needs no state that a load balancer could miss.
 */
final class HttpSubscribeHandler implements Route.Handler {
    private static final int MAX_SUBSCRIBERS = 32;

    /** A message waits as its bytes, and as text of up to twice their size. */
    private static final int HEAP_PER_BYTE = 3;

    private static final Duration POLL = Duration.ofMillis(100);
    private static final int POLLS_PER_HEARTBEAT = 10;

    private final Node node;
    private final String nodeName;

    /** The caller of each subscription. */
    private final List<String> callers = new ArrayList<>();

    HttpSubscribeHandler(Node node, String nodeName) {
        this.node = node;
        this.nodeName = nodeName;
    }

    @Override
    public Object handle(ApiRequest request) throws ApiException, IOException {
        String filter = plainFilter(request.fields("filter").getOrDefault("filter", ""));
        String caller = request.caller().name();
        admit(caller);
        int shard = ThreadLocalRandom.current().nextInt(node.shards());
        LocalSubscriber subscriber =
                new LocalSubscriber(node.shard(shard), request.remoteAddress(), filter);
        var _ = subscriber.ended.thenRun(() -> release(caller));
        subscriber.start();
        String clientId;
        try {
            clientId = Futures.await(subscriber.subscribed);
        } catch (ApiException e) {
            subscriber.disconnect();
            throw e;
        }
        return (Responder)
                exchange -> {
                    exchange.header("X-Accel-Buffering", "no"); // or nginx holds the lines back
                    exchange.limitIdleTime(Duration.ZERO); // a pager may pause for long
                    try (OutputStream out = exchange.stream("application/x-ndjson")) {
                        write(out, "subscribed", Map.of("client-id", clientId, "node", nodeName));
                        String reason = forward(request, subscriber, clientId, exchange, out);
                        write(out, "ended", Map.of("reason", reason));
                    } finally {
                        subscriber.disconnect();
                    }
                };
    }

    /** A caller gets half of what the others leave. */
    private synchronized void admit(String caller) throws ApiException {
        int own = Collections.frequency(callers, caller);
        if (own >= (MAX_SUBSCRIBERS - (callers.size() - own)) / 2) {
            throw ApiException.conflict(
                    "this node has " + callers.size() + " subscriptions over HTTP; end one first");
        }
        callers.add(caller);
    }

    private synchronized void release(String caller) {
        callers.remove(caller);
    }

    private static String plainFilter(String text) throws ApiException {
        SubscriptionFilter filter = SubscriptionFilter.parse(text);
        if (filter == null) {
            throw ApiRequest.invalid("filter", text, "an MQTT topic filter, such as sensors/#");
        }
        if (filter.isShared()) {
            throw ApiException.badRequest(
                    "filter: a worker would take jobs from the group's workers; to watch them,"
                            + " subscribe to "
                            + filter.filter());
        }
        return text;
    }

    /** Returns why the subscription ended, unless the caller has gone. */
    private String forward(
            ApiRequest request,
            LocalSubscriber subscriber,
            String clientId,
            Exchange exchange,
            OutputStream out)
            throws IOException {
        long reported = 0;
        try {
            for (long polls = 0; ; polls++) {
                request.reauthorize();
                boolean last = subscriber.ended.isDone();
                send(Futures.<List<Delivery>>call(subscriber::poll), exchange, out);
                if (last) {
                    return subscriber.ended.join();
                }
                if (polls % POLLS_PER_HEARTBEAT == 0) {
                    reported = heartbeat(out, reported, dropped(clientId));
                }
                out.flush();
                LockSupport.parkNanos(POLL.toNanos());
            }
        } catch (ApiException e) {
            return subscriber.ended.getNow(e.getMessage());
        }
    }

    private static void send(List<Delivery> deliveries, Exchange exchange, OutputStream out)
            throws IOException {
        long bytes =
                deliveries.stream()
                        .map(Delivery::publish)
                        .mapToLong(each -> (long) each.payload().length + each.properties().length)
                        .sum();
        exchange.whileHolding(
                HEAP_PER_BYTE * bytes,
                () -> {
                    for (Delivery each : deliveries) {
                        Map<String, Object> message = MessageViews.of(each.publish());
                        message.put("time", Instant.now().toString());
                        message.put("retained", each.retained());
                        write(out, "message", message);
                    }
                });
    }

    /** Returns {@code dropped}, which is now reported. */
    private static long heartbeat(OutputStream out, long reported, long dropped)
            throws IOException {
        if (dropped > reported) {
            write(out, "skipped", Map.of("messages", dropped - reported));
        }
        out.write('\n'); // only a write shows that the caller has gone
        return dropped;
    }

    private long dropped(String clientId) throws ApiException {
        return new SessionReader(node.admin())
                .read(List.of(clientId), session -> session.drops().values()).stream()
                        .flatMapToLong(counts -> counts.stream().mapToLong(Long::longValue))
                        .sum();
    }

    private static void write(OutputStream out, String type, Map<String, ?> fields)
            throws IOException {
        Map<String, Object> event = new LinkedHashMap<>();
        event.put("type", type);
        event.putAll(fields);
        ApiJson.write(event, out);
        out.write('\n');
    }
}
