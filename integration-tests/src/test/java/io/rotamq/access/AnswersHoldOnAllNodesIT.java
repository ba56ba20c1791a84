package io.rotamq.access;

import static io.rotamq.access.RuntimeRulesIT.mayPublish;
import static io.rotamq.access.RuntimeUsersIT.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.cluster.TcpRelay;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node a answers, and node b is tried with no pause. So nothing here polls after an answer. */
class AnswersHoldOnAllNodesIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int ROUNDS = 50;
    private static final int NOT_AUTHORIZED = 0x87;

    @TempDir static Path directory;
    private static EtcdProcess etcd;
    private static TcpRelay etcdOfB;
    private static ConfiguredBroker a;
    private static ConfiguredBroker b;
    private static String password;

    @BeforeAll
    static void start() throws Exception {
        etcd = EtcdProcess.start(directory);
        etcdOfB = TcpRelay.to(etcd.port());
        a = node("a", etcd.port());
        b = node("b", etcdOfB.port());
        for (ConfiguredBroker node : List.of(a, b)) {
            await().atMost(PATIENCE).until(() -> node.metric("rotamq_cluster_peers_reachable") > 0);
        }
        password = run(a, "users add tester --generate --force");
        run(a, "acl add # --user tester --force");
        run(a, "acl add own/%u");
    }

    private static ConfiguredBroker node(String name, int etcdPort) throws Exception {
        return new ConfiguredBroker(
                Files.createDirectories(directory.resolve(name)),
                """
                storage.sync: os
                cluster:
                  enabled: true
                  node: %s
                  replicas: 1
                  link: {port: 0, timeout: 10s}
                  agreement-wait: 30s
                  etcd: {lease-ttl: 60s, endpoints: '127.0.0.1:%d'}
                """
                        .formatted(name, etcdPort));
    }

    @AfterAll
    static void stop() {
        b.close();
        a.close();
        etcdOfB.close();
        etcd.close();
    }

    private static String run(ConfiguredBroker node, String command) {
        var result = node.run(command);
        assertThat(result.status()).as("%s: %s", command, result.err()).isZero();
        return result.out().strip();
    }

    private static RawClient client(ConfiguredBroker node) {
        return node.client(ConnectPacket.v5(Fresh.id()).credentials("tester", password));
    }

    private static ConnectPacket user(String name) {
        return as(name, run(a, "users add --generate " + name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "$share/first/"})
    void aSubscriptionMatchesTheNextPublish(String prefix) {
        RawClient subscriber = client(a);
        RawClient publisher = client(b);
        for (int i = 0; i < ROUNDS; i++) {
            String topic = Fresh.topic();
            subscriber.subscribe(prefix + topic, 1);

            assertThat(publisher.publish(topic, "reply " + i, 1).code()).isZero();
            assertThat(subscriber.receive().text()).isEqualTo("reply " + i);
        }
    }

    @Test
    void aWorkerThatHasUnsubscribedLeavesTheNextJobsToTheOthers() {
        RawClient leaver = client(a);
        RawClient stayer = client(b);
        RawClient publisher = client(b);
        for (int i = 0; i < ROUNDS; i++) {
            String topic = Fresh.topic();
            stayer.subscribe("$share/g/" + topic, 1);
            leaver.subscribe("$share/g/" + topic, 1);
            leaver.unsubscribe("$share/g/" + topic);

            publisher.publish(topic, "1", 1);
            publisher.publish(topic, "2", 1);

            assertThat(stayer.receive(2)).map(Received::text).containsExactlyInAnyOrder("1", "2");
        }
        leaver.expectNothingFrom(publisher);
    }

    @Test
    void anAcknowledgedRetainedMessageReachesTheNextSubscriber() {
        RawClient publisher = client(a);
        RawClient subscriber = client(b);
        for (int i = 0; i < ROUNDS; i++) {
            String topic = Fresh.topic();
            publisher.publish(PublishPacket.of(topic, "state " + i).qos(1, 1).retain());

            subscriber.subscribe(topic, 1);

            assertThat(subscriber.receive().text()).isEqualTo("state " + i);
        }
    }

    @Test
    void aRetainedMessageCanBeShownAndDeletedAnywhere() {
        String topic = Fresh.topic();
        client(a).publish(PublishPacket.of(topic, "state").qos(1, 1).retain());
        assertThat(run(b, "retained show " + topic)).contains("state");

        run(b, "retained delete " + topic);

        RawClient subscriber = client(a);
        subscriber.subscribe(topic, 1);
        subscriber.expectNothingFrom(client(b));
    }

    @Test
    void aSharingRuleIsAnsweredOnlyOnceTheOtherNodeAppliesIt() {
        etcdOfB.hold(true);
        CompletableFuture<String> answer;
        try {
            answer =
                    CompletableFuture.supplyAsync(
                            () -> run(a, "groups set --share slow --strategy sticky"));
            await().atMost(PATIENCE).until(() -> run(a, "groups rules").contains("sticky"));
            assertThat(run(b, "groups rules")).doesNotContain("sticky");
            assertThat(answer).isNotDone();
        } finally {
            etcdOfB.hold(false);
        }
        answer.join();
        assertThat(run(b, "groups rules")).contains("sticky");

        run(a, "groups reset --share slow");
        assertThat(run(b, "groups rules")).doesNotContain("sticky");
    }

    @Test
    void aNewGroupStoresTheNextPublishAndADeletedOneDoesNot() {
        RawClient publisher = client(b);
        run(a, "groups create pool pool/#");
        assertThat(publisher.publish("pool/1", "job", 1).code()).isZero();
        assertThat(run(b, "groups jobs pool")).contains("pool/1");

        run(a, "groups delete pool --discard");

        assertThat(publisher.publish("pool/1", "job", 1).code()).isEqualTo(0x10);
    }

    @Test
    void aPausedGroupSendsNoJob() {
        run(a, "groups create paused paused/#");
        RawClient worker = client(b);
        worker.subscribe("$share/paused/paused/#", 1);
        RawClient publisher = client(b);

        run(a, "groups pause paused");
        publisher.publish("paused/1", "job", 1);

        worker.expectNothingFrom(publisher);
        run(a, "groups resume paused");
        assertThat(worker.receive().text()).isEqualTo("job");
    }

    @Test
    void aBannedClientIsOutAndAnUnbannedOneIsLetIn() {
        ConnectPacket login = user("ann");
        RawClient banned = b.client(login);

        run(a, "clients ban user ann");
        assertIsThrownOut(banned, "own/ann");
        assertThat(b.login(login)).isEqualTo(0x8A);

        run(a, "clients unban user ann");
        assertThat(b.login(login)).isZero();
    }

    @Test
    void aRemovedUserIsOutAndAChangedPasswordApplies() {
        ConnectPacket first = user("bob");
        ConnectPacket second = as("bob", run(a, "users passwd bob --generate"));
        assertThat(b.login(first)).isEqualTo(0x86);
        RawClient removed = b.client(second);

        run(a, "users remove bob");

        assertIsThrownOut(removed, "own/bob");
        assertThat(b.login(second)).isEqualTo(0x86);
    }

    /** Its next publish is answered by the DISCONNECT, and not by a PUBACK. */
    private static void assertIsThrownOut(RawClient client, String topic) {
        client.send(PublishPacket.of(topic, "late").qos(1, 1));
        client.expectDisconnect(NOT_AUTHORIZED);
    }

    @Test
    void anAccessRuleAppliesToTheNextPublishAndTheNextDelivery() {
        RawClient client = b.client(user("eve"));
        RawClient publisher = client(b);
        assertThat(mayPublish(client, "granted")).isFalse();

        run(a, "acl add granted --user eve");
        assertThat(mayPublish(client, "granted")).isTrue();
        client.subscribe("granted", 1);

        run(a, "acl remove 3");
        assertThat(publisher.publish("granted", "secret", 1).code()).isEqualTo(0x10);
    }

    @Test
    void aDeletedSessionIsGone() {
        ConnectPacket login =
                ConnectPacket.v5(Fresh.id()).credentials("tester", password).lasting(600);
        RawClient client = b.client(login);
        client.subscribe("deleted", 1);
        client.leave();

        run(a, "clients delete --yes " + login.clientId());

        assertThat(b.open().connect(login).sessionPresent()).isFalse();
    }
}
