package io.rotamq.config.bridge;

import io.rotamq.config.parser.ValueTypes;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One entry of {@code bridges}.
 *
 * <p>The ACL applies only with a local user name. The operator has named the topics already, and an
 * ACL that denies by default would stop every new bridge.
 *
 * @param localUsername the user whose ACL rules apply to the bridge; null if none do
 * @param notification null if the bridge does not publish its state
 */
public record BridgeDefinition(
        String name,
        List<RemoteAddress> addresses,
        List<TopicMapping> topics,
        Client client,
        Tls tls,
        Flow flow,
        @Nullable String localUsername,
        @Nullable Notification notification) {

    /** The regular expression for names. */
    public static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";

    /** The MQTT version to speak. */
    public enum Protocol implements ValueTypes.Keyword {
        AUTO("auto"),
        MQTT_5("5"),
        MQTT_3_1_1("3.1.1");

        private final String spelling;

        Protocol(String spelling) {
            this.spelling = spelling;
        }

        @Override
        public String spelling() {
            return spelling;
        }
    }

    /**
     * The bridge as a client of the remote broker.
     *
     * @param id null to generate one
     */
    public record Client(
            @Nullable String id,
            @Nullable String username,
            @Nullable Path passwordFile,
            Protocol protocol,
            boolean bridgeBit,
            boolean cleanStart,
            int keepAliveSeconds,
            Duration sessionExpiry) {}

    /**
     * For {@code mqtts} and {@code wss} addresses.
     *
     * @param ca a file or a directory; null for the system's CA certificates
     */
    public record Tls(
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path privateKey,
            @Nullable Path privateKeyPasswordFile,
            boolean verifyHostname,
            @Nullable String alpn) {}

    /** How messages are sent, and sent again. */
    public record Flow(
            int maxInflight,
            Duration ackTimeout,
            Duration minReconnectDelay,
            Duration maxReconnectDelay,
            int maxHops,
            boolean outgoingRetain) {}

    /** Where a retained 1 or 0 says whether the bridge is connected. */
    public record Notification(TopicName topic, boolean localOnly) {}

    public BridgeDefinition {
        addresses = List.copyOf(addresses);
        topics = List.copyOf(topics);
    }

    /** The mappings that carry messages to the remote broker. */
    public List<TopicMapping> outbound() {
        return topics.stream()
                .filter(each -> each.direction() != TopicMapping.Direction.IN)
                .toList();
    }

    /** The mappings that carry messages from the remote broker. */
    public List<TopicMapping> inbound() {
        return topics.stream()
                .filter(each -> each.direction() != TopicMapping.Direction.OUT)
                .toList();
    }
}
