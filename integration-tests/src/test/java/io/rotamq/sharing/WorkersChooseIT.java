package io.rotamq.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Workers choose a plain group's type and key in SUBSCRIBE, on a broker without a setting. */
class WorkersChooseIT {
    private static final String TYPE = "subscription-type";
    private static final String KEY = "subscription-key";
    private static final int CONFLICT = 0x83;

    @AutoClose private static TestBroker broker;

    private final String name = Fresh.topic();
    private final String group = "$share/" + name + "/" + name + "/#";

    @BeforeAll
    static void start(@TempDir Path data) {
        broker = TestBroker.durable(data, "admin.enabled=true", "admin.port=0");
    }

    @Test
    void exclusiveAdmitsOneUntilTheGroupEnds() {
        RawClient only = worker(TYPE, "exclusive");

        assertThat(ask(broker.v5(), TYPE, "exclusive").code()).isEqualTo(0x97);
        assertThat(ask(broker.v5()).code()).isEqualTo(0x97);
        assertRefused("the group is exclusive, not shared", TYPE, "shared");
        only.unsubscribe(group);
        worker(TYPE, "shared");
        worker();
    }

    @Test
    void failoverServesTheOldestWorkerAlsoOnceTheChooserHasLeft() {
        RawClient chooser = worker(TYPE, "Failover");
        RawClient second = worker();
        RawClient third = worker();
        RawClient publisher = broker.v5();
        chooser.unsubscribe(group);

        List.of("1", "2", "3").forEach(job -> publisher.publish(name + "/a", job, 1));

        assertThat(Payloads.texts(second.receive(3))).containsExactly("1", "2", "3");
        third.expectNothingFrom(publisher);
    }

    @Test
    void keySharedKeepsOrderByTheProducersKeyAndElseByItsIdentifier() {
        RawClient worker = worker(TYPE, "key_shared");
        RawClient producer = broker.v5();
        for (String job : List.of("a1", "a2", "b1")) {
            producer.publish(
                    PublishPacket.of(name + "/x", job).qos(1, 1).user("key", job.substring(0, 1)));
        }
        List.of("own1", "own2").forEach(job -> producer.publish(name + "/x", job, 1));
        broker.v5().publish(name + "/x", "other1", 1);

        List<Received> running = Stream.generate(worker::delivery).limit(4).toList();
        assertThat(Payloads.texts(running)).containsExactlyInAnyOrder("a1", "b1", "own1", "other1");
        worker.expectNothingFrom(producer);
        running.forEach(worker::acknowledge);
        assertThat(Payloads.texts(worker.receive(2))).containsExactlyInAnyOrder("a2", "own2");
    }

    @Test
    void aLaterWorkerMayAskForLessButNotForSomethingElse() {
        worker(KEY, "topic-level:2");

        worker(TYPE, "key_shared");
        worker(TYPE, "key_shared", KEY, "Topic-Level:2");
        assertRefused("key is topic-level:2: an earlier worker chose", KEY, "topic");
        assertRefused("the group is key_shared, not failover", TYPE, "failover");
        assertThat(broker.v5().trySubscribe(SubscribePacket.id(1).filter(group, 0)).code())
                .isEqualTo(CONFLICT);
    }

    @Test
    void aNewcomerCannotChangeAGroupForWhichNobodyChoseButAWorkerCan() {
        RawClient first = worker();
        worker(TYPE, "shared").unsubscribe(group);
        worker();

        assertRefused("is round_robin_per_group, not key_shared", TYPE, "key_shared");
        assertThat(ask(first, TYPE, "exclusive").code()).isEqualTo(0x97);
        assertThat(ask(first, TYPE, "key_shared").code()).isOne();
        assertThat(ask(first, TYPE, "failover").code()).isEqualTo(CONFLICT);
    }

    @ParameterizedTest
    @CsvSource({
        "subscription-type, exclusiv, a, b, subscription-type must be",
        "subscription-type, '', a, b, subscription-type must be",
        "subscription-type, shared, subscription-type, failover, several values",
        "subscription-key, topic-level:0, a, b, subscription-key must be",
        "subscription-key, user-property:, a, b, subscription-key must be",
        "subscription-key, topic, subscription-type, failover, needs the type key_shared",
        "subscription-type, shared, start, earliest, no stream"
    })
    void refusesWhatItCannotHonour(String one, String is, String two, String also, String reason) {
        assertRefused(reason, one, is, two, also);

        worker(TYPE, "exclusive");
    }

    @Test
    void refusesATypeForASubscriptionThatIsNotShared() {
        SubscribePacket packet = SubscribePacket.id(1).filter(name, 1).user(TYPE, "exclusive");

        assertThat(reason(broker.v5().trySubscribe(packet))).contains("$share/NAME/FILTER");
        assertThat(broker.v5().trySubscribe(packet.filter(group, 1)).codes()).containsExactly(1, 1);
    }

