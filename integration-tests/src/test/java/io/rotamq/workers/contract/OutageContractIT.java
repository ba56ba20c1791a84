package io.rotamq.workers.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.workers.trial.TrialBrokers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The runner and the packages when their broker goes away. They share each outage, which is slow.
 */
class OutageContractIT {
    private final Map<WorkerKind, ContractGroup> groups = new EnumMap<>(WorkerKind.class);
    private final Map<WorkerKind, ContractWorker> workers = new EnumMap<>(WorkerKind.class);

    @TempDir private Path directory;

    @AfterEach
    void stopWorkers() {
        groups.values().forEach(ContractGroup::close);
    }

    /** Each then runs the job {@code hold}, behind which {@code done} waits. */
    private void startWorkers(Admin admin, List<Integer> ports, String... options)
            throws IOException {
        for (WorkerKind kind : WorkerKind.selected()) {
            ContractGroup group = new ContractGroup(admin, directory, ports);
            groups.put(kind, group);
            group.publish("a", "hold", "done");
        }
        for (WorkerKind kind : WorkerKind.selected()) {
            workers.put(kind, groups.get(kind).start(kind, options));
        }
        workers.values().forEach(each -> each.await("start hold 1"));
    }

    private void assertEachRepeatsTheJobAndGoesOn() throws IOException {
        for (ContractWorker worker : workers.values()) {
            worker.await("end done");
            assertThat(worker.events())
                    .map(each -> each.replaceAll(" \\d+$", ""))
                    .containsSubsequence(
                            "start hold", "cancelled hold", "start hold", "end hold", "start done");
        }
    }

    private void releaseOnceCancelled() throws IOException {
        for (ContractWorker worker : workers.values()) {
            worker.await("cancelled hold");
            worker.awaitLog("trying again");
            worker.release("hold");
        }
    }

    @Test
    void stopsItsJobsWhenTheBrokerIsKilledAndReconnectsPastADeadAddress() throws IOException {
        int port = FreePort.take();
        String[] settings = {BrokerProcess.ADMINISTERED, "mqtt.port=" + port};
        try (BrokerProcess broker = BrokerProcess.start(directory.resolve("data"), settings)) {
            startWorkers(broker.admin(), List.of(FreePort.take(), port));
            broker.kill();
        }
        releaseOnceCancelled();

        try (BrokerProcess _ = BrokerProcess.start(directory.resolve("data"), settings)) {
            assertEachRepeatsTheJobAndGoesOn();
            stopWorkers();
        }
    }

    @Test
    void stopsItsJobsWhenTheConnectionFreezes() throws IOException {
        try (BrokerProcess broker =
                BrokerProcess.start(directory.resolve("data"), BrokerProcess.ADMINISTERED)) {
            startWorkers(broker.admin(), List.of(broker.port()), "keep-alive=3");

            broker.signal("STOP");
            releaseOnceCancelled();
            broker.signal("CONT");

            assertEachRepeatsTheJobAndGoesOn();
            stopWorkers();
        }
    }

    @Test
    void finishesItsJobOnANodeThatDrainsAndMovesToAnother() throws IOException {
        try (TrialBrokers cluster = TrialBrokers.cluster(directory)) {
            ClusterNode drained = cluster.node("n1");
            ClusterNode other = cluster.node("n0");
            startWorkers(other.admin(), List.of(drained.port(), other.port()));

            groups.get(WorkerKind.selected().getFirst())
                    .run("cluster", "drain", drained.name, "--delay=0s", "--no-wait");
            for (ContractWorker worker : workers.values()) {
                worker.release("hold");
            }

            for (WorkerKind kind : WorkerKind.selected()) {
                ContractWorker worker = workers.get(kind);
                worker.awaitLog("at 127.0.0.1:" + other.port() + " as");
                groups.get(kind).publish("a", "done-last");
                worker.await("end done-last");
                assertThat(worker.events())
                        .containsSubsequence("end hold", "end done", "end done-last")
                        .doesNotContain("cancelled hold");
            }
            stopWorkers();
        }
    }
}
