package io.rotamq.recovery;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.RecoveryCluster;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.process.SlowDisk;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A standalone broker's data directory becomes that of one node of a new cluster folder. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class GrowingIT {
    private static final int JOBS = 40;
    private static final int FINISHED = 10;

    /** So many that most of them are in pages on disk. */
    private static final int QUEUED = 2_500;

    private static final int LARGE_BYTES = 128 << 10;
    private static final int LARGE_JOBS = 96;
    private static final int LARGE_DELAYED = 16;
    private static final String PROGRESS = "(?s).*copied [1-9][\\d,]* of [\\d,]+ records.*";
    private static final String GROUP = "$share/billing/orders/#";

    @TempDir private Path directory;
    private RecoveryCluster cluster;

    @BeforeEach
    void prepare() throws IOException {
        cluster = new RecoveryCluster(directory);
        cluster.useFolder("n1", "n2", "n3");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void keepsEverythingWhenTheNodeWithTheDataStartsLast() throws Exception {
        String export = runStandalone("n2");
        cluster.launch("n1", "n3");
        cluster.awaitLaunched("n1");
        cluster.awaitLaunched("n3");
        cluster.launch("n2");

        assertWholeFromTheFirstMoment(export);
        assertTheStreamsBypassedTheStoreOf("n2");
        assertAFileAppliesOnAllNodes(export);
    }

    /** {@link #keepsEverythingWhenTheNodeWithTheDataStartsLast} stays in the short run. */
    @Test
    @Tag("full")
    void keepsEverythingWhenItStartsFirstAndTheFolderDeclaresAStream() throws Exception {
        String export = runStandalone("n1");
        Files.writeString(
                directory.resolve("conf/rotamq.yaml"),
                "streams: [{name: log, topics: log/#}]\n",
                StandardOpenOption.APPEND);
        cluster.launch("n1");
        cluster.awaitLaunched("n1");
        cluster.launch("n2", "n3");

        assertWholeFromTheFirstMoment(export);
    }

    @Test
    @Tag("full")
    void showsItsProgressOnAllNodesAndContinuesAfterAKill() throws Exception {
        String export = runStandalone("n2");
        SlowDisk disk = cluster.node("n2").disk();
        List<URI> probes = Stream.of("n2", "n1", "n3").map(this::readiness).toList();
        cluster.launch("n1", "n3");
        FutureTask<?> doomed = new FutureTask<>(() -> cluster.node("n2").start(), null);
        Thread starter = Thread.ofPlatform().daemon().start(doomed);
        try {
            awaitText(probes.getFirst(), "(?s).*copied [\\d,]+ of [\\d,]+ records.*");
            disk.delay(Duration.ofMillis(500));
            probes.forEach(probe -> awaitText(probe, PROGRESS));
        } finally {
            starter.interrupt(); // which kills its process
            starter.join();
        }
        assertThat(cluster.running()).isEmpty();
        disk.heal();
        cluster.launch("n2");

        assertWholeFromTheFirstMoment(export);
        assertTheStreamsBypassedTheStoreOf("n2");
    }

    /** Known before the node has started, unlike its {@link ClusterNode#admin}. */
    private URI readiness(String node) {
        String port =
                Stream.of(cluster.settingsOf(node))
                        .filter(setting -> setting.startsWith("admin.port="))
                        .toList()
                        .getLast()
                        .replace("admin.port=", "");
        return URI.create("http://127.0.0.1:" + port + "/health/ready");
    }

    private static void awaitText(URI probe, String pattern) {
        HttpRequest request = HttpRequest.newBuilder(probe).build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            eventually()
                    .atMost(TestCluster.PATIENCE.multipliedBy(3))
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(http.send(request, BodyHandlers.ofString()).body())
                                    .matches(pattern));
        }
    }

    @Test
    void initGivesTheFirstNodeOfOneMachineTheStandaloneData() throws IOException {
        Files.createDirectories(directory.resolve("data/store"));

        String advice =
                Cli.output(
                        "cluster",
                        "init",
                        "--peers",
                        "a=127.0.0.1:7883,b=127.0.0.1:7893,c=127.0.0.1:7903",
                        "--output",
                        directory.resolve("new").toString());

        assertThat(advice)
                .contains("cluster.node=a\n", "data-b", "has the data of a standalone broker");
    }

    private String runStandalone(String node) throws IOException {
        try (BrokerProcess broker =
                BrokerProcess.start(
                        cluster.data(node),
                        BrokerProcess.ADMINISTERED,
                        "admin.port=0",
                        "storage.sync=os",
                        "security.allow-anonymous=true")) {
            String url = broker.admin().url();
            Cli.output(
                    "groups",
                    "create",
                    "billing",
                    "orders/#",
                    "--key",
                    "topic",
                    "--partitions",
                    "2",
                    "--admin",
                    url);
            Cli.output("groups", "create", "scans", "scans/#", "--partitions", "3", "--admin", url);
            Cli.output("users", "add", "meter", "--force", "--admin", url);
            Cli.output("acl", "add", "#", "--force", "--admin", url);
            try (RawClient device = RawClient.connect(broker.port());
                    RawClient publisher = RawClient.connect(broker.port())) {
                device.connect(device());
                device.subscribe("commands", 1);
                device.leave();
                publisher.connect(ConnectPacket.v5(Fresh.id()));
                IntStream.range(0, QUEUED).forEach(i -> publisher.publish("commands", "" + i, 1));
                String large = "x".repeat(LARGE_BYTES);
                IntStream.range(0, LARGE_JOBS)
                        .forEach(i -> publisher.publish("scans/" + i, large, 1));
                IntStream.range(0, LARGE_DELAYED)
                        .forEach(_ -> publisher.publish("$delayed/86400/later", large, 1));
                publisher.publish(PublishPacket.of("state", "on").qos(1, 1).retain());
                IntStream.range(0, JOBS).forEach(job -> publisher.publish("orders/a", "" + job, 1));
                publisher.subscribe(GROUP, 1);
                IntStream.range(0, FINISHED).forEach(_ -> publisher.receive());
                publisher.ping();
            }
            String export = Cli.output("export", "--admin", url);
            assertThat(broker.stop()).isZero();
            return export;
        }
    }

    private static ConnectPacket device() {
        return ConnectPacket.v5("device").resume().lasting(3_600);
    }

    /** Uses n3, which has no data of its own, as soon as it listens. */
    private void assertWholeFromTheFirstMoment(String export) {
        ClusterNode node = cluster.node("n3");
        eventually().atMost(TestCluster.PATIENCE.multipliedBy(3)).until(node::isRunning);
        assertThat(Cli.output("export", "--admin", cluster.url("n3"))).isEqualTo(export);
        RawClient client = connect(node, ConnectPacket.v5(Fresh.id()), false);
        assertThat(client.publish("orders/a", "" + JOBS, 1).code()).isZero();
        assertThat(connect(node, device(), true).receive(QUEUED))
                .map(message -> Integer.valueOf(message.text()))
                .isEqualTo(IntStream.range(0, QUEUED).boxed().toList());
        cluster.start();
        cluster.awaitInSync();

        client.subscribe("state", 1);
        assertThat(client.receive().text()).isEqualTo("on");
        assertTheUnfinishedJobsArrive(client);
        assertThat(Cli.output("users", "list", "--admin", cluster.url("n3"))).contains("meter");
        assertThat(Cli.output("streams", "show", "scans", "--admin", cluster.url("n3")))
                .contains("messages " + LARGE_JOBS + ",");
        assertThat(Cli.output("delayed", "list", "--admin", cluster.url("n3")))
                .contains(LARGE_DELAYED + " of " + LARGE_DELAYED);
    }

    /** Neither their records nor the delayed messages, which are rows, were copied twice. */
    private void assertTheStreamsBypassedTheStoreOf(String node) {
        assertThat(cluster.node(node).admin().metric("rotamq_storage_bytes_total"))
                .isPositive()
                .isLessThan(LARGE_DELAYED * LARGE_BYTES);
        assertThat(cluster.data(node).resolve("store.seed")).doesNotExist();
    }

    /**
     * In order, and each once. Only an election may repeat some, since the new leader begins at the
     * saved cursor; a busy machine causes one now and then.
     */
    private void assertTheUnfinishedJobsArrive(RawClient worker) {
        List<String> termsBefore = cluster.terms();
        worker.subscribe(GROUP, 1);
        List<Integer> jobs = new ArrayList<>();
        while (!jobs.contains(JOBS)) {
            jobs.add(Integer.valueOf(worker.receive().text()));
        }
        List<String> termsAfter = cluster.terms();

        assertThat(termsAfter.equals(termsBefore) ? jobs : jobs.stream().distinct().toList())
                .as("%s, with the terms %s and then %s", jobs, termsBefore, termsAfter)
                .isEqualTo(IntStream.rangeClosed(FINISHED, JOBS).boxed().toList());
    }

    private void assertAFileAppliesOnAllNodes(String export) throws IOException {
        String edited =
                export.replace("partitions: 2\n", "partitions: 2\n    keep: 7d\n")
                                .replace(
                                        "acl:",
                                        "streams:\n"
                                                + "  - name: s\n"
                                                + "    topics: [t]\n"
                                                + "    partitions: 2\n"
                                                + "    slots: 2\n\n"
                                                + "acl:")
                        + "  - topic: \"$SYS/#\"\n";
        String file = Files.writeString(directory.resolve("groups.yaml"), edited).toString();

        assertThat(Cli.output("apply", file, "--admin", cluster.url("n1")))
                .contains("Made 3 changes");

        eventually()
                .untilAsserted(() ->
                        assertThat(Cli.output("export", "--admin", cluster.url("n2")))
                                .isEqualTo(edited));
        assertThat(Cli.output("apply", file, "--prune", "--admin", cluster.url("n2")))
                .isEqualTo("Nothing to change.\n");
    }

    /** A node refuses a client while it waits for etcd or for the session. */
    private static RawClient connect(ClusterNode node, ConnectPacket packet, boolean present) {
        return eventually()
                .pollInSameThread()
                .until(
                        () -> {
                            RawClient client = node.open();
                            Received connack =
                                    client.level(5).send(packet).read(TestCluster.PATIENCE);
                            assertThat(connack.code() != 0 || connack.sessionPresent() == present)
                                    .isTrue();
                            return connack.code() == 0 ? client : null;
                        },
                        Objects::nonNull);
    }
}
