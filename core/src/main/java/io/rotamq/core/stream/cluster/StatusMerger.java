package io.rotamq.core.stream.cluster;

import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.JobStatus;
import io.rotamq.core.stream.model.KeySample;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Combines the nodes' parts of a stream's status, given by node name. */
record StatusMerger(StreamDefinition stream, StreamPeers peers, Map<String, StreamStatus> parts) {
    StreamStatus merge(Set<String> expected) {
        Set<String> unreachable = new TreeSet<>(expected);
        IntStream.range(0, stream.partitions())
                .mapToObj(peers::lastLeader)
                .filter(Objects::nonNull)
                .forEach(unreachable::add);
        unreachable.removeAll(parts.keySet());
        Map<Integer, StreamStatus.PartitionStatus> partitions = new TreeMap<>();
        parts.forEach((node, part) ->
                part.partitions().forEach(each -> put(partitions, each.partition(), node, each)));
        Map<GateFigure, Long> gate = new EnumMap<>(GateFigure.class);
        parts.values()
                .forEach(part ->
                        part.gate()
                                .forEach((figure, value) -> gate.merge(figure, value, Long::sum)));
        return new StreamStatus(
                stream,
                parts.values().stream().mapToLong(StreamStatus::appended).sum(),
                List.copyOf(partitions.values()),
                stream.groups().stream().map(this::group).toList(),
                List.copyOf(unreachable),
                gate,
                parts.values().stream()
                        .map(StreamStatus::keys)
                        .reduce(KeySample.NONE, KeySample::plus));
    }

    private GroupStatus group(GroupDefinition definition) {
        Set<String> workers = new LinkedHashSet<>();
        Map<Integer, GroupStatus.Progress> partitions = new TreeMap<>();
        Map<GroupCounter, Long> counts = new EnumMap<>(GroupCounter.class);
        List<JobStatus> jobs = new ArrayList<>();
        parts.forEach((node, part) -> {
            for (GroupStatus status : part.groups()) {
                if (status.definition().id() == definition.id()) {
                    workers.addAll(status.workers());
                    jobs.add(status.jobs());
                    status.partitions()
                            .forEach(each -> put(partitions, each.partition(), node, each));
                    status.counts()
                            .forEach((counter, count) -> counts.merge(counter, count, Long::sum));
                }
            }
        });
        return new GroupStatus(
                definition,
                List.copyOf(workers),
                List.copyOf(partitions.values()),
                counts,
                jobs.stream().reduce(JobStatus.NONE, (a, b) -> a.plus(b, definition.type())));
    }

    /** A deposed leader may still report the partition. */
    private <T> void put(Map<Integer, T> byPartition, int partition, String node, T value) {
        if (node.equals(peers.lastLeader(partition))) {
            byPartition.put(partition, value);
        }
    }
}
