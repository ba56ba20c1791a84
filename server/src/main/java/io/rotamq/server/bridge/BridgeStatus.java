package io.rotamq.server.bridge;

import com.fasterxml.jackson.annotation.JsonValue;
import io.rotamq.server.bridge.local.LocalNode;
import io.rotamq.server.config.bridge.BridgeDefinition;
import io.rotamq.server.config.bridge.TopicMapping;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A bridge at one moment, as one node sees it. It holds no secret.
 *
 * @param problem what keeps messages from crossing now; null if nothing does
 * @param connection null unless it is connected
 */
public record BridgeStatus(
        String name,
        State state,
        String node,
        @Nullable String problem,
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

    /** The connection to the remote broker. */
    public record Connection(String address, String protocol, String clientId, String since) {}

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
    public record Counts(long sent, long received, long deadLettered, long connections) {
        static final Counts NONE = new Counts(0, 0, 0, 0);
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
