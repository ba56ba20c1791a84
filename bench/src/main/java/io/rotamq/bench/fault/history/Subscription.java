package io.rotamq.bench.fault.history;

/**
 * Clients that together must get every acknowledged message under a first topic level.
 *
 * @param name also the share name, if there is more than one member
 * @param members 0 for a group that worker processes serve
 * @param qos of publishes and deliveries; 2 forbids duplicates
 * @param leaseOutlastsFaults whether its workers must keep their jobs through every fault
 */
public record Subscription(
        String name, String topic, int members, int qos, Order order, boolean leaseOutlastsFaults) {
    public Subscription(String name, String topic, int members, int qos, Order order) {
        this(name, topic, members, qos, order, false);
    }

    /** Which first deliveries of a key must be in order. */
    public enum Order {
        NONE,
        /** Those that were published on the same connection. */
        PER_CONNECTION,
        /** All of them; each delivery also has a position in the stream. */
        STREAM
    }

    public String filter() {
        return (members > 1 ? "$share/" + name + "/" : "") + topic + "/#";
    }

    boolean matches(MessageId message) {
        return message.key().startsWith(topic + "/");
    }
}
