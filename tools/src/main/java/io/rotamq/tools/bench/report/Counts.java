package io.rotamq.tools.bench.report;

import java.util.ArrayList;
import java.util.List;

/**
 * The verification of a whole run, warm-up included. Deliveries are summed over the groups.
 *
 * @param missing accepted messages that a group did not get
 * @param outOfOrder first deliveries after a later message of the same publisher and topic
 * @param foreign deliveries of messages that this run did not publish
 */
public record Counts(
        long sent,
        long refused,
        long unacknowledged,
        long delivered,
        long missing,
        long duplicates,
        long outOfOrder,
        long foreign,
        long minPerSubscriber,
        long maxPerSubscriber) {
    /**
     * Describes the counts that break the guarantees of the QoS and of the subscriptions.
     *
     * @param orderViolations the part of {@link #outOfOrder} in groups that must keep order
     */
    public List<String> violations(int qos, long orderViolations) {
        List<String> violations = new ArrayList<>();
        if (unacknowledged > 0) {
            violations.add("unacknowledged publishes: " + unacknowledged);
        }
        if (missing > 0 && qos > 0) {
            violations.add("acknowledged but missing: " + missing);
        } else if (delivered == 0) {
            violations.add("no message was delivered");
        }
        if (duplicates > 0 && qos != 1) {
            violations.add("duplicates at QoS " + qos + ": " + duplicates);
        }
        if (orderViolations > 0) {
            violations.add("out of order: " + orderViolations);
        }
        return violations;
    }
}
