package io.rotamq.tools.qualify.report;

import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A whole qualification. Its components, in kebab case, are the fields of report.json. */
public record Report(
        String broker,
        Instant started,
        String topicPrefix,
        String shareName,
        long timeoutMillis,
        long settleMillis,
        Capabilities capabilities,
        List<CheckResult> checks) {
    /** The number of checks that gave the broker this verdict. */
    public long count(Verdict verdict) {
        return checks.stream()
                .filter(check -> !check.aboutGate() && check.finding().verdict() == verdict)
                .count();
    }

    /** The checks that found a permitted choice which can harm a pool of workers. */
    public List<CheckResult> risks() {
        return checks.stream().filter(check -> check.finding().risk() != null).toList();
    }

    /** The count of each verdict that occurred, of violations in any case, and of risks. */
    public String summary() {
        long gate = checks.stream().filter(CheckResult::aboutGate).count();
        return Stream.of(Verdict.values())
                        .filter(verdict -> verdict == Verdict.VIOLATES || count(verdict) > 0)
                        .map(verdict -> verdict.label() + ": " + count(verdict))
                        .collect(Collectors.joining(", "))
                + "; risks: "
                + risks().size()
                + (gate == 0 ? "" : "; not counted: " + gate + " of the worker library's gate");
    }
}
