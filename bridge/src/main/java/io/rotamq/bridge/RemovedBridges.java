package io.rotamq.bridge;

import io.rotamq.bridge.local.LocalNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clears away the bridges that no node has in its configuration any more, but never their queued
 * messages. Nodes are reloaded one by one, so a bridge runs on for as long as another node has it.
 */
final class RemovedBridges {

    private static final Logger LOG = LoggerFactory.getLogger(RemovedBridges.class);
    private static final long PERIOD_MILLIS = 1_000;

    /** The bridges of the other nodes; empty if one does not answer. It blocks. */
    volatile Supplier<Optional<Set<String>>> others = () -> Optional.of(Set.of());

    private final Bridges bridges;
    private final LocalNode local;
    private final Semaphore wakeUps = new Semaphore(0);
    private @Nullable Thread thread;

    RemovedBridges(Bridges bridges, LocalNode local) {
        this.bridges = bridges;
        this.local = local;
    }

    static BridgeStatus status(String name, String node, LocalNode.Queue queue) {
        return new BridgeStatus(
                name,
                BridgeStatus.State.REMOVED,
                node,
                "it is not configured, and its queue is kept; add it again, or run: rotamq clients"
                        + " delete '$bridge/"
                        + name
                        + "'",
                List.of(),
                null,
                null,
                null,
                BridgeStatus.Queue.of(queue),
                BridgeStatus.Counts.NONE,
                List.of(),
                List.of());
    }

    void start() {
        thread = Thread.ofVirtual().name("rotamq-removed-bridges").start(this::run);
    }

    void wake() {
        wakeUps.release();
    }

    void stop() {
        if (thread != null) {
            thread.interrupt();
        }
    }

    private void run() {
        try {
            while (true) {
                var _ = wakeUps.tryAcquire(PERIOD_MILLIS, TimeUnit.MILLISECONDS);
                Set<String> names = bridges.names();
                names.removeAll(bridges.configured());
                if (!names.isEmpty()) {
                    Optional<Set<String>> elsewhere = others.get();
                    names.forEach(name ->
                            clear(name, elsewhere.map(all -> !all.contains(name)).orElse(false)));
                }
            }
        } catch (InterruptedException stopped) {
            // The broker is stopping.
        }
    }

    private void clear(String name, boolean everywhere) {
        var _ =
                bridges.with(
                                name,
                                bridge -> clear(name, bridge, everywhere).thenApply(_ -> false),
                                () -> everywhere && !bridges.configured().contains(name))
                        .thenCompose(onlySession ->
                                onlySession
                                        ? local.retire(name)
                                        : CompletableFuture.completedFuture(false))
                        .thenAccept(wasQueueing -> {
                            if (wasQueueing) {
                                LOG.warn(
                                        "Bridge {} is no longer configured and queues"
                                                + " nothing more. The remote broker may still"
                                                + " have its session",
                                        name);
                            }
                        });
    }

    /** On the bridges' thread. */
    private CompletableFuture<Void> clear(String name, Bridge bridge, boolean everywhere) {
        if (!bridges.configured().contains(name) && !bridge.isStopped()) {
            if (bridge.isFinished()) {
                return bridges.forget(name, bridge);
            }
            if (everywhere) {
                bridge.remove();
            }
        }
        return CompletableFuture.completedFuture(null);
    }
}
