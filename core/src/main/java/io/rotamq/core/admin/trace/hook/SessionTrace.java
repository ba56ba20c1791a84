package io.rotamq.core.admin.trace.hook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.admin.trace.EventBuilder;
import io.rotamq.core.admin.trace.MatchedSubscription;
import io.rotamq.core.admin.trace.TraceEvent.Copy;
import io.rotamq.core.admin.trace.TraceEvent.Field;
import io.rotamq.core.admin.trace.TraceEvent.Step;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UserProperties;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records the steps of one delivery to a session. Made per event, on the session's shard. */
public final class SessionTrace {
    private static final int MAX_LISTED = 20;

    private final Tracer tracer;
    private final String client;
    private final Message message;
    private final Grant grant;
    private final List<MatchedSubscription> subscriptions;
    private final @Nullable String group;

    /**
     * @param group null for a non-shared subscription or a durable group
     */
    public SessionTrace(
            Tracer tracer,
            String client,
            Message message,
            Grant grant,
            List<MatchedSubscription> subscriptions,
            @Nullable String group) {
        this.tracer = tracer;
        this.client = client;
        this.message = message;
        this.grant = grant;
        this.subscriptions = subscriptions.stream().limit(MAX_LISTED).toList();
        this.group =
                group == null && isFromStream() && !subscriptions.isEmpty()
                        ? subscriptions.getFirst().filter()
                        : group;
    }

    public void matched() {
        event(Step.MATCH)
                .with(Field.PEER, message.publisher().node())
                .with(Field.SUBSCRIPTIONS, subscriptions)
                .record();
    }

    public void excluded() {
        event(Step.EXCLUDE)
                .with(Field.SUBSCRIPTIONS, subscriptions)
                .with(Field.REASON, "no_local")
                .record();
    }

    public void queued(boolean online) {
        event(Step.QUEUE).with(Field.REASON, online ? "window_full" : "offline").record();
    }

    /** The packet identifier is 0 at QoS 0. */
    public void sent(int packetId, boolean dup, boolean retain) {
        EventBuilder event =
                event(Step.SEND)
                        .with(Field.SUBSCRIPTIONS, subscriptions)
                        .with(
                                Field.IDENTIFIERS,
                                Arrays.stream(grant.identifiers()).boxed().toList())
                        .with(Field.QOS, grant.qosOf(message))
                        .with(Field.PACKET_ID, packetId == 0 ? null : packetId)
                        .with(Field.DUP, dup)
                        .with(Field.RETAIN, retain)
                        .with(Field.PUBLISHER_DUP, message.publish().dup() ? true : null)
                        .with(Field.COPY, dup ? Copy.RETRANSMISSION : null);
        if (isFromStream()) {
            int attempt = Integer.parseInt(property("attempt"));
            event.with(Field.ATTEMPT, attempt)
                    .with(Field.COPY, attempt > 1 ? Copy.REDISPATCH : null);
        }
        event.record();
    }

    public void acknowledged(String packet, int packetId, ReasonCode code) {
        event(Step.ACK)
                .with(Field.PACKET, packet)
                .with(Field.PACKET_ID, packetId)
                .with(Field.REASON, code)
                .with(Field.DETAIL, isRunning(code) ? "running" : null)
                .record();
    }

    /** The unacknowledged message goes back to its group. */
    public void returned(int packetId, String reason) {
        event(Step.RETURN)
                .with(Field.PACKET_ID, packetId == 0 ? null : packetId)
                .with(Field.REASON, reason)
                .record();
    }

    /**
     * The worker has published to the settle topic of a job that is {@code age} milliseconds old.
     */
    public void settled(String verb, String detail, long age) {
        event(Step.ACK)
                .with(Field.PACKET, "PUBLISH")
                .with(Field.REASON, verb)
                .with(Field.DETAIL, detail.isEmpty() ? null : detail)
                .with(Field.AGE, age)
                .record();
    }

    private EventBuilder event(Step type) {
        EventBuilder event = tracer.event(type).message(message).client(client).group(group);
        return isFromStream()
                ? event.position(property("stream"), property("partition"), property("offset"))
                        .with(Field.JOB, jobId())
                : event;
    }

    /** Null if the delivery does not tell it. */
    private @Nullable String jobId() {
        if (isBrokers("job-id")) {
            return property("job-id");
        }
        return isBrokers("stream-id")
                ? property("stream-id") + "-" + property("partition") + "-" + property("offset")
                : null;
    }

    private boolean isBrokers(String name) {
        byte[] properties = message.publish().properties();
        return UserProperties.lastIndexOf(properties, name.getBytes(UTF_8))
                > UserProperties.lastIndexOf(properties, "stream".getBytes(UTF_8));
    }

    /**
     * Such a message bypasses the publish pipeline, and its last properties are the broker's own.
     */
    private boolean isFromStream() {
        return message.arrival() == 0
                && message.publisherId().isEmpty()
                && !property("attempt").isEmpty();
    }

    private String property(String name) {
        byte[] properties = message.publish().properties();
        int at = UserProperties.lastIndexOf(properties, name.getBytes(UTF_8));
        return at < 0 ? "" : UserProperties.valueAt(properties, at);
    }

    /** Whether an acknowledgement leaves the job to be settled. */
    private boolean isRunning(ReasonCode code) {
        return !code.isError()
                && isFromStream()
                && UserProperties.decode(message.publish().properties())
                        .getLast()
                        .name()
                        .equals("rotamq-settle");
    }
}
