package io.rotamq.server.admin;

import io.rotamq.api.HealthCheck;
import io.rotamq.api.MetricsSource;
import io.rotamq.api.Responder;
import io.rotamq.api.http.Exchange;
import io.rotamq.server.group.sharing.Sharing;
import io.rotamq.server.monitoring.status.DrainStatus;
import io.rotamq.server.monitoring.status.Durability;
import io.rotamq.server.monitoring.status.Membership;
import io.rotamq.server.monitoring.status.Phase;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether to send clients here: 200 while the broker accepts connections, else 503. A broker that
 * cannot take durable messages for a while, or is cut off from its cluster, is {@code degraded} but
 * ready; one whose store has failed has to be started anew.
 */
record ReadyHandler(
        Supplier<Phase> phase,
        Durability durability,
        Membership membership,
        Sharing sharing,
        Supplier<DrainStatus> drain,
        List<HealthCheck> checks)
        implements Responder {
    static ReadyHandler of(
            Supplier<Phase> phase, List<MetricsSource> sources, AdminServer.Services services) {
        return new ReadyHandler(
                phase,
                services.durability(),
                services.membership(),
                services.sharing(),
                services.drain(),
                HealthCheck.among(sources));
    }

    @Override
    public void respond(Exchange exchange) throws IOException {
        Phase now = phase.get();
        Durability.Health health = durability.health();
        boolean serves =
                now == Phase.READY
                        && health.serves()
                        && membership.admissionObstacle().isEmpty()
                        && !drain.get().draining();
        exchange.status(serves ? 200 : 503).send(text(now, health) + "\n");
    }

    String text() {
        return text(phase.get(), durability.health());
    }

    private String text(Phase now, Durability.Health health) {
        String ofCluster = membership.status().map(Membership.Status::problem).orElse("");
        if (now == Phase.READY && !health.serves()) {
            // A store without a majority knows neither the cause nor the remedy.
            return "failed: " + health.problem() + (ofCluster.isEmpty() ? "" : "; " + ofCluster);
        }
        Stream<String> builtIn = Stream.of(health.problem(), ofCluster, sharing.problem());
        String problems =
                Stream.concat(builtIn, checks.stream().map(HealthCheck::problem))
                        .filter(problem -> !problem.isEmpty())
                        .collect(Collectors.joining("; "));
        DrainStatus ofDrain = drain.get();
        if (now == Phase.READY && ofDrain.draining()) {
            return "draining: " + ofDrain.progress() + (problems.isEmpty() ? "" : "; " + problems);
        }
        Optional<String> obstacle = membership.admissionObstacle();
        if (now == Phase.READY && obstacle.isPresent()) {
            return "starting: " + obstacle.get() + (problems.isEmpty() ? "" : "; " + problems);
        }
        return now != Phase.READY || problems.isEmpty()
                ? now.name().toLowerCase(Locale.ROOT)
                : "degraded: " + problems;
    }
}
