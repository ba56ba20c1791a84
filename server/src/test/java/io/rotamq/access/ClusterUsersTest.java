package io.rotamq.access;

import static io.rotamq.access.RuntimeRulesTest.mayPublish;
import static io.rotamq.access.RuntimeUsersTest.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.launcher.EtcdProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runtime users and rules across nodes, while nodes and etcd come and go. */
@Timeout(300)
class ClusterUsersTest {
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
    private static int login(ConfiguredBroker node, ConnectPacket connect) {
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
                RawClient far = b.client(ann);
                a.run("acl add own/%u --force");
                assertThat(mayPublish(far, "own/ann")).isTrue();
                assertThat(mayPublish(far, "own/bob")).isFalse();
                a.run("users remove ann");
                far.expectDisconnect(0x87);
            }
            a.run("users remove bob");
            awaitMirrored(a);
        }

        // No other node runs, so etcd is all that it can ask.
        try (ConfiguredBroker b = node("b")) {
            assertThat(login(b, bob)).isEqualTo(0x86);
            assertThat(login(b, ann)).isEqualTo(0x86);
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
            assertThat(login(b, ann)).isZero();
            RawClient stale = b.client(bob);
            awaitMirrored(b);
            try (ConfiguredBroker a = node("a")) {
                assertThat(login(a, bob)).isEqualTo(0x86);
                stale.expectDisconnect(0x87);
                awaitMirrored(a);
            }
        }
        try (ConfiguredBroker diskless = node("c", "storage.enabled: false")) {
            assertThat(login(diskless, ann)).isZero();
            assertThat(login(diskless, bob)).isEqualTo(0x86);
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
