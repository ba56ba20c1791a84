package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleBroker.await;
import static io.rotamq.compatibility.SampleCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A cluster from {@code rotamq cluster init}, with its own etcd: {@link SampleAccess}, {@link
 * SampleRows}, {@link SampleBridge}, the parked jobs of {@link SampleJobs}, {@link SampleGroups},
 * {@link SampleHandOver}, and a stream whose partitions have moved to other slots.
 */
final class SampleFolder extends TestCluster {
    /** etcd's data holds these addresses. Other tests take their ports from another range. */
    private static final String PEERS = "n1=127.0.0.1:11743,n2=127.0.0.1:11753,n3=127.0.0.1:11763";

    /** The files with what {@code init} prints only once, and with the slots of the partitions. */
    private static final String TOKEN = "admin.token";

    private static final String PASSWORD = "app.password";
    private static final String SLOTS = "slots";

    private static final List<String> KEYS =
            IntStream.range(0, 12).mapToObj(key -> "moved/" + key).toList();

    private final SampleBridge bridge;
    private final List<SampleBroker> nodes = new ArrayList<>();

    SampleFolder(Path directory) throws IOException {
        super(directory, null, SampleCluster.PATIENT);
        settings.remove(BrokerProcess.ADMINISTERED);
        settings.addAll(List.of("tls.host=127.0.0.1", "admin.host=127.0.0.1"));
        this.bridge = new SampleBridge(directory);
    }

    /**
     * Writes the folder, a backup and a backup archive, and the data of nodes that are killed
     * together.
     */
    static List<String> write(Path directory) throws Exception {
        String printed = Cli.output("cluster", "init", "--peers", PEERS, "-o", directory + "/conf");
        Files.writeString(directory.resolve(TOKEN), valueAfter("admin token:", printed));
        Files.writeString(directory.resolve(PASSWORD), valueAfter("password:", printed));
        try (SampleFolder cluster = new SampleFolder(directory)) {
            cluster.startAll();
            cluster.fill();
        }
        List<String> files = new ArrayList<>(NODES);
        files.addAll(List.of("conf", "backup", TOKEN, PASSWORD, SLOTS));
        files.addAll(List.of(SampleAccess.CREDENTIALS, SampleBridge.CLIENT_ID));
        files.addAll(List.of(SampleBroker.ARCHIVE, SampleJobs.FAILING_JOB, SampleGroups.APPLIED));
        return files;
    }

    /** Starts all nodes at once, and waits until each group has all its replicas. */
    void startAll() throws IOException {
        Files.writeString(
                directory.resolve("conf/bridged.yaml"),
                Files.readString(directory.resolve("conf/rotamq.yaml")) + bridge.configuration());
        for (String name : NODES) {
            add(new CommandNode(this, name, directory, "--config=conf/bridged.yaml"))
                    .settings
                    .add("cluster.node=" + name);
        }
        start(NODES.toArray(String[]::new));
        for (ClusterNode node : running()) {
            CliProcess process = ((CommandNode) node).command();
            List<String> flags =
                    List.of(
                            "--admin=https://127.0.0.1:" + process.port("admin"),
                            "--ca-file=" + directory.resolve("conf/client-ca.pem"),
                            "--token-file=" + directory.resolve(TOKEN));
            nodes.add(new SampleBroker(process, flags));
        }
        awaitSettled();
    }

    /** The admin port has TLS and a token of its own. */
    @Override
    public void awaitSettled() {
        for (SampleBroker node : nodes) {
            await().untilAsserted(() ->
                    assertThat(node.json("cluster status").toString())
                            .containsPattern("(\"reachable\":true.*){2}\"settled\":true"));
        }
    }

    private void fill() throws IOException {
        SampleBroker first = nodes.getFirst();
        new SampleAccess(first, directory).fill();
        first.json("groups create moved moved/# --key=topic --partitions=6");
        publishToEachKey("before");
        first.json("streams update moved --slots=3");
        publishToEachKey("after");
        Files.write(directory.resolve(SLOTS), slots());
        new SampleJobs(first, directory).fillParked();
        bridge.fill(nodes.get(1));
        new SampleGroups(first, directory).fill();
        SampleHandOver handOver = new SampleHandOver(first);
        RawClient worker = handOver.startJobs();
        new SampleRows(nodes.getLast()).fill();
        awaitSettled();
        Stream<String> backup = Stream.of("backup", directory.resolve("backup").toString());
        Cli.output(Stream.concat(backup, first.adminFlags().stream()).toArray(String[]::new));
        nodes.get(1).downloadBackup(directory);
        handOver.drain(NODES.getLast(), worker);
    }

    /** Consumes the state, each part through another node than it was written through. */
    void assertWhole() throws IOException {
        String password = Files.readString(directory.resolve(PASSWORD));
        ((CommandNode) node("n1"))
                .command()
                .client(ConnectPacket.v5("app").credentials("app", password));
        new SampleAccess(nodes.get(1), directory).assertWhole();
        List<String> recorded = Files.readAllLines(directory.resolve(SLOTS));
        await().untilAsserted(() -> assertThat(slots()).isEqualTo(recorded));
        publishToEachKey("now");
        List<Received> jobs =
                nodes.getLast()
                        .subscriber("mover", "$share/moved/moved/#")
                        .receive(3 * KEYS.size());
        for (String key : KEYS) {
            assertThat(jobs)
                    .filteredOn(job -> job.topic().equals(key))
                    .map(Received::text)
                    .containsExactly("before", "after", "now");
        }
        new SampleRows(nodes.getFirst()).assertWhole();
        bridge.assertWhole(nodes.getLast());
    }

    void assertParkedJobs() throws IOException {
        new SampleJobs(nodes.getLast(), directory).assertParked();
    }

    void assertGroupsAndHandedOverJobs() throws IOException {
        new SampleGroups(nodes.get(1), directory).assertWhole();
        new SampleHandOver(nodes.getLast()).assertWhole();
    }

    private List<String> slots() {
        JsonNode offsets = nodes.getFirst().json("streams show moved").path("offsets");
        List<String> slots = offsets.findValuesAsString("slot");
        assertThat(slots.stream().distinct()).hasSize(3);
        return slots;
    }

    private void publishToEachKey(String text) throws IOException {
        RawClient publisher = nodes.getFirst().client("moved-publisher");
        KEYS.forEach(key -> assertThat(publisher.publish(key, text, 1).code()).isZero());
    }

    private static String valueAfter(String label, String printed) {
        return printed.substring(printed.indexOf(label) + label.length())
                .strip()
                .split("\\s", 2)[0];
    }

    @Override
    public void close() {
        super.close();
        bridge.close();
    }
}
