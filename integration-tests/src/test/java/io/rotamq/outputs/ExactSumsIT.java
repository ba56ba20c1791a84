package io.rotamq.outputs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Wait;
import io.rotamq.worker.testkit.Postgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Two runners count jobs with {@code sum = sum + 1}, while they, the database and the nodes of a
 * replicated cluster are killed and frozen. {@code -Drotamq.seed} chooses another schedule.
 */
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ExactSumsIT {
    private static final long SEED = Long.getLong("rotamq.seed", 65);
    private static final int KEYS = 8;
    private static final int JOBS_PER_ROUND = 30;

    /** The jobs of a key are numbered. Some are bad, and come again later, out of order. */
    private static final String COUNT =
            """
            UPDATE total SET sum = sum + 1, numbers = numbers + j.n, bad = j.bad,
              overtaken = overtaken + (NOT j.bad AND j.n <= last)::int,
              last = CASE WHEN j.bad THEN last ELSE j.n END
            FROM jsonb_to_record(:payload) AS j(n int, bad bool), pg_sleep(0.005)
            WHERE key = :key
            """;

    private enum Fault {
        KILL_RUNNER,
        FREEZE_RUNNER,
        KILL_DATABASE,
        FREEZE_DATABASE,
        KILL_NODE,
        FREEZE_NODE
    }

    @TempDir private Path directory;

    private final Random random = new Random(SEED);
    private List<Integer> ports = List.of();
    private final List<BrokerProcess> nodes = new ArrayList<>();
    private final List<Child> working = new ArrayList<>();
    private EtcdProcess etcd;
    private RunnerProcesses runners;
    private DatabasePool pool;
    private String cluster = "first";
    private int published;

    @AfterEach
    void stop() throws IOException {
        System.err.println(runners.logs());
        runners.close();
        nodes.forEach(BrokerProcess::kill);
        etcd.close();
    }

    @Test
    void perPartitionOnThreeReplicas() throws Exception {
        count("failover", 3);
    }

    @Test
    void perKeyOnThreeReplicas() throws Exception {
        count("key_shared", 3);
    }

    @Test
    void perKeyWithoutAffinityOnThreeReplicas() throws Exception {
        count("key_shared", 3, "--affinity=none");
    }

    @Test
    void perPartitionOnOneBroker() throws Exception {
        count("failover", 1);
    }

    /** Through each fault, then a redrive, and then a restore with the same redrive. */
    private void count(String type, int brokers, String... options) throws Exception {
        ports = IntStream.range(0, brokers).mapToObj(_ -> FreePort.take()).toList();
        runners = new RunnerProcesses(directory);
        etcd = EtcdProcess.start(Files.createDirectories(directory.resolve("etcd")));
        startCluster();
        pool =
                new DatabasePool(
                        ports.getFirst(), nodes.getFirst().admin(), Postgres.shared().newSchema());
        pool.create(
                type, 4, Commands.of("--ack-timeout=4s", List.of(options)).toArray(String[]::new));
        pool.execute(
                "CREATE TABLE total (key text PRIMARY KEY, sum int DEFAULT 0, numbers int DEFAULT"
                    + " 0, last int DEFAULT 0, overtaken int DEFAULT 0, bad bool CONSTRAINT good"
                    + " CHECK (NOT bad)); INSERT INTO total SELECT 'k' || generate_series(1, "
                        + KEYS
                        + ")");
        working.addAll(List.of(startRunner(), startRunner()));

        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        Collections.shuffle(faults, random);
        for (Fault fault : faults) {
            publishRound();
            resumeAndAwaitProgress();
            System.err.println("seed " + SEED + ": " + fault + " at " + sum());
            inject(fault);
            awaitCluster();
        }
        awaitSum(KEYS * (published - published / JOBS_PER_ROUND));

        // The backup has the dead letters and a round of jobs, which are all applied after it.
        publishRound();
        Path backup = directory.resolve("backup");
        pool.rotamq("backup", backup);
        pool.execute("ALTER TABLE total DROP CONSTRAINT good");
        redriveAndFinish();

        restore(backup);
        publishRound();
        redriveAndFinish();
    }

    private void redriveAndFinish() throws Exception {
        resumeAndAwaitProgress();
        pool.redrive();
        inject(Fault.KILL_RUNNER);
        awaitSum(KEYS * published);
        assertThat(pool.deadLetters()).isEmpty();
        assertThat(pool.column("SELECT concat_ws(' ', sum, numbers, overtaken) FROM total"))
                .containsOnly(published + " " + published * (published + 1) / 2 + " 0");
    }

    /** The lag alone would not do: it leaves out partitions that have no leader. */
    private void awaitSum(int expected) throws Exception {
        eventually(() -> assertThat(sum()).isGreaterThanOrEqualTo(expected));
        eventually(() -> assertThat(pool.lag()).isZero());
        assertThat(sum()).isEqualTo(expected);
    }

    /** While the cluster is whole, since a repeated publish would be a second job. */
    private void publishRound() {
        pool.rotamq("groups", "pause", pool.name);
        int bad = random.nextInt(JOBS_PER_ROUND);
        List<PublishPacket> jobs = new ArrayList<>();
        for (int i = 0; i < JOBS_PER_ROUND; i++) {
            String job = "{\"n\": " + ++published + ", \"bad\": " + (i == bad) + "}";
            IntStream.rangeClosed(1, KEYS).forEach(key -> jobs.add(pool.packet("k" + key, job)));
        }
        pool.publish(jobs);
    }

    private void resumeAndAwaitProgress() throws Exception {
        int goal = sum() + 1 + random.nextInt(KEYS * JOBS_PER_ROUND / 4);
        pool.rotamq("groups", "resume", pool.name);
        eventually(() -> assertThat(sum()).isGreaterThanOrEqualTo(goal));
    }

    private void inject(Fault fault) throws Exception {
        int runner = random.nextInt(working.size());
        int node = random.nextInt(nodes.size());
        // Long enough for the jobs to time out, and sometimes for a lease to end.
        Duration freeze = Duration.ofSeconds(5 + random.nextInt(8));
        switch (fault) {
            case KILL_RUNNER -> {
                working.get(runner).kill();
                working.set(runner, startRunner());
            }
            case FREEZE_RUNNER -> freeze(List.of(working.get(runner).pid()), freeze);
            case KILL_DATABASE -> {
                Postgres.shared().crash();
                Postgres.shared().start();
            }
            case FREEZE_DATABASE -> freeze(Postgres.shared().pids(), freeze);
            case KILL_NODE -> {
                nodes.get(node).kill();
                nodes.set(node, startNode(node));
            }
            case FREEZE_NODE -> freeze(List.of(nodes.get(node).pid()), freeze);
        }
    }

    private static void freeze(List<Long> pids, Duration time) throws Exception {
        signal("STOP", pids);
        try {
            Wait.pause(time);
        } finally {
            signal("CONT", pids);
        }
    }

    /** A server process may have ended in the meantime, so the status says nothing. */
    private static void signal(String name, List<Long> pids) throws Exception {
        String command = String.join(" ", Commands.of("kill", "-" + name, pids));
        new ProcessBuilder("sh", "-c", command).start().waitFor();
    }

    /** The runners go on, and find the restored cluster at the same ports. */
    private void restore(Path backup) throws Exception {
        nodes.forEach(BrokerProcess::kill);
        cluster = "restored";
        Cli.output(
                Commands.of(
                                "restore",
                                backup,
                                "--data",
                                data(0),
                                settings(0).stream().map(each -> "--set=" + each).toList())
                        .toArray(String[]::new));
        startCluster();
    }

    private void startCluster() {
        nodes.clear();
        List<Thread> starts = new ArrayList<>();
        BrokerProcess[] started = new BrokerProcess[ports.size()];
        for (int i = 0; i < started.length; i++) {
            int node = i;
            starts.add(Thread.ofPlatform().start(() -> started[node] = startNode(node)));
        }
        eventually(() -> assertThat(starts).noneMatch(Thread::isAlive));
        Stream.of(started).filter(Objects::nonNull).forEach(nodes::add);
        assertThat(nodes).hasSameSizeAs(ports);
        awaitCluster();
    }

    private void awaitCluster() {
        for (BrokerProcess node : nodes.size() > 1 ? nodes : List.<BrokerProcess>of()) {
            try (Admin admin = node.admin()) {
                eventually(() ->
                        assertThat(
                                        JsonMapper.shared()
                                                .readTree(admin.cluster())
                                                .at("/replication/settled")
                                                .asBoolean())
                                .isTrue());
            }
        }
        if (pool != null) {
            pool = pool.at(ports.getFirst(), nodes.getFirst().admin());
        }
    }

    private BrokerProcess startNode(int node) {
        try {
            return BrokerProcess.start(data(node), settings(node).toArray(String[]::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path data(int node) {
        return directory.resolve(cluster + "-n" + node);
    }

    private List<String> settings(int node) {
        if (ports.size() == 1) {
            return List.of(BrokerProcess.ADMINISTERED, "mqtt.port=" + ports.getFirst());
        }
        return List.of(
                BrokerProcess.ADMINISTERED,
                "mqtt.port=" + ports.get(node),
                "cluster.enabled=true",
                "cluster.node=n" + node,
                "cluster.prefix=/" + cluster + "/",
                "cluster.link.port=0",
                "cluster.replicas=3",
                "cluster.replication.slots=1",
                "cluster.bootstrap-wait=365d",
                "cluster.etcd.lease-ttl=15s", // outlasts every freeze
                "cluster.etcd.endpoints=" + etcd.endpoint());
    }

    private Child startRunner() throws IOException {
        List<String> brokers =
                new ArrayList<>(ports.stream().map(port -> "--broker=127.0.0.1:" + port).toList());
        Collections.shuffle(brokers, random);
        return runners.start(
                Commands.of(
                        "--group",
                        pool.name,
                        brokers,
                        "--database",
                        pool.url,
                        "--sql",
                        COUNT,
                        "--batch=40"));
    }

    private int sum() throws Exception {
        return Integer.parseInt(pool.column("SELECT sum(sum) FROM total").getFirst());
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(50))
                .ignoreException(IOException.class)
                .untilAsserted(assertion);
    }
}