    @Test
    void aRuleWinsForTheOptionThatItNamesAndTheViewsSaySo() {
        rotamq("groups", "set", "--share", name, "--key", "topic");
        assertRefused("key is topic: an operator's rule", KEY, "client-id");
        assertThat(ask(broker.client(ConnectPacket.v5(name)), TYPE, "key_shared").code()).isOne();

        String chosen = "chosen by client " + name;
        assertThat(rotamq("groups", "show", group))
                .contains("key_shared: " + chosen, "topic: rule set while running");
        assertThat(rotamq("explain", "--topic", name + "/a")).contains("strategy: " + chosen);

        rotamq("groups", "set", "--share", name, "--type", "failover");
        assertThat(rotamq("groups", "show", group, "--json"))
                .contains("over key_shared, which client " + name + " chose");
        assertRefused("failover, not key_shared: an operator's rule", TYPE, "key_shared");
        worker(TYPE, "failover");

        rotamq("groups", "reset", "--share", name);
        assertThat(rotamq("groups", "show", group))
                .contains("key_shared: " + chosen, "client-id: the default");
    }

    @Test
    void aChoiceWinsOverTheDefaultUnlessClientOptionsAreOff() {
        try (TestBroker strict =
                TestBroker.administered(
                        "sharing.client-options=false", "sharing.default-strategy=hash_topic")) {
            assertThat(reason(ask(strict.v5(), TYPE, "shared"))).contains("sharing.client-options");
            assertThat(reason(ask(strict.v5(), KEY, "topic"))).contains("sharing.client-options");

            rotamq(strict, "groups", "set", "--share", name, "--client-options", "true");
            assertThat(ask(strict.v5(), TYPE, "shared").code()).isOne();
            assertThat(rotamq(strict, "groups", "show", group)).contains("round_robin_per_group");
        }
    }

    @Test
    void aGroupBesideAPoolIsPlainAndKeepsItsChoiceWhenItIsMadeDurable() {
        rotamq("groups", "create", "other" + name, name + "/#", "--key", "user-property:key");
        worker(TYPE, "key_shared");
        assertThat(rotamq("groups", "show", group)).contains("plain", "user-property:key: chosen");

        rotamq("groups", "make-durable", group);

        assertThat(rotamq("groups", "show", group)).contains("durable in stream", "key_shared");
        worker(KEY, "user-property:key");
        assertRefused("is user-property:key", KEY, "topic");
    }

    @Test
    void aPersistentWorkerThatAskedForNothingKeepsTheChoiceThroughARestart(@TempDir Path data) {
        try (TestBroker before = TestBroker.durable(data)) {
            ask(before.v5(), KEY, "topic-level:2");
            ask(before.client(ConnectPacket.v5("silent").lasting(600)));
            RawClient producer = before.v5();
            List.of("a1", "a2", "b1")
                    .forEach(job -> producer.publish(name + "/" + job.charAt(0), job, 1));
        }
        try (TestBroker after = TestBroker.durable(data)) {
            assertThat(reason(ask(after.v5(), TYPE, "shared"))).contains("the group is key_shared");
            RawClient back = after.client(ConnectPacket.v5("silent").lasting(600).resume());

            assertThat(List.of(back.delivery().text(), back.delivery().text()))
                    .containsExactlyInAnyOrder("a1", "b1");
            back.expectNothingFrom(after.v5());
        }
    }

    private RawClient worker(String... properties) {
        RawClient client = broker.v5();
        assertThat(ask(client, properties).code()).isOne();
        return client;
    }

    private Received ask(RawClient client, String... properties) {
        SubscribePacket packet = SubscribePacket.id(1).filter(group, 1);
        for (int i = 0; i < properties.length; i += 2) {
            packet = packet.user(properties[i], properties[i + 1]);
        }
        return client.trySubscribe(packet);
    }

    private void assertRefused(String reason, String... properties) {
        assertThat(reason(ask(broker.v5(), properties))).contains(reason);
    }

    private static String reason(Received suback) {
        assertThat(suback.code()).isEqualTo(CONFLICT);
        return String.valueOf(suback.properties().text(Property.REASON_STRING));
    }

    private static String rotamq(String... arguments) {
        return rotamq(broker, arguments);
    }

    private static String rotamq(TestBroker at, String... arguments) {
        try (Admin admin = at.admin()) {
            List<String> all = new ArrayList<>(List.of(arguments));
            all.addAll(List.of("--admin", admin.url()));
            return Cli.output(all.toArray(String[]::new));
        }
    }
}
