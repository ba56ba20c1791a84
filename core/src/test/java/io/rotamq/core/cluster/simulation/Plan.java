package io.rotamq.core.cluster.simulation;

import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;

/**
 * The world that a seed draws.
 *
 * @param prompt whether what is on its way arrives before much time passes
 * @param faults what may go wrong
 * @param replicated whether the nodes have three replicas, so that they can adopt each other
 * @param roaming whether it runs a {@link RoamingWorkload} and not a {@link MixedWorkload}
 */
record Plan(
        long seed,
        int nodes,
        int shards,
        boolean prompt,
        Set<Fault> faults,
        GroupSettings group,
        int capacity,
        boolean replicated,
        boolean roaming) {
    /** What may go wrong, by itself or with others. */
    enum Fault {
        /** A stream breaks, and what was on it is lost. */
        BREAK,
        /** Nothing goes from one node to another any more, or in both directions. */
        CUT,
        /** A process stands still. */
        PAUSE,
        /** A process is killed. */
        KILL,
        /** The registry gives up the lease of a node. */
        LEASE,
        /** A node, or all, cannot reach the registry. */
        REGISTRY,
        /** Changes are lost, and a snapshot replaces them. */
        WATCH,
        /** A node is stopped gracefully, and started again. */
        STOP,
        /** A disk commits nothing for a while. */
        STALL
    }

    /** Faults after which all goes on as if nothing had happened. */
    private static final Set<Fault> GRACEFUL = EnumSet.of(Fault.STOP);

    private static final StrategyName[] STRATEGIES = StrategyName.values();

    static Plan of(long seed) {
        Random random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
        boolean faultFree = random.nextInt(4) == 0;
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        for (Fault fault : EnumSet.range(Fault.BREAK, Fault.STOP)) {
            if (random.nextInt(3) == 0 && (!faultFree || GRACEFUL.contains(fault))) {
                faults.add(fault);
            }
        }
        boolean faulty = !GRACEFUL.containsAll(faults);
        StrategyName strategy =
                random.nextInt(8) == 0
                        ? StrategyName.KEY_SHARED
                        : STRATEGIES[random.nextInt(STRATEGIES.length)];
        GroupSettings group =
                group(strategy, random.nextInt(3) == 0 ? OfflineWorkers.KEEP : OfflineWorkers.SKIP);
        int nodes = 2 + random.nextInt(3);
        int shards = 1 + random.nextInt(2);
        boolean replicated = random.nextInt(3) > 0;
        return new Plan(
                seed,
                nodes,
                shards,
                !faulty || random.nextBoolean(),
                faults,
                group,
                random.nextInt(4) == 0 ? 4 : 1_000,
                replicated,
                false);
    }

    /** The same draw with replicated stores. Most seeds lose machines. */
    static Plan replicated(long seed) {
        Plan plain = of(seed);
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        faults.addAll(plain.faults);
        if (seed % 4 != 0) {
            faults.add(Fault.KILL);
        }
        return new Plan(
                seed,
                Math.max(3, plain.nodes),
                plain.shards,
                plain.prompt,
                faults,
                plain.group,
                plain.capacity,
                true,
                false);
    }

    /** Three or four nodes, most often with replicas, whose clients move. */
    static Plan roaming(long seed) {
        Random random = new Random(~seed * 0x9E37_79B9_7F4A_7C15L);
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        for (Fault fault : Fault.values()) {
            if (random.nextInt(3) == 0) {
                faults.add(fault);
            }
        }
        return new Plan(
                seed,
                3 + random.nextInt(2),
                1 + random.nextInt(2),
                true,
                faults,
                group(StrategyName.KEY_SHARED, OfflineWorkers.SKIP),
                1_000,
                random.nextInt(3) < 2,
                true);
    }

    private static GroupSettings group(StrategyName strategy, OfflineWorkers offline) {
        return new GroupSettings(
                "simulated",
                Choice.of(strategy),
                offline,
                GroupSettings.DEFAULTS.backlog(),
                GroupSettings.DEFAULTS.maximumWorkers(),
                GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
    }

    /** Whether clients should notice nothing but that connections break. */
    boolean isFaultFree() {
        return isTimely() && GRACEFUL.containsAll(faults);
    }

    /** Whether answers come in time. */
    boolean isTimely() {
        return prompt && capacity > 4;
    }
}
