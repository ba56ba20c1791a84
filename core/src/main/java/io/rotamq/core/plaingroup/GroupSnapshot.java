package io.rotamq.core.plaingroup;

import io.rotamq.core.plaingroup.strategy.Candidate;
import io.rotamq.core.plaingroup.strategy.ConnectionDetails;
import io.rotamq.core.plaingroup.strategy.Recipient;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.plaingroup.strategy.Strategy;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.session.flow.Window;
import io.rotamq.core.worker.load.DropCounts;
import io.rotamq.core.worker.load.WorkerLoad;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A group as operators see it. Any thread can take one, without locks or the help of a shard, so
 * its figures may be from slightly different moments.
 *
 * @param owner index of the shard that owns the backlog
 * @param cursor the next index in the rotation, if the strategy has one cursor per group; else -1
 * @param next the next or active client; null if that depends on the message
 * @param workers in rotation order
 * @param drops the group's dropped messages since its creation, for each reason that occurred
 * @param jobs this node's part of the group's work
 */
public record GroupSnapshot(
        String shareName,
        String filter,
        GroupSettings settings,
        int owner,
        long cursor,
        @Nullable String next,
        Waiting waiting,
        List<WorkerSnapshot> workers,
        Map<DropReason, Long> drops,
        Jobs jobs) {

    /**
     * The group's work on this node. Times are refreshed once a second.
     *
     * @param inflight deliveries that connected workers have not acknowledged
     * @param oldestMillis the age of the oldest message that is queued or in flight; 0 if none is
     * @param longestRunningMillis the longest time that a worker has spent on its current job
     * @param jobMillis the recent mean time of a job; negative if none has ended
     * @param runnable how many workers could be busy now, given the order that the strategy keeps
     * @param oldestQueuedMillis the age of the oldest message that no worker has
     */
    public record Jobs(
            int inflight,
            long oldestMillis,
            long longestRunningMillis,
            double jobMillis,
            int runnable,
            long oldestQueuedMillis) {
        public static final Jobs NONE = new Jobs(0, 0, 0, -1, 0);

        /** With an oldest message that is queued. */
        public Jobs(
                int inflight,
                long oldestMillis,
                long longestRunningMillis,
                double jobMillis,
                int runnable) {
            this(inflight, oldestMillis, longestRunningMillis, jobMillis, runnable, oldestMillis);
        }
    }

    /**
     * What a worker works on. Only its own node knows the figures.
     *
     * @param runningMillis the time spent on its oldest unacknowledged job, without the time behind
     *     earlier ones
     * @param standby whether it is connected, and gets nothing until the active worker leaves
     * @param silentMillis how long it has had a job, also of a durable group, without a report; 0
     *     until a report is due
     */
    public record Work(int inflight, long runningMillis, boolean standby, long silentMillis) {
        public static final Work NONE = new Work(0, 0, false);

        /** Of a worker that does not report. */
        public Work(int inflight, long runningMillis, boolean standby) {
            this(inflight, runningMillis, standby, runningMillis);
        }
    }

    /**
     * The group's backlog.
     *
     * @param messages on their way to the backlog, in it, or being dispatched from it
     * @param bytes the size of those messages
     * @param lines the number of queues: one, or one per key, topic or publisher
     * @param longestLine the greatest length of any queue since the backlog was last empty
     * @param keysInFlight routing keys that are locked by an unfinished delivery
     * @param behind whether publishers are being slowed
     * @param timedOut whether slowing did not help in time, so that a full backlog refuses
     * @param retrying failed messages that wait for their next attempt
     */
    public record Waiting(
            int messages,
            long bytes,
            int lines,
            int longestLine,
            int keysInFlight,
            boolean behind,
            boolean timedOut,
            int retrying) {
        /** Without failed messages. */
        public Waiting(
                int messages,
                long bytes,
                int lines,
                int longestLine,
                int keysInFlight,
                boolean behind,
                boolean timedOut) {
            this(messages, bytes, lines, longestLine, keysInFlight, behind, timedOut, 0);
        }
    }

    /**
     * One worker.
     *
     * @param node the node that has the session; null for this one
     * @param shard index of the shard that owns the session; -1 on another node
     * @param qos the granted QoS
     * @param keepsTurn whether messages are queued for it while it is offline
     * @param keyFilters globs of the keys that it accepts; empty for all keys
     * @param connection null while the client is offline
     */
    public record WorkerSnapshot(
            String clientId,
            @Nullable String node,
            int shard,
            int qos,
            boolean keepsTurn,
            List<String> keyFilters,
            @Nullable ConnectionSnapshot connection,
            DeliveryCounters.Counts counts,
            Work work) {}

    /**
     * A worker's current connection.
     *
     * @param window the number of QoS 1 and 2 deliveries that may be in flight; in a durable group,
     *     of jobs that may be unsettled
     * @param used how many of them are in use, by this group or other subscriptions
     * @param socketFull whether the client does not read fast enough
     */
    public record ConnectionSnapshot(
            String remoteAddress, int window, int used, boolean socketFull) {}

    /** The number of connected workers. */
    public int connected() {
        int connected = 0;
        for (WorkerSnapshot worker : workers) {
            connected += worker.connection() == null ? 0 : 1;
        }
        return connected;
    }

    /** The counts of all workers together. */
    public DeliveryCounters.Counts counts() {
        DeliveryCounters.Counts sum = DeliveryCounters.Counts.NONE;
        for (WorkerSnapshot worker : workers) {
            sum = sum.plus(worker.counts());
        }
        return sum;
    }

    static GroupSnapshot of(Group group, DropCounts drops) {
        Roster roster = group.roster();
        List<WorkerSnapshot> workers = new ArrayList<>(roster.size());
        Strategy strategy = group.strategy();
        Candidate next = strategy.next(roster);
        Candidate active = hasOneActiveWorker(group) ? next : null;
        for (int i = 0; i < roster.size(); i++) {
            Worker worker = Worker.of(roster.worker(i));
            if (worker.hasSession()) {
                workers.add(worker(worker, active != null && !active.equals(worker)));
            }
        }
        return new GroupSnapshot(
                group.shareName(),
                group.filter().toString(),
                group.settings(),
                group.owner(),
                strategy.cursor(),
                next == null ? null : next.recipient().clientId(),
                waiting(group),
                workers,
                drops.byReason(),
                jobs(group, roster));
    }

    private static boolean hasOneActiveWorker(Group group) {
        StrategyName strategy = group.settings().choice().strategy();
        return strategy == StrategyName.FAILOVER || strategy == StrategyName.EXCLUSIVE;
    }

    private static Jobs jobs(Group group, Roster roster) {
        int inflight = 0;
        int busy = 0;
        long oldestQueued = group.pending.oldestMillis();
        long oldest = oldestQueued;
        long running = 0;
        DoubleSummaryStatistics times = new DoubleSummaryStatistics();
        for (int i = 0; i < roster.size(); i++) {
            Worker worker = Worker.of(roster.worker(i));
            Work work = work(worker, false);
            if (work.inflight() > 0) {
                inflight += work.inflight();
                busy++;
                running = Math.max(running, work.runningMillis());
                oldest = Math.max(oldest, worker.jobTimes().oldestMillis());
            }
            if (worker.jobTimes().meanMillis() >= 0) {
                times.accept(worker.jobTimes().meanMillis());
            }
        }
        return new Jobs(
                inflight,
                oldest,
                running,
                times.getCount() == 0 ? -1 : times.getAverage(),
                runnable(group, inflight, busy),
                oldestQueued);
    }

    /** A key is one job at a time; a topic or publisher with affinity needs one worker. */
    private static int runnable(Group group, int inflight, int busyWorkers) {
        int queued = Math.max(0, group.pending() - group.backlog.retrying());
        int readyQueues = Math.min(queued, group.pending.readyQueues());
        if (hasOneActiveWorker(group)) {
            return Math.min(1, inflight + queued);
        }
        if (group.ordersByKey()) {
            return inflight + readyQueues;
        }
        return group.hasAffinity() ? Math.max(busyWorkers, readyQueues) : inflight + queued;
    }

    private static Work work(Worker worker, boolean passive) {
        if (!worker.recipient().isOnline()) {
            return Work.NONE;
        }
        int inflight = worker.limit().inflight();
        WorkerLoad load = worker.worker();
        return new Work(
                inflight,
                inflight == 0 ? 0 : worker.jobTimes().runningMillis(),
                passive,
                Math.max(
                        inflight == 0 ? 0 : worker.jobTimes().silentMillis(),
                        load == null ? 0 : load.silentMillis()));
    }

    private static Waiting waiting(Group group) {
        return new Waiting(
                group.pending(),
                group.pendingBytes(),
                group.backlog.queues(),
                group.backlog.longestQueue(),
                group.backlog.lockCount(),
                group.isBehind(),
                group.backpressure().hasTimedOut(),
                group.backlog.retrying());
    }

    private static WorkerSnapshot worker(Worker worker, boolean passive) {
        Recipient recipient = worker.recipient();
        ConnectionDetails details = recipient.connectionDetails();
        return new WorkerSnapshot(
                recipient.clientId(),
                recipient.node(),
                recipient.shard(),
                worker.grant().qos(),
                worker.queuesWhileOffline(),
                worker.keys().globs(),
                details == null ? null : connection(worker, details),
                worker.counters().counts(),
                work(worker, passive));
    }

    /** A job that is settled explicitly outlasts its place in the session's window. */
    private static ConnectionSnapshot connection(Worker worker, ConnectionDetails details) {
        Window window = worker.recipient().window();
        WorkerLoad load = worker.worker();
        int size = load == null ? worker.limit().within(details.window()) : load.windowSize();
        int occupied = size - Math.min(window.free(), worker.limit().credit());
        return new ConnectionSnapshot(
                details.remoteAddress(),
                size,
                Math.max(0, Math.max(occupied, load == null ? 0 : load.unsettled())),
                window.peek() == Window.BLOCKED);
    }
}
