package io.rotamq.bridge.relay;

import io.rotamq.mqtt.Publish;
import org.jspecify.annotations.Nullable;

/** A message from its receipt on one side of a bridge until the other side has it. */
public final class Transfer {

    private static final int OVERHEAD = 200;

    private final @Nullable Publish original;
    private final Publish message;
    private final long receivedAt;
    private final Runnable acknowledge;

    /** 0 until it is first sent with QoS 1. */
    int packetId;

    /** How often it was refused, or was the oldest in flight when a connection ended. */
    int failures;

    /** Timeouts in a row although later messages were answered. */
    int strikes;

    int timeouts;

    /** Its place in the relay's order. */
    long sequence;

    /** Null until it has failed alone, without a clear reason. */
    @Nullable GiveUpPolicy suspicion;

    /**
     * @param original as it was received; null for a message of the bridge itself
     * @param message as it is to be sent
     * @param acknowledge tells the sender that it may forget the message
     */
    public Transfer(@Nullable Publish original, Publish message, long now, Runnable acknowledge) {
        this.original = original;
        this.message = message;
        this.receivedAt = now;
        this.acknowledge = acknowledge;
    }

    public @Nullable Publish original() {
        return original;
    }

    public Publish message() {
        return message;
    }

    /** How often it has been tried, at least once. */
    public int attempts() {
        return Math.max(1, failures);
    }

    public void acknowledge() {
        acknowledge.run();
    }

    /** The same message, as one that is neither counted nor acknowledged. */
    Transfer copy() {
        return new Transfer(null, message, receivedAt, () -> {});
    }

    long bytes() {
        return bytes(message);
    }

    /** Its estimated size in memory. */
    public static long bytes(Publish publish) {
        return OVERHEAD
                + (long) publish.payload().length
                + publish.properties().length
                + publish.topic().length();
    }

    /** What is left of its Message Expiry Interval, in seconds: -1 for none, 0 if it has passed. */
    long remainingExpiry(long now) {
        long expiry = message.messageExpiry();
        return expiry < 0 ? -1 : Math.max(0, expiry - (now - receivedAt) / 1_000);
    }
}
