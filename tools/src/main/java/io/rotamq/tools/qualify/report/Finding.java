package io.rotamq.tools.qualify.report;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one check.
 *
 * @param statement the violated statement's id, or its section if the standard gives it no id
 * @param observed what the broker did, as a sentence
 * @param risk what a permitted choice can cost a pool of workers: loss, delay or reordering
 */
public record Finding(
        Verdict verdict, @Nullable String statement, String observed, @Nullable String risk) {
    /** A finding without a risk. */
    public Finding(Verdict verdict, @Nullable String statement, String observed) {
        this(verdict, statement, observed, null);
    }

    /** Required or recommended behaviour. */
    public static Finding conforms(String observed) {
        return new Finding(Verdict.CONFORMS, null, observed);
    }

    /** One of several allowed behaviours. */
    public static Finding choice(String observed) {
        return new Finding(Verdict.PERMITTED_CHOICE, null, observed);
    }

    /** This finding with a risk, if the condition holds. */
    public Finding withRiskIf(boolean condition, String kind) {
        return condition ? new Finding(verdict, statement, observed, kind) : this;
    }

    /** The verdict, followed by the statement or the risk if there is one. */
    public String heading() {
        return verdict.label()
                + (statement == null ? "" : " " + statement)
                + (risk == null ? "" : ", RISK OF " + risk.toUpperCase(Locale.ROOT));
    }
}
