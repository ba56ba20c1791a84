package io.rotamq.api;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** Request and reply between the nodes' admin APIs, as JSON. Nothing is retried. Any thread. */
public final class Nodes {
    private static final Logger LOG = LoggerFactory.getLogger(Nodes.class);

    /** Half of the link's queue, which deliveries share. */
    private static final int MAX_BYTES = 8 << 20;

    private static final int MAX_CONCURRENT_ANSWERS = 64;
    private static final int QUESTION = 0;
    private final String local;
    private final Supplier<List<String>> peers;
    private final BiPredicate<String, byte[]> sender;
    private final Map<String, NodeQuery<?, ?>> queries = new ConcurrentHashMap<>();
    private final Map<Long, CompletableFuture<Envelope>> pending = new ConcurrentHashMap<>();
    private final Semaphore answering = new Semaphore(MAX_CONCURRENT_ANSWERS);

    /** Starts at random, so that a reply to an earlier process matches nothing. */
    private final AtomicLong ids = new AtomicLong(new SplittableRandom().nextLong());

    /** A question, or a reply with an HTTP status. */
    record Envelope(long id, String query, int status, JsonNode body) {
        Envelope refused(int code, String detail) {
            return new Envelope(id, query, code, StringNode.valueOf(detail));
        }
    }

    /**
     * @param peers the names of the other nodes, reachable or not
     * @param sender sends to a peer's {@link #received} without blocking; false if it cannot
     */
    public Nodes(String local, Supplier<List<String>> peers, BiPredicate<String, byte[]> sender) {
        this.local = local;
        this.peers = peers;
        this.sender = sender;
    }

    public static Nodes standalone(String name) {
        return new Nodes(name, List::of, (_, _) -> false);
    }

    /** This node's name. */
    public String local() {
        return local;
    }

    List<String> peers() {
        return peers.get();
    }

    /** The name and the JSON form of both types are protocol between versions: only add to them. */
    public <Q, A> NodeQuery<Q, A> register(
            String name, Class<Q> question, Class<A> answer, NodeQuery.Handler<Q, A> handler) {
        NodeQuery<Q, A> query = new NodeQuery<>(this, name, question, answer, handler);
        if (queries.putIfAbsent(name, query) != null) {
            throw new IllegalStateException("two queries named " + name);
        }
        return query;
    }

    CompletableFuture<Envelope> ask(String peer, String query, JsonNode body, Duration timeout) {
        Envelope question = new Envelope(ids.incrementAndGet(), query, QUESTION, body);
        Envelope noReply = question.refused(503, "no reply");
        CompletableFuture<Envelope> reply = new CompletableFuture<>();
        pending.put(question.id(), reply);
        byte[] bytes = ApiJson.MAPPER.writeValueAsBytes(question);
        if (bytes.length > MAX_BYTES) {
            reply.complete(tooLarge(question));
        } else if (!sender.test(peer, bytes)) {
            reply.complete(noReply);
        }
        return reply.completeOnTimeout(noReply, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((_, _) -> pending.remove(question.id()));
    }

    /** Takes a peer's message without blocking. */
    public void received(String peer, byte[] bytes) {
        Thread.ofVirtual().name("rotamq-admin-query").start(() -> process(peer, bytes));
    }

    private void process(String peer, byte[] bytes) {
        try {
            Envelope message = ApiJson.MAPPER.readValue(bytes, Envelope.class);
            if (message.status() == QUESTION) {
                byte[] reply = ApiJson.MAPPER.writeValueAsBytes(answer(message));
                var _ =
                        sender.test(
                                peer,
                                reply.length > MAX_BYTES
                                        ? ApiJson.MAPPER.writeValueAsBytes(tooLarge(message))
                                        : reply);
            } else {
                Optional.ofNullable(pending.get(message.id()))
                        .ifPresent(reply -> reply.complete(message));
            }
        } catch (RuntimeException e) { // the end of this thread; the asking node times out
            LOG.warn("An admin query from node {} failed", peer, e);
        }
    }

    private Envelope answer(Envelope question) {
        NodeQuery<?, ?> query = queries.get(question.query());
        if (query == null || !answering.tryAcquire()) {
            return question.refused(503, "busy, or the query is unknown");
        }
        try {
            return new Envelope(
                    question.id(), question.query(), 200, query.answer(question.body()));
        } catch (ApiException e) {
            return question.refused(e.status(), e.getMessage());
        } finally {
            answering.release();
        }
    }

    private static Envelope tooLarge(Envelope question) {
        return question.refused(400, "more than 8 MiB would cross the link; use a lower limit");
    }
}
