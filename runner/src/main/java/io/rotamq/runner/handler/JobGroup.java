package io.rotamq.runner.handler;

/**
 * The group that jobs come from, as its broker describes it.
 *
 * @param name the share name; empty for a subscription that is not shared
 * @param filter the whole filter, such as {@code $share/db/meters/#}
 * @param durable whether it is a durable group of RotaMQ, whose jobs have an id and a position
 * @param type such as {@code key_shared} or {@code failover}; empty if the broker does not say
 */
public record JobGroup(String name, String filter, boolean durable, String type) {
    /** Whether one runner at a time has a partition, and gets its jobs in order. */
    public boolean ordersPartitions() {
        return durable && (type.equals("failover") || type.equals("exclusive"));
    }

    /** Whether the broker has one job of each key out at a time. */
    public boolean ordersKeys() {
        return durable && type.equals("key_shared");
    }
}
