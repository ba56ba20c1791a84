package io.rotamq.tools.bench.load;

import io.rotamq.tools.client.Endpoint;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who publishes and who receives. Each group must get each message once.
 *
 * @param numbered whether user properties give each message an id, and its number within its topic
 */
public record Workload(
        Publishers publishers,
        List<Group> groups,
        Subscribers subscribers,
        Traffic traffic,
        boolean numbered) {
    public Workload(
            Publishers publishers, List<Group> groups, Subscribers subscribers, Traffic traffic) {
        this(publishers, groups, subscribers, traffic, false);
    }

    /** The same with or without numbers. */
    public Workload numbered(boolean next) {
        return new Workload(publishers, groups, subscribers, traffic, next);
    }

    /** An estimate of the heap that windows and verification need before the first message. */
    public double trackingBytes() {
        double perPublisher = 24.0 * traffic.inflight();
        for (Group group : groups) {
            perPublisher +=
                    64
                            + 4.0
                                    * publishers.topicsEach()
                                    * (group.ordered() ? 3 : group.filters().size());
        }
        return perPublisher * publishers.count();
    }

    /**
     * Publishers, spread over the nodes.
     *
     * @param topicsEach topics per publisher
     * @param ownTopics whether each topic has one publisher; otherwise all use the same topics
     */
    public record Publishers(
            List<Endpoint> nodes,
            int count,
            String prefix,
            int topicsEach,
            boolean ownTopics,
            Arrivals arrivals) {
        public Publishers(
                List<Endpoint> nodes, int count, String prefix, int topicsEach, boolean ownTopics) {
            this(nodes, count, prefix, topicsEach, ownTopics, new Arrivals.Interleaved());
        }

        /** The same with other arrivals. */
        public Publishers arriving(Arrivals next) {
            return new Publishers(nodes, count, prefix, topicsEach, ownTopics, next);
        }

        /** Numbers the pairs of publisher and topic, within which the order is checked. */
        int keyOf(int publisher, int sequence) {
            return publisher * topicsEach + arrivals.topic(publisher, sequence, topicsEach);
        }

        int topics() {
            return ownTopics ? count * topicsEach : topicsEach;
        }

        int topicOf(int publisher, int sequence) {
            int turn = arrivals.topic(publisher, sequence, topicsEach);
            return ownTopics ? publisher * topicsEach + turn : (publisher + turn) % topicsEach;
        }
    }

    /**
     * Subscribers that divide the messages among them. A non-shared subscriber is a group of one.
     *
     * @param filters one per member
     * @param ordered whether the group as a whole must keep the order per publisher and topic
     * @param share the share name; empty for a non-shared subscriber
     * @param streamType the type of the durable subscription that they expect, if any
     */
    public record Group(
            List<String> filters, boolean ordered, String share, @Nullable String streamType) {
        public Group(List<String> filters, boolean ordered) {
            this(filters, ordered, "", null);
        }
    }

    /**
     * How subscribers behave.
     *
     * @param backlog whether they are offline until publishing has ended
     * @param maxDelay the upper bound of the random processing time of a message
     * @param explicit whether they settle each message by a publish
     * @param jobs null unless messages are jobs whose waits are measured
     */
    public record Subscribers(
            List<Endpoint> nodes,
            int receiveMaximum,
            boolean persistent,
            boolean backlog,
            Duration maxDelay,
            boolean explicit,
            @Nullable Jobs jobs) {
        /** The same with or without explicit settlement. */
        public Subscribers settling(boolean explicitly) {
            return new Subscribers(
                    nodes, receiveMaximum, persistent, backlog, maxDelay, explicitly, jobs);
        }

        /** The same with other jobs. */
        public Subscribers running(@Nullable Jobs next) {
            return new Subscribers(
                    nodes, receiveMaximum, persistent, backlog, maxDelay, explicit, next);
        }
    }
}
