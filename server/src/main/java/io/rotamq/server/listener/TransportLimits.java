package io.rotamq.server.listener;

import io.rotamq.core.connection.ratelimit.Rate;
import io.rotamq.mqtt.codec.DecoderLimits;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The limits of connections.
 *
 * @param maxConnections of all listeners together; further ones are closed at once
 * @param outboundBuffer unsent bytes of one connection above which the core stops sending; above
 *     twice that, reading from the peer pauses too
 * @param closeTimeout how long a peer may take to read its last packets before a forced close
 * @param decoder packet size limits
 */
public record TransportLimits(
        int maxConnections,
        int outboundBuffer,
        Duration closeTimeout,
        DecoderLimits decoder,
        @Nullable Rate connectionRate) {
    /** Without a limit on the rate of new connections. */
    public TransportLimits(
            int maxConnections, int outboundBuffer, Duration closeTimeout, DecoderLimits decoder) {
        this(maxConnections, outboundBuffer, closeTimeout, decoder, null);
    }

    /** The pending bytes at which a full connection becomes writable again. */
    int lowWaterMark() {
        return outboundBuffer / 2;
    }

    /** The pending bytes above which reading from the peer pauses. */
    long readPauseMark() {
        return 2L * outboundBuffer;
    }
}
