package io.rotamq.core;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.memory.paging.PageBudget;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Ports;
import io.rotamq.core.publish.retained.RetainedStore;
import io.rotamq.core.publish.retained.RetainedVersions;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.lifecycle.SessionDirectory;
import io.rotamq.core.store.IdGenerator;
import io.rotamq.core.worker.PendingClaim;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The configuration and the thread-safe structures that all shards of a node share.
 *
 * @param memory the budget for messages
 * @param sessionMemory the budget for sessions, excluding their messages
 * @param claimMemory the budget for what workers send before a group takes their claims
 * @param pages the budget for queued messages on disk
 * @param directory which shard owns which session
 * @param ids allocates the ids of stored records
 * @param durableShards bit set of the shards that have durable sessions
 */
record SharedState(
        CoreSettings settings,
        Ports ports,
        Routes routes,
        RetainedStore retained,
        MemoryBudget memory,
        MemoryBudget sessionMemory,
        MemoryBudget claimMemory,
        PageBudget pages,
        SessionDirectory directory,
        IdGenerator ids,
        AtomicLong durableShards) {

    /**
     * @param clusterNode the node's name in its cluster; null for a standalone node
     */
    static SharedState create(
            CoreSettings settings, Ports ports, long seed, @Nullable String clusterNode) {
        RetainedVersions versions =
                clusterNode == null ? null : new RetainedVersions(clusterNode, ports.clock());
        MemoryBudget memory = new MemoryBudget(settings.limits().memory());
        return new SharedState(
                settings,
                ports,
                new Routes(settings.sharing(), settings.shards(), seed),
                new RetainedStore(settings.limits(), seed, versions),
                memory,
                new MemoryBudget(settings.sessions().memory()),
                PendingClaim.budget(memory.limit()),
                new PageBudget(settings.paging(), memory),
                new SessionDirectory(seed),
                new IdGenerator(),
                new AtomicLong());
    }
}
