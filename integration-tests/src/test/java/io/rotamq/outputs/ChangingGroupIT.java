package io.rotamq.outputs;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Wait;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.Postgres;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * On three replicas, a group gets another key, filter and partitions while devices publish, two
 * runners write to a database, and leaders and runners are killed.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ChangingGroupIT {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final String INSERT =
            "INSERT INTO job (device, n) SELECT j.id, j.n FROM jsonb_to_record(:payload) AS j(id"
                    + " text, n int), pg_sleep(0.003)";

    @TempDir private Path directory;
    private final List<Integer> ports = NODES.stream().map(_ -> FreePort.take()).toList();
    private final List<Device> devices = new ArrayList<>();
    private final List<Child> working = new ArrayList<>();
    private TestCluster cluster;
    private RunnerProcesses runners;
    private String database;

    /** Goes to the next node every few messages, and after each failure. */
    private final class Device implements Runnable {
        final String id;
        final List<Integer> confirmed = new CopyOnWriteArrayList<>();
        final Thread thread = Thread.ofPlatform().daemon().unstarted(this);
        volatile boolean stopped;

        /** Whether its messages have ids, and it repeats the last one on each connection. */
        private final boolean resends;

        private int sent;

        Device(String id) {
            this.id = id;
            this.resends = id.compareTo("c") >= 0;
        }

        @Override
        public void run() {
            for (int turn = id.hashCode(); !stopped; turn++) {
                try (RawClient client = RawClient.connect(ports.get(turn % ports.size()))) {
                    client.connect(ConnectPacket.v5(id + "-" + turn));
                    for (int i = 0; i < 10 && !stopped; i++) {
                        Wait.pause(Duration.ofMillis(40));
                        publish(client, resends && i == 0 ? sent : ++sent);
                    }
                } catch (AssertionError | RuntimeException nodeIsDown) {
                    Wait.pause(Duration.ofMillis(100));
                }
            }
        }

        private void publish(RawClient client, int n) {
            String payload =
                    "{\"id\": \"%s\", \"n\": %d%s}"
                            .formatted(id, n, resends ? ", \"once\": " + n : "");
            if (client.publish("meters/" + id + "/kwh", payload, 1).codes().stream()
                    .allMatch(code -> code < 0x80)) {
                confirmed.add(n);
            }
        }
    }

    @BeforeEach
    void start() throws Exception {
        runners = new RunnerProcesses(directory);
        cluster =
                new TestCluster(
                        directory,
                        "cluster.replicas=3",
                        "cluster.replication.slots=1",
                        "cluster.bootstrap-wait=365d");
        NODES.forEach(name ->
                cluster.node(name)
                        .inOwnProcess()
                        .settings
                        .add("mqtt.port=" + ports.get(NODES.indexOf(name))));
        cluster.start(NODES.toArray(String[]::new));
        cluster.awaitSettled();
        database = Postgres.shared().newSchema();
        Fixtures.execute(database, "CREATE TABLE job (serial serial, device text, n int)");
        rotamq("groups create db meters/# --key topic-level:2 --deduplicate json:once");
        working.addAll(List.of(startRunner(), startRunner()));
        List.of("a", "b", "c", "d").forEach(id -> devices.add(new Device(id)));
        devices.forEach(each -> each.thread.start());
    }

    @AfterEach
    void stop() throws IOException {
        devices.forEach(each -> each.stopped = true);
        System.err.println(runners.logs());
        runners.close();
        cluster.close();
    }

    @Test
    void eachJobIsOneRowInTheOrderOfItsDevice() throws Exception {
        rotamq("groups set db --partitions 2 --wait");
        changeUnderFaults(
                "--key topic --filter meters/+/+ --partitions 3",
                "--key json:id --filter meters/+/kwh --partitions 4");

        verify("db-4");
    }

    @Test
    @Tag("full")
    void alsoThroughOneChangeAfterAnother() throws Exception {
        for (String change : List.of("--key json:id", "--filter meters/+/kwh", "--partitions 4")) {
            changeUnderFaults(change);
        }

        verify("db-4");
    }

    /** The leader and a runner die while the group works through its earlier jobs. */
    private void changeUnderFaults(String... changes) throws Exception {
        rotamq("groups pause db");
        awaitPublishes(40);
        for (String change : changes) {
            rotamq("groups set db " + change);
            awaitPublishes(5);
        }
        JsonNode stream = json("streams show " + json("groups show db").path("stream").asString());
        ClusterNode leader = cluster.node(stream.at("/offsets/0/leader").asString());
        int rows = rows();
        rotamq("groups resume db");
        eventually().pollInterval(Duration.ofMillis(10)).until(() -> rows() > rows);

        leader.kill();
        working.removeFirst().kill();
        working.add(startRunner());
        leader.start();

        eventually().ignoreExceptions().until(() -> json("groups show db").path("change").isNull());
        cluster.awaitSettled();
        awaitPublishes(5);
    }

    private void verify(String stream) throws Exception {
        for (Device device : devices) {
            device.stopped = true;
            device.thread.join();
        }
        for (Device device : devices) {
            eventually()
                    .untilAsserted(() -> assertThat(numbers(device)).containsAll(device.confirmed));
            assertThat(numbers(device))
                    .doesNotHaveDuplicates()
                    .filteredOn(Set.copyOf(device.confirmed)::contains)
                    .isSorted();
        }
        JsonNode group = json("groups show db");
        assertThat(List.of("/stream", "/settings/key", "/filter", "/partitions"))
                .map(field -> group.at(field).asString())
                .containsExactly(stream, "json:id", "meters/+/kwh", "4");
        assertThat(group.at("/dead-letters/waiting").asLong(0)).isZero();
        assertThat(working).allMatch(Child::isAlive);
    }

    private void awaitPublishes(int more) {
        List<Integer> goals = devices.stream().map(each -> each.confirmed.size() + more).toList();
        eventually()
                .until(() ->
                        IntStream.range(0, goals.size())
                                .allMatch(i -> devices.get(i).confirmed.size() >= goals.get(i)));
    }

    private Child startRunner() throws IOException {
        return runners.start(
                Commands.of(
                        "--group=db",
                        ports.stream().map(port -> "--broker=127.0.0.1:" + port).toList(),
                        "--database",
                        database,
                        "--sql",
                        INSERT));
    }

    private List<Integer> numbers(Device device) throws SQLException {
        return Fixtures.column(
                        database,
                        "SELECT n FROM job WHERE device = '" + device.id + "' ORDER BY serial")
                .stream()
                .map(Integer::valueOf)
                .toList();
    }

    private int rows() throws SQLException {
        return Integer.parseInt(Fixtures.column(database, "SELECT count(*) FROM job").getFirst());
    }

    private JsonNode json(String command) {
        return JsonMapper.shared().readTree(rotamq(command + " --json"));
    }

    private String rotamq(String command) {
        return Cli.output(
                (command + " --admin " + cluster.running().getFirst().admin().url()).split(" "));
    }
}
