package io.rotamq.tools.qualify.scenario;

import io.rotamq.tools.qualify.report.Finding;
import java.util.function.Function;

/**
 * One experiment on a broker.
 *
 * @param id names the check on the command line and in reports, and is a level of its topics
 * @param method what it does, for the report
 */
public record Check(String id, String method, Function<Scenario, Finding> body) {}
