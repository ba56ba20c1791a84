package io.rotamq.core.durablegroup.binding;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.plaingroup.strategy.WorkerCapacity;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.worker.ConnectionLease;
import io.rotamq.core.worker.Heartbeat;
import io.rotamq.core.worker.JobName;
import io.rotamq.core.worker.JobResult;
import io.rotamq.core.worker.JobRules;
import io.rotamq.core.worker.lease.WorkerLease;
import io.rotamq.mqtt.Publish;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Carries a worker's heartbeats from the session's shard to its {@link WorkerLease} on the
 * stream's, and the answers back.
 */
final class LeaseBinding implements ConnectionLease.Listener, WorkerLease.Host {
    private final BoundWorker worker;
    private final WorkerCapacity stated;
    private final GroupBinding group;
    private final EventLoop streamLoop;

    /** The results that precede the claim. */
    private Map<JobName, JobResult> repeated = Map.of();

    private @Nullable WorkerLease lease;

    LeaseBinding(
            BoundWorker worker, WorkerCapacity stated, GroupBinding group, EventLoop streamLoop) {
        this.worker = worker;
        this.stated = stated;
        this.group = group;
        this.streamLoop = streamLoop;
    }

    /** Null until the claim. */
    @Nullable WorkerLease lease() {
        return lease;
    }

    @Override
    public boolean takeOverFrom(ConnectionLease.Listener earlier) {
        if (!(earlier instanceof LeaseBinding previous) || !previous.group.equals(group)) {
            return false;
        }
        worker.onStreamShard(() -> {
            lease = previous.lease;
            if (lease != null) {
                lease.moveTo(this);
                group.workersChanged();
            }
        });
        return true;
    }

    @Override
    public void heard(Heartbeat heartbeat) {
        worker.onStreamShard(() -> {
            if (lease != null) {
                lease.heard(heartbeat);
                return;
            }
            lease =
                    new WorkerLease(
                            stated.lease(), heartbeat, repeated, this, group.leases(), streamLoop);
            repeated = Map.of();
            lease.start();
            group.workersChanged();
        });
    }

    @Override
    public void settled(Map<JobName, JobResult> results) {
        worker.onStreamShard(() -> {
            if (lease == null) {
                repeated = results;
            } else {
                results.forEach(lease::settled);
            }
        });
    }

    @Override
    public void ended(ConnectionLease.End end) {
        worker.onStreamShard(() -> {
            if (lease != null) {
                lease.ended(end);
            }
        });
    }

    @Override
    public void answer(String text) {
        worker.answer(
                new Publish(
                        Heartbeat.TOPIC,
                        text.getBytes(UTF_8),
                        0,
                        false,
                        false,
                        0,
                        -1,
                        Publish.NO_PROPERTIES));
    }

    @Override
    public String group() {
        return worker.group();
    }

    @Override
    public boolean hasLeft() {
        return worker.hasLeft();
    }

    @Override
    public String clientId() {
        return worker.clientId();
    }

    @Override
    public JobRules rules() {
        return worker.rules();
    }

    @Override
    public int concurrency() {
        return stated.concurrency();
    }

    @Override
    public void evict(String reason) {
        worker.evict(reason);
    }

    @Override
    public void dismiss(String reason) {
        worker.dismiss(reason);
    }

    @Override
    public void membershipChanged() {
        group.workersChanged();
    }

    @Override
    public void slotFreed() {
        group.creditAvailable();
    }
}
