package io.rotamq.core.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs one seed, and tells what led to a failure. */
final class SeedRunner {
    private static final int LAST_EVENTS = Integer.getInteger("sim.trace", 60);

    private SeedRunner() {}

    /**
     * A seed that fails is run again with a log.
     *
     * @return how many messages clients got
     */
    static long run(Plan plan, int steps) {
        try {
            return run(plan, steps, null);
        } catch (AssertionError | RuntimeException failure) {
            throw explained(plan, steps, failure);
        }
    }

    /** All events of a run, without the addresses of objects. */
    static List<String> trace(Plan plan, int steps) {
        List<String> log = new ArrayList<>();
        run(plan, steps, log);
        return log.stream().map(line -> line.replaceAll("@\\p{XDigit}+", "")).toList();
    }

    private static long run(Plan plan, int steps, @Nullable List<String> log) {
        ClusterSimulation simulation = new ClusterSimulation(plan, log);
        simulation.run(steps);
        return simulation.receptions();
    }

    private static AssertionError explained(Plan plan, int steps, Throwable failure) {
        List<String> log = new ArrayList<>();
        try {
            run(plan, steps, log);
            log.add("(did not fail again)");
        } catch (AssertionError | RuntimeException again) {
            log.add(String.valueOf(again.getMessage()));
        }
        List<String> last = log.subList(Math.max(0, log.size() - LAST_EVENTS), log.size());
        return new AssertionError(
                "%s%n%s%nReplay: -Dsim.seed=%d -Dsim.steps=%d%n%s"
                        .formatted(failure, plan, plan.seed(), steps, String.join("\n", last)),
                failure);
    }
}
