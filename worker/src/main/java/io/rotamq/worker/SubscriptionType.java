package io.rotamq.worker;

/** How a durable group of RotaMQ shares its messages among its members. */
public enum SubscriptionType {
    /** Any member gets any message, in no order. */
    SHARED,
    /** One member gets everything, and a second is refused. */
    EXCLUSIVE,
    /** One member per partition. */
    FAILOVER,
    /** One member per key, with one message of each key in flight. */
    KEY_SHARED
}
