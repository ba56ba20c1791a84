package io.rotamq.core.stream.binding;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.job.ConnectionLease;
import io.rotamq.core.job.Heartbeat;
import io.rotamq.core.job.JobName;
import io.rotamq.core.job.JobResult;
import io.rotamq.core.job.JobRules;
import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.strategy.WorkerCapacity;
import io.rotamq.core.stream.lease.WorkerLease;
import io.rotamq.mqtt.Publish;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Carries a member's heartbeats from the session's shard to its {@link WorkerLease} on the
 * stream's, and the answers back.
 */
final class MemberLease implements ConnectionLease.Listener, WorkerLease.Host {
    private final MemberConsumer consumer;
    private final WorkerCapacity stated;
    private final GroupBinding group;
    private final EventLoop streamLoop;

    /** The results that precede the claim. */
    private Map<JobName, JobResult> repeated = Map.of();

    private @Nullable WorkerLease lease;

    MemberLease(
            MemberConsumer consumer,
            WorkerCapacity stated,
            GroupBinding group,
            EventLoop streamLoop) {
        this.consumer = consumer;
        this.stated = stated;
        this.group = group;
        this.streamLoop = streamLoop;
    }

    /** Null until the claim. */
    @Nullable WorkerLease lease() {
        return lease;
    }

    @Override
    public void heard(Heartbeat heartbeat) {
        consumer.onStreamShard(
                () -> {
                    if (lease != null) {
                        lease.heard(heartbeat);
                        return;
                    }
                    lease =
                            new WorkerLease(
                                    stated.lease(),
                                    heartbeat,
                                    repeated,
                                    this,
                                    group.leases(),
                                    streamLoop);
                    repeated = Map.of();
                    lease.start();
                    group.membersChanged();
                });
    }

    @Override
    public void settled(Map<JobName, JobResult> results) {
        consumer.onStreamShard(
                () -> {
                    if (lease == null) {
                        repeated = results;
                    } else {
                        results.forEach(lease::settled);
                    }
                });
    }

    @Override
    public void ended(ConnectionLease.End end) {
        consumer.onStreamShard(
                () -> {
                    if (lease != null) {
                        lease.ended(end);
                    }
                });
    }

    @Override
    public void answer(String text) {
        consumer.answer(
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
        return consumer.group();
    }

    @Override
    public boolean hasLeft() {
        return consumer.hasLeft();
    }

    @Override
    public String clientId() {
        return consumer.clientId();
    }

    @Override
    public JobRules rules() {
        return consumer.rules();
    }

    @Override
    public int concurrency() {
        return stated.concurrency();
    }

    @Override
    public void evict(String reason) {
        consumer.evict(reason);
    }

    @Override
    public void dismiss(String reason) {
        consumer.dismiss(reason);
    }

    @Override
    public void membershipChanged() {
        group.membersChanged();
    }

    @Override
    public void slotFreed() {
        group.creditAvailable();
    }
}
