package io.rotamq.access;

import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.WillMessage;
import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that subscribes only in a new session, as Telegraf does, gets back into its group. */
class LostGroupSessionIT {
    private static final String ALLOWED = "security.acl: [{topic: '#'}]";
    private static final String NO_GROUPS =
            "security.acl: [{topic: '$share/#', permission: deny}, {topic: '#'}]";

    @AutoClose private static ConfiguredBroker broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = new ConfiguredBroker(directory, ALLOWED);
    }

    @BeforeEach
    void allow() throws Exception {
        broker.reload(ALLOWED);
    }

    private static RawClient telegraf(ConfiguredBroker at, String id, String filter) {
        RawClient client = at.open();
        if (!client.connect(ConnectPacket.v4(id).resume()).sessionPresent()) {
            client.trySubscribe(SubscribePacket.id(1).filter(filter, 1));
        }
        return client;
    }

    private static void assertWorks(ConfiguredBroker at, RawClient worker, String topic) {
        at.client(ConnectPacket.v5("")).publish(topic, "job", 1);
        assertThat(worker.receive().text()).isEqualTo("job");
    }

    private static void run(ConfiguredBroker at, String command) {
        var result = at.run(command);
        assertThat(result.status()).as(result.err()).isZero();
    }

    private static void awaitRefusal(ConfiguredBroker at, String id, String... parts) {
        eventually(() ->
                assertThat(at.run("clients refusals --wide --search " + id).out()).contains(parts));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void worksAfterAChangeOfTheFilterAndItsRestart(boolean killed) {
        String id = "changed-" + killed;
        run(broker, "groups create %s %<s/old/#".formatted(id));
        String old = "$share/%s/%<s/old/#".formatted(id);
        RawClient first = telegraf(broker, id, old);

        run(broker, "groups set %s --filter %<s/new/#".formatted(id));
        first.expectClosed();
        RawClient reconnected = telegraf(broker, id, old);
        awaitRefusal(
                broker,
                id,
                "implementation_specific_error",
                "topic_filter_invalid",
                "present filter");
        if (!killed) {
            reconnected.leave();
        }

        assertWorks(broker, telegraf(broker, id, old.replace("old", "new")), id + "/new/1");
    }

    @Test
    void worksWhenItHasRestartedWithTheNewFilterWhileItsSessionHadTheOld() {
        run(broker, "groups create early early/old/#");
        telegraf(broker, "early", "$share/early/early/old/#").leave();
        run(broker, "groups set early --filter early/new/#");

        telegraf(broker, "early", "$share/early/early/new/#").expectClosed();

        assertWorks(broker, telegraf(broker, "early", "$share/early/early/new/#"), "early/new/1");
    }

    @Test
    void worksAfterItsRuleIsBackAndTheBrokerHasRestarted() throws Exception {
        RawClient online = telegraf(broker, "online", "$share/g/online");
        telegraf(broker, "offline", "$share/g/offline").leave();

        broker.reload(NO_GROUPS);
        awaitRefusal(broker, "online", "subscription_revoked");
        awaitRefusal(broker, "offline", "subscription_revoked");
        online.leave();
        broker.reload(ALLOWED);
        broker.restart();

        assertWorks(broker, telegraf(broker, "online", "$share/g/online"), "online");
        assertWorks(broker, telegraf(broker, "offline", "$share/g/offline"), "offline");
    }

    @Test
    void worksAfterItsPlainGroupWasDeleted() {
        telegraf(broker, "deleted", "$share/g/deleted").leave();

        run(broker, "groups delete $share/g/deleted");

        assertWorks(broker, telegraf(broker, "deleted", "$share/g/deleted"), "deleted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"subscribed", "published", "will", "resubscribes", "plain"})
    void aSessionThatHoldsAnythingElseStays(String id) throws Exception {
        broker.reload(NO_GROUPS);
        ConnectPacket connect = ConnectPacket.v5(id).lasting(600);
        RawClient client =
                broker.client(
                        switch (id) {
                            case "will" -> connect.will(WillMessage.of("gone", "x").delay(600));
                            case "resubscribes" -> connect.user("rotamq-resubscribe", "always");
                            default -> connect;
                        });
        client.trySubscribe(
                SubscribePacket.id(1).filter(id.equals("plain") ? "a/#/b" : "$share/g/t", 1));
        if (id.equals("subscribed")) {
            client.subscribe("news", 1);
        } else if (id.equals("published")) {
            client.publish("t", "x", 1);
        }
        client.reset();

        assertThat(broker.open().connect(connect).sessionPresent()).isTrue();
    }

    @Test
    void worksWhenItsNextConnectionGoesToAnotherNode(@TempDir Path directory) throws Exception {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                ConfiguredBroker a = node(directory, etcd, "a");
                ConfiguredBroker b = node(directory, etcd, "b")) {
            for (ConfiguredBroker node : List.of(a, b)) {
                eventually(() -> assertThat(node.metric("rotamq_cluster_peers_reachable")).isOne());
                assertThat(ClusterUsersIT.login(node, ConnectPacket.v5(""))).isZero();
            }
            telegraf(a, "moving", "$share/denied/t");
            awaitRefusal(b, "moving", "not_authorized", "rotamq acl list");

            assertWorks(b, telegraf(b, "moving", "$share/g/t"), "t");
        }
    }

    private static ConfiguredBroker node(Path directory, EtcdProcess etcd, String name)
            throws Exception {
        return new ConfiguredBroker(
                Files.createDirectories(directory.resolve(name)),
                """
                cluster: {enabled: true, node: %s, replicas: 1, link.port: 0, etcd.lease-ttl: 20s, etcd.endpoints: '%s'}
                security.acl: [{topic: '$share/denied/#', permission: deny}, {topic: '#'}]
                """
                        .formatted(name, etcd.endpoint()));
    }
}
