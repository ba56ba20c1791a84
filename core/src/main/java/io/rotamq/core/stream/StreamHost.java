package io.rotamq.core.stream;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.retry.DeadLetterSink;
import io.rotamq.core.route.Routes;

/** What streams need from the node. Any thread. */
public interface StreamHost {
    int shards();

    EventLoop loop(int shard);

    DeadLetterSink deadLetters(int shard);

    Routes routes();
}
