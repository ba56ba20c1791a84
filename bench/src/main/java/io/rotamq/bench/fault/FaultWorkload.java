package io.rotamq.bench.fault;

import io.rotamq.bench.fault.history.Subscription;
import java.time.Duration;
import java.util.List;

/**
 * The kinds of traffic. Stream consumers and workers have clean sessions, all other subscribers
 * persistent ones.
 */
enum FaultWorkload {
    STREAMS,
    PLAIN,
    GROUPS,
    QOS2,
    DELAYED,
    BRIDGES,
    LEASES;

    /** Reads the whole stream after the last round, to find what was delivered but not kept. */
    static final Subscription REPLAY =
            new Subscription("replay", "stream", 3, 1, Subscription.Order.STREAM);

    static final Subscription KEYED =
            new Subscription("keyed", "group", 3, 1, Subscription.Order.PER_CONNECTION);

    static final Subscription RELEASED =
            new Subscription("delayed", "delayed", 1, 1, Subscription.Order.PER_CONNECTION);

    static final Subscription BRIDGED =
            new Subscription("bridged", "bridged", 1, 1, Subscription.Order.PER_CONNECTION);

    /** The first level of the topics whose jobs take time. */
    static final String JOBS = "jobs";

    static final Duration DELAY = Duration.ofSeconds(2);

    /** Of sessions, messages and the stream's records: longer than a run, shorter than a jump. */
    static final Duration LIFETIME = Duration.ofDays(1);

    static final String CONFIGURATION =
            """
            sharing:
              rules:
                - {share: keyed, strategy: key_shared, key: topic}
            """;

    private static final String STREAM_CONFIGURATION =
            """
            streams:
              - name: stream
                topics: [stream/#, jobs/#]
                partitions: 6
                retention: {max-age: 1d}
                key: topic
                subscriptions:
                  - {share: live, filter: stream/#, type: key_shared, max-retry-delay: 1s}
                  - {share: replay, filter: stream/#, type: failover}
            """;

    /** Further groups of that stream. No fault outlasts the first lease, and many the second. */
    private static final String LEASE_CONFIGURATION =
            """
            - {share: long-lease, filter: jobs/#, type: key_shared, affinity: none, lease: 5m}
            - {share: short-lease, filter: jobs/#, type: key_shared, affinity: none, lease: 5s}
            """
                    .indent(6);

    /** Empty if none of them needs the stream. */
    static String streamConfiguration(List<FaultWorkload> workloads) {
        if (workloads.contains(LEASES)) {
            return STREAM_CONFIGURATION + LEASE_CONFIGURATION;
        }
        return workloads.contains(STREAMS) ? STREAM_CONFIGURATION : "";
    }

    List<Subscription> subscriptions() {
        return switch (this) {
            case STREAMS ->
                    List.of(
                            new Subscription("live", "stream", 3, 1, Subscription.Order.STREAM),
                            REPLAY);
            case PLAIN ->
                    List.of(
                            unordered("plain-a", "plain", 1, 1),
                            unordered("plain-b", "plain", 1, 1));
            case GROUPS -> List.of(unordered("balanced", "group", 2, 1), KEYED);
            case QOS2 ->
                    List.of(
                            unordered("qos2-plain", "qos2", 1, 2),
                            unordered("qos2-group", "qos2", 2, 2));
            case DELAYED -> List.of(RELEASED);
            case BRIDGES -> List.of(BRIDGED);
            case LEASES ->
                    List.of(
                            new Subscription(
                                    "long-lease", JOBS, 0, 1, Subscription.Order.STREAM, true),
                            new Subscription("short-lease", JOBS, 0, 1, Subscription.Order.STREAM));
        };
    }

    /** What publishers put before the topics under this first level, and subscribers do not see. */
    static String prefixOf(String topic) {
        if (topic.equals(RELEASED.topic())) {
            return "$delayed/" + DELAY.toSeconds() + "/";
        }
        return topic.equals(BRIDGED.topic()) ? RemoteBroker.OUTBOUND_PREFIX : "";
    }

    private static Subscription unordered(String name, String topic, int members, int qos) {
        return new Subscription(name, topic, members, qos, Subscription.Order.NONE);
    }
}
