package io.rotamq.core.stream.dispatch;

import io.rotamq.core.strategy.Rendezvous;

/** What a subscription remembers about one consumer. */
final class ConsumerState {
    final StreamConsumer consumer;
    final long hash;

    /** A delivery timed out, and it has answered nothing since that was sent. */
    boolean silent;

    /** Its connection is gone. */
    boolean lost;

    /** A message has been charged with the loss of its connection. */
    boolean charged;

    ConsumerState(StreamConsumer consumer) {
        this.consumer = consumer;
        this.hash = Rendezvous.hash(consumer.clientId());
    }

    boolean hasCredit() {
        return !lost && consumer.hasCredit();
    }

    boolean claim() {
        return !lost && consumer.claim();
    }
}
