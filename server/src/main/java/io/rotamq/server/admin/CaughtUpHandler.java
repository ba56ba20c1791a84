package io.rotamq.server.admin;

import io.rotamq.api.Responder;
import io.rotamq.api.http.Exchange;
import io.rotamq.cluster.supervisor.SupervisorStatus;
import io.rotamq.server.monitoring.status.Membership;
import io.rotamq.server.monitoring.status.Phase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The probe for rolling restarts: 503 until this node's replicas have been in sync and its etcd has
 * served, then as {@link ReadyHandler}. It ignores other nodes' replicas and later elections, so
 * that the loss of one node does not take the others out of service. Thread-safe.
 */
final class CaughtUpHandler implements Responder {
    private final ReadyHandler ready;
    private volatile boolean caughtUp;

    CaughtUpHandler(ReadyHandler ready) {
        this.ready = ready;
    }

    @Override
    public void respond(Exchange exchange) throws IOException {
        if (!caughtUp && ready.phase().get() == Phase.READY) {
            List<String> behind = behind(ready.membership());
            if (!behind.isEmpty()) {
                exchange.status(503).send("catching up: " + String.join(", ", behind) + "\n");
                return;
            }
            caughtUp = true;
        }
        ready.respond(exchange);
    }

    private static List<String> behind(Membership membership) {
        List<String> behind = new ArrayList<>();
        membership
                .replicationStatus()
                .filter(status -> status.replicas() > 1)
                .ifPresent(status -> behind.addAll(status.behindOn(membership.node())));
        // The node also works through its peers' members, but the next restart needs its vote.
        if (membership.supervisedEtcd().stream()
                .flatMap(etcd -> etcd.members().stream())
                .anyMatch(member ->
                        member.peer().name().equals(membership.node())
                                && member.state() != SupervisorStatus.State.SERVING)) {
            behind.add("etcd");
        }
        return behind;
    }
}
