package io.rotamq.bridge;

import com.fasterxml.jackson.annotation.JsonValue;
import io.rotamq.bridge.local.LocalNode;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.TopicMapping;
import io.rotamq.config.parser.NumericTypes;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A bridge at one moment, as one node sees it. It holds no secret.
 *
 * @param problem what keeps messages from crossing now; null if nothing does
 * @param notices what an operator should know, although messages cross
 * @param blocking null unless one message holds up those behind it
 * @param connection null unless it is connected
 */
public record BridgeStatus(
        String name,
        State state,
        String node,
        @Nullable String problem,
        List<String> notices,
        @Nullable Blocking blocking,
        @Nullable Failure lastError,
        @Nullable Connection connection,
        Queue queue,
        Counts counts,
        List<String> addresses,
        List<Topic> topics) {

    /** Of the nodes' views of one bridge, the one with the first of these is shown. */
    public enum State {
        CONNECTED,
        PAUSED,
        CONNECTING,
        /** No longer configured; it sends what it has queued. */
        REMOVING,
        /** It has no session yet. */
        STARTING,
        /** Another node runs it, or none. */
        STANDBY,
        /** Only its queue is left. */
        REMOVED;

        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** An error and its time. */
    public record Failure(String text, String at) {}

    /**
     * The connection to the remote broker.
     *
     * @param sessionExpirySeconds as granted; null with MQTT 3
     */
    public record Connection(
            String address,
            String protocol,
            String clientId,
            String since,
            @Nullable Long sessionExpirySeconds) {

        List<String> notices(BridgeDefinition.Client client) {
            return sessionExpirySeconds == null
                            || client.cleanStart()
                            || sessionExpirySeconds >= client.sessionExpiry().toSeconds()
                    ? List.of()
                    : List.of(
                            ("the remote broker keeps the bridge's session for only %s, so a longer"
                                            + " outage loses the inbound messages that wait there")
                                    .formatted(
                                            NumericTypes.duration(
                                                            Duration.ZERO, client.sessionExpiry())
                                                    .show(
                                                            Duration.ofSeconds(
                                                                    sessionExpirySeconds))));
        }
    }

    /**
     * A message that has failed more than once.
     *
     * @param topic on the side that is to take it
     */
    public record Blocking(String direction, String topic, long bytes, int attempts) {}

    /** The outbound messages that the remote broker has not acknowledged. */
    public record Queue(long messages, long bytes, long oldestSeconds) {
        static Queue of(LocalNode.Queue queue) {
            return new Queue(
                    queue.messages(),
                    queue.messages() == 0 ? 0 : queue.bytes(),
                    queue.oldestMillis() / 1_000);
        }
    }

    /** On this node since its start. */
    public record Counts(
            long sent, long received, long deadLettered, long connections, long sessionsLost) {
        static final Counts NONE = new Counts(0, 0, 0, 0, 0);
    }

    /** One entry of {@code topics}, as each side subscribes to it. */
    public record Topic(String direction, String local, String remote, int qos) {
        static List<Topic> of(BridgeDefinition bridge) {
            return bridge.topics().stream().map(Topic::of).toList();
        }

        private static Topic of(TopicMapping mapping) {
            return new Topic(
                    mapping.direction().name().toLowerCase(Locale.ROOT),
                    mapping.local().filter().toString(),
                    mapping.remoteSubscription(),
                    mapping.qos());
        }
    }
}
