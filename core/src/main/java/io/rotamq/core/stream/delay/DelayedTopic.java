package io.rotamq.core.stream.delay;

import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The parts of {@code $delayed/SECONDS/TOPIC}. */
public record DelayedTopic(int seconds, TopicName target) {
    /** EMQX's limit. It reads a larger number as a Unix time, which must not pass for a delay. */
    public static final int MAX_SECONDS = 4_294_967;

    private static final String LEVEL = "$delayed";

    /** Whether the first level is {@code $delayed}. Allocates nothing. */
    public static boolean isDelayed(TopicName topic) {
        if (!topic.startsWithDollar() || topic.length() < LEVEL.length()) {
            return false;
        }
        for (int i = 1; i < LEVEL.length(); i++) {
            if (topic.byteAt(i) != LEVEL.charAt(i)) {
                return false;
            }
        }
        return topic.length() == LEVEL.length() || topic.byteAt(LEVEL.length()) == '/';
    }

    /** Null if the topic is not delayed, or malformed. */
    public static @Nullable DelayedTopic parse(TopicName topic) {
        if (!isDelayed(topic)) {
            return null;
        }
        int first = LEVEL.length() + 1;
        int at = first;
        int seconds = 0;
        for (; at < topic.length() && topic.byteAt(at) != '/'; at++) {
            int digit = topic.byteAt(at) - '0';
            seconds = 10 * seconds + digit;
            if (digit < 0 || digit > 9 || seconds > MAX_SECONDS) {
                return null;
            }
        }
        if (at == first || at + 1 >= topic.length()) {
            return null;
        }
        TopicName target =
                TopicName.parse(Arrays.copyOfRange(topic.toUtf8(), at + 1, topic.length()));
        return target == null ? null : new DelayedTopic(seconds, target);
    }

    /** The same message for the target. */
    public Publish retarget(Publish publish) {
        return new Publish(
                target,
                publish.payload(),
                publish.qos(),
                publish.retain(),
                false,
                0,
                publish.messageExpiry(),
                publish.properties());
    }
}
