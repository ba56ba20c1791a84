package io.rotamq.server.cluster.rebalance;

import io.rotamq.api.ApiException;
import io.rotamq.api.Futures;
import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.admin.ShardAdmin;
import io.rotamq.core.admin.ShardRebalance.Candidate;
import io.rotamq.server.cluster.drain.DisconnectPace;
import io.rotamq.server.monitoring.status.RebalanceStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in a rebalance. It chooses the connections once, at the beginning, so a client
 * that comes back stays. Nothing is stored, so a restart ends it. Thread-safe: the lock is never
 * held while a shard is awaited.
 */
public final class NodeRebalance implements MetricsSource {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRebalance.class);

    /**
     * Spans the passes of one repair, but not the next restart, which displaces the same clients.
     */
    private static final Duration REMEMBER = Duration.ofHours(1);

    private final NodeAdmin admin;
    private final BooleanSupplier draining;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofVirtual().name("rotamq-rebalance").factory());

    /** When each client was last disconnected, in nanoseconds. */
    private final Map<String, Long> sentAway = new HashMap<>();

    private @Nullable Pass latest;
    private long disconnects;

    public NodeRebalance(NodeAdmin admin, BooleanSupplier draining) {
        this.admin = admin;
        this.draining = draining;
    }

    public synchronized RebalanceStatus status() {
        return latest == null ? RebalanceStatus.NONE : latest.status();
    }

    RebalanceStatus apply(RebalanceOrder order) throws ApiException {
        if (order.cancel()) {
            cancel();
        } else {
            begin(order, order.surplus() == 0 ? List.of() : candidates());
        }
        return status();
    }

    private List<Candidate> candidates() throws ApiException {
        List<Candidate> all = new ArrayList<>();
        for (ShardAdmin shard : admin.shards()) {
            all.addAll(Futures.<List<Candidate>>call(shard.rebalance()::candidates));
        }
        return all;
    }

    /** A pass that runs already only takes the new rate. */
    private synchronized void begin(RebalanceOrder order, List<Candidate> candidates) {
        if (latest != null && latest.left() > 0) {
            latest.follow(order);
        } else if (order.pass() > status().pass() && !timer.isShutdown()) {
            long now = System.nanoTime();
            sentAway.values().removeIf(at -> now - at > REMEMBER.toNanos());
            latest = new Pass(order, choose(candidates, order.surplus()));
            latest.start();
        }
    }

    /**
     * The newest connections are those that a restart has displaced. But a client that an earlier
     * pass has disconnected is new too, and would probably come back again, so those go last.
     */
    private List<Candidate> choose(List<Candidate> candidates, int surplus) {
        Comparator<Candidate> order =
                Comparator.<Candidate>comparingLong(
                                each -> sentAway.getOrDefault(each.clientId(), Long.MIN_VALUE))
                        .thenComparingLong(each -> -each.connectedAt());
        return candidates.stream().sorted(order).limit(surplus).toList();
    }

    private synchronized void cancel() {
        if (latest != null && !latest.cancelled) {
            latest.cancelled = true;
            latest.waiting.clear();
            LOG.info("The rebalance is cancelled");
        }
    }

    synchronized void close() {
        timer.shutdownNow();
    }

    @Override
    public synchronized void collect(MetricsSink sink) {
        sink.counter(
                "rotamq_rebalance_disconnects_total",
                "Clients that were disconnected because this node had more than its share",
                disconnects);
    }

    /** One rebalance, under the lock of its {@link NodeRebalance}. */
    private final class Pass {
        final Deque<Candidate> waiting;
        boolean cancelled;
        private final DisconnectPace pace;
        private final long before;
        private final int spared;
        private long number;
        private String rate;
        private long activeAt = System.nanoTime();

        /** Handed to their shards, which have not answered yet. */
        private int pending;

        private int disconnected;
        private @Nullable ScheduledFuture<?> steps;

        Pass(RebalanceOrder order, List<Candidate> chosen) {
            waiting = new ArrayDeque<>(chosen);
            pace = new DisconnectPace(order.perSecond(), activeAt);
            before = order.before();
            spared = order.surplus() - chosen.size();
            number = order.pass();
            rate = order.rate();
        }

        void start() {
            if (!waiting.isEmpty()) {
                LOG.info("Rebalancing: this node disconnects {} clients", waiting.size());
                long pause = DisconnectPace.STEP_MILLIS;
                steps = timer.scheduleWithFixedDelay(this::step, 0, pause, TimeUnit.MILLISECONDS);
            }
        }

        void follow(RebalanceOrder order) {
            number = Math.max(number, order.pass());
            if (order.perSecond() > 0) {
                rate = order.rate();
                pace.changeTo(order.perSecond());
            }
        }

        int left() {
            return waiting.size() + pending;
        }

        RebalanceStatus status() {
            long idle = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - activeAt);
            return new RebalanceStatus(
                    number, rate, before, disconnected, left(), spared, cancelled, idle);
        }

        private void step() {
            Map<Candidate, CompletableFuture<Boolean>> answers = new LinkedHashMap<>();
            for (Candidate each : due()) {
                CompletableFuture<Boolean> answer = new CompletableFuture<>();
                each.shard().disconnect(each, answer::complete);
                answers.put(each, answer);
            }
            // The next step waits for a busy shard, which would otherwise catch up in a burst.
            try {
                for (var each : answers.entrySet()) {
                    answered(each.getKey(), each.getValue().get());
                }
            } catch (InterruptedException | ExecutionException stopping) {
                Thread.currentThread().interrupt();
            }
        }

        private List<Candidate> due() {
            synchronized (NodeRebalance.this) {
                if (!waiting.isEmpty() && draining.getAsBoolean()) {
                    cancel(); // or the two paces would add up
                }
                if (left() == 0 && steps != null) {
                    steps.cancel(false);
                    LOG.info("Rebalanced: {} clients were disconnected", disconnected);
                }
                pace.refill(System.nanoTime());
                List<Candidate> due = new ArrayList<>();
                while (due.size() < pace.allowed() && !waiting.isEmpty()) {
                    due.add(waiting.remove());
                }
                pace.use(due.size());
                pending += due.size();
                return due;
            }
        }

        private void answered(Candidate candidate, boolean done) {
            synchronized (NodeRebalance.this) {
                pending--;
                if (done) {
                    activeAt = System.nanoTime();
                    sentAway.put(candidate.clientId(), activeAt);
                    disconnected++;
                    disconnects++;
                }
            }
        }
    }
}
