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
    /** The number of checks with this verdict. */
    public long count(Verdict verdict) {
        return checks.stream().filter(check -> check.finding().verdict() == verdict).count();
    }

    /** The count of each verdict that occurred, and of violations in any case. */
    public String summary() {
        return Stream.of(Verdict.values())
                .filter(verdict -> verdict == Verdict.VIOLATES || count(verdict) > 0)
                .map(verdict -> verdict.label() + ": " + count(verdict))
                .collect(Collectors.joining(", "));
    }
}
