package io.rotamq.tools.bench.load;

/** The running totals of one loop's clients, or a sum of such. */
final class Counters {
    long connected;
    long lostConnections;
    long published;
    long unacknowledged;
    long refused;
    long finishedPublishers;
    long runningJobs;

    /** First deliveries only. */
    long delivered;

    long duplicates;
    long outOfOrder;

    /** Deliveries of messages that this run did not publish. */
    long foreign;

    void add(Counters other) {
        connected += other.connected;
        lostConnections += other.lostConnections;
        published += other.published;
        unacknowledged += other.unacknowledged;
        refused += other.refused;
        finishedPublishers += other.finishedPublishers;
        runningJobs += other.runningJobs;
        delivered += other.delivered;
        duplicates += other.duplicates;
        outOfOrder += other.outOfOrder;
        foreign += other.foreign;
    }

    /** Publishes that the broker must deliver; at QoS 0, all that were sent. */
    long accepted() {
        return published - unacknowledged - refused;
    }
}
