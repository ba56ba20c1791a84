package io.rotamq.tools.qualify.report;

import java.util.List;

/**
 * A check's finding and its evidence.
 *
 * @param method what the check does
 * @param aboutGate whether the finding is about the worker library's gate and not the broker
 * @param published the event ids of the records that the broker accepted, in order
 * @param cleanupFailures sessions and retained messages that are left to expire
 */
public record CheckResult(
        String id,
        String method,
        Finding finding,
        boolean aboutGate,
        List<String> published,
        List<RecordTrace> records,
        List<ClientEvent> events,
        List<String> cleanupFailures) {
    /** The finding's heading, unless the broker deserves no credit for it. */
    public String heading() {
        return aboutGate ? "gate works" : finding.heading();
    }
}
