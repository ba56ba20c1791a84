package io.rotamq.explain;

import static io.rotamq.explain.Operator.eventually;
import static io.rotamq.explain.Operator.row;
import static io.rotamq.explain.Operator.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Guard;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Compares predictions with what arrives on the wire. */
class ExplainIT {
    @AutoClose
    private static final TestBroker merging =
            TestBroker.guarded("admin.enabled=true", "admin.port=0", "subscriptions.overlap=merge");

    @AutoClose
    private static final TestBroker separating =
            TestBroker.administered("subscriptions.overlap=separate");

    private final String root = Fresh.topic();
    private final String topic = root + "/device07/temperature";
    private final String id = Fresh.id();
    private Operator operator = new Operator(merging);

    private TestBroker broker(boolean merge) {
        operator = new Operator(merge ? merging : separating);
        return merge ? merging : separating;
    }

    private static void subscribe(RawClient client, String filter, int options, int identifier) {
        SubscribePacket packet = SubscribePacket.id(100).filter(filter, options);
        client.subscribe(identifier == 0 ? packet : packet.identifier(identifier));
    }

    /** Explains, publishes, and requires exactly the predicted packets. */
    private JsonNode verify(
            RawClient client, RawClient publisher, String name, int qos, boolean retain) {
        JsonNode explanation =
                operator.explain(
                        name,
                        "client=%s&qos=%s&retain=%s&publisher=%s"
                                .formatted(id, qos, retain, client == publisher ? id : ""));
        PublishPacket packet = PublishPacket.of(name, "").qos(qos, qos == 0 ? 0 : 9);
        publisher.publish(retain ? packet.retain() : packet);
        assertArrives(explanation, client, publisher);
        return explanation;
    }

    private JsonNode verify(RawClient client, RawClient publisher) {
        return verify(client, publisher, topic, 2, false);
    }

    private void assertArrives(JsonNode explanation, RawClient client, RawClient publisher) {
        List<JsonNode> expected = new ArrayList<>(explanation.path("deliveries").values());
        explanation
                .path("groups")
                .valueStream()
                .filter(group -> row(group, "chosen").equals(id))
                .forEach(group -> expected.add(group.path("delivery")));
        assertThat(client.deliveriesUntilCanary(publisher))
                .as("%s", explanation)
                .map(each -> each.qos() + " " + each.retain() + each.identifiers())
                .containsExactlyInAnyOrderElementsOf(
                        expected.stream()
                                .map(each ->
                                        row(each, "qos", "retain")
                                                + List.copyOf(each.path("identifiers").values()))
                                .toList());
    }

    @ParameterizedTest
    @CsvSource({"true,11,22,1,2", "false,11,22,2,1", "true,7,7,1,2", "true,5,0,1,1"})
    void predictsOverlappingSubscriptions(
            boolean merge, int first, int second, int copies, int identifiers) {
        RawClient client = broker(merge).client(ConnectPacket.v5(id));
        subscribe(client, root + "/+/temperature", 1, first);
        subscribe(client, root + "/device07/#", 2, second);
        subscribe(client, root + "/device08/#", 2, 33);
        JsonNode explanation = verify(client, broker(merge).v5());
        assertThat(explanation.path("deliveries")).hasSize(copies);
        assertThat(explanation.at("/deliveries/0/identifiers")).hasSize(identifiers);
        assertThat(explanation.findValuesAsString("filter"))
                .containsExactlyInAnyOrder(root + "/+/temperature", root + "/device07/#");
    }

    @Test
    void predictsOneCopyForAnMqtt3Client() {
        RawClient client = merging.client(ConnectPacket.v4(id));
        client.subscribe(root + "/#", 0);
        client.subscribe(topic, 2);
        assertThat(rows(verify(client, merging.v5()).path("deliveries"), "qos"))
                .containsExactly("2");
    }

    @Test
    void predictsWhatAnOfflineClientGetsOnItsReturn() {
        RawClient client = merging.client(ConnectPacket.v5(id).lasting(60));
        subscribe(client, topic, 1, 4);
        client.leave();
        eventually(() ->
                assertThat(
                                rows(
                                        operator.explain(topic, "qos=0&client=" + id)
                                                .path("excluded"),
                                        "reason"))
                        .containsExactly("offline"));
        JsonNode explanation = operator.explain(topic, "client=" + id);
        assertThat(rows(explanation.path("deliveries"), "queued")).containsExactly("true");
        RawClient publisher = merging.v5();
        publisher.publish(topic, "dropped", 0);
        publisher.publish(topic, "queued", 2);
        assertArrives(
                explanation, merging.client(ConnectPacket.v5(id).lasting(60).resume()), publisher);
    }

