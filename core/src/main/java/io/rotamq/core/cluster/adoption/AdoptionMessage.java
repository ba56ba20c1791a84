package io.rotamq.core.cluster.adoption;

import io.rotamq.core.cluster.link.Channels;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** A message on the link's adoption channel. Requests are repeated until they have their effect. */
public record AdoptionMessage(int type, long number, String text) {
    /** Asks the receiver to fetch the session of the client {@code text}. */
    public static final int FETCH_SESSION = 1;

    /** Asks whether the receiver has the receipt {@code number}. */
    public static final int RECEIPT_QUERY = 2;

    public static final int RECEIPT_FOUND = 3;
    public static final int RECEIPT_MISSING = 4;

    /** Asks whether the receiver knows revision {@code number} and needs nothing of the sender. */
    public static final int RETIRE_REQUEST = 5;

    /** Echoes the request. */
    public static final int RETIRE_GRANTED = 6;

    /** Asks whether the receiver has committed transfer {@code number} of release 1.2. */
    public static final int TRANSFER_QUERY = 7;

    public static final int TRANSFER_COMMITTED = 8;

    /** The sender has not committed the transfer, and never will. */
    public static final int TRANSFER_REFUSED = 9;

    private static final int HEADER = 1 + Long.BYTES;

    /** Null if it is too short. */
    public static @Nullable AdoptionMessage parse(byte[] body) {
        return body.length < HEADER
                ? null
                : new AdoptionMessage(
                        body[0],
                        ByteBuffer.wrap(body).getLong(1),
                        new String(body, HEADER, body.length - HEADER, StandardCharsets.UTF_8));
    }

    public AdoptionMessage reply(int replyType) {
        return new AdoptionMessage(replyType, number, text);
    }

    public void send(Channels channels, String node) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        channels.send(
                node,
                Channels.ADOPTION,
                ByteBuffer.allocate(HEADER + utf8.length)
                        .put((byte) type)
                        .putLong(number)
                        .put(utf8)
                        .array());
    }
}
