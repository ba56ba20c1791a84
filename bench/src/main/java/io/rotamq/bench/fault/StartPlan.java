package io.rotamq.bench.fault;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The order in which stopped processes start again, and the delays between their starts. */
record StartPlan(List<Step> steps) {
    private static final int MAX_DELAY_MILLIS = 2_000;

    /**
     * One start.
     *
     * @param process the index of a node, or {@link Testbed#ETCD}
     * @param late whether the delay begins only once the running nodes have had time to get ready
     */
    record Step(int process, Duration delay, boolean late) {}

    /** A random order. Half of the starts follow the previous one at once, so that they race. */
    static StartPlan shuffled(List<Integer> processes, RandomGenerator random) {
        List<Integer> order = new ArrayList<>(processes);
        Collections.shuffle(order, random);
        List<Step> steps = new ArrayList<>();
        for (int process : order) {
            int millis =
                    steps.isEmpty() || random.nextBoolean() ? 0 : random.nextInt(MAX_DELAY_MILLIS);
            steps.add(new Step(process, Duration.ofMillis(millis), false));
        }
        return new StartPlan(steps);
    }

    /** Moves a node to the end, so that clients meet a cluster without it. */
    StartPlan withLate(int node, Duration delay) {
        List<Step> changed = new ArrayList<>(steps);
        changed.removeIf(step -> step.process() == node);
        changed.add(new Step(node, delay, true));
        return new StartPlan(changed);
    }

    @Override
    public String toString() {
        return steps.stream().map(StartPlan::describe).collect(Collectors.joining(", "));
    }

    private static String describe(Step step) {
        return Testbed.nameOf(step.process())
                + (step.late() ? " late" : "")
                + (step.delay().isZero() ? "" : " +" + step.delay().toMillis() + " ms");
    }
}
