package io.rotamq.worker.ledger;

/**
 * One filter of a SUBSCRIBE, with its options.
 *
 * @param identifier the Subscription Identifier, or 0 for none
 * @param qos the requested QoS
 */
public record Subscription(
        String filter,
        int identifier,
        int qos,
        boolean noLocal,
        boolean retainAsPublished,
        int retainHandling) {
    private static final int MAX_IDENTIFIER = 268_435_455;

    public Subscription {
        TopicFilter.validate(filter);
        checkRange("a subscription identifier", identifier, MAX_IDENTIFIER);
        checkRange("QoS", qos, 2);
        checkRange("Retain Handling", retainHandling, 2);
        if (noLocal && TopicFilter.isShared(filter)) {
            throw new IllegalArgumentException(
                    "a shared subscription cannot be No Local [MQTT-3.8.3-4]");
        }
    }

    /** QoS 1, no identifier, and retained messages only if the subscription is new. */
    public static Subscription of(String filter) {
        return new Subscription(filter, 0, 1, false, false, 1);
    }

    public Subscription withIdentifier(int identifier) {
        return new Subscription(
                filter, identifier, qos, noLocal, retainAsPublished, retainHandling);
    }

    /** Whether the filter is {@code $share/NAME/FILTER}. */
    public boolean isShared() {
        return TopicFilter.isShared(filter);
    }

    /** Whether the filter, without any share name, matches the topic. */
    public boolean matches(String topic) {
        return new TopicFilter(filter).matches(topic.split("/", -1));
    }

    private static void checkRange(String name, int value, int max) {
        if (value < 0 || value > max) {
            throw new IllegalArgumentException(name + " is 0 to " + max + ", not " + value);
        }
    }
}
