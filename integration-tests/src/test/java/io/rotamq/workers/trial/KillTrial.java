package io.rotamq.workers.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.KeyAffinity;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Publishes numbered jobs of 20 devices to a key_shared group, and sends SIGKILL to workers in the
 * middle of a job, or to a node. A full run has three workers, five kills and at least 1,000 jobs.
 */
public final class KillTrial implements AutoCloseable {
    private static final boolean FULL = Boolean.getBoolean("rotamq.full");
    private static final int DEVICES = 20;
    private static final int ROUNDS = FULL ? 50 : 6;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** What is killed. */
    public enum Kind {
        /** Workers of a pool, in turn, while jobs arrive. */
        STREAM,
        /** The only worker, once, while it drains a backlog. */
        BACKLOG,
        /** A node of three, and then a worker, while jobs arrive. */
        NODE_LOSS
    }

    /**
     * The counts of one trial.
     *
     * @param reordered jobs that were first completed after a later one of their device
     */
    public record Result(int published, int lost, int repeated, int reordered) {
        public void assertNothingLostOrReordered() {
            assertThat(List.of(lost, reordered)).as("%s", this).containsOnly(0);
        }
    }

    private final TrialBrokers brokers;
    private final WorkerProgram program;
    private final Path directory;
    private final String stream = Fresh.topic();
    private final String filter;
    private final RawClient publisher;
    private final JobLedger ledger = new JobLedger();
    private final List<Child> workers = new ArrayList<>();
    private int rounds;

    private KillTrial(
            TrialBrokers brokers, WorkerProgram program, KeyAffinity affinity, Path directory)
            throws IOException {
        this.brokers = brokers;
        this.program = program;
        this.directory = directory;
        filter =
                brokers.declare(
                        stream,
                        "--ack-timeout",
                        "30s",
                        "--lease",
                        "5s",
                        "--affinity",
                        affinity.name().toLowerCase(Locale.ROOT));
        publisher = brokers.broker().client(ConnectPacket.v5(Fresh.id()).keepAlive(0));
    }

    /** Ends when the broker has no job left, whether the workers did them all or not. */
    public static Result run(TrialBrokers brokers, WorkerProgram program, Kind kind, Path directory)
            throws IOException {
        return run(brokers, program, kind, KeyAffinity.HASH, directory);
    }

    public static Result run(
            TrialBrokers brokers,
            WorkerProgram program,
            Kind kind,
            KeyAffinity affinity,
            Path directory)
            throws IOException {
        brokers.restore();
        try (KillTrial trial = new KillTrial(brokers, program, affinity, directory)) {
            switch (kind) {
                case STREAM -> trial.killWorkers();
                case BACKLOG -> trial.killDuringBacklog();
                case NODE_LOSS -> trial.killNode();
            }
            Result result = trial.finish();
            System.out.println(kind + ": " + result);
            return result;
        }
    }

    @Override
    public void close() {
        workers.forEach(Child::kill);
        ledger.close();
        publisher.close();
    }

    private void killWorkers() throws IOException {
        int pool = FULL ? 3 : 2;
        for (int i = 0; i < pool; i++) {
            startWorker();
        }
        for (int victim = 0; victim < (FULL ? 5 : 1); victim++) {
            int worker = victim;
            publishUntil(
                    () -> ledger.hasCompletedAJob(worker) && rounds >= ROUNDS * (worker + 1) / 6);
            kill(victim);
            if (FULL) {
                startWorker();
            }
        }
    }

    private void killDuringBacklog() throws IOException {
        while (rounds < ROUNDS) {
            publishRound();
        }
        startWorker();
        publishUntil(() -> ledger.distinct() >= DEVICES);
        kill(0);
        startWorker();
    }

    private void killNode() throws IOException {
        for (int i = 0; i < 3; i++) {
            startWorker();
        }
        publishUntil(() -> IntStream.range(0, 3).allMatch(ledger::hasCompletedAJob));
        for (int i = 0; i < ROUNDS / 3; i++) {
            publishRound();
        }
        brokers.killLastNode();
        publishRound();
        kill(0);
    }

    private void startWorker() throws IOException {
        int index = workers.size();
        WorkerProgram.Assignment assignment =
                new WorkerProgram.Assignment(
                        brokers.ports(index), filter, ledger.endpoint(index), directory);
        workers.add(
                new Child(
                        program.command(assignment),
                        directory.resolve(stream + "-" + index + ".log")));
    }

    private void kill(int worker) {
        ledger.killDuringNextJob(worker, workers.get(worker)::kill);
        publishUntil(() -> ledger.isKilled(worker));
    }

    /** Keeps jobs coming, but no faster than they are done. */
    private void publishUntil(BooleanSupplier condition) {
        Wait.until(
                "the workers' progress",
                LIMIT,
                Duration.ofMillis(50),
                () -> {
                    requireWorkersAlive();
                    if (!condition.getAsBoolean() && brokers.lag(stream) < 2 * DEVICES) {
                        publishRound();
                    }
                    return condition.getAsBoolean();
                });
    }

    private void publishRound() {
        rounds++;
        List<Integer> devices = new ArrayList<>(IntStream.rangeClosed(1, DEVICES).boxed().toList());
        // A partition refuses publishes while it has no leader.
        Wait.until(
                "round " + rounds,
                LIMIT,
                Duration.ofMillis(100),
                () -> {
                    devices.forEach(device ->
                            publisher.send(
                                    PublishPacket.of(
                                                    stream + "/d" + device,
                                                    "d" + device + " " + rounds)
                                            .qos(1, device)));
                    for (int answers = devices.size(); answers > 0; answers--) {
                        Received pubAck = publisher.read(TIMEOUT);
                        devices.removeIf(
                                device -> device == pubAck.packetId() && pubAck.code() < 0x80);
                    }
                    return devices.isEmpty();
                });
    }

    private Result finish() {
        while (rounds < ROUNDS) {
            publishRound();
        }
        int[] idle = {0};
        Wait.until(
                "the end of the backlog",
                LIMIT,
                Duration.ofMillis(100),
                () -> {
                    requireWorkersAlive();
                    // A leader that is missing reports no lag, so a loss must persist to count.
                    idle[0] = brokers.lag(stream) == 0 ? idle[0] + 1 : 0;
                    return idle[0] > 0 && ledger.distinct() == rounds * DEVICES
                            || idle[0] > (brokers.isCluster() ? 600 : 10);
                });
        return ledger.result(rounds * DEVICES);
    }

    private void requireWorkersAlive() throws IOException {
        for (int i = 0; i < workers.size(); i++) {
            if (!workers.get(i).isAlive() && !ledger.isKilled(i)) {
                throw workers.get(i).exited();
            }
        }
    }
}
