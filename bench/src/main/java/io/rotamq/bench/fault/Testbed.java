package io.rotamq.bench.fault;

import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Folder;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.FakeClock;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Three nodes from a cluster folder and any external etcd, each on a host of a private network. */
final class Testbed {
    static final int NODES = 3;

    /** The length from which a queue continues on disk. */
    static final int RESIDENT_MESSAGES = 8;

    /** Stands for etcd among the indexes of the nodes. */
    static final int ETCD = NODES;

    /** Nodes live for seconds, too briefly for early or optimising compilation to pay. */
    private static final String JAVA_OPTIONS =
            """
            -Xmx512m -Xmn48m -XX:+UseSerialGC -XX:+UseTransparentHugePages -XX:-UsePerfData
            -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3
            -XX:CompileCommand=CompileThresholdScaling,*::*,1.0
            -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining -XX:-BytecodeVerificationRemote
            -Dkeystore.pkcs12.keyPbeIterationCount=1
            """;

    /** How long a late node waits for the others, which may rightly be waiting for it. */
    private static final Duration HEAD_START = Duration.ofSeconds(8);

    /** Longer than a leader's heartbeat, which tells its followers what to apply. */
    private static final Duration APPLY_TIME = Duration.ofSeconds(1);

    private static final List<String> SETTINGS =
            List.of(
                    "cluster.replication.slots=3",
                    "node.shards=2",
                    "storage.reserve=0",
                    "session.max-queued-messages=1000000",
                    // Every fault then meets queues and backlogs that are partly on disk.
                    "storage.queues.resident-messages=" + RESIDENT_MESSAGES,
                    "sharing.max-retry-delay=1s");

    private final Workspace workspace;
    private final Network network;
    private final List<Network.Host> hosts = new ArrayList<>();
    private final List<SmallDisk> disks = new ArrayList<>();
    private final List<FakeClock> clocks = new ArrayList<>();
    private final Slowdowns slowdowns;
    private final String stream;
    private final Network.Host etcdHost;
    private final List<Node> nodes = new ArrayList<>();
    private final Etcd etcd;
    private final @Nullable RemoteBroker remote;
    private int prefixes;

