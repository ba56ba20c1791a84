package io.rotamq.core.publish;

import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.EventType;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.ControlCharacters;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/** Applies {@code mqtt.control-characters: refuse} (MQTT 5 §5.4.9). */
public final class ControlCharacterPolicy {
    public static final String REASON =
            "control characters are refused (mqtt.control-characters): remove any tab or line"
                    + " break";

    /** Logged for such a topic while the policy is {@code allow}. */
    public static final EventType ALLOWED = EventType.warning("control_characters");

    private ControlCharacterPolicy() {}

    /** Whether a client identifier, user name or filter is refused. */
    public static boolean refuses(CoreSettings settings, @Nullable String name) {
        return settings.tolerance().refuseControlCharacters()
                && name != null
                && ControlCharacters.occurIn(name);
    }

    /** The code with which a message is refused; null if it passes. */
    public static @Nullable ReasonCode refusal(
            CoreSettings settings, TopicName topic, byte[] properties) {
        if (!settings.tolerance().refuseControlCharacters()) {
            return null;
        }
        if (topic.hasControlCharacters()) {
            return ReasonCode.TOPIC_NAME_INVALID;
        }
        return ControlCharacters.occurInProperties(properties)
                ? ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR
                : null;
    }
}
