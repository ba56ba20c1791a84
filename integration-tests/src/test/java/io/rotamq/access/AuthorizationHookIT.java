package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.access.HookService.Response;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WillMessage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Authorization through a service that denies "no/", ignores "acl/" and allows the rest. */
@Timeout(120)
class AuthorizationHookIT {
    @TempDir static Path directory;
    @AutoClose private static ConfiguredBroker broker;
    @AutoClose private final HookService service = new HookService();

    AuthorizationHookIT() throws Exception {}

    @BeforeAll
    static void start() throws Exception {
        broker = new ConfiguredBroker(directory, "storage.enabled: false");
    }

    @BeforeEach
    void useTheService() throws Exception {
        configure("");
        service.answer(request ->
                Response.result(
                        switch (request.field("topic").split("/", 2)[0]) {
                            case "no" -> "deny";
                            case "acl" -> "ignore";
                            default -> "allow";
                        }));
    }

    private void configure(String more) throws Exception {
        broker.reload("security.http.authorize.url: " + service.url() + "\n" + more);
    }

    private static RawClient client(String id) {
        return broker.client(ConnectPacket.v5(id));
    }

    private static boolean mayPublish(RawClient client, String topic) {
        return client.publish(PublishPacket.of(topic, topic).qos(1, 1)).code() < 0x80;
    }

    @Test
    void decidesOnEachFilterWithoutItsSharePrefixAndLeavesIgnoredOnesToTheAcl() throws Exception {
        SubscribePacket filters =
                SubscribePacket.id(1)
                        .filter("$share/g/jobs/+", 1)
                        .filter("no/#", 0)
                        .filter("acl/yes", 0)
                        .filter("acl/other", 0);
        assertThat(client("first").trySubscribe(filters).codes())
                .containsExactly(1, 0x87, 0x87, 0x87);
        assertThat(
                        Stream.of("clientid", "action", "topic", "qos")
                                .map(service.requests.getFirst()::field))
                .containsExactly("first", "subscribe", "jobs/+", "1");

        configure("security.acl: [{topic: acl/yes}, {topic: 'no/#'}]");
        assertThat(client("second").trySubscribe(filters).codes())
                .containsExactly(1, 0x87, 0, 0x87);
    }

    @Test
    void keepsTheOrderOfPublishesAndAsksOncePerTopic() {
        RawClient reader = client("reader");
        reader.subscribe("order/#", 0);
        RawClient writer = client("writer");
        List<String> numbers = IntStream.range(0, 300).mapToObj(String::valueOf).toList();

        numbers.forEach(n ->
                writer.send(
                        PublishPacket.of("order/" + Integer.parseInt(n) % 3, n),
                        PublishPacket.of("no/1", n)));
        writer.finishSending();

        assertThat(reader.receive(300)).extracting(Received::text).isEqualTo(numbers);
        assertThat(service.requests).hasSize(5);
    }

    @Test
    void largePublishesThatAwaitTheServiceCannotFillTheMemory() throws Exception {
        configure("security.http.timeout: 1m");
        RawClient small = client("small");
        CompletableFuture<Response> answer = new CompletableFuture<>();
        service.answer(_ -> answer.join());
        PublishPacket large = PublishPacket.of("large", "x".repeat(1_000_000)).qos(1, 1);
        List<RawClient> senders = new ArrayList<>();
        try {
            while (!broker.run("clients refusals").out().contains("await their authorization")) {
                assertThat(senders).hasSizeLessThan(200);
                for (int i = 0; i < 20; i++) {
                    senders.add(client("sender-" + senders.size()).send(large));
                }
            }
            small.send(PublishPacket.of("small", "").qos(1, 1));
        } finally {
            answer.complete(Response.result("allow"));
        }

        assertThat(small.read().code()).isLessThan(0x80);
        assertThat(senders.stream().map(sender -> sender.read().code())).containsOnly(0x10, 0x97);
    }

