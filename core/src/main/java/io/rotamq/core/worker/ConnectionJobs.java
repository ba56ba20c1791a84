package io.rotamq.core.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.port.Clock;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one connection in all its groups, and their settle topics. Owned by the session's
 * shard.
 */
public final class ConnectionJobs {

    /**
     * The user property that carries a delivery's settle topic, and announces the feature in
     * CONNACK.
     */
    public static final String PROPERTY = "rotamq-settle";

    /** The user property that tells a stream from earlier ones of its name. */
    public static final String STREAM_ID = "stream-id";

    /** The answer to a settlement that names no job of its connection. */
    public static final Refusal NO_SUCH_JOB =
            new Refusal(
                    ReasonCode.TOPIC_NAME_INVALID,
                    "no such job on this connection: it has been settled or sent again, or belongs"
                            + " to another connection");

    private static final Refusal TOO_LATE =
            new Refusal(
                    ReasonCode.TOPIC_NAME_INVALID, "the job has timed out and cannot be extended");
    static final String PREFIX = "$SYS/settle/";
    private static final byte[] SETTLE = PROPERTY.getBytes(UTF_8);
    private static final byte[] STREAM_ID_NAME = STREAM_ID.getBytes(UTF_8);
    private static final byte[] ATTEMPT = "attempt".getBytes(UTF_8);
    private static final byte[] ACK_TIMEOUT = "ack-timeout-ms".getBytes(UTF_8);

    private final String prefix;
    private final List<JobTracker> trackers = new ArrayList<>(1);
    private final Map<TopicName, Job> explicit = new HashMap<>();
    private long sequence;
    private boolean givenBack;
    private boolean released;

    /** Null unless the connection has one. */
    private final @Nullable ConnectionLease lease;

    /** Null until the connection gets a suspect. */
    private @Nullable HeldJobs held;

    /** Why a settlement changed nothing. */
    public record Refusal(ReasonCode code, String reason) {}

    /**
     * @param token differs between connections, also across nodes and restarts
     * @param claimMemory the node's budget for each {@link PendingClaim}
     */
    public ConnectionJobs(long token, boolean leased, MemoryBudget claimMemory) {
        lease = leased ? new ConnectionLease(claimMemory) : null;
        prefix = PREFIX + Long.toUnsignedString(token, Character.MAX_RADIX) + "/";
    }

