package io.rotamq.worker.event;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The application's part of a PUBLISH. The payload is not copied and must not be modified.
 *
 * @param userProperties in packet order, repeats included
 */
public record Message(
        String topic, byte[] payload, List<Map.Entry<String, String>> userProperties) {
    public Message {
        userProperties = List.copyOf(userProperties);
    }

    /** The value of the first user property with this name. */
    public Optional<String> userProperty(String name) {
        for (Map.Entry<String, String> property : userProperties) {
            if (property.getKey().equals(name)) {
                return Optional.of(property.getValue());
            }
        }
        return Optional.empty();
    }

    /** The value of the last user property with this name. The broker's follow the publisher's. */
    public Optional<String> lastUserProperty(String name) {
        for (int i = userProperties.size() - 1; i >= 0; i--) {
            if (userProperties.get(i).getKey().equals(name)) {
                return Optional.of(userProperties.get(i).getValue());
            }
        }
        return Optional.empty();
    }

    /** The payload as UTF-8. */
    public String text() {
        return new String(payload, UTF_8);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Message that
                && topic.equals(that.topic)
                && Arrays.equals(payload, that.payload)
                && userProperties.equals(that.userProperties);
    }

    @Override
    public int hashCode() {
        return Objects.hash(topic, Arrays.hashCode(payload), userProperties);
    }

    @Override
    public String toString() {
        return payload.length + " bytes on " + Printable.of(topic);
    }
}
