package io.rotamq.server.monitoring.status;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far a node's drain has come. Other nodes read its JSON form, so only add to it.
 *
 * @param rate as the operator wrote it; null unless the node drains
 * @param clients those that are still connected
 * @param finishing the workers among them that get no further jobs, and are waited for
 */
public record DrainStatus(
        boolean draining,
        @Nullable String rate,
        int clients,
        int finishing,
        long disconnected,
        Restart restart) {
    public static final DrainStatus OFF =
            new DrainStatus(
                    false,
                    null,
                    0,
                    0,
                    0,
                    new Restart(false, false, true, List.of(), List.of(), List.of()));

    /**
     * Whether the node may be restarted.
     *
     * @param drained it refuses clients, has none, leads nothing, and has checked the other nodes
     * @param safe it is drained, and there is no obstacle
     * @param accepting it takes new clients, as it does during the delay
     * @param leads the slots, and {@code etcd}, that it has yet to hand over
     * @param obstacles the majorities that a restart would cost now
     * @param warnings what any restart costs in this cluster
     */
    public record Restart(
            boolean drained,
            boolean safe,
            boolean accepting,
            List<String> leads,
            List<String> obstacles,
            List<String> warnings) {}

    /** For the health of a draining node. */
    public String progress() {
        String left =
                switch (clients) {
                    case 0 -> "no clients left";
                    case 1 -> "1 client left";
                    default -> clients + " clients left";
                };
        return restart == null ? left : left + advice(restart);
    }

    private static String advice(Restart restart) {
        if (!restart.obstacles().isEmpty()) {
            return "; do not restart it: " + String.join("; ", restart.obstacles());
        }
        if (restart.safe()) {
            return restart.warnings().isEmpty()
                    ? "; it can be restarted"
                    : "; it can be restarted, but " + String.join("; ", restart.warnings());
        }
        if (restart.accepting()) {
            return "; it accepts clients until its delay ends";
        }
        return restart.leads().isEmpty()
                ? ""
                : "; it still leads " + String.join(", ", restart.leads());
    }
}
