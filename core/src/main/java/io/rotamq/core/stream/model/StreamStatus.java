package io.rotamq.core.stream.model;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A stream at one moment. Counts are since the broker started.
 *
 * @param appended messages stored
 * @param partitions in a cluster, those whose leader replied
 * @param unreachable the nodes that did not reply
 * @param gate empty unless the stream has {@code deduplicate} or {@code sequence}
 * @param keys whether recent messages have the stream's key
 */
public record StreamStatus(
        StreamDefinition definition,
        long appended,
        List<PartitionStatus> partitions,
        List<GroupStatus> groups,
        List<String> unreachable,
        Map<GateFigure, Long> gate,
        KeySample keys) {

    /**
     * The retained range of a partition.
     *
     * @param end the offset that the next message gets
     * @param bytes before compression
     * @param leader null on a standalone broker
     * @param purged the records in that range that nobody will get
     */
    public record PartitionStatus(
            int partition, long start, long end, long bytes, @Nullable String leader, long purged) {
        public PartitionStatus(
                int partition, long start, long end, long bytes, @Nullable String leader) {
            this(partition, start, end, bytes, leader, 0);
        }

        public PartitionStatus(int partition, long start, long end, long bytes) {
            this(partition, start, end, bytes, null);
        }

        /** Refuses an offset outside the retained range. */
        public void checkRange(Position position) throws StreamException {
            if (position instanceof Position.Offset(long offset)
                    && (offset < start || offset > end)) {
                throw StreamException.invalid(
                        "offset %d is out of range: partition %d allows %d to %d"
                                .formatted(offset, partition, start, end));
            }
        }
    }

    /** The partitions that this status does not cover. */
    public List<Integer> unavailablePartitions() {
        Set<Integer> covered =
                partitions.stream().map(PartitionStatus::partition).collect(Collectors.toSet());
        return IntStream.range(0, definition.partitions())
                .boxed()
                .filter(each -> !covered.contains(each))
                .toList();
    }

    public long messages() {
        return partitions.stream().mapToLong(each -> each.end() - each.start()).sum();
    }

    /** The {@link #messages} that have not been purged. */
    public long unpurged() {
        return messages() - partitions.stream().mapToLong(PartitionStatus::purged).sum();
    }

    public long bytes() {
        return partitions.stream().mapToLong(PartitionStatus::bytes).sum();
    }
}