    public static boolean isSettleTopic(TopicName topic) {
        if (!topic.startsWithDollar() || topic.length() < PREFIX.length()) {
            return false;
        }
        for (int i = 0; i < PREFIX.length(); i++) {
            if (topic.byteAt(i) != PREFIX.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    public @Nullable ConnectionLease lease() {
        return lease;
    }

    /** The settle topic that the leader has given a job under a lease. */
    public static String nameOf(Publish publish) {
        byte[] properties = publish.properties();
        return UserProperties.valueAt(properties, UserProperties.lastIndexOf(properties, SETTLE));
    }

    public void add(JobTracker tracker) {
        trackers.removeIf(JobTracker::isFinished);
        trackers.add(tracker);
    }

    /** Applies a worker's settlement or heartbeat; null if it took effect. */
    public @Nullable Refusal settle(Publish publish, Clock clock) {
        Job job = explicit.get(publish.topic());
        if (job == null && lease == null) {
            return NO_SUCH_JOB;
        }
        if (job == null) {
            return publish.topic().equals(Heartbeat.TOPIC)
                    ? heard(Heartbeat.parse(publish.payload(), clock.millis()))
                    : Objects.requireNonNull(lease).settle(publish);
        }
        return switch (job.tracker.hasLease()
                ? Settlement.ofLeased(publish)
                : Settlement.of(publish)) {
            case Settlement.Malformed(String reason) ->
                    new Refusal(ReasonCode.PAYLOAD_FORMAT_INVALID, reason);
            case Settlement.Extend(long millis) ->
                    job.tracker.extend(job, millis) ? null : TOO_LATE;
            case Settlement.End end -> {
                job.tracker.settle(job, end);
                yield null;
            }
        };
    }

    private @Nullable Refusal heard(@Nullable Heartbeat heartbeat) {
        if (heartbeat != null) {
            trackers.forEach(each -> each.heard(heartbeat));
        }
        return Objects.requireNonNull(lease).heard(heartbeat);
    }

    /** Up to so many unsettled jobs, the longest-running first. */
    public List<UnsettledJob> unsettled(int limit) {
        return trackers.stream()
                .flatMap(each -> each.unsettled().limit(limit))
                .sorted(Comparator.comparingDouble(UnsettledJob::runningSeconds).reversed())
                .limit(limit)
                .toList();
    }

    /**
     * The unsettled jobs less the PUBACKs that are due; only explicit settlement makes them differ.
     */
    public int beyondPubacks() {
        return trackers.stream()
                        .flatMap(JobTracker::jobs)
                        .mapToInt(job ->
                                (job.state == Job.State.ENDED ? 0 : 1) - (job.awaitsPuback ? 1 : 0))
                        .sum()
                + (lease == null ? 0 : lease.claimed());
    }

    /** The broker ends the connection for a timeout, which has been charged already. */
    public void evicting() {
        trackers.forEach(JobTracker::evicting);
    }

    /** The connection is about to end through no fault of its jobs. */
    public void spareAll() {
        givenBack = true;
    }

    /** The worker has sent DISCONNECT. */
    public void release() {
        released = lease != null;
        givenBack |= released;
    }

    public void connectionEnded() {
        int running = trackers.stream().mapToInt(JobTracker::running).sum();
        Job suspect = held == null ? null : held.runningSuspect();
        trackers.forEach(each -> each.connectionEnded(running, suspect, givenBack));
        if (held != null) {
            held.returnAll();
        }
        if (lease != null && released) {
            lease.ended(ConnectionLease.End.RELEASED);
        } else if (lease != null) {
            lease.ended(givenBack ? ConnectionLease.End.SPARED : ConnectionLease.End.LOST);
        }
    }

    /** Whether its jobs may run on in the worker although it has ended. */
    boolean isOutlasted() {
        return lease != null && !released;
    }

    /** Whether a suspect runs or a job is held, so that new jobs must go through {@link #held}. */
    boolean holdsBack() {
        return held != null && !held.isIdle();
    }

    HeldJobs held() {
        if (held == null) {
            held = new HeldJobs(trackers);
        }
        return held;
    }

    /** Gives a job its settle topic, and returns its message with the properties that say so. */
    Publish register(Job job, Publish publish, JobRules rules) {
        byte[] topic =
                (job.tracker.hasLease() ? nameOf(publish) : prefix + ++sequence).getBytes(UTF_8);
        job.settleTopic = TopicName.parse(topic);
        explicit.put(job.settleTopic, job);
        byte[] published =
                UserProperties.without(
                        UserProperties.without(publish.properties(), SETTLE), ACK_TIMEOUT);
        byte[] streamId =
                hasStreamId(published) ? null : Long.toString(rules.streamId()).getBytes(UTF_8);
        byte[] timeout =
                rules.ackTimeout() == 0 ? null : Long.toString(rules.ackTimeout()).getBytes(UTF_8);
        ByteBuffer out =
                ByteBuffer.allocate(
                        published.length
                                + (streamId == null
                                        ? 0
                                        : UserProperties.size(STREAM_ID_NAME, streamId))
                                + (timeout == null ? 0 : UserProperties.size(ACK_TIMEOUT, timeout))
                                + UserProperties.size(SETTLE, topic));
        out.put(published);
        if (streamId != null) {
            UserProperties.put(out, STREAM_ID_NAME, streamId);
        }
        if (timeout != null) {
            UserProperties.put(out, ACK_TIMEOUT, timeout);
        }
        UserProperties.put(out, SETTLE, topic);
        return publish.withProperties(out.array());
    }

    /** The partition gives it, after {@code attempt}, unless it is the stream's own id. */
    private static boolean hasStreamId(byte[] properties) {
        int at = UserProperties.lastIndexOf(properties, STREAM_ID_NAME);
        return at >= 0 && at > UserProperties.lastIndexOf(properties, ATTEMPT);
    }

    void unregister(Job job) {
        explicit.remove(job.settleTopic);
    }
}
