package io.rotamq.bridge;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.rotamq.api.ApiException;
import io.rotamq.api.Futures;
import io.rotamq.bridge.local.LocalNode;
import io.rotamq.bridge.remote.Credentials;
import io.rotamq.config.bridge.BridgeDefinition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The bridges of a node. Their thread starts with the first of them. Any thread but theirs. */
public final class Bridges {

    private static final Logger LOG = LoggerFactory.getLogger(Bridges.class);
    private static final long TICK_MILLIS = 50;
    private static final Duration WAIT = Duration.ofSeconds(5);

    private final LocalNode local;
    private final int maxPacketBytes;

    /** Changed on the bridges' thread. */
    private final Map<String, Bridge> bridges = new ConcurrentHashMap<>();

    private final RemovedBridges removed;
    private volatile Set<String> configured = Set.of();
    private volatile @Nullable BridgeContext context;
    private @Nullable EventLoopGroup thread;
    private volatile boolean stopping;

    public Bridges(LocalNode local, long maxPacketBytes) {
        this.local = local;
        this.maxPacketBytes = (int) maxPacketBytes;
        this.removed = new RemovedBridges(this, local);
    }

    /** Returns when their sessions queue what they are to send, or warns that they do not. */
    public void start(List<BridgeDefinition> definitions) throws IOException {
        prepareReload(definitions).run();
    }

    /** Begins to clear away removed bridges; in a cluster, once the other nodes can be asked. */
    public void watchRemoved() {
        removed.start();
    }

    /** Validates the definitions, and returns what applies them as {@link #start} does. */
    public Runnable prepareReload(List<BridgeDefinition> definitions) throws IOException {
        Credentials.check(definitions);
        return () -> {
            configured =
                    definitions.stream()
                            .map(BridgeDefinition::name)
                            .collect(Collectors.toUnmodifiableSet());
            if (!definitions.isEmpty()
                    && !await(onThread(started -> configure(started, definitions)))) {
                LOG.warn("Not every bridge queues its messages yet; see rotamq bridges list");
            }
            removed.wake();
        };
    }

    private CompletableFuture<Void> configure(
            BridgeContext started, List<BridgeDefinition> definitions) {
        List<CompletableFuture<?>> applied = new ArrayList<>();
        for (BridgeDefinition each : definitions) {
            Bridge bridge = bridges.get(each.name());
            if (bridge == null || bridge.isStopped()) {
                bridge = new Bridge(started, each);
                bridges.put(each.name(), bridge);
            }
            applied.add(bridge.configure(each));
            bridge.tick();
        }
        return CompletableFuture.allOf(applied.toArray(CompletableFuture<?>[]::new));
    }

    /** First step of a stop: lets the messages in flight be acknowledged, and disconnects. */
    public void drain() {
        stopping = true;
        removed.stop();
        awaitEach(Bridge::drain);
    }

    private void awaitEach(Function<Bridge, CompletableFuture<Void>> step) {
        if (context != null) {
            await(
                    onThread(_ ->
                            CompletableFuture.allOf(
                                    bridges.values().stream()
                                            .map(step)
                                            .toArray(CompletableFuture<?>[]::new))));
        }
    }

    /**
     * Leaves the sessions offline. Call it after {@link #drain}, once the clients have gone: an
     * offline session would not hear of their last retained messages at QoS 0.
     */
    public void stop() {
        awaitEach(Bridge::stop);
        synchronized (this) {
            if (thread != null) {
                thread.shutdownGracefully(TICK_MILLIS, WAIT.toMillis(), TimeUnit.MILLISECONDS)
                        .awaitUninterruptibly(WAIT.toMillis());
            }
        }
    }

    private static boolean await(CompletableFuture<?> done) {
        return done.thenApply(_ -> true)
                .completeOnTimeout(false, WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    Set<String> configured() {
        return configured;
    }

    /** Those that run here or have a session here, configured or not. */
    Set<String> names() {
        Set<String> names = new TreeSet<>(bridges.keySet());
        names.addAll(local.sessions());
        return names;
    }

    /** Sets how to learn which bridges the other nodes have; empty if one does not answer. */
    void askOthersBy(Supplier<Optional<Set<String>>> others) {
        removed.others = others;
    }

    /**
     * Applies a function to a bridge on its thread; completes with {@code absent} if there is none.
     */
    <T> CompletableFuture<T> with(
            String name, Function<Bridge, CompletableFuture<T>> action, Supplier<T> absent) {
        Bridge bridge = bridges.get(name);
        return bridge == null
                ? CompletableFuture.completedFuture(absent.get())
                : onThread(_ -> action.apply(bridge));
    }

    /** On the bridges' thread. */
    CompletableFuture<Void> forget(String name, Bridge bridge) {
        return bridge.stop().thenRun(() -> bridges.remove(name, bridge));
    }

    /** It blocks. */
    List<BridgeStatus> statuses(String node) throws ApiException {
        List<BridgeStatus> all = new ArrayList<>();
        for (String name : stopping ? Set.<String>of() : names()) {
            Futures.await(status(name, node)).ifPresent(all::add);
        }
        return all;
    }

    /** Empty for a session that has gone meanwhile. */
    private CompletableFuture<Optional<BridgeStatus>> status(String name, String node) {
        return local.queue(name)
                .thenCompose(queue ->
                        with(
                                name,
                                bridge ->
                                        CompletableFuture.completedFuture(
                                                Optional.of(bridge.status(node, queue))),
                                () ->
                                        Optional.of(RemovedBridges.status(name, node, queue))
                                                .filter(_ -> queue.exists())));
    }

    private <T> CompletableFuture<T> onThread(
            Function<BridgeContext, CompletableFuture<T>> action) {
        BridgeContext started = context == null ? context() : context;
        return CompletableFuture.completedFuture(started).thenComposeAsync(action, started);
    }

    private synchronized BridgeContext context() {
        BridgeContext started = context;
        if (started == null) {
            thread =
                    new MultiThreadIoEventLoopGroup(
                            1,
                            new DefaultThreadFactory("rotamq-bridge"),
                            NioIoHandler.newFactory());
            started = new BridgeContext(local, thread.next(), maxPacketBytes);
            var _ =
                    started.loop()
                            .scheduleWithFixedDelay(
                                    this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
            context = started;
        }
        return started;
    }

    private void tick() {
        bridges.forEach((name, bridge) -> {
            try {
                bridge.tick();
            } catch (RuntimeException e) { // it would cancel the timer of all bridges
                LOG.error("Bridge {} has failed", name, e);
            }
        });
    }
}
