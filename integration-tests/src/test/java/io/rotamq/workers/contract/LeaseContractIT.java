package io.rotamq.workers.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.cluster.TcpRelay;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Whose a job is when the network or a worker fails, at a broker that stays up. The tests that wait
 * for a lease to end keep its default, since a shorter one leaves a busy machine too little time to
 * stop a handler.
 */
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(FewAtOnce.class)
class LeaseContractIT {
    private static final String LONG_LEASE = "--lease=2m";

    @TempDir private static Path directory;
    @AutoClose private static BrokerProcess broker;

    @AutoClose private final TcpRelay network = TcpRelay.to(broker.port());
    @AutoClose private ContractGroup group;

    @BeforeAll
    static void start() throws IOException {
        broker =
                BrokerProcess.start(
                        directory.resolve("data"), BrokerProcess.ADMINISTERED, "storage.sync=os");
    }

    private void create(String... options) {
        group = new ContractGroup(broker.admin(), directory, List.of(broker.port()), options);
    }

    private String throughNetwork() {
        return "broker=127.0.0.1:" + network.port();
    }

    /** Starts a worker that runs {@code hold} over the network, and an idle one beside it. */
    private ContractWorker holdBesideAnIdleWorker(WorkerKind kind) throws IOException {
        group.publish("a", "hold", "done");
        ContractWorker worker = group.start(kind, throughNetwork());
        worker.await("start hold 1");
        group.startPeer();
        return worker;
    }

    private void assertStoppedBeforeItsNextAttempt(ContractWorker worker) throws IOException {
        TestCluster.eventually().until(() -> worker.steps().lastIndexOf("start hold") > 0);
        assertThat(worker.steps()).startsWith("start hold", "cancelled hold", "start hold");
    }

    @ParameterizedTest
    @EnumSource
    void aJobOutlastsItsConnectionsAndLosesNoAttempt(WorkerKind kind) throws IOException {
        create(LONG_LEASE, "--affinity=none", "--max-attempts=1");
        ContractWorker worker = holdBesideAnIdleWorker(kind);
        for (int joins = 2; joins <= 3; joins++) {
            network.cut();
            worker.awaitJoins(joins);
        }

        network.refuse(true);
        worker.release("hold");
        worker.await("end hold");
        network.refuse(false);

        group.awaitEmpty();
        assertThat(worker.events())
                .containsExactly("start hold 1", "end hold", "start done 1", "end done");
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNER", "PYTHON", "NODE"})
    void aStoppingWorkerReconnectsToReportItsJob(WorkerKind kind) throws IOException {
        create(LONG_LEASE);
        group.publish("a", "hold");
        ContractWorker worker = group.start(kind, throughNetwork(), "drain-timeout=120");
        worker.await("start hold 1");

        network.refuse(true);
        worker.awaitLog("trying again");
        worker.process.signal("TERM");
        worker.awaitLog("stopping");
        network.refuse(false);
        worker.awaitJoins(2);
        worker.release("hold");

        worker.assertExits(0, "1 done");
        group.awaitEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aJobIsStoppedFirstIfOnlyTheBrokerSeesTheConnectionEnd(WorkerKind kind) throws IOException {
        create("--affinity=none");
        ContractWorker worker = holdBesideAnIdleWorker(kind);

        network.cutServerSides();

        assertStoppedBeforeItsNextAttempt(worker);
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNER", "PYTHON", "NODE"})
    void aJobIsStoppedFirstIfItsAckTimeoutPassesOnAFrozenNetwork(WorkerKind kind)
            throws IOException {
        create("--affinity=none", "--ack-timeout=8s", "--retry-delay=0");
        ContractWorker worker = holdBesideAnIdleWorker(kind);

        network.hold(true);

        assertStoppedBeforeItsNextAttempt(worker);
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNER", "PYTHON", "NODE"})
    void theJobsOfAKilledWorkerRunSideBySideAfterItsLease(WorkerKind kind) throws IOException {
        create("--affinity=none");
        IntStream.range(0, 8).forEach(i -> group.publish("k" + i, "hold-" + i));
        ContractWorker killed = group.start(kind, "concurrency=8");
        killed.await(eight("start hold-%d 1"));
        ContractWorker survivor = group.startPeer("concurrency=16");

        killed.close();

        survivor.await(eight("start hold-%d 2"));
    }

    private static String[] eight(String format) {
        return IntStream.range(0, 8).mapToObj(format::formatted).toArray(String[]::new);
    }

    /** The runner kills a command that does not stop. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "RUNNER")
    void aHandlerThatRunsOnKeepsItsSlotAndItsKeyAcrossConnections(WorkerKind kind)
            throws IOException {
        create(LONG_LEASE, "--affinity=none", "--retry-delay=0");
        group.publish("a", "deaf");
        ContractWorker stuck = group.start(kind, throughNetwork(), "timeout=1");
        stuck.awaitLog("runs on and keeps its slot");
        group.startPeer();
        network.cut();
        stuck.awaitJoins(2);

        // Both workers would get a turn if both counted as free.
        group.publish("b", "done-1", "done-2");
        group.publish("c", "done-3");

        stuck.await("end done-2", "end done-3");
        assertThat(stuck.events()).doesNotContain("start deaf 2");
        stuck.release("deaf");
        stuck.await("start deaf 2");
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNER", "PYTHON", "NODE"})
    void aRetryDoesNotWaitForABusyWorker(WorkerKind kind) throws IOException {
        create("--affinity=none", "--retry-delay=50ms");
        ContractWorker worker = holdBesideAnIdleWorker(kind);

        group.publish("b", "fail");

        worker.await("start fail 2", "end fail");
        assertThat(worker.events()).doesNotContain("end hold", "cancelled hold");
    }

    /** A broker of 1.2 ignores the request for a lease, as this one does under another name. */
    @ParameterizedTest
    @EnumSource(names = {"RUNNER", "PYTHON", "NODE"})
    void atABrokerWithoutLeasesTheRunnerWorksAndThePackagesEnd(WorkerKind kind) throws IOException {
        create("--retry-delay=50ms");
        group.publish("a", "fail");
        boolean works = kind == WorkerKind.RUNNER;
        try (WorkerProxy older =
                new WorkerProxy(
                        broker.port(),
                        request -> request.replace("rotamq-lease", "rotamq-other"),
                        answer -> answer)) {
            ContractWorker worker = group.start(kind, older.option(), "until-empty=true");

            worker.assertExits(
                    works ? 0 : 1,
                    "this broker offers no leases: upgrade it, and every node of its cluster");
            assertThat(worker.events())
                    .isEqualTo(
                            works
                                    ? List.of("start fail 1", "start fail 2", "end fail")
                                    : List.of());
        }
    }

    /** Together they block for longer than the lease and the keep alive allow. */
    @ParameterizedTest
    @EnumSource(names = {"PYTHON_ASYNC", "NODE"})
    void theEventLoopGetsATurnBetweenJobsThatBlockIt(WorkerKind kind) throws IOException {
        create("--lease=10s", "--affinity=none", "--max-attempts=1");
        IntStream.range(0, 8).forEach(i -> group.publish("k" + i, "block-1400-" + i));

        ContractWorker worker = group.start(kind, "concurrency=8", "keep-alive=6");

        group.awaitEmpty();
        assertThat(worker.events()).hasSize(16).contains(eight("end block-1400-%d"));
        assertThat(group.json("groups", "dead-letters", group.name).required("items")).isEmpty();
    }
}
