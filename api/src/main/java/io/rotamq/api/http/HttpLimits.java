package io.rotamq.api.http;

import java.time.Duration;

/**
 * What the callers of a port may use together.
 *
 * @param bufferBytes for requests that are arriving, and responses that are not read yet
 * @param workBytes for what is built while requests are handled
 * @param idle how long a client may be silent, or leave a response unread
 * @param patience how long a request waits for its part of {@code workBytes}
 */
public record HttpLimits(
        int connections, long bufferBytes, long workBytes, Duration idle, Duration patience) {
    /** Descriptors beyond {@link #connections}, for evicted connections that are still closing. */
    public static final int CLOSING_CONNECTIONS = 16;

    /** With TLS and its small buffers, which are not counted, one takes up to a fifth of this. */
    private static final long HEAP_PER_CONNECTION = 512 << 10;

    /** The limits for a heap of this size, and for so many descriptors. */
    public static HttpLimits of(long heapBytes, int descriptors) {
        return new HttpLimits(
                (int) Math.min(descriptors, heapBytes / HEAP_PER_CONNECTION),
                heapBytes / 8,
                heapBytes / 8,
                Duration.ofMinutes(5),
                Duration.ofSeconds(10));
    }
}
