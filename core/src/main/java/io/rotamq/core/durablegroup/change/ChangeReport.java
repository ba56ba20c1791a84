package io.rotamq.core.durablegroup.change;

import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * How far a change is on one node. That the node reports at all shows that its publishes go to the
 * new stream.
 *
 * @param flushed every earlier job that was published there is in the log, or has been refused
 * @param sealed the group's readers there know where the earlier jobs end
 * @param partitions those that it leads
 */
public record ChangeReport(boolean flushed, boolean sealed, List<Part> partitions) {

    /**
     * One partition.
     *
     * @param streamId that of its last record, which differs from the stream's after a restore
     * @param finished whether the group has no job left in it
     */
    public record Part(int index, long end, long streamId, boolean finished) {}

    static ChangeReport of(
            boolean flushed, SourceStream source, StreamStatus stream, long groupId) {
        Map<Integer, Long> ends = new HashMap<>();
        stream.partitions().forEach(each -> ends.put(each.partition(), each.end()));
        List<Part> parts = new ArrayList<>();
        boolean sealed = false;
        if (groupId == stream.definition().id()) {
            // The group does not read this stream yet.
            stream.partitions()
                    .forEach(each ->
                            parts.add(
                                    new Part(
                                            each.partition(),
                                            each.end(),
                                            source.streamId(each.partition(), each.end() - 1),
                                            false)));
        }
        for (GroupStatus group : stream.groups()) {
            GroupDefinition.Change change = group.definition().change();
            if (group.definition().id() == groupId && change != null) {
                sealed = change.isSealed();
                for (GroupStatus.Progress each : group.partitions()) {
                    int index = each.partition();
                    long end = Objects.requireNonNull(ends.get(index));
                    parts.add(
                            new Part(index, end, source.streamId(index, end - 1), each.lag() == 0));
                }
            }
        }
        // The option sequence may have left messages behind, which are appended later.
        return new ChangeReport(
                flushed && stream.gate().getOrDefault(GateFigure.PARKED_MESSAGES, 0L) == 0,
                sealed,
                parts);
    }

    public Encoder writeTo(Encoder out) {
        return out.flag(flushed)
                .flag(sealed)
                .list(
                        partitions,
                        each ->
                                out.number(each.index())
                                        .number(each.end())
                                        .number(each.streamId())
                                        .flag(each.finished()));
    }

    public static ChangeReport read(Decoder in) {
        return new ChangeReport(
                in.flag(),
                in.flag(),
                in.list(() -> new Part(in.integer(), in.number(), in.number(), in.flag())));
    }
}
