package io.rotamq.core.stream.purge;

import io.rotamq.core.durablegroup.DurableGroup;
import io.rotamq.core.durablegroup.PartitionJobs;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * Purges records from this node's partitions of one stream. Owned by the stream's shard.
 *
 * @param groups a view of those that are running
 */
public record Purges(EventLoop loop, Collection<DurableGroup> groups) {

    /** No seek may run meanwhile, since it would move jobs between the log and their rows. */
    public void purgeKey(Partition partition, PurgeRequest request, Callback<PurgeReply> then) {
        new KeyScan(this, partition, request, then).start();
    }

    /**
     * Marks records, in the order of their offsets, and drops their unfinished jobs. The caller
     * saves the marks. A group that is opening finds them by itself.
     */
    public void purge(Partition partition, List<StreamRecord> records) {
        if (!records.isEmpty()) {
            records.forEach(each -> partition.purged().add(each.offset()));
            jobs(partition).forEach(each -> each.purged(records));
        }
    }

    /** Of the groups that have opened the partition. */
    List<PartitionJobs> jobs(Partition partition) {
        return groups.stream().map(each -> each.jobs(partition)).filter(Objects::nonNull).toList();
    }
}
