package io.rotamq.core.stream.model;

import java.util.Locale;

/** How a durable subscription divides messages among its consumers. */
public enum SubscriptionType {
    /** One consumer for all partitions; a second is refused. */
    EXCLUSIVE,
    /** Round robin over consumers with credit. */
    SHARED,
    /** One active consumer per partition. */
    FAILOVER,
    /** One consumer, and one message in flight, per routing key. */
    KEY_SHARED;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
