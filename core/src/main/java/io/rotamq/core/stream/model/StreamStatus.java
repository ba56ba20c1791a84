package io.rotamq.core.stream.model;

import java.util.List;

/**
 * A stream at one moment. Counts are since the broker started.
 *
 * @param appended messages stored
 */
public record StreamStatus(
        StreamDefinition definition,
        long appended,
        List<PartitionStatus> partitions,
        List<SubscriptionStatus> subscriptions) {
    /**
     * The retained range of a partition.
     *
     * @param end the offset that the next message gets
     * @param bytes before compression
     */
    public record PartitionStatus(int partition, long start, long end, long bytes) {}

    public long messages() {
        return partitions.stream().mapToLong(each -> each.end() - each.start()).sum();
    }

    public long bytes() {
        return partitions.stream().mapToLong(PartitionStatus::bytes).sum();
    }
}