    /**
     * Prepares the nodes and etcd without starting them, and what the workloads and faults need.
     */
    Testbed(
            Workspace workspace,
            BrokerLauncher launcher,
            List<FaultWorkload> workloads,
            List<String> settings,
            List<Fault> faults,
            boolean externalEtcd)
            throws IOException {
        this.workspace = workspace;
        network = new Network(workspace);
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            hosts.add(network.addHost());
            peers.add(nameOf(i) + "=" + hosts.get(i).address());
        }
        etcdHost = network.addHost();
        prepareFor(faults);
        slowdowns = new Slowdowns(workspace, faults);
        String streams = FaultWorkload.streamConfiguration(workloads);
        stream = streams.isEmpty() ? Devices.NAME : "stream";
        Folder folder = Folder.create(workspace, launcher, peers);
        remote =
                workloads.contains(FaultWorkload.BRIDGES)
                        ? RemoteBroker.start(workspace, network.addHost())
                        : null;
        Files.writeString(
                folder.configuration(),
                FaultWorkload.CONFIGURATION
                        + streams
                        + (remote == null ? "" : remote.configuration()),
                StandardOpenOption.APPEND);
        String etcdSetting;
        if (externalEtcd) {
            EtcdProcess process =
                    EtcdProcess.prepare(workspace, etcdHost.wrapper(), etcdHost.address());
            etcd = new Etcd.External(process);
            etcdSetting = "cluster.etcd.endpoints=" + process.endpoint();
        } else {
            SupervisedEtcd children = new SupervisedEtcd(workspace, nodes);
            etcd = children;
            etcdSetting = "cluster.etcd.program=" + children.program();
        }
        for (int i = 0; i < NODES; i++) {
            nodes.add(
                    prepareNode(
                            i,
                            launcher,
                            Commands.of(
                                    folder.settingsFor(nameOf(i)),
                                    folder.tokensSetting(),
                                    etcdSetting),
                            settings));
            nodes.getLast().useToken(folder.token());
        }
    }

    private Node prepareNode(
            int index, BrokerLauncher launcher, List<String> cluster, List<String> settings)
            throws IOException {
        Network.Host host = hosts.get(index);
        return new Node(
                workspace,
                nameOf(index),
                launcher.withJavaOptions(Commands.words(JAVA_OPTIONS))
                        .through(clocks.isEmpty() ? List.of() : clocks.get(index).wrapper())
                        .through(slowdowns.wrapper(index))
                        .through(host.wrapper()),
                // Fixed ports in its own namespace, since a fenced node reopens its listeners.
                Commands.of(
                        SETTINGS,
                        cluster,
                        "mqtt.host=" + host.address(),
                        "admin.host=" + host.address(),
                        "mqtt.port=1883",
                        "admin.port=8080",
                        settings),
                disks.isEmpty() ? workspace.directory() : disks.get(index).directory());
    }

    /** Call after the network has made sure that the namespaces are the run's own. */
    private void prepareFor(List<Fault> faults) throws IOException {
        if (faults.contains(Fault.DISK_FULL) || faults.contains(Fault.ALL_DISKS_FULL)) {
            for (String name : names()) {
                disks.add(new SmallDisk(workspace, name + "-disk"));
            }
        }
        if (faults.contains(Fault.CLOCK_JUMP)) {
            // libfaketime leaves files there when its process is killed.
            workspace.run(Commands.words("mount -t tmpfs -o size=16m tmpfs /dev/shm"));
            for (String name : names()) {
                clocks.add(new FakeClock(workspace.directory().resolve(name + "-clock")));
            }
        }
    }

    void start() throws IOException {
        etcd().start();
        for (Node node : nodes) {
            node.launch();
        }
        awaitHealthy();
        remote().ifPresent(each -> each.awaitSubscribed(node(0)));
    }

    /** Launches the processes of a plan, and tells the listener each one's name. */
    void start(StartPlan plan, Consumer<String> listener) throws IOException {
        for (StartPlan.Step step : plan.steps()) {
            if (step.late()) {
                awaitRunningNodes();
            }
            Wait.pause(step.delay());
            listener.accept(nameOf(step.process()));
            if (step.process() == ETCD) {
                etcd().start();
            } else {
                node(step.process()).launch();
            }
        }
    }

    private void awaitRunningNodes() {
        long start = System.nanoTime();
        for (Node node : nodes()) {
            Wait.until(
                    node.name() + " to get ready",
                    () ->
                            !node.process().isAlive()
                                    || node.isReady()
                                    || System.nanoTime() - start > HEAD_START.toNanos());
        }
    }

    /** Sends SIGKILL to the nodes at once, and waits. */
    void kill(List<Node> victims) {
        victims.forEach(node -> node.process().handle().destroyForcibly());
        victims.forEach(Node::kill);
    }

    /** Sends SIGTERM to the nodes at once, and waits. */
    void stop(List<Node> victims) {
        victims.forEach(node -> node.process().handle().destroy());
        victims.forEach(node -> node.process().stop());
    }

    /** Gives all nodes an unused {@code cluster.prefix} from their next start on. */
    void changePrefix() {
        String prefix = "/rotamq-" + ++prefixes + "/";
        nodes().forEach(node -> node.set("cluster.prefix", prefix));
    }

    static String nameOf(int process) {
        return process == ETCD ? "etcd" : "N" + (process + 1);
    }

    static List<String> names() {
        return IntStream.range(0, NODES).mapToObj(Testbed::nameOf).toList();
    }

    List<SmallDisk> disks() {
        return disks;
    }

    Slowdowns slowdowns() {
        return slowdowns;
    }

    /** The stream of the workloads, or else that of the fleet's group. */
    String stream() {
        return stream;
    }

    /** Sets a node's system clock, and waits until the node reports the difference. */
    void setClock(int node, Duration ahead) throws IOException {
        clocks.get(node).set(ahead);
        Wait.until(
                nameOf(node) + " to notice its clock",
                Wait.LIMIT,
                Duration.ofMillis(100),
                () ->
                        Math.abs(gauge(node(node), "rotamq_clock_jump_seconds") - ahead.toSeconds())
                                <= 1);
    }

    List<Node> nodes() {
        return nodes;
    }

    /** The node at an index that may wrap around. */
    Node node(int index) {
        return nodes().get(index % NODES);
    }

    Etcd etcd() {
        return etcd;
    }

    /** Empty without the workload of bridges. */
    Optional<RemoteBroker> remote() {
        return Optional.ofNullable(remote);
    }

    void cut(int node, int peer) throws IOException {
        network.cut(hosts.get(node), hosts.get(peer % NODES));
    }

    void cutFromEtcd(int node) throws IOException {
        network.cut(hosts.get(node), etcdHost);
    }

    /** A host for a client that can be cut off. */
    Network.Host addHost() throws IOException {
        return network.addHost();
    }

    void cutFromNodes(Network.Host client) throws IOException {
        for (Network.Host host : hosts) {
            network.cut(client, host);
        }
    }

    void healNetwork() throws IOException {
        network.heal();
    }

    /** Waits until no node has a problem. A node that has exited fails the run. */
    void awaitHealthy() {
        awaitSettled(_ -> false);
    }

    /**
     * Waits until the cluster can tolerate another fault. That does not need the calm minute after
     * a slow disk, so the next fault may meet a node that does not want to lead.
     */
    void awaitRecovered() {
        awaitSettled(slowdowns::explains);
    }

    private void awaitSettled(Predicate<String> excused) {
        Wait.until(
                "the cluster to be healthy and fully replicated",
                Wait.LIMIT,
                Duration.ofMillis(250),
                () -> {
                    nodes().forEach(Node::awaitReady);
                    for (Node node : nodes()) {
                        String health = node.text("GET", "/health/ready", null);
                        if (health.contains("degraded") && !excused.test(health)) {
                            throw new IOException(node.name() + ": " + health);
                        }
                    }
                    return Cluster.areSettled(nodes);
                });
    }

    /** Waits until every replica has all that an idle cluster has written. */
    void awaitReplicated() {
        awaitNoLag();
        Wait.pause(APPLY_TIME);
        awaitNoLag();
    }

    private void awaitNoLag() {
        for (Node node : nodes()) {
            Wait.until(
                    "the followers of " + node.name() + " to catch up",
                    Wait.LIMIT,
                    Duration.ofMillis(100),
                    () ->
                            node.clusterStatus()
                                    .at("/replication/groups")
                                    .valueStream()
                                    .filter(group -> isLedBy(group, node))
                                    .flatMap(group -> group.path("replicas").valueStream())
                                    .allMatch(replica -> replica.path("lag").asLong(-1) == 0));
        }
    }

    private static boolean isLedBy(JsonNode group, Node node) {
        return group.path("leader").asString("").equals(node.name());
    }

    /** The queued messages that are now in pages, on the nodes that answer. */
    long pagedMessages() {
        return nodes().stream().mapToLong(Testbed::pagedMessages).sum();
    }

    static long pagedMessages(Node node) {
        try {
            return gauge(node, "rotamq_queue_disk_messages");
        } catch (IOException _) {
            return 0; // a fenced node closes its listeners for a while
        }
    }

    private static long gauge(Node node, String name) throws IOException {
        Matcher gauge =
                Pattern.compile("(?m)^" + name + " (\\S+)$")
                        .matcher(node.text("GET", "/metrics", null));
        return gauge.find() ? Math.round(Double.parseDouble(gauge.group(1))) : 0;
    }

    /** Saves each node's own view and thread dump, for diagnosis only. */
    void saveState() throws IOException {
        slowdowns.heal();
        for (Node node : nodes()) {
            node.process().signal("CONT");
            node.process().signal("QUIT");
            List<String> answers = new ArrayList<>();
            for (String path :
                    List.of(
                            "/health/ready",
                            "/api/v1/cluster",
                            "/api/v1/groups",
                            "/api/v1/streams/stream",
                            "/metrics")) {
                try {
                    answers.add(
                            path
                                    + "\n"
                                    + (node.isReady()
                                            ? node.text("GET", path, null)
                                            : "not ready"));
                } catch (IOException e) {
                    answers.add(path + "\n" + e);
                }
            }
            Files.write(workspace.directory().resolve(node.name() + "-state.txt"), answers);
        }
        for (SmallDisk disk : disks) {
            disk.save();
        }
    }
}
