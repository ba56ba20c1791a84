package io.rotamq.server;

import io.rotamq.config.settings.Configuration;
import io.rotamq.core.Node;
import io.rotamq.core.Shard;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the steps of a start or stop on a node's shards. Used from outside their threads. */
final class Shards {
    private static final Logger LOG = LoggerFactory.getLogger(Shards.class);

    private final Node node;
    private final Duration timeout;

    Shards(Node node, Duration timeout) {
        this.node = node;
        this.timeout = timeout;
    }

    /** Half of the cores unless configured: the kernel, JIT and GC need the rest. */
    static int count(Configuration configuration) {
        int configured = configuration.node().shards();
        int half = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        return Math.min(Node.MAXIMUM_SHARDS, configured > 0 ? configured : half);
    }

    /** Runs a step on all shards in parallel and waits for them, up to the timeout. */
    void onEach(Consumer<Shard> step) {
        CountDownLatch done = new CountDownLatch(node.shards());
        for (int i = 0; i < node.shards(); i++) {
            Shard shard = node.shard(i);
            shard.execute(() -> {
                step.accept(shard);
                done.countDown();
            });
        }
        try {
            if (!done.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("a shard did not finish a step within {}", timeout);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
