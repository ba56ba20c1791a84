package io.rotamq.tools.qualify.scenario;

import io.rotamq.tools.qualify.report.Finding;
import java.util.function.Function;

/**
 * One experiment on a broker.
 *
 * @param id names the check on the command line and in reports, and is a level of its topics
 * @param method what it does, for the report
 * @param ofGate whether a pass is the merit of the worker library's gate and not of the broker
 */
public record Check(String id, String method, Function<Scenario, Finding> body, boolean ofGate) {
    /** A check of the broker. */
    public Check(String id, String method, Function<Scenario, Finding> body) {
        this(id, method, body, false);
    }
}
