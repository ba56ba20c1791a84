package io.rotamq.server.cluster.replication;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Route;
import io.rotamq.cluster.supervisor.EtcdSupervisor;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.adoption.StoreRemoval;
import io.rotamq.replication.Removal;
import io.rotamq.replication.Replication;
import io.rotamq.replication.ReplicationStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The route that removes a node.
 *
 * @param cluster null on a standalone broker
 * @param replication likewise
 * @param etcd the current supervisor; empty unless the peers run etcd
 */
public record ReplicationRoutes(
        @Nullable Cluster cluster,
        @Nullable ClusterReplication replication,
        Supplier<Optional<EtcdSupervisor>> etcd)
        implements ApiModule {
    private static final long ETCD_SECONDS = 10;

    @Override
    public List<Route> routes() {
        return List.of(Route.delete("/api/v1/cluster/nodes/{node}", this::remove));
    }

    @Override
    public String openApi() {
        return "/openapi/replication.yaml";
    }

    private Object remove(ApiRequest request) throws ApiException {
        String node = request.path("node");
        boolean oldDisk = request.flag("old-disk");
        EtcdSupervisor supervisor = etcd.get().orElse(null);
        boolean member = !oldDisk && supervisor != null && supervisor.status().hasVoter(node);
        boolean onlyCopy = hasOnlyCopy(node);
        if (onlyCopy && !request.flag("force")) {
            throw ApiException.conflict(
                    "%s has the only copy of its sessions and backlogs: start it, or force the removal and lose them"
                            .formatted(node));
        }
        if ((!member && !onlyCopy) || hasReplicas(node)) {
            moveReplicas(node, request.flag("force"), oldDisk);
        }
        if (onlyCopy) {
            giveUpStore(node);
        }
        if (member) {
            try {
                Objects.requireNonNull(supervisor).remove(node);
            } catch (IOException e) {
                throw ApiException.unavailable(
                        "the etcd member of %s is not removed yet: %s; try again"
                                .formatted(node, e.getMessage()));
            }
        }
        return Map.of("node", node);
    }

    /** Whether the others wait for a dead node that none of them can adopt. */
    private boolean hasOnlyCopy(String node) {
        return cluster != null
                && replication != null
                && cluster.replicated().isMissing(node)
                && !replication.statefulNodes().contains(node);
    }

    private void giveUpStore(String node) throws ApiException {
        CompletableFuture<Boolean> recorded = new CompletableFuture<>();
        StoreRemoval.run(
                Objects.requireNonNull(cluster).ports().registry(), node, recorded::complete);
        if (!recorded.completeOnTimeout(false, ETCD_SECONDS, TimeUnit.SECONDS).join()) {
            throw ApiException.unavailable("etcd has not confirmed the removal: try again");
        }
    }

    private boolean hasReplicas(String node) {
        return Optional.ofNullable(replication).flatMap(ClusterReplication::running).stream()
                .flatMap(running -> running.status().nodes().stream())
                .anyMatch(each -> each.node().equals(node));
    }

    private void moveReplicas(String node, boolean force, boolean oldDisk) throws ApiException {
        Replication running =
                Optional.ofNullable(replication)
                        .flatMap(ClusterReplication::running)
                        .orElseThrow(() ->
                                ApiException.conflict(
                                        "this broker replicates nothing, so there is"
                                                + " nothing to move: just stop the node"));
        switch (oldDisk ? running.removeOldDisks(node) : running.remove(node, force)) {
            case Removal.Accepted() -> {}
            case Removal.UnknownNode() ->
                    throw ApiException.notFound(
                            "no node \"%s\": the nodes are %s"
                                    .formatted(
                                            node,
                                            running.status().nodes().stream()
                                                    .map(ReplicationStatus.Node::node)
                                                    .collect(Collectors.joining(", "))));
            case Removal.Refused(String reason) -> throw ApiException.conflict(reason);
            case Removal.Unavailable() ->
                    throw ApiException.unavailable("etcd has not confirmed the removal: try again");
        }
    }
}
