package io.rotamq.bridge;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Futures;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Refusals;
import io.rotamq.api.Route;
import io.rotamq.api.deadletter.DeadLetterRequests;
import io.rotamq.api.deadletter.DeadLetterService;
import io.rotamq.api.deadletter.DeadLetterService.Letter;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.core.job.deadletter.queue.StoredDeadLetter;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lists, redrives and discards the dead letters of bridges. The node that runs a bridge sends them
 * again, and marks each once its receiver has answered.
 */
final class BridgeLetters {

    private static final int BATCH = 500;
    private static final long ANSWER_MILLIS = 3_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Bridges bridges;
    private final DeadLetterService letters;
    private final DeadLetterRequests requests;
    private final NodeQuery<Redrive, Redriven> redrive;

    /** Null identifiers stand for the oldest letters. */
    record Redrive(String name, @Nullable List<String> ids, int limit) {}

    /** Null from a node that does not run the bridge. */
    record Redriven(DeadLetterService.@Nullable Decided decided) {}

    /** A request about letters. */
    private interface Call<T> {
        T run() throws ApiException, StreamException, IOException;
    }

    BridgeLetters(Bridges bridges, Nodes nodes, DeadLetterService letters) {
        this.bridges = bridges;
        this.letters = letters;
        this.requests = new DeadLetterRequests(letters);
        this.redrive =
                nodes.register(
                        "redrive-bridge",
                        Redrive.class,
                        Redriven.class,
                        request -> call(() -> redriveHere(request)));
    }

    /** What a bridge's letters have in place of a group. */
    static SubscriptionFilter owner(String bridge) {
        return Objects.requireNonNull(SubscriptionFilter.parse(BridgeSessions.ID_PREFIX + bridge));
    }

    private static SubscriptionFilter owner(ApiRequest request) throws ApiException {
        String name = request.path("name");
        if (!name.matches(BridgeDefinition.NAME)) {
            throw ApiException.notFound("there is no bridge named %.100s".formatted(name));
        }
        return owner(name);
    }

    DeadLetterService.Counts counts() {
        return letters.counts();
    }

    List<Route> routes() {
        String path = BridgeRoutes.ONE + "/dead-letters";
        return List.of(
                Route.get(path, request -> call(() -> requests.list(request, owner(request)))),
                Route.get(
                        path + "/errors",
                        request -> call(() -> requests.errors(request, owner(request)))),
                Route.post(path + "/redrive", request -> call(() -> redrive(request))),
                Route.post(
                        path + "/discard",
                        request -> call(() -> requests.discard(request, owner(request)))));
    }

    private Map<String, ?> redrive(ApiRequest request)
            throws ApiException, StreamException, IOException {
        SubscriptionFilter owner = owner(request);
        String name = owner.toString().substring(BridgeSessions.ID_PREFIX.length());
        return requests.decide(
                "redriven", request, owner, BATCH, (ids, limit) -> redrive(name, ids, limit));
    }

    private DeadLetterService.Decided redrive(String name, @Nullable List<String> ids, int limit)
            throws ApiException {
        return redrive.askAll(new Redrive(name, ids, limit), TIMEOUT).byNode().values().stream()
                .map(Redriven::decided)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() ->
                        ApiException.conflict(
                                "no bridge named "
                                        + name
                                        + " is connected; the dead letters are kept"));
    }

    private Redriven redriveHere(Redrive request) throws ApiException, StreamException {
        String name = request.name();
        if (!Futures.await(
                bridges.with(
                        name,
                        bridge -> CompletableFuture.completedFuture(isUp(bridge)),
                        () -> false))) {
            return new Redriven(null);
        }
        List<Letter> chosen = choose(request);
        List<String> sent =
                Futures.await(bridges.with(name, bridge -> send(bridge, chosen), List::of));
        List<String> unknown =
                new ArrayList<>(Objects.requireNonNullElse(request.ids(), List.of()));
        unknown.removeAll(chosen.stream().map(Letter::id).toList());
        if (sent.isEmpty() && !chosen.isEmpty()) {
            throw ApiException.conflict(
                    "the receiving broker has not answered; the dead letters are kept, and may"
                            + " cross as well");
        }
        if (sent.isEmpty() && !unknown.isEmpty()) {
            throw ApiException.notFound(
                    "bridge %s has no dead letter %.100s that awaits a decision"
                            .formatted(name, unknown.getFirst()));
        }
        DeadLetterService.Decided marked = letters.redrive(owner(name), sent, sent.size());
        return new Redriven(
                new DeadLetterService.Decided(marked.count(), marked.remaining(), unknown));
    }

    private static boolean isUp(Bridge bridge) {
        Forwarder running = bridge.forwarder();
        return running != null && running.link.connection() != null;
    }

    private List<Letter> choose(Redrive request) throws StreamException {
        SubscriptionFilter owner = owner(request.name());
        List<String> ids = request.ids();
        if (ids == null) {
            return letters.list(owner, null, Math.min(request.limit(), BATCH)).letters();
        }
        List<Letter> chosen = new ArrayList<>();
        String after = null;
        do {
            DeadLetterService.Page page = letters.list(owner, after, BATCH);
            page.letters().stream().filter(each -> ids.contains(each.id())).forEach(chosen::add);
            after = page.next();
        } while (after != null && chosen.size() < ids.size());
        return chosen;
    }

    /** Completes with those that have crossed, or have become new letters, within the time. */
    private static CompletableFuture<List<String>> send(Bridge bridge, List<Letter> chosen) {
        Forwarder running = bridge.forwarder();
        List<String> sent = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> all = new CompletableFuture<>();
        if (running == null || chosen.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        running.outbound.relay.forgetRefusals();
        for (Letter letter : chosen) {
            StoredDeadLetter stored = letter.stored();
            boolean outbound = Direction.REMOTE.equals(stored.added().get("dead-letter-consumer"));
            (outbound ? running.outbound : running.inbound)
                    .forward(
                            running.retained().restored(stored, stored.redriven(letter.id())),
                            () -> {
                                sent.add(letter.id());
                                if (sent.size() == chosen.size()) {
                                    all.complete(true);
                                }
                            });
        }
        return all.completeOnTimeout(false, ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(_ -> List.copyOf(sent));
    }

    private static <T> T call(Call<T> call) throws ApiException {
        try {
            return call.run();
        } catch (StreamException e) {
            throw Refusals.of(e);
        } catch (IOException e) {
            throw ApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }
}
