package io.rotamq.workers.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.process.Commands;
import io.rotamq.workers.trial.TrialBrokers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The runner and the packages while the nodes of their cluster drain, restart or stand still. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterContractIT {
    private static final List<String> NODES = List.of("n0", "n1", "n2");

    @TempDir private static Path directory;
    @AutoClose private static TrialBrokers cluster;

    @AutoClose private final Pools pools = new Pools();

    @BeforeAll
    static void start() {
        cluster = TrialBrokers.cluster(directory, "cluster.link.timeout=3s");
    }

    @BeforeEach
    void awaitReplicas() {
        cluster.awaitSettled();
    }

    /** The workers try the nodes in this order. */
    private void startPools(List<String> nodes, String... options) throws IOException {
        List<Integer> ports = nodes.stream().map(name -> cluster.node(name).port()).toList();
        pools.start(cluster.node("n0").admin(), directory, ports, options);
    }

    private static void restart(String name) {
        cluster.node(name).stop();
        cluster.node(name).start();
        cluster.awaitSettled();
    }

    private static void drain(String node, String... options) {
        Cli.output(
                Commands.of(
                                "cluster",
                                "drain",
                                node,
                                List.of(options),
                                "--admin",
                                cluster.node("n0").admin().url())
                        .toArray(String[]::new));
    }

    private void assertRanOnceInOrder(String job) throws IOException {
        pools.each((group, worker) -> {
            group.awaitEmpty();
            assertThat(worker.events())
                    .containsExactly(
                            "start " + job + " 1", "end " + job, "start done 1", "end done");
        });
    }

    private void begin(String job) throws IOException {
        pools.each((group, _) -> group.publish("a", job, "done"));
        pools.each((_, worker) -> worker.await("start " + job + " 1"));
    }

    @Test
    void aJobBeginsOnceThroughARollingRestartWithoutADrain() throws IOException {
        startPools(NODES, "--lease=2m", "--affinity=none", "concurrency=2");
        begin("hold");

        NODES.forEach(ClusterContractIT::restart);

        pools.each((_, worker) -> worker.release("hold"));
        assertRanOnceInOrder("hold");
    }

    @Test
    @Tag("full")
    void aJobOfAMinuteOutlastsARollingRestartUnderTheDefaultLease() throws IOException {
        startPools(NODES, "--affinity=none", "concurrency=2");
        begin("sleep-60000");

        NODES.forEach(ClusterContractIT::restart);

        assertRanOnceInOrder("sleep-60000");
    }

    @Test
    void aDrainMovesAWorkerWithItsJobRunning() throws IOException {
        startPools(
                List.of("n1", "n0"),
                "--lease=2m",
                "--affinity=none",
                "--retry-delay=0",
                "concurrency=2");
        begin("hold");
        drain("n1", "--delay=0s", "--no-wait");
        try {
            pools.each((_, worker) ->
                    worker.awaitLog("at 127.0.0.1:" + cluster.node("n0").port() + " as"));
            pools.each((_, worker) -> worker.release("hold"));

            assertRanOnceInOrder("hold");
        } finally {
            drain("n1", "--cancel");
        }
    }

    /** The runner would kill such a command. */
    @Test
    @Tag("full")
    void noJobOfItsKeyPassesATimedOutHandlerWhenDrainsMoveTheLeader() throws IOException {
        pools.leaveOut(WorkerKind.RUNNER);
        startPools(
                NODES,
                "--lease=2m",
                "--affinity=none",
                "--max-attempts=2",
                "--retry-delay=0",
                "timeout=1");
        begin("deaf");
        pools.each((group, _) -> group.startPeer());
        pools.each((_, worker) -> worker.awaitLog("runs on and keeps its slot"));

        for (String node : NODES) {
            drain(node, "--delay=0s");
            drain(node, "--cancel");
            cluster.awaitSettled();
        }

        pools.each((group, worker) -> {
            group.publish("b", "done-other");
            worker.await("end done-other");
            assertThat(worker.events())
                    .containsExactly("start deaf 1", "start done-other 1", "end done-other");
            worker.release("deaf");
            worker.await("start deaf 2", "end done");
        });
    }

    /** Last, since the node may lose its store meanwhile, and then exits. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aJobIsStoppedFirstWhenItsWorkersNodeStandsStill() throws IOException {
        startPools(List.of("n2"), "--affinity=none");
        begin("hold");
        pools.each((group, _) -> group.startPeer("broker=127.0.0.1:" + cluster.node("n0").port()));

        cluster.node("n2").suspend();
        try {
            pools.each((_, worker) -> worker.await("cancelled hold"));
            pools.each((_, worker) -> worker.release("hold"));
            pools.each((_, worker) -> worker.await("end done"));
        } finally {
            cluster.node("n2").unsuspend();
        }

        pools.each((_, worker) ->
                assertThat(worker.steps())
                        .startsWith(
                                "start hold",
                                "cancelled hold",
                                "start hold",
                                "end hold",
                                "start done"));
    }
}
