package io.rotamq.server.monitoring.status;

import io.rotamq.core.Node;
import io.rotamq.server.monitoring.status.AdmissionStatus.Problem;
import org.jspecify.annotations.Nullable;

/**
 * How near a node's retained messages are to their limits.
 *
 * @param usedPercent of the nearer limit
 * @param problem null unless publishes will soon be refused, or are
 */
public record RetainedStatus(int usedPercent, @Nullable Problem problem) {
    private static final int WARNING_PERCENT = 80;

    public static RetainedStatus of(Node node) {
        int percent = (int) (100 * node.retainedUsage());
        if (percent < WARNING_PERCENT) {
            return new RetainedStatus(percent, null);
        }
        return new RetainedStatus(
                percent,
                new Problem(
                        "Retained messages use "
                                + percent
                                + "% of their limit, at which further ones are refused",
                        "Delete some with rotamq retained delete, or raise retained.max-messages"
                                + " or retained.max-bytes."));
    }
}
