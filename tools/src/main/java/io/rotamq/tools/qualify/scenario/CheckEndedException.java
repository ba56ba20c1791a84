package io.rotamq.tools.qualify.scenario;

import io.rotamq.tools.qualify.report.Finding;
import io.rotamq.tools.qualify.report.Verdict;
import org.jspecify.annotations.Nullable;

/** Ends a check early with a finding. */
public final class CheckEndedException extends RuntimeException {
    private final Finding finding;

    private CheckEndedException(Verdict verdict, @Nullable String statement, String observed) {
        super(observed, null, false, false);
        finding = new Finding(verdict, statement, observed);
    }

    /** The broker broke this statement or section of MQTT 5. */
    public static CheckEndedException violates(String statement, String observed) {
        return new CheckEndedException(Verdict.VIOLATES, statement, observed);
    }

    /** The broker lacks an optional feature. */
    public static CheckEndedException notOffered(String feature) {
        return new CheckEndedException(
                Verdict.NOT_OFFERED, null, "The broker does not offer " + feature + ".");
    }

    /** The check cannot continue, for a reason that is not a violation. */
    public static CheckEndedException notRun(String cause) {
        return new CheckEndedException(Verdict.NOT_RUN, null, cause);
    }

    /** The check's outcome. */
    public Finding finding() {
        return finding;
    }
}
