package io.rotamq.worker.event;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32C;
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

    /**
     * The id of a durable group's job, which stays the same in every attempt and after a redrive.
     */
    public Optional<String> jobId() {
        Optional<String> given = brokerProperty("job-id");
        if (given.isPresent()) {
            return given;
        }
        String position =
                brokerProperty("partition").orElse("") + "-" + brokerProperty("offset").orElse("");
        return brokerProperty("stream-id").map(stream -> stream + "-" + position);
    }

    /** When the broker stored the job. It needs {@code GroupOptions.withJobDetails()}. */
    public Optional<Instant> time() {
        try {
            return brokerProperty("time").map(Instant::parse);
        } catch (DateTimeParseException _) {
            return Optional.empty(); // In a plain group, a publisher can imitate the broker.
        }
    }

    /** The publisher's client identifier. It needs {@code GroupOptions.withJobDetails()}. */
    public Optional<String> publisher() {
        return brokerProperty("publisher");
    }

    /** The id of the previous job of this key, if that job became a dead letter. */
    public Optional<String> afterDeadLetter() {
        return brokerProperty("after-dead-letter");
    }

    /** Whether this job of a durable group has been a dead letter. */
    public boolean isRedriven() {
        return brokerProperty("redriven").isPresent();
    }

    /** A durable group's properties begin at the last {@code stream}. */
    public Optional<String> brokerProperty(String name) {
        String value = null;
        for (int i = userProperties.size() - 1; i >= 0; i--) {
            Map.Entry<String, String> property = userProperties.get(i);
            if (property.getKey().equals("stream")) {
                return Optional.ofNullable(value);
            }
            if (property.getKey().equals(name)) {
                value = property.getValue();
            }
        }
        return Optional.empty();
    }

    /** The CRC-32C of the payload, by which gates tell copies from conflicts. */
    public int digest() {
        CRC32C crc = new CRC32C();
        crc.update(payload);
        return (int) crc.getValue();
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
