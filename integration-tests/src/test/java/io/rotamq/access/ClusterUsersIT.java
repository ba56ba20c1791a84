package io.rotamq.access;

import static io.rotamq.access.RuntimeRulesIT.mayPublish;
import static io.rotamq.access.RuntimeUsersIT.as;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.cluster.EtcdSettings;
import io.rotamq.cluster.TcpRelay;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.EtcdProcess;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Runtime users and rules across nodes, while nodes and etcd come and go. */
class ClusterUsersIT {
    private static final int UNAVAILABLE = 0x88;

    @TempDir Path directory;
    @AutoClose private EtcdProcess etcd;

    @BeforeEach
    void startEtcd() {
        etcd = EtcdProcess.start(directory);
    }

    private ConfiguredBroker node(String name) throws Exception {
        return node(name, "");
    }

    private ConfiguredBroker node(String name, String more) throws Exception {
        String yaml =
                "cluster: {enabled: true, node: %s, replicas: 1, link.port: 0, etcd.lease-ttl: 20s, etcd.endpoints: '%s'}\n%s"
                        .formatted(name, etcd.endpoint(), more);
        return new ConfiguredBroker(Files.createDirectories(directory.resolve(name)), yaml);
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60)).until(condition);
    }

    private static void awaitLink(ConfiguredBroker... nodes) {
        for (ConfiguredBroker node : nodes) {
            eventually(() -> node.metric("rotamq_cluster_peers_reachable") == nodes.length - 1);
        }
    }

    private static void awaitMirrored(ConfiguredBroker node) {
        eventually(() -> node.metric("rotamq_access_unmirrored_records") == 0);
    }

    /** The first answer that is not a request to try again. */
    static int login(ConfiguredBroker node, ConnectPacket connect) {
        return await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .until(() -> node.login(connect), code -> code != UNAVAILABLE);
    }

    private static ConnectPacket add(ConfiguredBroker node, String name) {
        return as(name, node.run("users add --generate --force " + name).out().strip());
    }

    @Test
    void aChangeIsInForceOnAllNodesAndOneThatWasDownAdmitsNobodyByWhatItMissed() throws Exception {
        ConnectPacket ann;
        ConnectPacket bob;
        try (ConfiguredBroker a = node("a")) {
            try (ConfiguredBroker b = node("b")) {
                awaitLink(a, b);
                assertThat(login(b, ConnectPacket.v5("open"))).isZero();
                assertThat(a.run("users add ann --generate").err()).contains("1 session");
                ann = add(a, "ann");
                bob = add(a, "bob");
                assertThat(login(b, ann)).isZero();
                RawClient far = b.client(ann);
                a.run("acl add own/%u --force");
                assertThat(mayPublish(far, "own/ann")).isTrue();
                assertThat(mayPublish(far, "own/bob")).isFalse();
                a.run("users remove ann");
                far.expectDisconnect(0x87);
            }
            a.run("users remove bob");
            awaitMirrored(a);
            // A node that was stopped admits nobody, and is no reason for a warning.
            eventually(() -> a.run("clients bans").err().isEmpty());
        }

        // No other node runs, so etcd is all that it can ask.
        try (ConfiguredBroker b = node("b")) {
            assertThat(login(b, bob)).isEqualTo(0x86);
            assertThat(login(b, ann)).isEqualTo(0x86);
        }
    }

    @Test
    void aChangeWarnsOfANodeThatIsCutOffAndHasLostItsLease() throws Exception {
        try (TcpRelay network = TcpRelay.to(etcd.port());
                ConfiguredBroker a = node("a");
                ConfiguredBroker b =
                        new ConfiguredBroker(
                                Files.createDirectories(directory.resolve("b")),
                                "cluster: {enabled: true, node: b, replicas: 1, link.port: 0, etcd.lease-ttl: 2s, etcd.endpoints: '127.0.0.1:%d'}"
                                        .formatted(network.port()))) {
            awaitLink(a, b);
            ConnectPacket ann = add(a, "ann");

            network.hold(true);
            eventually(() -> a.metric("rotamq_cluster_peers") == 0);

            assertThat(
                            List.of(
                                    "users remove ann",
                                    "acl add own/%u --force",
                                    "clients ban user ann"))
                    .map(command -> a.run(command).err())
                    .allMatch(warnings -> warnings.contains("node b did not reply"));
            network.hold(false);
            awaitLink(a, b);
            assertThat(login(b, ann)).isNotZero();
            eventually(() -> a.run("clients bans").err().isEmpty());
        }
    }

    @Test
    @Tag("full")
    void aLostEtcdIsRefilledAndBringsNoRemovedUserBack() throws Exception {
        ConnectPacket ann;
        ConnectPacket bob;
        try (ConfiguredBroker a = node("a")) {
            try (ConfiguredBroker b = node("b")) {
                awaitLink(a, b);
                ann = add(a, "ann");
                bob = add(b, "bob");
            }
            a.run("users remove bob");
        }
        etcd.wipe();
        etcd.restart();

        // The node that missed the removal refills etcd first.
        try (ConfiguredBroker b = node("b")) {
            awaitMirrored(b);
            assertThat(b.login(bob)).as("until all nodes are back").isEqualTo(UNAVAILABLE);
            try (ConfiguredBroker a = node("a")) {
                assertThat(login(b, bob)).isEqualTo(0x86);
                assertThat(login(a, bob)).isEqualTo(0x86);
                assertThat(login(b, ann)).isZero();
                awaitMirrored(a);
            }
        }
        try (ConfiguredBroker empty = node("c")) {
            assertThat(login(empty, ann)).isZero();
            assertThat(login(empty, bob)).isEqualTo(0x86);
        }
    }

    @Test
    @Tag("full")
    void aStartingNodeAdmitsNobodyWhileARegisteredNodeMayKnowOfARemoval() throws Exception {
        ConnectPacket ann;
        try (ConfiguredBroker b = node("b")) {
            ann = add(b, "ann");
        }
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            NodeRecord a = new NodeRecord(1, address, 1, "test", "", NodeRecord.FEATURE_LEVEL);
            changeRegistration("put", "a", a.toString());

            try (ConfiguredBroker b = node("b")) {
                assertThat(b.login(ann)).isEqualTo(UNAVAILABLE);

                changeRegistration("deleterange", "a", "");
                assertThat(login(b, ann)).isZero();
            }
        }
    }

    /** Through etcd's JSON gateway, since no argument of etcdctl can hold the key's NUL. */
    private void changeRegistration(String operation, String node, String value) throws Exception {
        String key = EtcdSettings.PREFIX + new RegistryKey.OfNode(node).text();
        String body =
                JsonMapper.shared()
                        .writeValueAsString(
                                Map.of("key", key.getBytes(UTF_8), "value", value.getBytes(UTF_8)));
        URI url = URI.create("http://127.0.0.1:" + etcd.port() + "/v3/kv/" + operation);
        HttpRequest request =
                HttpRequest.newBuilder(url).POST(BodyPublishers.ofString(body)).build();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            assertThat(http.send(request, BodyHandlers.ofString()).body()).contains("revision");
        }
    }

    @Test
    @Tag("full")
    void aNodeThatStartsWithoutEtcdCallsNoPasswordWrong() throws Exception {
        try (ConfiguredBroker b = node("b")) {
            add(b, "ann");
        }
        ConnectPacket bob;
        try (ConfiguredBroker a = node("a")) {
            bob = add(a, "bob");
            awaitMirrored(a);
        }
        etcd.kill();

        try (ConfiguredBroker b = node("b")) {
            assertThat(b.login(bob)).isEqualTo(UNAVAILABLE);

            etcd.restart();
            assertThat(login(b, bob)).isZero();
        }
    }

    @Test
    @Tag("full")
    void aRemovalNeedsNoEtcd() throws Exception {
        try (ConfiguredBroker a = node("a");
                ConfiguredBroker b = node("b")) {
            awaitLink(a, b);
            ConnectPacket ann = add(a, "ann");
            assertThat(login(b, ann)).isZero();
            RawClient far = b.client(ann);
            etcd.kill();

            assertThat(a.run("users remove ann").status()).isZero();

            far.expectDisconnect(0x87);
            assertThat(a.metric("rotamq_access_unmirrored_records")).isPositive();
            etcd.restart();
            awaitMirrored(a);
        }
    }

    @Test
    @Tag("full")
    void aNodeFetchesOverTheLinkWhatEtcdCannotTake() throws Exception {
        Path names =
                Files.write(
                        directory.resolve("names"),
                        IntStream.range(0, 30_000).mapToObj(i -> "device-" + i).toList());
        try (ConfiguredBroker standalone =
                new ConfiguredBroker(
                        Files.createDirectories(directory.resolve("b")), "log.level: info")) {
            assertThat(standalone.run("users add --generate --from " + names).status()).isZero();
        }
        try (ConfiguredBroker a = node("a");
                ConfiguredBroker b = node("b")) {
            awaitLink(a, b);
            etcd.kill(); // while it has only a part of them

            eventually(() -> a.metric("rotamq_access_users{source=\"runtime\"}") == 30_000);
        }
    }
}
