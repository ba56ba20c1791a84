package io.rotamq.core.admin;

import io.rotamq.core.connection.client.DisconnectReason;
import io.rotamq.core.plaingroup.strategy.ConnectionDetails;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.session.AckHandler;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.SourceDeliveries;
import io.rotamq.core.session.lifecycle.AttachedClient;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Disconnects the clients of one shard in steps, whose pace the caller sets. A worker, which is any
 * worker of a group, first gets no further jobs and time to finish those that it has. Wills and
 * sessions are treated as when a connection is lost. Callable from any thread; the state and the
 * callbacks belong to the shard.
 *
 * <p>Jobs are withheld as credit, so no strategy needs to know of drains.
 */
public final class ShardDrain {
    /** As long as {@code rotamq work} gives its jobs when it is stopped. */
    public static final long FINISH_MILLIS = 20_000;

    /** A scan visits the offline sessions too, so not every step has one. */
    private static final long SCAN_MILLIS = 1_000;

    private final EventLoop loop;
    private final SessionLifecycle sessions;
    private final Deque<SessionEntry> clients = new ArrayDeque<>();
    private final Deque<SessionEntry> workers = new ArrayDeque<>();
    private final Map<AttachedClient, Finishing> finishing = new LinkedHashMap<>();

    /** Those that were admitted before the drain and still wait for their CONNACK. */
    private int connecting;

    private int disconnected;
    private long nextScan = Long.MIN_VALUE;
    private long finishMillis = FINISH_MILLIS;

    /** A worker that had so many unfinished jobs when its time began. */
    private record Finishing(SessionEntry entry, int jobs, long since) {}

    /**
     * The result of one step.
     *
     * @param used how much of its limit the step has used
     * @param disconnected by all steps so far
     * @param clients those that are left, without the workers
     * @param finishing those of the workers that get no further jobs
     */
    public record Step(int used, int disconnected, int clients, int workers, int finishing) {
        public Step plus(Step other) {
            return new Step(
                    used + other.used,
                    disconnected + other.disconnected,
                    clients + other.clients,
                    workers + other.workers,
                    finishing + other.finishing);
        }
    }

    ShardDrain(EventLoop loop, SessionLifecycle sessions) {
        this.loop = loop;
        this.sessions = sessions;
    }

    /** Sends up to {@code limit} clients away; workers only {@code withWorkers}. */
    public void step(int limit, boolean withWorkers, Consumer<Step> then) {
        loop.execute(() -> then.accept(step(limit, withWorkers)));
    }

    /** Sets the time for a worker's jobs, also for those that are finishing already. */
    public void finishWithin(long millis) {
        loop.execute(() -> finishMillis = millis);
    }

    /** Makes the next step count the clients anew. */
    public void recount() {
        loop.execute(() -> nextScan = Long.MIN_VALUE);
    }

    /** The workers that were finishing their jobs get new ones again. No step may follow. */
    public void cancel() {
        loop.execute(() ->
                finishing
                        .values()
                        .forEach(each -> AckHandler.withholdJobs(each.entry().session(), false)));
    }

    private Step step(int limit, boolean withWorkers) {
        if (loop.now() >= nextScan) {
            scan();
        }
        int used = 0;
        while (used < limit && !clients.isEmpty()) {
            used += disconnect(clients.remove()) ? 1 : 0;
        }
        while (withWorkers && used < limit && !workers.isEmpty()) {
            used += withholdJobs(workers.remove()) ? 1 : 0;
        }
        finishing.replaceAll((_, worker) -> withProgress(worker));
        finishing.entrySet().removeIf(each -> hasLeft(each.getKey(), each.getValue()));
        return new Step(
                used,
                disconnected,
                clients.size() + connecting,
                workers.size() + finishing.size(),
                finishing.size());
    }

    private void scan() {
        nextScan = loop.now() + SCAN_MILLIS;
        clients.clear();
        workers.clear();
        connecting = 0;
        for (SessionEntry entry : sessions.all()) {
            AttachedClient client = entry.client();
            Session session = entry.session();
            if (client == null
                    || session.identity().isInternal()
                    || finishing.containsKey(client)) {
                continue;
            }
            if (session.isOnline()) {
                (isWorker(session) ? workers : clients).add(entry);
            } else {
                connecting++;
            }
        }
    }

    static boolean isWorker(Session session) {
        return session.subscriptions().stream().anyMatch(each -> each.worker() != null);
    }

    /** False if it has left since the scan. */
    private boolean withholdJobs(SessionEntry entry) {
        AttachedClient client = entry.client();
        if (client == null || !entry.session().isOnline()) {
            return false;
        }
        AckHandler.withholdJobs(entry.session(), true);
        finishing.put(client, new Finishing(entry, unfinished(entry), loop.now()));
        return true;
    }

    /**
     * A prefetched job starts only when another ends, so its time begins then. A worker that states
     * no concurrency may hold far too many jobs for that.
     */
    private Finishing withProgress(Finishing worker) {
        SessionEntry entry = worker.entry();
        int jobs = unfinished(entry);
        ConnectionDetails connection = entry.session().connectionDetails();
        return jobs < worker.jobs() && connection != null && connection.capacity().concurrency() > 0
                ? new Finishing(entry, jobs, loop.now())
                : worker;
    }

    /** In a cluster, a worker with a lease takes its jobs to another node. */
    private int unfinished(SessionEntry entry) {
        SourceDeliveries deliveries = entry.session().sourceDeliveries();
        return sessions.cluster() != null && deliveries.keepsJobsWithoutConnection()
                ? 0
                : deliveries.unfinished();
    }

    /** Disconnects a worker whose jobs are finished, or whose time is up. */
    private boolean hasLeft(AttachedClient client, Finishing worker) {
        SessionEntry entry = worker.entry();
        if (!client.equals(entry.client())) {
            return true;
        }
        boolean idle = unfinished(entry) == 0;
        return (idle || loop.now() - worker.since() >= finishMillis) && disconnect(entry);
    }

    /** False if it has left since the scan. */
    private boolean disconnect(SessionEntry entry) {
        AttachedClient client = entry.client();
        if (client == null || !entry.session().isOnline()) {
            return false;
        }
        AckHandler.returnWithoutCost(entry.session());
        client.disconnect(ReasonCode.USE_ANOTHER_SERVER, DisconnectReason.DRAINING);
        disconnected++;
        return true;
    }
}
