package io.rotamq.tools.client;

/**
 * The line that timeouts allow for. Bytes that the socket has taken may still wait in its buffer or
 * in a proxy, where their progress cannot be seen.
 */
public final class SlowLine {
    /** 32 kbit/s, to which mobile networks throttle. */
    private static final long BYTES_PER_MILLI = 4;

    /** More than sockets and proxies hold. */
    private static final long MAX_BUFFERED_BYTES = 8 << 20;

    private SlowLine() {}

    /** How long so many bytes may be under way unseen. */
    public static long millis(long bytes) {
        return Math.min(bytes, MAX_BUFFERED_BYTES) / BYTES_PER_MILLI;
    }
}
