package io.rotamq.server.admin.resource;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.Caller;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Route;
import io.rotamq.core.Node;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.server.listener.admission.Admission;
import io.rotamq.server.listener.tls.NodeCertificates;
import io.rotamq.server.monitoring.history.GroupLoad;
import io.rotamq.server.monitoring.loss.LossView;
import io.rotamq.server.monitoring.resources.NodeMonitor;
import io.rotamq.server.monitoring.resources.Resources;
import io.rotamq.server.monitoring.status.AdmissionStatus;
import io.rotamq.server.monitoring.status.DrainStatus;
import io.rotamq.server.monitoring.status.Membership;
import io.rotamq.server.monitoring.status.RebalanceStatus;
import io.rotamq.server.monitoring.status.RetainedStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The caller's identity, and the counters and health of all nodes. */
public final class OverviewRoutes implements ApiModule {
    private static final String VERSION =
            Objects.requireNonNullElse(
                    OverviewRoutes.class.getPackage().getImplementationVersion(), "development");
    private final long startedNanos = System.nanoTime();
    private final Node node;
    private final GroupLoad load;
    private final String local;
    private final Membership membership;
    private final Supplier<String> health;
    private final NodeMonitor monitor;
    private final Connects connects;
    private final long memoryLimit;
    private final NodeQuery<Boolean, NodeStatus> status;

    /** What decides whether, and when, this node serves a client. */
    public record Connects(
            Supplier<DrainStatus> drain,
            Admission admission,
            Supplier<RebalanceStatus> rebalance) {}

    /**
     * One node's part of the overview.
     *
     * @param retained null from a node of the previous release
     */
    public record NodeStatus(
            String node,
            String version,
            long uptimeSeconds,
            String health,
            int shards,
            long connections,
            long sessions,
            long backlog,
            long memoryBytes,
            long memoryLimit,
            long diskBytes,
            long diskLimit,
            Map<String, Long> counters,
            Map<String, Long> dropped,
            List<LossView> losses,
            Resources resources,
            List<NodeCertificates.Status> certificates,
            DrainStatus drain,
            RebalanceStatus rebalance,
            List<AdmissionStatus> admission,
            @Nullable RetainedStatus retained) {}

    record Login(String name, String role, boolean tokens, String node, String version) {}

    public OverviewRoutes(
            Node node,
            Nodes nodes,
            Membership membership,
            Supplier<String> health,
            NodeMonitor monitor,
            Connects connects,
            long memoryLimit) {
        this.connects = connects;
        this.monitor = monitor;
        this.memoryLimit = memoryLimit;
        this.node = node;
        this.load = new GroupLoad(node);
        this.local = nodes.local();
        this.membership = membership;
        this.health = health;
        this.status = nodes.register("status", Boolean.class, NodeStatus.class, _ -> localStatus());
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get("/api/v1/whoami", request -> login(request.caller())),
                Route.get("/api/v1/overview", _ -> overview()),
                Route.get("/api/v1/cluster", _ -> cluster()));
    }

    @Override
    public String openApi() {
        return "/openapi/overview.yaml";
    }

    @Override
    public void close() {
        monitor.close();
    }

    public Answers<NodeStatus> statuses() throws ApiException {
        return status.askAll(true);
    }

    private Login login(Caller caller) {
        return new Login(caller.name(), caller.role().label(), caller.hasToken(), local, VERSION);
    }

    private Map<String, Object> overview() throws ApiException {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("node", local);
        view.put("version", VERSION);
        view.put("time", System.currentTimeMillis());
        Answers<NodeStatus> answers = statuses();
        Collection<NodeStatus> all = answers.byNode().values();
        view.put("connections", all.stream().mapToLong(NodeStatus::connections).sum());
        view.put("sessions", all.stream().mapToLong(NodeStatus::sessions).sum());
        // Every node knows all groups and retained messages.
        view.put("groups", load.count());
        view.put("retained", node.retained());
        view.put("backlog", all.stream().mapToLong(NodeStatus::backlog).sum());
        view.put("memory-bytes", all.stream().mapToLong(NodeStatus::memoryBytes).sum());
        view.put("memory-limit", all.stream().mapToLong(NodeStatus::memoryLimit).sum());
        view.put("disk-bytes", sumKnown(all.stream().map(NodeStatus::diskBytes)));
        view.put("disk-limit", sumKnown(all.stream().map(NodeStatus::diskLimit)));
        view.put("counters", sum(all.stream().map(NodeStatus::counters)));
        view.put("dropped", sum(all.stream().map(NodeStatus::dropped)));
        view.put(
                "losses",
                LossView.total(
                        all.stream()
                                .map(NodeStatus::losses)
                                .filter(Objects::nonNull)
                                .flatMap(List::stream)));
        view.put("nodes", all);
        view.put("down", monitor.down());
        view.put("unreachable", answers.unreachable());
        return view;
    }

    private Map<String, Object> cluster() throws ApiException {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("node", local);
        view.putAll(ClusterViews.of(membership));
        Answers<NodeStatus> answers = statuses();
        view.put("nodes", answers.byNode().values());
        view.put("file-problems", monitor.files().problems());
        view.put("down", monitor.down());
        view.put("unreachable", answers.unreachable());
        return view;
    }

    private static long sumKnown(Stream<@Nullable Long> parts) {
        return parts.mapToLong(part -> part == null ? 0 : part).sum();
    }

    private static Map<String, Long> sum(Stream<Map<String, Long>> parts) {
        Map<String, Long> sums = new LinkedHashMap<>();
        parts.forEach(part -> part.forEach((name, value) -> sums.merge(name, value, Long::sum)));
        return sums;
    }

    private NodeStatus localStatus() {
        Map<String, Long> counters = new LinkedHashMap<>();
        for (Counter counter : Counter.values()) {
            counters.put(counter.metric(), node.total(counter));
        }
        Map<String, Long> dropped = new LinkedHashMap<>();
        for (DropReason reason : DropReason.values()) {
            dropped.put(reason.label(), node.dropped(reason));
        }

        long closed =
                node.total(
                        Counter.CONNECTIONS_CLOSED); // first, so the difference is never negative
        return new NodeStatus(
                local,
                VERSION,
                Duration.ofNanos(System.nanoTime() - startedNanos).toSeconds(),
                health.get(),
                node.shards(),
                node.total(Counter.CONNECTIONS_OPENED) - closed,
                node.sessions(),
                load.backlog(),
                node.memoryUsed(),
                memoryLimit,
                node.pageBudget().used(),
                node.pageBudget().limit(),
                counters,
                dropped,
                LossView.of(node),
                monitor.resources(),
                monitor.certificates(),
                connects.drain().get(),
                connects.rebalance().get(),
                AdmissionStatus.of(connects.admission()),
                RetainedStatus.of(node));
    }
}
