package io.rotamq.core.worker;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.core.worker.ConnectionJobs.Refusal;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UserProperty;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads a connection's heartbeats, and its results for jobs of earlier connections, and passes them
 * to the stream of its group. Owned by the session's shard.
 */
public final class ConnectionLease {
    /** In CONNECT it carries the worker's token. */
    public static final String PROPERTY = "rotamq-lease";

    /** In CONNACK, grants the request. */
    public static final UserProperty GRANTED = new UserProperty(PROPERTY, "1");

    /** That of the nodes that know leases. */
    public static final int FEATURE_LEVEL = 6;

    private static final int MIN_TOKEN = 16;
    private static final int MAX_TOKEN = 64;

    private static final Refusal NO_ROOM =
            new Refusal(
                    ReasonCode.QUOTA_EXCEEDED,
                    "the broker has no memory left for this connection's claim, so its jobs may run"
                            + " again");

    private static final Refusal MALFORMED =
            new Refusal(
                    ReasonCode.PAYLOAD_FORMAT_INVALID,
                    "a heartbeat needs the line heartbeat N, with a rising N, and names jobs by"
                            + " their settle topics");

    private final PendingClaim pending;

    /** The jobs of the claim that have no result yet. */
    private final Set<JobName> claimed = new LinkedHashSet<>();

    private @Nullable Heartbeat latest;
    private @Nullable Listener listener;

    /** No later heartbeat can replace the claim, since it need not name the running jobs. */
    private boolean claimRefused;

    /** How a connection has ended. */
    public enum End {
        /** Perhaps because of one of its jobs. */
        LOST,
        /** Through no fault of its jobs. */
        SPARED,
        /** By the worker's DISCONNECT, which ends the lease too. */
        RELEASED
    }

    /** The worker's membership of a durable group. Called on the session's shard. */
    public interface Listener {
        /** As {@code $share/name/filter}. */
        String group();

        boolean hasLeft();

        JobRules rules();

        /** Takes over the lease of an earlier membership; false if that was of another group. */
        boolean takeOverFrom(Listener earlier);

        void heard(Heartbeat heartbeat);

        /** The results of jobs from earlier connections, in their order. */
        void settled(Map<JobName, JobResult> results);

        /** Follows the results of the jobs that were sent on this connection. */
        void ended(End end);
    }

    ConnectionLease(MemoryBudget claimMemory) {
        pending = new PendingClaim(claimMemory);
    }

    /** Why the token is invalid; null if it is valid or absent. */
    public static @Nullable String checkToken(Connect connect) {
        String token = token(connect);
        return token == null || (token.length() >= MIN_TOKEN && token.length() <= MAX_TOKEN)
                ? null
                : "%s needs a random token of %d to %d characters"
                        .formatted(PROPERTY, MIN_TOKEN, MAX_TOKEN);
    }

    public static boolean isRequested(Connect connect) {
        return token(connect) != null;
    }

    /** Names a worker's process under its login; never 0. */
    public static long worker(Connect connect, @Nullable String username) {
        return Rendezvous.hash(username + '\0' + connect.clientId() + '\0' + token(connect)) | 1;
    }

    private static @Nullable String token(Connect connect) {
        for (UserProperty property : connect.properties().userProperties()) {
            if (property.name().equals(PROPERTY)) {
                return property.value();
            }
        }
        return null;
    }

    /** False if the connection is in another durable group. */
    public boolean attach(Listener next) {
        if (listener != null && !listener.hasLeft() && !listener.group().equals(next.group())) {
            return false;
        }
        // The jobs that it got before it subscribed again may still be running.
        boolean continued = listener != null && next.takeOverFrom(listener);
        if (listener != null && !continued) {
            listener.ended(End.SPARED);
        }
        listener = next;
        if (latest != null && !continued) {
            latest =
                    new Heartbeat(
                            latest.number(),
                            new LinkedHashSet<>(claimed),
                            Set.of(),
                            latest.progress(),
                            latest.leaving(),
                            latest.heardAt());
        }
        passOn();
        return true;
    }

    /** Null if it took effect. */
    @Nullable Refusal heard(@Nullable Heartbeat heartbeat) {
        if (heartbeat == null || (latest != null && heartbeat.number() <= latest.number())) {
            return MALFORMED;
        }
        if (claimRefused || (listener == null && !pending.reserve(heartbeat))) {
            claimRefused = latest == null;
            return NO_ROOM;
        }
        if (latest == null) {
            claimed.addAll(heartbeat.begun());
            claimed.removeAll(pending.ended());
        }
        latest = heartbeat;
        passOn();
        return null;
    }

    private void passOn() {
        if (listener == null || latest == null) {
            return;
        }
        Map<JobName, JobResult> repeated = pending.take();
        if (!repeated.isEmpty()) {
            listener.settled(repeated);
        }
        listener.heard(latest);
    }

    /** Takes the result of a job that was not sent on this connection; null if it took effect. */
    @Nullable Refusal settle(Publish publish) {
        JobName name = JobName.parse(publish.topic().toString());
        if (name == null || (latest != null && !claimed.contains(name))) {
            return ConnectionJobs.NO_SUCH_JOB;
        }
        return switch (Settlement.ofLeased(publish)) {
            case Settlement.Malformed(String reason) ->
                    new Refusal(ReasonCode.PAYLOAD_FORMAT_INVALID, reason);
            case Settlement.Extend _ -> null;
            case Settlement.End(_, JobResult result) -> {
                claimed.remove(name);
                if (listener == null || latest == null) {
                    yield pending.add(name, result, listener != null) ? null : NO_ROOM;
                }
                listener.settled(Map.of(name, result));
                yield null;
            }
        };
    }

    public boolean outlastsConnection() {
        return listener != null && listener.rules().lease().duration() > 0;
    }

    public boolean hasClaimed() {
        return latest != null;
    }

    /** How many jobs of earlier connections the worker still runs. */
    int claimed() {
        return claimed.size();
    }

    void ended(End end) {
        var _ = pending.take();
        if (listener != null) {
            listener.ended(end);
        }
    }
}
