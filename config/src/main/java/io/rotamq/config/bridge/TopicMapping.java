package io.rotamq.config.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Which topics cross a bridge, and what they are called on each side.
 *
 * <p>QoS 2 crosses as QoS 1: exactly once would need a packet identifier of one session committed
 * together with a message of the other.
 *
 * @param qos 0 or 1
 * @param share the share name to join at the remote broker; null for a non-shared subscription
 */
public record TopicMapping(
        Direction direction, int qos, Side local, Side remote, @Nullable String share) {

    /** As seen from this broker. */
    public enum Direction {
        OUT,
        IN,
        BOTH
    }

    /** One broker's prefix, and the filter that it makes with the pattern. */
    public record Side(String prefix, TopicFilter filter) {

        /** What a topic that matches this side is called on the other; null if that is no topic. */
        public @Nullable TopicName translate(TopicName topic, Side other) {
            if (prefix.equals(other.prefix)) {
                return topic;
            }
            String name = topic.toString();
            // "a/#" also matches "a", which is shorter than the prefix "a/".
            String translated =
                    name.startsWith(prefix)
                            ? other.prefix + name.substring(prefix.length())
                            : other.prefix.replaceFirst("/$", "");
            byte[] bytes = translated.getBytes(UTF_8);
            return bytes.length > 0xFFFF ? null : TopicName.parse(bytes);
        }
    }

    /** The filter to subscribe to at the remote broker. */
    public String remoteSubscription() {
        return (share == null ? "" : "$share/" + share + "/") + remote.filter();
    }
}
