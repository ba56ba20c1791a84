package io.rotamq.core.stream.dispatch;

import io.rotamq.core.strategy.Rendezvous;

/** What a subscription remembers about one consumer. */
final class ConsumerState {
    final StreamConsumer consumer;
    final long hash;

    /** How many deliveries it has answered. */
    long answers;

    /** A delivery timed out, and it has answered nothing since that was sent. */
    boolean silent;

    /** Its connection is gone or being closed, and a message has been charged with that. */
    boolean lost;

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
