package io.rotamq.workers.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The runner and the packages when their standalone broker goes away. */
class OutageContractIT {
    private static final int SHORT_JOBS = 120;

    private final int port = FreePort.take();
    private final int adminPort = FreePort.take();

    @AutoClose private final Pools pools = new Pools();
    @AutoClose private BrokerProcess broker;
    @TempDir private Path directory;

    private void startBroker() throws IOException {
        broker =
                BrokerProcess.start(
                        directory.resolve("data"),
                        BrokerProcess.ADMINISTERED,
                        "storage.sync=os",
                        "mqtt.port=" + port,
                        "admin.port=" + adminPort);
    }

    private void startHolding(List<Integer> ports, String... options) throws IOException {
        startBroker();
        pools.start(broker.admin(), directory, ports, options);
        pools.each((group, _) -> group.publish("a", "hold", "done"));
        pools.each((_, worker) -> worker.await("start hold 1"));
    }

    /** They wait behind {@code hold-gate}, so that all workers can begin them together. */
    private void publishShortJobs(ContractGroup group) {
        group.publish("b", "hold-gate");
        try (RawClient device = RawClient.connect(port)) {
            device.connect(ConnectPacket.v5(""));
            for (int i = 0; i < SHORT_JOBS; i++) {
                device.publish(group.name + "/b", "sleep-20-" + i, 1);
            }
        }
    }

    @Test
    void everyJobBeginsOnceThroughARestartAndAKillOfTheBroker() throws IOException {
        startHolding(
                List.of(FreePort.take(), port), "--lease=2m", "--affinity=none", "concurrency=4");

        assertThat(broker.stop()).isZero();
        startBroker();
        pools.each((_, worker) -> worker.awaitJoins(2));
        // Short jobs leave results behind that the broker has read, and not saved.
        pools.each((group, _) -> publishShortJobs(group));
        pools.each((_, worker) -> worker.release("hold-gate"));
        pools.each((_, worker) -> worker.await("end sleep-20-10"));
        broker.kill();
        startBroker();
        pools.each((_, worker) -> worker.awaitJoins(3));
        pools.each((_, worker) -> worker.release("hold"));

        pools.each((group, worker) -> {
            group.awaitEmpty();
            assertThat(worker.events())
                    .hasSize(2 * (SHORT_JOBS + 3))
                    .containsSubsequence("end hold", "start done 1", "end done")
                    .containsSubsequence(
                            IntStream.range(0, SHORT_JOBS)
                                    .mapToObj(i -> "end sleep-20-" + i)
                                    .toList());
        });
    }

    @Test
    @Tag("full")
    void aJobOfAMinuteOutlastsARestartUnderTheDefaultLease() throws IOException {
        startBroker();
        pools.start(broker.admin(), directory, List.of(port));
        pools.each((group, _) -> group.publish("a", "sleep-60000", "done"));
        pools.each((_, worker) -> worker.await("start sleep-60000 1"));

        assertThat(broker.stop()).isZero();
        startBroker();

        pools.each((group, worker) -> {
            group.awaitEmpty();
            assertThat(worker.events())
                    .containsExactly(
                            "start sleep-60000 1", "end sleep-60000", "start done 1", "end done");
        });
    }

    @Test
    void jobsAreStoppedWhenTheBrokerStandsStillForTheLease() throws IOException {
        startHolding(List.of(port), "--lease=10s");

        broker.signal("STOP");
        pools.each((_, worker) -> {
            worker.await("cancelled hold");
            worker.awaitLog("trying again");
            worker.release("hold");
        });
        broker.signal("CONT");

        pools.each((_, worker) -> {
            worker.await("end done");
            assertThat(worker.steps())
                    .containsExactly(
                            "start hold",
                            "cancelled hold",
                            "start hold",
                            "end hold",
                            "start done",
                            "end done");
        });
    }
}
