package io.rotamq.core.stream;

import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.RecordCache;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the streams of one shard share.
 *
 * @param postedBytes of the records in the shard's mailbox, or behind an earlier QoS 2 append
 */
public record StreamShard(
        Streams streams, EventLoop loop, RecordCache cache, AtomicLong postedBytes) {
    public StreamHost host() {
        return streams.host();
    }
}