    @Test
    void anOutageRevokesNothingAndGrantsNothing() throws Exception {
        configure("security.http.authorize.cache: 0\nsecurity.acl: [{topic: '#'}]");
        RawClient client = client("steady");
        client.subscribe("known", 0);
        assertThat(mayPublish(client, "known")).isTrue();
        client.receive();

        service.answer(200, "not JSON");
        assertThat(mayPublish(client, "new")).isFalse();
        service.close();
        configure("security.acl: [{topic: '#'}]");

        assertThat(mayPublish(client, "known")).isTrue();
        assertThat(client.receive().text()).isEqualTo("known");
        assertThat(mayPublish(client, "newer")).isFalse();
        assertThat(client.trySubscribe(SubscribePacket.id(2).filter("a", 0).filter("b", 0)).codes())
                .containsExactly(0x80, 0x80);
        assertThat(broker.run("clients show steady").out())
                .contains("the authorization service is unavailable");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void anMqtt3PublishIsNotAcknowledgedDuringAnOutageAndArrivesWhenItIsSentAgain(int qos) {
        RawClient reader = client("reader");
        reader.subscribe("t", 0);
        ConnectPacket device = ConnectPacket.v4("old-" + qos).resume();
        PublishPacket publish = PublishPacket.of("t", "kept").qos(qos, 1);
        service.answer(503, "");

        assertThat(broker.client(device).send(publish).readUntilClosed(RawClient.PATIENCE))
                .isEmpty();

        service.answer(204, "");
        broker.client(device).publish(publish);
        assertThat(reader.receive().text()).isEqualTo("kept");
    }

    @Test
    void anOutageIsNeitherReportedNorCountedAsADenial() throws Exception {
        String drops = "rotamq_messages_dropped_total{reason=\"%s\"}";
        double denied = broker.metric(drops.formatted("not_authorized"));
        double unavailable = broker.metric(drops.formatted("authorization_unavailable"));
        service.answer(503, "");
        RawClient client = client("new");

        client.send(
                PublishPacket.of("t", "x"),
                PublishPacket.of("t", "x").qos(1, 1),
                PublishPacket.of("t", "x").qos(2, 2));

        assertThat(client.expect(Type.PUBACK).code()).isEqualTo(0x80);
        assertThat(client.expect(Type.PUBREC).code()).isEqualTo(0x80);
        await().until(
                        () -> broker.metric(drops.formatted("authorization_unavailable")),
                        count -> count == unavailable + 3);
        assertThat(broker.metric(drops.formatted("not_authorized"))).isEqualTo(denied);
        assertThat(broker.login(ConnectPacket.v4("old").will(WillMessage.of("w", "x"))))
                .isEqualTo(3);
    }

    @Test
    void anOutageDoesNotProlongADenial() throws Exception {
        configure("security.http.authorize.cache: 0");
        RawClient client = client("denied");
        PublishPacket publish = PublishPacket.of("no/1", "x").qos(1, 1);
        assertThat(client.publish(publish).code()).isEqualTo(0x87);

        service.answer(503, "");

        assertThat(client.publish(publish).code()).isEqualTo(0x80);
    }

    @Test
    void duringAnOutageAnMqtt3ClientRenewsItsSubscriptionsAndIsDisconnectedForNewOnes() {
        ConnectPacket device = ConnectPacket.v4("subscriber").resume();
        broker.client(device).subscribe("known", 1);
        service.answer(503, "");

        RawClient again = broker.client(device);
        again.subscribe("known", 1);
        again.send(SubscribePacket.id(9).filter("new", 1));

        assertThat(again.readUntilClosed(RawClient.PATIENCE)).isEmpty();
    }

    @Test
    void aChangedAnswerAppliesOnceTheCachedOneHasExpired() throws Exception {
        configure("security.http.authorize.cache: 100ms");
        RawClient client = client("revoked");
        assertThat(mayPublish(client, "t")).isTrue();

        service.answer(_ -> Response.result("deny"));

        await().until(() -> !mayPublish(client, "t"));
    }

    @Test
    void asksAboutAWillAtConnectOnWhicheverShard() {
        RawClient watcher = client("watcher");
        watcher.subscribe("wills/#", 0);
        for (int i = 0; i < 4; i++) {
            RawClient device = broker.open();
            device.send(
                    ConnectPacket.v5("device").lasting(60).will(WillMessage.of("wills/d", "gone")),
                    PublishPacket.of("wills/d", "eager"));
            assertThat(device.expect(Type.CONNACK).code()).isZero();
            assertThat(watcher.receive().text()).isEqualTo("eager");
            device.reset();
            assertThat(watcher.receive().text()).isEqualTo("gone");
        }

        assertThat(broker.login(ConnectPacket.v5("denied").will(WillMessage.of("no/will", "x"))))
                .isEqualTo(0x87);
        service.close();
        assertThat(broker.login(ConnectPacket.v5("unlucky").will(WillMessage.of("wills/u", "x"))))
                .isEqualTo(0x88);
    }

    @Test
    void aSessionKeepsWhatTheServiceAllowedOnlyForTheSameUser() {
        RawClient owner =
                broker.client(ConnectPacket.v5("shared").lasting(60).credentials("ann", "x"));
        owner.subscribe("private", 1);
        owner.leave();
        RawClient writer = client("sender");
        writer.publish("private", "one", 1);
        owner =
                broker.client(
                        ConnectPacket.v5("shared").lasting(60).resume().credentials("ann", "x"));
        assertThat(owner.receive().text()).isEqualTo("one");
        owner.leave();
        writer.publish("private", "two", 1);

        ConnectPacket other = ConnectPacket.v5("shared").lasting(60).resume();

        assertThat(broker.login(other.credentials("eve", "x"))).isEqualTo(0x85);
        assertThat(broker.client(other.credentials("ann", "x")).receive().text()).isEqualTo("two");
    }

    @Test
    void aSubscriptionFromTheRulesOfAnEarlierLoginIsNotTakenForOneThatTheServiceAllowed()
            throws Exception {
        try (HookService logins = new HookService()) {
            configure("security.http.login.url: " + logins.url());
            ConnectPacket demoted =
                    ConnectPacket.v5("demoted").lasting(60).resume().credentials("ann", "x");
            logins.answer(
                    200,
                    "{'result': 'allow', 'acl': [{'permission': 'allow', 'action': 'all', 'topic':"
                            + " 'no/#'}]}");
            broker.client(demoted)
                    .subscribe(SubscribePacket.id(1).filter("no/#", 1).filter("yes", 1));
            logins.answer(204, "");

            broker.client(demoted).ping();

            assertThat(broker.json("clients show demoted").findValuesAsString("filter"))
                    .containsExactly("yes");
        }
    }

    @Test
    void aSessionKeepsWhatTheServiceAllowedOnlyForTheSameAttributes() throws Exception {
        try (HookService logins = new HookService()) {
            configure("security.http.login.url: " + logins.url());
            ConnectPacket device =
                    ConnectPacket.v5("sited").lasting(60).resume().credentials("fleet", "x");
            logins.answer(200, "{'result': 'allow', 'client_attrs': {'site': 'north'}}");
            broker.client(device).subscribe("north/#", 1);
            broker.client(device).ping();
            assertThat(broker.json("clients show sited").path("subscriptions")).hasSize(1);

            logins.answer(200, "{'result': 'allow', 'client_attrs': {'site': 'south'}}");
            broker.client(device).ping();

            assertThat(broker.json("clients show sited").path("subscriptions")).isEmpty();
        }
    }

    @Test
    void aFailedCallDoesNotRenewAnExpiredPermissionToSubscribe() throws Exception {
        configure("security.http.authorize.cache: 0");
        String failures = "rotamq_authorization_service_failures_total";
        double before = broker.metric(failures);
        RawClient client = client("lapsed");
        client.subscribe("once", 0);
        client.unsubscribe("once");

        service.answer(503, "");

        assertThat(client.trySubscribe(SubscribePacket.id(2).filter("once", 0)).code())
                .isEqualTo(0x80);
        assertThat(broker.metric(failures)).isEqualTo(before + 1);
    }

    @Test
    void aReloadDiscardsTheCachedAnswersButABanDoesNot() throws Exception {
        RawClient client = client("cached");
        assertThat(mayPublish(client, "t")).isTrue();
        service.answer(_ -> Response.result("deny"));
        // With a client on each shard, since each shard applies a ban by itself.
        List<RawClient> banned =
                IntStream.range(0, 8)
                        .mapToObj(i ->
                                broker.client(ConnectPacket.v5("b" + i).credentials("banned", "x")))
                        .toList();

        broker.run("clients ban user banned");
        banned.forEach(each -> each.expectDisconnect(0x87));

        assertThat(mayPublish(client, "t")).isTrue();
        assertThat(service.requests).hasSize(1);
        configure("");
        await().until(() -> !mayPublish(client, "t"));
    }
}
