package io.rotamq.bench.table.stream;

import static java.util.Objects.requireNonNull;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Target;
import io.rotamq.tools.bench.report.GroupResult;
import io.rotamq.tools.bench.report.MessageResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Jobs that take time, in a group without order and under each affinity. The three groups read one
 * stream in the same run, so they get the same jobs at the same times.
 */
public final class PoolTables {
    private static final int JOB_MILLIS = 200;
    private static final double LOAD = 0.7;
    private static final int SPREAD_PARTITIONS = 6;
    private static final List<String> GROUPS = List.of("`shared`", "`hash`", "`none`");
    private static final String ON_ALL_NODES = " --publish-to N1,N2,N3 --subscribe-at N1,N2,N3";

    private record Backlog(String label, int devices, int jobsEach, int slowWorkers) {}

    private PoolTables() {}

    /** The waits of jobs that arrive at random. */
    public static void waits(Harness harness) throws IOException {
        harness.header(
                "Brokers",
                "Group",
                "Mean wait, ms",
                "Over `shared`",
                "p99, ms",
                "p99 over `shared`",
                "Busy, %",
                "Idle, %");
        if (harness.wants("Standalone")) {
            Node node = harness.rotamq();
            waitRows(harness, "Standalone", node, declare(node, "t", 1));
            node.wipe();
        }
        String oneLeader = "Three replicas";
        String threeLeaders = "Three replicas, three leaders";
        if (!harness.wants(oneLeader) && !harness.wants(threeLeaders)) {
            return;
        }
        Cluster cluster = harness.build().clusterFromFolder();
        if (harness.wants(oneLeader)) {
            waitRows(harness, oneLeader, cluster, declare(cluster, "t", 1) + ON_ALL_NODES);
        }
        if (harness.wants(threeLeaders)) {
            String load = declare(cluster, "spread", SPREAD_PARTITIONS) + ON_ALL_NODES;
            StreamSetup.spread(cluster, "spread", cluster.nodes().size());
            cluster.awaitSettled();
            waitRows(harness, threeLeaders, cluster, load);
        }
        cluster.kill();
    }

    /** The time that a backlog takes. */
    public static void backlogs(Harness harness) throws IOException {
        harness.header("Backlog", "Group", "Time, s", "Over the least possible", "Idle, %");
        Node node = harness.rotamq();
        String groups = declare(node, "t", 1);
        warmUp(harness, node, groups);
        for (Backlog backlog :
                List.of(
                        new Backlog("24 devices with 30 jobs each", 24, 30, 0),
                        new Backlog("400 devices with 3 jobs each, one slow worker", 400, 3, 1))) {
            if (!harness.wants(backlog.label())) {
                continue;
            }
            String load =
                    "%s --backlog --keys %d --messages %d --slow-workers %d"
                            .formatted(
                                    groups,
                                    backlog.devices(),
                                    backlog.devices() * backlog.jobsEach(),
                                    backlog.slowWorkers());
            List<List<GroupResult>> runs = measure(harness, node, load);
            for (int i = 0; i < GROUPS.size(); i++) {
                harness.row(
                        backlog.label(),
                        GROUPS.get(i),
                        median(runs, i, group -> requireNonNull(group.backlog()).seconds()),
                        median(runs, i, group -> requireNonNull(group.backlog()).ratio()),
                        median(runs, i, group -> group.workers().idlePercent()));
            }
        }
        node.wipe();
    }

    private static void waitRows(Harness harness, String label, Target brokers, String groups)
            throws IOException {
        warmUp(harness, brokers, groups);
        double rate = LOAD * StreamSetup.CLIENTS * 1_000 / harness.scaled(JOB_MILLIS);
        // The queues need some job times to reach their usual lengths.
        String load =
                "%s --keys 1000 --arrivals random --rate %s --warmup %dms --duration %dms"
                        .formatted(
                                groups,
                                rate,
                                25 * harness.scaled(JOB_MILLIS),
                                Math.round(1_000 * harness.runSeconds()));
        List<List<GroupResult>> runs = measure(harness, brokers, load);
        for (int i = 0; i < GROUPS.size(); i++) {
            harness.row(
                    label,
                    GROUPS.get(i),
                    median(runs, i, group -> group.waitMs().mean()),
                    overShared(runs, i, group -> group.waitMs().mean()),
                    median(runs, i, group -> group.waitMs().p99()),
                    overShared(runs, i, group -> group.waitMs().p99()),
                    median(runs, i, group -> group.workers().busyPercent()),
                    median(runs, i, group -> group.workers().idlePercent()));
        }
    }

    /** Declares the stream with the {@link #GROUPS}, and returns the load for them. */
    private static String declare(Target brokers, String stream, int partitions)
            throws IOException {
        String load = StreamSetup.declare(brokers, stream, partitions, "shared");
        StreamSetup.subscribe(brokers, stream, "bench-2", "key_shared", "");
        StreamSetup.subscribe(brokers, stream, "bench-3", "key_shared", StreamSetup.NO_AFFINITY);
        return load + " --groups 3 --type shared,key_shared,key_shared";
    }

    /** The measured rate is too low to get the code compiled. */
    private static void warmUp(Harness harness, Target brokers, String groups) throws IOException {
        harness.warmUp(brokers, groups + " --keys 1000 --rate 1000");
    }

    /** Each run has other jobs. */
    private static List<List<GroupResult>> measure(Harness harness, Target brokers, String load)
            throws IOException {
        List<List<GroupResult>> runs = new ArrayList<>();
        for (int seed = 1; seed <= harness.runs(); seed++) {
            String seeded =
                    "%s --job-time %dms --job-distribution log-normal --seed %d"
                            .formatted(load, harness.scaled(JOB_MILLIS), seed);
            harness.progress(seeded);
            runs.add(((MessageResult) harness.run(brokers, seeded, Harness.SILENT)).groups());
        }
        return runs;
    }

    private static double median(
            List<List<GroupResult>> runs, int group, ToDoubleFunction<GroupResult> figure) {
        return Sample.median(runs, run -> figure.applyAsDouble(run.get(group)));
    }

    private static double overShared(
            List<List<GroupResult>> runs, int group, ToDoubleFunction<GroupResult> figure) {
        return Sample.median(
                runs,
                run -> figure.applyAsDouble(run.get(group)) / figure.applyAsDouble(run.getFirst()));
    }
}
