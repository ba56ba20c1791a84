package io.rotamq.server.drain;

import io.rotamq.api.ApiException;
import io.rotamq.api.Futures;
import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.core.Node;
import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.admin.ShardAdmin;
import io.rotamq.core.admin.ShardDrain;
import io.rotamq.core.port.Counter;
import io.rotamq.server.status.DrainStatus;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains this node: refuses new clients, and paces the disconnects of all shards. Nothing is
 * stored, so a restart ends a drain. Thread-safe.
 */
public final class NodeDrain implements MetricsSource {
    private static final Logger LOG = LoggerFactory.getLogger(NodeDrain.class);

    private final NodeAdmin admin;
    private final IntSupplier connections;
    private volatile DrainStatus status = DrainStatus.OFF;
    private final LongAdder disconnects = new LongAdder();

    /** Null unless the node drains. */
    private @Nullable Running running;

    public NodeDrain(Node node) {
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

    /** A drain that runs already only takes the new rate. */
    synchronized DrainStatus apply(DrainOrder order) {
        if (!order.drain()) {
            cancel();
        } else if (running == null) {
            admin.refuseClients(true);
            running = new Running(order);
            // Until its shards have been counted, the node must not seem to be empty.
            status = new DrainStatus(true, running.rate, connections.getAsInt(), 0, 0);
            running.start();
        } else if (!order.rate().isEmpty()) {
            running.rate = order.rate();
            running.pace.changeTo(order.perSecond());
            running.step();
        }
        return status;
    }

    private void cancel() {
        if (running != null) {
            running.shards.forEach(ShardDrain::cancel);
            close();
            admin.refuseClients(false);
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
    }

    /** One drain, under the lock of its {@link NodeDrain}. */
    private final class Running {
        final List<ShardDrain> shards = admin.shards().stream().map(ShardAdmin::newDrain).toList();
        final ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofVirtual().name("rotamq-drain").factory());
        final DisconnectPace pace;
        String rate;
        private boolean onlyWorkersLeft;

        Running(DrainOrder order) {
            rate = order.rate().isEmpty() ? DisconnectPace.DEFAULT_RATE : order.rate();
            long delay = TimeUnit.MILLISECONDS.toNanos(order.delayMillis());
            pace = new DisconnectPace(order.perSecond(), System.nanoTime() + delay);
        }

        void start() {
            LOG.info("Draining at {}: this node refuses new clients", rate);
            step();
            var _ =
                    timer.scheduleWithFixedDelay(
                            this::step,
                            DisconnectPace.STEP_MILLIS,
                            DisconnectPace.STEP_MILLIS,
                            TimeUnit.MILLISECONDS);
        }

        void step() {
            synchronized (NodeDrain.this) {
                if (timer.isShutdown()) {
                    return;
                }
                pace.refill(System.nanoTime());
                try {
                    report(stepShards());
                } catch (ApiException e) {
                    LOG.warn("The drain waits for a busy shard");
                }
            }
        }

        private DrainStatus stepShards() throws ApiException {
            boolean withWorkers = onlyWorkersLeft;
            int clients = 0;
            int workers = 0;
            int finishing = 0;
            long disconnected = 0;
            for (ShardDrain shard : shards) {
                int limit = pace.allowed();
                ShardDrain.Step step = Futures.call(then -> shard.step(limit, withWorkers, then));
                pace.use(step.used());
                clients += step.clients();
                workers += step.workers();
                finishing += step.finishing();
                disconnected += step.disconnected();
            }
            onlyWorkersLeft = clients == 0;
            return new DrainStatus(true, rate, clients + workers, finishing, disconnected);
        }

        private void report(DrainStatus next) {
            DrainStatus before = status;
            disconnects.add(next.disconnected() - before.disconnected());
            status = next;
            if (next.clients() == 0 && before.clients() > 0) {
                LOG.info("Drained: {} clients were disconnected", next.disconnected());
            }
        }
    }
}
