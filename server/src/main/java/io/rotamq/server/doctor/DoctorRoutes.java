package io.rotamq.server.doctor;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Route;
import io.rotamq.config.settings.Configuration;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.server.monitoring.resources.NodeMonitor;
import io.rotamq.server.monitoring.status.Membership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** {@code GET /api/v1/doctor}: every node checks its machine, and this one compares them. */
public final class DoctorRoutes implements ApiModule {
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final Configuration configuration;
    private final Membership membership;
    private final NodeMonitor monitor;
    private final Health health;
    private final String software;
    private final Supplier<Catalog> streams;
    private final NodeQuery<Boolean, Report> check;
    private final NodeQuery<Boolean, Long> clock;

    /**
     * What the node says about itself.
     *
     * @param text that of {@code /health/ready}
     * @param slowDisk empty unless the disk is slow
     */
    public record Health(Supplier<String> text, Supplier<String> slowDisk) {}

    record Report(List<Finding> findings) {}

    /** {@code software} is this node's version, as it announces it to the others. */
    public DoctorRoutes(
            Configuration configuration,
            Nodes nodes,
            Membership membership,
            NodeMonitor monitor,
            Health health,
            String software,
            Supplier<Catalog> streams) {
        this.streams = streams;
        this.configuration = configuration;
        this.membership = membership;
        this.monitor = monitor;
        this.health = health;
        this.software = software;
        this.check = nodes.register("doctor.check", Boolean.class, Report.class, _ -> local());
        this.clock =
                nodes.register(
                        "doctor.clock", Boolean.class, Long.class, _ -> System.currentTimeMillis());
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.get("/api/v1/doctor", _ -> all()));
    }

    @Override
    public String openApi() {
        return "/openapi/doctor.yaml";
    }

    private Report local() {
        Set<String> linked =
                peers().stream()
                        .filter(Membership.Peer::reachable)
                        .map(Membership.Peer::node)
                        .collect(Collectors.toSet());
        monitor.down().forEach(down -> linked.remove(down.node()));
        List<Finding> findings = new ArrayList<>();
        findings.add(ClusterChecks.health(membership.node(), health.text().get()));
        MachineChecks.whileRunning(configuration, linked, health.slowDisk().get())
                .forEach(each -> findings.add(each.on(membership.node())));
        StreamChecks.compare(configuration.streams().declared(), streams.get())
                .forEach(each -> findings.add(each.on(membership.node())));
        return new Report(findings);
    }

    private Report all() throws ApiException {
        Answers<Report> answers = check.askAll(true, PATIENCE);
        List<Finding> findings = new ArrayList<>();
        answers.byNode().values().forEach(report -> findings.addAll(report.findings()));
        findings.addAll(CopyChecks.of(monitor.files().checkNow()));
        if (membership.status().isPresent()) {
            findings.addAll(ClusterChecks.nodes(monitor.down(), answers.unreachable()));
            long asked = System.currentTimeMillis();
            Map<String, Long> clocks = clock.askAll(true).byNode();
            findings.addAll(
                    ClusterChecks.clocks(
                            clocks, asked, System.currentTimeMillis(), membership.node()));
            Map<String, String> versions = new TreeMap<>(Map.of(membership.node(), software));
            peers().stream()
                    .filter(Membership.Peer::registered)
                    .forEach(peer -> versions.put(peer.node(), peer.software()));
            findings.add(ClusterChecks.versions(versions));
            findings.add(ClusterChecks.replicas(membership.replicationStatus()));
        }
        return new Report(findings);
    }

    private List<Membership.Peer> peers() {
        return membership.status().map(Membership.Status::peers).orElse(List.of());
    }
}
