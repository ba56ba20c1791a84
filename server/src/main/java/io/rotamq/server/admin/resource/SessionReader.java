package io.rotamq.server.admin.resource;

import io.rotamq.api.ApiException;
import io.rotamq.api.Futures;
import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.admin.ShardAdmin;
import io.rotamq.core.connection.client.Refusal;
import io.rotamq.core.session.lifecycle.SessionEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads local sessions on their shards, one short task at a time. */
public record SessionReader(NodeAdmin admin) {
    private static final int BATCH = 2_000;

    /** In no order; sessions that have ended are left out. */
    public <T> List<T> read(List<String> clientIds, Function<SessionEntry, T> view)
            throws ApiException {
        List<T> all = new ArrayList<>();
        for (var shard :
                clientIds.stream().collect(Collectors.groupingBy(admin::shardOf)).entrySet()) {
            List<String> ids = shard.getValue();
            for (int from = 0; from < ids.size(); from += BATCH) {
                List<String> batch = ids.subList(from, Math.min(ids.size(), from + BATCH));
                all.addAll(
                        Futures.<List<T>>call(
                                then -> admin.shard(shard.getKey()).read(batch, view, then)));
            }
        }
        return all;
    }

    /** Newest first; with null, those of all clients. A login is refused on any shard. */
    List<Refusal> refusals(@Nullable String clientId) throws ApiException {
        List<Refusal> all = new ArrayList<>();
        for (ShardAdmin shard : admin.shards()) {
            all.addAll(Futures.<List<Refusal>>call(then -> shard.refusals(clientId, then)));
        }
        all.sort(Comparator.comparingLong(Refusal::time).reversed());
        return all;
    }
}
