package io.rotamq.api;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A question that every node can answer; see {@link Nodes#register}. Any thread. */
public final class NodeQuery<Q, A> {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private final Nodes nodes;
    private final String name;
    private final Class<Q> questionType;
    private final Class<A> answerType;
    private final Handler<Q, A> handler;

    /** Answers for one node, on a virtual thread. */
    @FunctionalInterface
    public interface Handler<Q, A> {
        A answer(Q question) throws ApiException;
    }

    NodeQuery(
            Nodes nodes,
            String name,
            Class<Q> questionType,
            Class<A> answerType,
            Handler<Q, A> handler) {
        this.nodes = nodes;
        this.name = name;
        this.questionType = questionType;
        this.answerType = answerType;
        this.handler = handler;
    }

    public Answers<A> askAll(Q question) throws ApiException {
        return askAll(question, TIMEOUT);
    }

    /**
     * Asks this node and all peers at once. A peer that fails or is late counts as unreachable.
     *
     * @throws ApiException if this node fails, or any node refuses the question with a 4xx status
     */
    public Answers<A> askAll(Q question, Duration timeout) throws ApiException {
        Map<String, CompletableFuture<Nodes.Envelope>> replies = new TreeMap<>();
        for (String peer : nodes.peers()) {
            replies.put(peer, nodes.ask(peer, name, ApiJson.MAPPER.valueToTree(question), timeout));
        }
        SortedMap<String, A> answers = new TreeMap<>();
        answers.put(nodes.local(), handler.answer(question));
        List<String> unreachable = new ArrayList<>();
        for (var each : replies.entrySet()) {
            Nodes.Envelope reply = each.getValue().join();
            if (reply.status() == 200) {
                answers.put(each.getKey(), ApiJson.MAPPER.treeToValue(reply.body(), answerType));
            } else if (reply.status() < 500) {
                throw new ApiException(
                        reply.status(), "node " + each.getKey() + ": " + reply.body().asString(""));
            } else {
                unreachable.add(each.getKey());
            }
        }
        return new Answers<>(answers, unreachable);
    }

    /** Asks one peer; null if it fails or is late. */
    public @Nullable A ask(String peer, Q question, Duration timeout) {
        Nodes.Envelope reply =
                nodes.ask(peer, name, ApiJson.MAPPER.valueToTree(question), timeout).join();
        return reply.status() == 200 ? ApiJson.MAPPER.treeToValue(reply.body(), answerType) : null;
    }

    JsonNode answer(JsonNode question) throws ApiException {
        return ApiJson.MAPPER.valueToTree(
                handler.answer(ApiJson.MAPPER.treeToValue(question, questionType)));
    }
}