    @Test
    void showsTheNewGenerationOfASubscriptionReplacedWithAMessageInFlight() {
        RawClient client = merging.client(ConnectPacket.v5(id));
        RawClient publisher = merging.v5();
        subscribe(client, topic, 1, 1);
        long before = operator.explain(topic, "client=" + id).findValue("generation").asLong();
        publisher.publish(topic, "in flight", 1);
        client.delivery();
        subscribe(client, topic, 1, 2);
        assertThat(verify(client, publisher).findValue("generation").asLong())
                .isGreaterThan(before);
    }

    @Test
    void namesWhatTheAclExcludes() {
        RawClient client = merging.client(ConnectPacket.v5(id));
        String forbidden = Guard.FORBIDDEN + root;
        assertThat(
                        client.trySubscribe(
                                        SubscribePacket.id(1)
                                                .filter(topic, 1)
                                                .filter(forbidden, 1)
                                                .filter(root + "/#", 1))
                                .codes())
                .containsExactly(1, 0x87, 1);
        JsonNode explanation = operator.explain(forbidden, "client=" + id);
        assertThat(rows(explanation.path("excluded"), "reason")).containsExactly("not_authorized");
        operator.call("POST", "/publish", "{'topic':'" + forbidden + "','payload':'x','qos':1}");
        assertArrives(explanation, client, client);
        client.subscribe(Guard.FORBIDDEN + "#", 1);
        assertThat(row(verify(client, client, forbidden, 1, false), "text"))
                .isEqualTo("The publish would be refused.");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void namesTheOverlapSettingForACopyWithSeveralIdentifiers(boolean merge) {
        RawClient client = broker(merge).client(ConnectPacket.v5(id));
        subscribe(client, root + "/#", 1, 1);
        subscribe(client, topic, 1, 2);

        String said = operator.cli("explain --topic %s --client %s".formatted(topic, id)).out();

        assertThat(said.contains("subscriptions.overlap: auto")).as(said).isEqualTo(merge);
    }

    @Test
    void namesWhatNoLocalExcludes() {
        RawClient client = merging.client(ConnectPacket.v5(id));
        subscribe(client, topic, 2 | SubscribePacket.NO_LOCAL, 1);
        subscribe(client, root + "/#", 1, 2);
        assertThat(rows(verify(client, client).path("excluded"), "reason", "filter"))
                .containsExactly("no_local " + topic);
        assertThat(
                        operator.cli(
                                        "explain --topic %s --client %s --publisher %s"
                                                .formatted(topic, id, id))
                                .out())
                .contains(
                        "would get 1 copy.",
                        "QoS 1 by " + root + "/# (identifier 2)",
                        "has No Local");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void predictsRandomSubscriptions(boolean merge) {
        RawClient other = broker(merge).v5();
        int predicted = 0;
        for (int seed = 0; seed < (Boolean.getBoolean("rotamq.full") ? 100 : 4); seed++) {
            Random random = new Random(seed);
            RawClient client = broker(merge).client(ConnectPacket.v5(id));
            for (int step = 0; step < 15; step++) {
                subscribeAtRandom(client, random);
                String name = root + pick(random, "/a", "/b") + pick(random, "", "/a", "/b", "/");
                predicted +=
                        verify(
                                        client,
                                        random.nextBoolean() ? client : other,
                                        name,
                                        random.nextInt(3),
                                        random.nextBoolean())
                                .findValues("identifiers")
                                .size();
            }
        }
        assertThat(predicted).isGreaterThan(30);
    }

    private void subscribeAtRandom(RawClient client, Random random) {
        String share = pick(random, "", "", "", "$share/g/", "$queue/");
        String filter =
                share
                        + root
                        + pick(random, "/a", "/b", "/+")
                        + pick(random, "", "/a", "/+", "/#", "/#");
        int options =
                random.nextInt(3)
                        | (random.nextBoolean() ? SubscribePacket.RETAIN_AS_PUBLISHED : 0)
                        | (share.isEmpty() && random.nextBoolean() ? SubscribePacket.NO_LOCAL : 0);
        if (random.nextInt(8) == 0) {
            client.unsubscribe(filter);
        } else {
            subscribe(client, filter, options, random.nextInt(4));
        }
    }

    private static String pick(Random random, String... options) {
        return options[random.nextInt(options.length)];
    }

    private RawClient worker(ConnectPacket connect) {
        RawClient worker = merging.client(connect);
        worker.subscribe("$share/" + id + "/" + root + "/#", 1);
        return worker;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "round_robin_per_group",
                "round_robin",
                "sticky",
                "hash_clientid",
                "hash_topic",
                "least_inflight",
                "failover",
                "key_shared"
            })
    void predictsTheWorkerWithoutMovingACursorOrTakingCredit(String strategy) {
        merging.admin().rule(id, "*", "\"strategy\":\"" + strategy + "\"");
        Map<String, RawClient> workers = new HashMap<>();
        for (int i = 0; i < 3; i++) {
            workers.put(
                    id + "-" + i,
                    worker(ConnectPacket.v5(id + "-" + i).with(Property.RECEIVE_MAXIMUM, 1)));
        }
        RawClient publisher = merging.client(ConnectPacket.v5(id));
        if (strategy.matches("round_robin|sticky")) {
            operator.group(topic, "publisher=" + id);
            assertThat(row(operator.group(topic, "publisher=" + id), "outcome"))
                    .isEqualTo("random");
            publisher.publish(topic, "first pick", 0);
            workers.values().forEach(each -> each.deliveriesUntilCanary(publisher));
        }
        for (int i = 0; i < 4; i++) {
            JsonNode group = operator.group(topic + i, "publisher=" + id + "&property=key%3Dk" + i);
            assertThat(row(group, "strategy", "outcome")).isEqualTo(strategy + " chosen");
            publisher.publish(PublishPacket.of(topic + i, "").qos(1, 1).user("key", "k" + i));
            RawClient chosen = workers.get(row(group, "chosen"));
            assertThat(chosen.receive().topic()).isEqualTo(topic + i);
            chosen.ping();
        }
    }

    @Test
    void saysWhoWouldBePassedOverAndWhy() {
        RawClient full = worker(ConnectPacket.v5("full").with(Property.RECEIVE_MAXIMUM, 1));
        merging.v5().publish(topic, "", 1);
        full.delivery();
        worker(ConnectPacket.v5("offline").lasting(60)).leave();
        worker(ConnectPacket.v5("small").with(Property.MAXIMUM_PACKET_SIZE, 500));
        eventually(() ->
                assertThat(
                                rows(
                                        operator.group(topic, "size=600").path("candidates"),
                                        "client",
                                        "status",
                                        "reason"))
                        .containsExactly(
                                "full passed_over window_full",
                                "offline passed_over disconnected",
                                "small passed_over too_large"));
        assertThat(row(operator.group(topic, "size=600"), "outcome", "reason"))
                .isEqualTo("waits no_member");
        assertThat(row(operator.group(topic, "size=600&qos=0"), "outcome", "reason"))
                .isEqualTo("dropped no_member");
        assertThat(operator.cli("explain -t " + topic).out())
                .contains("small would get it", "passed over: its window is full");
    }

    @Test
    void saysThatAKeyIsInFlight() {
        merging.admin().rule(id, "*", "\"strategy\":\"key_shared\",\"key\":\"topic\"");
        RawClient worker = worker(ConnectPacket.v5(id));
        merging.v5().publish(topic, "", 1);
        worker.delivery();
        assertThat(row(operator.group(topic, ""), "outcome", "reason", "key"))
                .isEqualTo("waits key_in_flight " + topic);
    }

    @Test
    void saysThatAClientHasNoSession() {
        assertThat(rows(operator.explain(topic, "client=nobody").path("excluded"), "reason"))
                .containsExactly("no_session");
    }

    @ParameterizedTest
    @CsvSource({
        "client=a,topic",
        "topic=a/%23,topic",
        "topic=a%00,topic",
        "topic=$share/g/a,topic",
        "topic=a&qos=3,qos",
        "topic=a&size=999999999,size",
        "topic=a&property=x,property"
    })
    void refusesBadInputByName(String query, String parameter) {
        var response = operator.send("GET", "/explain?" + query, "");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(parameter + ": ");
    }
}
