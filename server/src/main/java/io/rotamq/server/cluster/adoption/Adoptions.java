package io.rotamq.server.cluster.adoption;

import io.rotamq.api.HealthCheck;
import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.core.cluster.replica.NodeStores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adopts the lost nodes whose stores this node leads, and reports those that others have to adopt.
 * An attempt that fails or is cut short leaves the store as a crash would. Thread-safe.
 */
public final class Adoptions implements MetricsSource, HealthCheck, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Adoptions.class);
    private static final long POLL_MILLIS = 100;

    /** While no node is lost. */
    private static final long IDLE_POLL_MILLIS = 400;

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration STOP_WAIT = Duration.ofSeconds(5);

    private final Survivor survivor;
    private final NodeStores stores;
    private final AdoptedNode.Starter starter;
    private final Duration delay;
    private final ScheduledExecutorService poller =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("rotamq-adoptions").factory());
    private final Map<String, LostNode> lost = new TreeMap<>();
    private long completed;
    private long failed;

    /** This node's view. Cheap, and called on any thread. */
    public interface Survivor {
        /** The replicated nodes without a lease. */
        List<String> lostNodes();

        /** Whether that list is current. */
        boolean reachesRegistry();

        boolean isRegistered(String node);

        /** By adopted node, the node that runs it. */
        Map<String, String> adopters();

        MemoryAmount freeMemory();
    }

    private static final class LostNode {
        long notBefore;
        MemoryAmount needed = MemoryAmount.NONE;
        boolean reserved;
        @Nullable Adoption attempt;

        /** Null between attempts. */
        @Nullable Thread thread;
    }

    /** A node is adopted once it has been without a lease for {@code delay}. */
    public Adoptions(
            Survivor survivor, NodeStores stores, AdoptedNode.Starter starter, Duration delay) {
        this.survivor = survivor;
        this.stores = stores;
        this.starter = starter;
        this.delay = delay;
    }

    public void start() {
        poller.execute(this::pollSafely);
    }

    private void pollSafely() {
        try {
            poll(System.nanoTime());
        } catch (RuntimeException e) {
            // The edge of the polling loop, which an exception would end.
            LOG.error("Cannot look for nodes to adopt", e);
        }
        try {
            var _ = poller.schedule(this::pollSafely, nextPollMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            LOG.debug("No more nodes are adopted: this one stops");
        }
    }

    private synchronized long nextPollMillis() {
        return lost.isEmpty() ? IDLE_POLL_MILLIS : POLL_MILLIS;
    }

    synchronized void poll(long now) {
        List<String> awaited = survivor.lostNodes();
        Set<String> adoptable = stores.adoptable();
        Set<String> names = new TreeSet<>(awaited);
        // A node that stopped in order has an empty store, which is yet to be marked as such.
        adoptable.stream().filter(name -> !survivor.isRegistered(name)).forEach(names::add);
        lost.values().forEach(node -> reap(node, now));
        lost.entrySet()
                .removeIf(each -> each.getValue().thread == null && !names.contains(each.getKey()));
        for (String name : names) {
            boolean isNew = !lost.containsKey(name);
            LostNode node = lost.computeIfAbsent(name, _ -> new LostNode());
            if (isNew || !survivor.reachesRegistry()) {
                node.notBefore = now + delay.toNanos();
            } else if (node.thread == null
                    && now - node.notBefore >= 0
                    && !poller.isShutdown()
                    && node.needed.shortage(unreserved()).isEmpty()
                    && adoptable.contains(name)) {
                node.attempt =
                        new Adoption(
                                name,
                                awaited.contains(name),
                                stores,
                                starter,
                                needed -> reserve(node, needed));
                node.thread =
                        Thread.ofPlatform()
                                .daemon()
                                .name("rotamq-adopt-" + name)
                                .start(node.attempt);
            }
        }
    }

    private void reap(LostNode node, long now) {
        if (node.attempt == null || node.thread == null || node.thread.isAlive()) {
            return;
        }
        node.thread = null;
        node.reserved = false;
        node.notBefore = now + RETRY.toNanos();
        Adoption.Outcome outcome = node.attempt.outcome();
        if (outcome != Adoption.Outcome.NO_MEMORY) {
            node.needed = MemoryAmount.NONE;
        }
        switch (outcome) {
            case NO_MEMORY, FAILED -> failed++;
            case CANCELLED, EMPTY -> node.attempt = null;
            case COMPLETED -> {
                node.attempt = null;
                completed++;
            }
        }
    }

    private synchronized String reserve(LostNode node, MemoryAmount needed) {
        String shortage = needed.shortage(unreserved());
        node.needed = needed;
        node.reserved = shortage.isEmpty();
        return shortage;
    }

    private MemoryAmount unreserved() {
        MemoryAmount free = survivor.freeMemory();
        for (LostNode node : lost.values()) {
            free = node.reserved ? free.minus(node.needed) : free;
        }
        return free;
    }

    @Override
    public String problem() {
        return String.join("; ", statuses().values());
    }

    private synchronized Map<String, String> statuses() {
        Map<String, String> all = new TreeMap<>();
        survivor.lostNodes()
                .forEach(name -> all.put(name, "the sessions of " + name + " await adoption"));
        survivor.adopters()
                .forEach((name, adopter) -> all.put(name, adopter + " is adopting " + name));
        lost.forEach((name, node) -> {
            if (node.attempt != null) {
                all.put(name, node.attempt.status());
            }
        });
        return all;
    }

    @Override
    public synchronized void collect(MetricsSink sink) {
        sink.gauge(
                "rotamq_adoption_pending_nodes",
                "Lost nodes whose state is not handed over yet",
                statuses().size());
        sink.gauge(
                "rotamq_adoption_sessions",
                "Adopted sessions that this node has yet to hand over",
                lost.values().stream()
                        .mapToInt(node -> node.attempt == null ? 0 : node.attempt.sessions())
                        .sum());
        sink.counter(
                "rotamq_adoption_completed_total", "Adoptions that this node completed", completed);
        sink.counter(
                "rotamq_adoption_failed_total", "Attempts that failed or lacked memory", failed);
    }

    /** Abandons the running adoptions, which another node then takes up. */
    @Override
    public void close() {
        poller.shutdown();
        try {
            for (Thread thread : cancelAll()) {
                thread.join(STOP_WAIT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized List<Thread> cancelAll() {
        List<Thread> threads = new ArrayList<>();
        for (LostNode node : lost.values()) {
            if (node.attempt != null && node.thread != null) {
                node.attempt.cancel();
                threads.add(node.thread);
            }
        }
        return threads;
    }
}
