package io.rotamq.replication;

import static io.rotamq.replication.ReplicationNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.clients.Certificate;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Replication as an operator sees it. */
@Timeout(180)
class ReplicatedBrokerIT {
    @AutoClose private static EtcdProcess etcd;
    @TempDir private Path directory;
    private final List<String> settings =
            new ArrayList<>(
                    List.of(
                            "admin.enabled=true",
                            "admin.port=0",
                            "cluster.enabled=true",
                            "cluster.replicas=1",
                            "cluster.link.port=0",
                            "cluster.prefix=/" + UUID.randomUUID() + "/",
                            "cluster.etcd.endpoints=" + etcd.endpoint()));

    @BeforeAll
    static void startEtcd(@TempDir Path data) {
        etcd = EtcdProcess.start(data);
    }

    @Test
    void aClusterTurnsReplicationOnOverTlsAndDrainsANode() throws IOException {
        Certificate own = Certificate.make(directory, "node");
        settings.addAll(
                List.of(
                        "cluster.etcd.lease-ttl=20s", // outlasts a busy machine
                        "cluster.link.ca=" + own.certificate(),
                        "cluster.link.certificate=" + own.certificate(),
                        "cluster.link.private-key=" + own.key()));
        ConnectPacket device = ConnectPacket.v5("device").resume().lasting(3600);
        try (TestBroker before = node("a");
                Admin admin = before.admin()) {
            RawClient client = before.client(device);
            client.subscribe("commands", 1);
            client.leave();
            before.v5().publish("commands", "queued", 1);
            assertThat(admin.cluster()).doesNotContain("replication");
            assertThat(directory.resolve("a/replication")).doesNotExist();
        }

        settings.add("cluster.replicas=3");
        try (TestBroker a = node("a");
                Admin admin = a.admin()) {
            assertThat(admin.ready().text()).contains("degraded", "under-replicated: node-a");
            assertThat(admin.metric("rotamq_replication_groups_under_replicated")).isEqualTo(1);
            try (TestBroker _ = node("b")) {
                eventually()
                        .untilAsserted(() ->
                                assertThat(cluster(admin, "status").out())
                                        .containsPattern("node-a +a +\\d+ +a in-sync, b in-sync"));
                assertThat(a.client(device).receive().text()).isEqualTo("queued");
                assertNeedsAClientCertificate(admin, own);

                assertThat(cluster(admin, "remove x").err())
                        .contains("no node \"x\": the nodes are a, b");
                assertThat(cluster(admin, "remove b").err()).contains("add a node first");
                assertThat(cluster(admin, "remove b --force").out()).contains("b is removed");
            }
            assertThat(a.v5().publish("commands", "alone", 1).code()).isZero();
        }

        settings.remove("cluster.replicas=3");
        try (TestBroker after = node("a")) {
            assertThat(after.sessions()).isEqualTo(1);
        }
    }

    private static void assertNeedsAClientCertificate(Admin admin, Certificate trusted)
            throws IOException {
        URI address =
                URI.create(
                        "//"
                                + JsonMapper.shared()
                                        .readTree(admin.cluster())
                                        .at("/replication/address")
                                        .asString());
        try (SSLSocket socket =
                (SSLSocket)
                        trusted.context()
                                .getSocketFactory()
                                .createSocket(address.getHost(), address.getPort())) {
            SSLParameters http2 = socket.getSSLParameters();
            http2.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(http2);
            assertThatThrownBy(() -> socket.getInputStream().read())
                    .isInstanceOf(IOException.class)
                    .hasMessageNotContaining("unrecognized SSL message");
        }
    }

    @Test
    void aStartThatCannotWorkNamesTheCause() throws IOException {
        settings.add("cluster.replicas=3");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> node("a", "cluster.replication.port=" + taken.getLocalPort()))
                    .hasMessageContaining(
                            "replication: cannot listen on 127.0.0.1:" + taken.getLocalPort());
        }
        assertThatThrownBy(() -> node("a", "cluster.node=renamed"))
                .hasMessageContaining("belongs to the node \"a\"");
        assertThatThrownBy(() -> node("a", "storage.enabled=false"))
                .hasMessageContaining("every node of a cluster needs a store");
        assertThatThrownBy(() -> node("a", "cluster.replication.advertise=127.0.0.1:70000"))
                .hasMessageContaining("is not host, host:port");
    }

    private static Cli cluster(Admin admin, String arguments) {
        return Cli.run(("cluster " + arguments + " --admin " + admin.url()).split(" ", -1));
    }

    private TestBroker node(String name, String... more) {
        return TestBroker.durable(
                directory.resolve(name),
                Stream.of(settings, List.of("cluster.node=" + name), List.of(more))
                        .flatMap(List::stream)
                        .toArray(String[]::new));
    }
}
