package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bans, and the rules of a login, across two nodes. */
class ClusterAccessIT {
    @TempDir Path directory;

    private ConfiguredBroker node(EtcdProcess etcd, String name, String more) throws Exception {
        String yaml =
                "cluster: {enabled: true, node: %s, replicas: 1, link.port: 0, etcd.lease-ttl: 20s, etcd.endpoints: '%s'}\n%s"
                        .formatted(name, etcd.endpoint(), more);
        return new ConfiguredBroker(Files.createDirectories(directory.resolve(name)), yaml);
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60)).until(condition);
    }

    private static RawClient connect(ConfiguredBroker node, ConnectPacket connect)
            throws Exception {
        eventually(() -> node.login(ConnectPacket.v5("").credentials("probe", "x")) == 0);
        return node.client(connect);
    }

    @Test
    void bansReachAllNodesAndThoseThatWereDown() throws Exception {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                ConfiguredBroker a = node(etcd, "a", "")) {
            try (ConfiguredBroker b = node(etcd, "b", "")) {
                RawClient far = connect(b, ConnectPacket.v5("first"));
                a.run("clients ban client-id first");
                far.expectDisconnect(0x87);
                assertThat(ClusterUsersIT.login(b, ConnectPacket.v5("first"))).isEqualTo(0x8A);
                eventually(() -> a.run("clients refusals --search first").out().contains("banned"));
                assertThat(a.run("clients refusals --operation connection --wide").out())
                        .containsPattern(" b +connection +first .* is banned");
            }
            a.run("clients unban client-id first");
            a.run("clients ban client-id second");

            try (ConfiguredBroker b = node(etcd, "b", "")) {
                eventually(() -> b.login(ConnectPacket.v5("second")) == 0x8A);
                eventually(() -> b.login(ConnectPacket.v5("first")) == 0);
                assertThat(a.json("clients bans").findValuesAsString("value"))
                        .containsExactly("second");
            }
        }
    }

    @Test
    void theRulesOfALoginMigrateWithAnOfflineSession() throws Exception {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                HookService service = new HookService()) {
            String security =
                    "security: {http.login.url: '"
                            + service.url()
                            + "', acl: [{topic: 'public/#'}]}";
            service.answer(200, "{'result': 'allow', 'acl': {'all': ['inbox/#']}}");
            try (ConfiguredBroker a = node(etcd, "a", security)) {
                try (ConfiguredBroker b = node(etcd, "b", security)) {
                    RawClient device =
                            connect(
                                    b,
                                    ConnectPacket.v5("device")
                                            .lasting(600)
                                            .credentials("ann", "x"));
                    device.subscribe("inbox/#", 1);
                    device.leave();
                    eventually(() -> a.json("clients show device").has("node"));
                }
                a.reload(security);

                connect(a, ConnectPacket.v5("sender").credentials("bob", "x"))
                        .publish("inbox/1", "kept", 1);

                eventually(() -> a.json("clients show device").path("queued").asInt(0) == 1);
                assertThat(a.json("clients show device").path("username").asString())
                        .isEqualTo("ann");
            }
        }
    }
}
