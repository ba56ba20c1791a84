package io.rotamq.worker.event;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

/** A device's record. Its identity is the key and the sequence number, never the payload. */
public record Event(DeviceKey key, long sequence, Message message) {
    /** The highest sequence number: 18 digits, which keeps range arithmetic from overflowing. */
    public static final long MAX_SEQUENCE = 999_999_999_999_999_999L;

    public Event {
        checkSequence(sequence);
        if (key.generation() < 0) {
            throw new IllegalArgumentException("negative generation: " + key.generation());
        }
    }

    /** A record carried by {@code message}. */
    public static Event of(String device, long generation, long sequence, Message message) {
        return new Event(new DeviceKey(device, generation), sequence, message);
    }

    /** A record of generation 0 with a text payload and no topic. */
    public static Event of(String device, long sequence, String payload) {
        return of(device, 0, sequence, new Message("", payload.getBytes(UTF_8), List.of()));
    }

    /** Throws {@link IllegalArgumentException} unless the number is a valid sequence number. */
    public static void checkSequence(long sequence) {
        if (sequence < 0 || sequence > MAX_SEQUENCE) {
            throw new IllegalArgumentException(
                    "a sequence number is 0 to " + MAX_SEQUENCE + ", not " + sequence);
        }
    }

    public String device() {
        return key.device();
    }

    public long generation() {
        return key.generation();
    }

    /** The event id, {@code device/generation/sequence}: usable as an idempotency key. */
    public String id() {
        return key + "/" + sequence;
    }

    /** The payload as UTF-8. */
    public String text() {
        return message.text();
    }
}
