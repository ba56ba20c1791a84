package io.rotamq.tools.qualify.report;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** How a broker's observed behaviour relates to MQTT 5. */
public enum Verdict {
    /** The broker did what the standard requires or recommends. */
    CONFORMS,
    /** The standard allows several behaviours; the finding says which one was observed. */
    PERMITTED_CHOICE,
    /** The broker broke a requirement. */
    VIOLATES,
    /** The broker declares that it lacks an optional feature that the check needs. */
    NOT_OFFERED,
    /** The check could not finish, so it says nothing about conformance. */
    NOT_RUN;

    /** The verdict as reports spell it. */
    @JsonValue
    public String label() {
        return name().replace('_', ' ').toLowerCase(Locale.ROOT);
    }
}
