package io.rotamq.core.stream.gate;

import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.List;

/**
 * Asks a partition which ids it has stored as jobs of a group that has left it since. The answer is
 * their indexes.
 *
 * @param groupId the group's identifier in that stream
 * @param since the start of the asking stream's window
 * @param until no job of the group was stored after this time
 * @param end the offset after the group's jobs in the partition
 */
public record IdQuery(long groupId, long since, long until, long end, List<Digest> ids) {
    /** Of a key and an id. */
    public record Digest(long high, long low) {}

    /** How a gate reaches those of other streams. */
    public interface Router {
        Catalog catalog();

        int partitionOf(StreamDefinition stream, String key);

        /** Asks the partition's leader, and answers on the caller's shard. */
        void ask(
                StreamDefinition stream,
                int partition,
                IdQuery query,
                Callback<List<Integer>> then);
    }

    public Encoder writeTo(Encoder out) {
        return out.number(groupId)
                .number(since)
                .number(until)
                .number(end)
                .list(ids, each -> out.number(each.high()).number(each.low()));
    }

    public static IdQuery read(Decoder in) {
        return new IdQuery(
                in.number(),
                in.number(),
                in.number(),
                in.number(),
                in.list(() -> new Digest(in.number(), in.number())));
    }
}
