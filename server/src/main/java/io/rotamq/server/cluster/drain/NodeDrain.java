package io.rotamq.server.cluster.drain;

import io.rotamq.api.ApiException;
import io.rotamq.api.Futures;
import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.core.Node;
import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.admin.ShardAdmin;
import io.rotamq.core.admin.ShardDrain;
import io.rotamq.core.port.Counter;
import io.rotamq.server.cluster.demotion.Demotion;
import io.rotamq.server.monitoring.status.DrainStatus;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains this node: hands over its leadership, refuses new clients after a delay, paces the
 * disconnects of all shards, and checks whether it can be restarted. Nothing is stored, so a
 * restart ends a drain. Thread-safe.
 *
 * <p>It answers a CONNECT instead of closing its ports, so that clients learn why and a cancel
 * cannot fail to bind.
 */
public final class NodeDrain implements MetricsSource {
    private static final Logger LOG = LoggerFactory.getLogger(NodeDrain.class);

    private static final long CHECK_MILLIS = 500;

    private final NodeAdmin admin;
    private final Demotion demotion;
    private final IntSupplier connections;
    private volatile DrainStatus status = DrainStatus.OFF;
    private final LongAdder disconnects = new LongAdder();

    /** Null unless the node drains. */
    private @Nullable Running running;

    private volatile @Nullable Check check;

    /** Asks the other nodes. */
    interface Check {
        RestartCheck.Result run() throws ApiException;
    }

    public NodeDrain(Node node, Demotion demotion) {
        this.demotion = demotion;
        this.admin = node.admin();
        this.connections =
                () ->
                        (int)
                                (node.total(Counter.CONNECTIONS_OPENED)
                                        - node.total(Counter.CONNECTIONS_CLOSED));
    }

    public DrainStatus status() {
        return status;
    }

    /** Before the first drain. */
    void checkBy(Check others) {
        check = others;
    }

    /** A drain that runs already keeps its delay, and checks the other nodes anew. */
    synchronized DrainStatus apply(DrainOrder order) {
        if (!order.drain()) {
            cancel();
        } else if (running == null) {
            demotion.set(Demotion.Reason.DRAIN, true);
            running = new Running(order);
            running.start(order);
        } else {
            running.change(order);
        }
        return status;
    }

    private void cancel() {
        if (running != null) {
            running.shards.forEach(ShardDrain::cancel);
            close();
            admin.refuseClients(false);
            demotion.set(Demotion.Reason.DRAIN, false);
            status = DrainStatus.OFF;
            LOG.info("The drain is cancelled: this node accepts clients again");
        }
    }

    synchronized void close() {
        if (running != null) {
            running.timer.shutdown();
            running = null;
        }
    }

    @Override
    public void collect(MetricsSink sink) {
        sink.counter(
                "rotamq_drain_disconnects_total",
                "Clients that were disconnected to drain this node",
                disconnects.sum());
        sink.gauge(
                "rotamq_drain_restart_safe",
                "1 while this node is drained, and its restart would cost no majority that the"
                        + " cluster can keep",
                status.restart().safe() ? 1 : 0);
    }

    /** One drain, under the lock of its {@link NodeDrain}. */
    private final class Running {
        final List<ShardDrain> shards = admin.shards().stream().map(ShardAdmin::newDrain).toList();

        /** Two threads, since a check may wait for a node that does not reply. */
        final ScheduledExecutorService timer =
                Executors.newScheduledThreadPool(
                        2, Thread.ofVirtual().name("rotamq-drain").factory());

        private final long delayEnd;
        private final DisconnectPace pace;
        private String rate = DisconnectPace.DEFAULT_RATE;
        private boolean accepting = true;
        private boolean onlyWorkersLeft;

        /** Until the shards have been counted, the node must not seem to be empty. */
        private ShardDrain.Step total = new ShardDrain.Step(0, 0, connections.getAsInt(), 0, 0);

        private boolean counted;

        /** Null until a check has ended that began after the latest order. */
        private RestartCheck.@Nullable Result checked;

        private int orders;

        Running(DrainOrder order) {
            delayEnd = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(order.delayMillis());
            pace = new DisconnectPace(order.perSecond(), delayEnd);
        }

        void start(DrainOrder order) {
            LOG.info("Draining: this node is unready, and hands over its leadership");
            change(order);
            long step = DisconnectPace.STEP_MILLIS;
            var _ = timer.scheduleWithFixedDelay(this::step, step, step, TimeUnit.MILLISECONDS);
            var _ =
                    timer.scheduleWithFixedDelay(
                            this::checkOthers, 0, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }

        void change(DrainOrder order) {
            if (!order.rate().isEmpty()) {
                rate = order.rate();
                pace.changeTo(order.perSecond());
            }
            Long jobTimeout = order.jobTimeoutMillis();
            if (jobTimeout != null) {
                shards.forEach(shard -> shard.finishWithin(jobTimeout));
            }
            orders++;
            checked = null;
            step();
        }

        private void step() {
            synchronized (NodeDrain.this) {
                if (timer.isShutdown()) {
                    return;
                }
                long now = System.nanoTime();
                if (accepting && now - delayEnd >= 0) {
                    refuseClients();
                }
                pace.refill(now);
                try {
                    stepShards();
                } catch (ApiException e) {
                    LOG.warn("The drain waits for a busy shard");
                }
                report();
            }
        }

        private void refuseClients() {
            LOG.info("Draining at {}: this node refuses new clients", rate);
            admin.refuseClients(true);
            shards.forEach(ShardDrain::recount);
            accepting = false;
            onlyWorkersLeft = false;
            counted = false;
        }

        private void stepShards() throws ApiException {
            boolean withWorkers = onlyWorkersLeft;
            ShardDrain.Step sum = new ShardDrain.Step(0, 0, 0, 0, 0);
            for (ShardDrain shard : shards) {
                int limit = pace.allowed();
                ShardDrain.Step step = Futures.call(then -> shard.step(limit, withWorkers, then));
                pace.use(step.used());
                sum = sum.plus(step);
            }
            onlyWorkersLeft = sum.clients() == 0;
            disconnects.add(sum.disconnected() - total.disconnected());
            total = sum;
            counted = true;
        }

        /** Without the lock, since it asks this node for its status too. */
        private void checkOthers() {
            int order;
            synchronized (NodeDrain.this) {
                order = orders;
            }
            RestartCheck.Result result;
            try {
                result = Objects.requireNonNull(check).run();
            } catch (ApiException e) {
                result =
                        new RestartCheck.Result(
                                List.of("the other nodes could not be asked: " + e.getMessage()),
                                List.of());
            }
            synchronized (NodeDrain.this) {
                if (order == orders) {
                    checked = result;
                }
            }
        }

        private void report() {
            int left = total.clients() + total.workers();
            List<String> leads = demotion.pending();
            boolean drained =
                    !accepting && counted && left == 0 && leads.isEmpty() && checked != null;
            List<String> obstacles = checked == null ? List.of() : checked.obstacles();
            List<String> warnings = checked == null ? List.of() : checked.warnings();
            if (left == 0 && !accepting && status.clients() > 0) {
                LOG.info("Drained: {} clients were disconnected", total.disconnected());
            }
            status =
                    new DrainStatus(
                            true,
                            rate,
                            left,
                            total.finishing(),
                            total.disconnected(),
                            new DrainStatus.Restart(
                                    drained,
                                    drained && obstacles.isEmpty(),
                                    accepting,
                                    leads,
                                    obstacles,
                                    warnings));
        }
    }
}
