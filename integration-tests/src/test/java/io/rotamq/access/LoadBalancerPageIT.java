package io.rotamq.access;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.formats.address.Peer;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.manual.Page;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.WillMessage;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The manual's configurations in a real HAProxy, before three nodes from {@code cluster init}. */
class LoadBalancerPageIT {
    private static final int DEVICES = 18;
    private static final int ADMIN_PORT = FreePort.take();
    private static final int MQTT_PORT = FreePort.take();
    private static final int TLS_PORT = FreePort.take();
    private static final List<Broker> BROKERS = new CopyOnWriteArrayList<>();

    @TempDir static Path directory;
    private static String printed;
    private static SocketFactory sockets;

    private final int port = FreePort.take();
    private final Map<Integer, RawClient> devices = new TreeMap<>();
    private final String run = Fresh.id();
    private String section;
    private int connects;

    @BeforeAll
    static void start() throws Exception {
        String peers =
                IntStream.rangeClosed(1, 3)
                        .mapToObj(i ->
                                "n%d=127.0.0.1:%d".formatted(i, FreePort.takeRange(Peer.PORTS)))
                        .collect(Collectors.joining(","));
        printed = Cli.output("cluster", "init", "--peers", peers, "--output", directory + "/conf");
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Callable<Boolean>> starts =
                    Stream.of(1, 2, 3)
                            .<Callable<Boolean>>map(i -> () -> BROKERS.add(start(i)))
                            .toList();
            for (Future<Boolean> each : threads.invokeAll(starts)) {
                each.get();
            }
        }
        Path authority = directory.resolve("client-ca.pem");
        Files.copy(directory.resolve("conf/client-ca.pem"), authority);
        Files.copy(
                directory.resolve("n1/certificates/listener.pem"), directory.resolve("server.pem"));
        sockets = PemReader.trusting(authority).getSocketFactory();
    }

    private static Broker start(int node) throws Exception {
        String host = "127.0.0." + node;
        List<Assignment> settings =
                Stream.of(
                                "cluster.node=n" + node,
                                "node.data=" + directory.resolve("n" + node),
                                "storage.reserve=0",
                                "cluster.etcd.lease-ttl=20s",
                                "cluster.link.timeout=10s",
                                "cluster.agreement-wait=10s",
                                "limits.connect-timeout=60s",
                                "websocket.enabled=false",
                                "mqtt.host=" + host,
                                "mqtt.port=" + MQTT_PORT,
                                "mqtt.proxy-protocol=true",
                                "tls.host=" + host,
                                "tls.port=" + TLS_PORT,
                                "tls.proxy-protocol=true",
                                "admin.host=" + host,
                                "admin.port=" + ADMIN_PORT)
                        .map(Assignment::set)
                        .toList();
        Path file = directory.resolve("conf/rotamq.yaml");
        return Broker.start(ConfigurationReader.read(file, Map.of(), settings).configuration());
    }

    @AfterEach
    void endDrain() {
        devices.values().forEach(RawClient::close);
        rotamq("cluster drain n2 --cancel");
    }

    @AfterAll
    static void stop() {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            BROKERS.forEach(broker -> threads.execute(broker::stop));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"by-address", "by-client-id"})
    void aDeviceReturnsToItsNodeUnlessThatDrains(String name) throws IOException {
        section = name;
        try (var _ = haproxy()) {
            Map<Integer, String> first = reconnectAll();
            assertThat(new HashSet<>(first.values())).containsExactlyInAnyOrder("n1", "n2", "n3");
            assertThat(reconnectAll()).isEqualTo(first);

            rotamq("cluster drain n2 --no-wait --delay 1h");
            eventually().until(() -> log().contains("n2 is DOWN"));
            devices.values().forEach(RawClient::ping);
            rotamq("cluster drain n2 --cancel");
            rotamq("cluster drain n2 --delay 0");
            eventually()
                    .until(() -> log().lastIndexOf("n2 is DOWN") > log().lastIndexOf("n2 is UP"));

            Map<Integer, String> moved = reconnectAll();
            assertThat(moved).doesNotContainValue("n2");
            first.values().removeIf("n2"::equals);
            assertThat(moved).as("the devices of the other nodes").containsAllEntriesOf(first);
        }
    }

    /** The balancer must notice within the default delay, in which the node refuses nobody. */
    @Test
    void devicesThatComeOnlineDuringADrainAllConnect() throws IOException {
        section = "by-client-id";
        try (var _ = haproxy()) {
            rotamq("cluster drain n2 --no-wait");
            reconnectAll();
            assertThat(rotamq("cluster drain n2 --wait")).contains("n2 is drained. Restart it");
            assertThat(reconnectAll()).doesNotContainValue("n2");
        }
    }

    private SystemServer haproxy() throws IOException {
        Page page =
                Page.read("docs/operations/load-balancer.md")
                        .replace("maxconn 50000", "maxconn 200")
                        .replace("bind :8883", "bind 127.0.0.1:" + port)
                        .replace("10\\.0\\.0\\.", "127.0.0.")
                        .replace(":8883", ":" + TLS_PORT)
                        .replace(":1883", ":" + MQTT_PORT)
                        .replace("port 8080", "port " + ADMIN_PORT);
        Files.writeString(
                directory.resolve("haproxy.cfg"),
                page.find("(?s)^global$.*?(?=^listen)")
                        + page.find("^listen " + section + "$[^`]*"));
        return SystemServer.start(directory, port, "haproxy", "-db", "-f", "haproxy.cfg");
    }

    private static String log() throws IOException {
        return Files.readString(directory.resolve("haproxy.log"));
    }

    /** Returns the node of each device. */
    private Map<Integer, String> reconnectAll() throws IOException {
        Map<Integer, String> nodes = new TreeMap<>();
        for (int device = 1; device <= DEVICES; device++) {
            boolean known = devices.containsKey(device);
            if (known) {
                devices.get(device).close();
            }
            // Only one of the address and the identifier tells the balancer which device it is.
            String address = "127.0.1." + (section.equals("by-address") ? device : ++connects);
            RawClient client =
                    RawClient.on(
                            sockets.createSocket(
                                    InetAddress.getLoopbackAddress(),
                                    port,
                                    InetAddress.getByName(address),
                                    0));
            devices.put(device, client);
            assertThat(client.connect(connect(device)).sessionPresent()).isEqualTo(known);
            JsonNode seen = show(run + device);
            assertThat(seen.path("remote-address").asString()).startsWith(address + ":");
            nodes.put(device, seen.path("node").asString());
        }
        return nodes;
    }

    /** On a busy machine, its node may miss a query. */
    private static JsonNode show(String clientId) {
        return eventually()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(
                        () ->
                                JsonMapper.shared()
                                        .readTree(rotamq("clients show --json " + clientId)),
                        _ -> true);
    }

    private ConnectPacket connect(int device) {
        String id = run + device;
        ConnectPacket connect =
                device % 2 == 0
                        ? ConnectPacket.v4(id).resume()
                        : ConnectPacket.v5(id).lasting(600).user("firmware", "1");
        return connect.will(WillMessage.of("status/" + id, "offline"))
                .credentials("app", secret("password"));
    }

    private static String secret(String label) {
        return printed.replaceFirst("(?s).*" + label + ": +(\\S+).*", "$1");
    }

    private static String rotamq(String command) {
        String line =
                "%s --admin https://127.0.0.1:%d --ca-file %s/client-ca.pem"
                        .formatted(command, ADMIN_PORT, directory);
        Cli result = Cli.run(Map.of("ROTAMQ_TOKEN", secret("admin token")), line.split(" ", -1));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }
}
