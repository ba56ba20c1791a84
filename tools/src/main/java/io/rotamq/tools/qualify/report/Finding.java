package io.rotamq.tools.qualify.report;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of one check.
 *
 * @param statement the violated statement's id, or its section if the standard gives it no id
 * @param observed what the broker did, as a sentence
 */
public record Finding(Verdict verdict, @Nullable String statement, String observed) {
    /** Required or recommended behaviour. */
    public static Finding conforms(String observed) {
        return new Finding(Verdict.CONFORMS, null, observed);
    }

    /** One of several allowed behaviours. */
    public static Finding choice(String observed) {
        return new Finding(Verdict.PERMITTED_CHOICE, null, observed);
    }

    /** The verdict, followed by the statement if there is one. */
    public String heading() {
        return verdict.label() + (statement == null ? "" : " " + statement);
    }
}
