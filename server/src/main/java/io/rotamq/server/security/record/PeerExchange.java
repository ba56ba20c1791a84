package io.rotamq.server.security.record;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterSnapshot;
import io.rotamq.core.cluster.link.Channels;
import io.rotamq.core.cluster.link.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges access records over the link, so that a change is in force on the other nodes when it
 * is confirmed, and spreads while etcd is down. A node that has missed changes compares digests and
 * fetches the buckets that differ. Thread-safe.
 */
final class PeerExchange implements Channels.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(PeerExchange.class);
    private static final Duration COMPARE = Duration.ofSeconds(1);
    private static final Duration TRANSFER = Duration.ofSeconds(5);
    private static final int RECORDS_PER_FETCH = 4_000;
    private static final int CATCH_UP_ATTEMPTS = 3;

    private final AccessRecords records;
    private final Cluster cluster;
    private final Nodes nodes;
    private final NodeQuery<Long, Digests> compare;
    private final NodeQuery<Buckets, Records> fetch;
    private final NodeQuery<Records, Boolean> push;
    private final CatchUps catchUps = new CatchUps(this::startCatchUp);
    private final FirstCatchUp first;

    /** No buckets if the asking node has the same records. */
    record Digests(int size, List<Long> buckets) {}

    record Buckets(Set<Integer> buckets) {}

    record Records(List<AccessRecord> records) {}

    /** Returns once the merged records are stored, and apply to the connected clients. */
    interface Enforcer {
        void awaitInForce() throws ApiException;
    }

    /** Before the node joins the cluster. */
    PeerExchange(AccessRecords records, Cluster cluster, Enforcer enforcer, LongSupplier millis) {
        this.records = records;
        this.cluster = cluster;
        this.first = new FirstCatchUp(this::participants, millis);
        this.nodes = new Nodes(cluster.ports().node(), this::peers, this::send);
        this.compare = nodes.register("compare", Long.class, Digests.class, this::digests);
        this.fetch =
                nodes.register(
                        "fetch",
                        Buckets.class,
                        Records.class,
                        wanted -> new Records(records.inBuckets(wanted.buckets())));
        this.push =
                nodes.register(
                        "push",
                        Records.class,
                        Boolean.class,
                        pushed -> {
                            records.merge(pushed.records());
                            enforcer.awaitInForce();
                            return true;
                        });
    }

    private List<String> peers() {
        return cluster.snapshot().peers().stream().map(ClusterSnapshot.PeerSnapshot::node).toList();
    }

    private @Nullable List<String> participants() {
        return cluster.isViewComplete() ? peers().stream().filter(this::takesPart).toList() : null;
    }

    /** The adopter of a dead node would never answer. */
    private boolean takesPart(String peer) {
        return !cluster.replicated().adopters().containsKey(peer);
    }

    private boolean send(String peer, byte[] bytes) {
        return takesPart(peer)
                && cluster.channels().send(peer, Channels.ACCESS, bytes) == Link.Sent.QUEUED;
    }

    private Digests digests(long known) {
        List<Long> own = records.digests();
        return new Digests(records.size(), total(own) == known ? List.of() : own);
    }

    private static long total(List<Long> digests) {
        return digests.stream().reduce(0L, (a, b) -> a ^ b);
    }

    /** Has all nodes merge and store these; returns the nodes that did not confirm it. */
    List<String> push(List<AccessRecord> changes) throws ApiException {
        return push.askAll(new Records(changes), TRANSFER).unreachable();
    }

    /** Takes what the other nodes know; returns those that did not answer. */
    List<String> pull() throws ApiException {
        Answers<Digests> answers = compare.askAll(total(records.digests()), COMPARE);
        List<String> unreachable = new ArrayList<>(answers.unreachable());
        for (Map.Entry<String, Digests> answer : answers.byNode().entrySet()) {
            String node = answer.getKey();
            if (!node.equals(nodes.local()) && !pull(node, answer.getValue())) {
                unreachable.add(node);
            }
        }
        return unreachable;
    }

    private boolean pull(String peer, Digests theirs) {
        List<Long> own = records.digests();
        List<Integer> differing =
                IntStream.range(0, theirs.buckets().size())
                        .filter(bucket -> !theirs.buckets().get(bucket).equals(own.get(bucket)))
                        .boxed()
                        .toList();
        int step = Math.max(1, RECORDS_PER_FETCH * AccessRecords.BUCKETS / (theirs.size() + 1));
        for (int from = 0; from < differing.size(); from += step) {
            List<Integer> part = differing.subList(from, Math.min(differing.size(), from + step));
            Records fetched = fetch.ask(peer, new Buckets(Set.copyOf(part)), TRANSFER);
            if (fetched == null) {
                return false;
            }
            records.merge(fetched.records());
        }
        first.compared(peer);
        return true;
    }

    /** See {@link AccessStore#caughtUp}. */
    CompletableFuture<Boolean> caughtUp() {
        return first.isDone() ? catchUps.all() : first.await(TRANSFER);
    }

    /** Periodic work. */
    void tick() {
        first.review();
    }

    @Override
    public void received(String node, byte[] body) {
        nodes.received(node, body);
    }

    @Override
    public void up(String node, long incarnation) {
        if (takesPart(node)) {
            catchUps.up(node);
        }
    }

    private CompletableFuture<Boolean> startCatchUp(String peer) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Thread.ofVirtual().name("rotamq-access-catch-up").start(() -> catchUp(peer, done));
        return done.completeOnTimeout(false, TRANSFER.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Repeats the question, because the peer cannot answer until its own stream is up. */
    private void catchUp(String peer, CompletableFuture<Boolean> done) {
        try {
            for (int i = 0; i < CATCH_UP_ATTEMPTS && !done.isDone(); i++) {
                Digests theirs = compare.ask(peer, total(records.digests()), COMPARE);
                if (theirs != null && pull(peer, theirs)) {
                    done.complete(true);
                }
            }
        } catch (RuntimeException e) { // the end of this thread; the periodic pull follows
            LOG.warn("Fetching the users and rules of node {} failed", peer, e);
        }
        done.complete(false);
    }

    @Override
    public void down(String node) {
        catchUps.down(node);
    }
}
