package io.rotamq.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The configuration of a link.
 *
 * @param self this node's identity
 * @param host the address to listen on
 * @param port the port to listen on; 0 for any free port
 * @param queueBytes the limit on the bytes queued for one peer
 * @param threads the number of link threads; each peer is served by one of them
 * @param timing time-outs and retry delays
 * @param tls null for plaintext, on a trusted network
 */
public record LinkSettings(
        LinkIdentity self,
        String host,
        int port,
        long queueBytes,
        int threads,
        LinkTiming timing,
        @Nullable LinkTls tls) {
    public static final long QUEUE_BYTES = 16 << 20;
}
