package io.rotamq.server.monitoring.status;

import io.rotamq.server.listener.admission.Admission;
import io.rotamq.server.listener.admission.Stage;
import io.rotamq.server.listener.admission.StageStatus;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One stage of a node's admission of connects, as the API and the metrics report it.
 *
 * @param permits null for a stage that has none
 * @param problem null unless some clients are delayed
 */
public record AdmissionStatus(
        String stage,
        int waiting,
        int delayed,
        int inProgress,
        @Nullable Integer permits,
        long turnedAway,
        @Nullable Problem problem) {

    /** What {@code rotamq status} and the dashboard show. */
    public record Problem(String text, String fix) {}

    /** Every stage, in the order in which clients pass them. */
    public static List<AdmissionStatus> of(Admission admission) {
        return admission.status().stream().map(AdmissionStatus::of).toList();
    }

    private static AdmissionStatus of(StageStatus status) {
        Stage stage = status.stage();
        return new AdmissionStatus(
                stage.name().toLowerCase(Locale.ROOT),
                status.waiting(),
                status.delayed(),
                status.inProgress(),
                stage == Stage.RATE || stage == Stage.OTHER_NODE ? null : status.permits(),
                status.turnedAway(),
                status.delayed() == 0 ? null : new Problem(text(status), fix(stage)));
    }

    private static String text(StageStatus status) {
        String who = status.waiting() == 1 ? "1 client waits" : status.waiting() + " clients wait";
        return who + " for " + status.stage().awaited();
    }

    private static String fix(Stage stage) {
        return switch (stage) {
            case RATE -> "If this lasts, raise limits.rate.connections or turn it off.";
            case HANDSHAKE ->
                    "If this lasts, add cores or nodes, or let the clients resume TLS sessions.";
            case PASSWORD -> "If this lasts, add cores, or give the devices generated passwords.";
            case LOGIN_HOOK ->
                    "If this lasts, check the service, or raise security.http.max-concurrent.";
            case OTHER_NODE ->
                    "Their sessions are being moved or recovered. See rotamq cluster status.";
            case SESSION -> "If this lasts, check the CPU, the disk and, in a cluster, etcd.";
        };
    }
}
