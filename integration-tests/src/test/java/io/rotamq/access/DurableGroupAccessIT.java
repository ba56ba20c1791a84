package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Permission to read a durable group's topics does not let a client take its jobs. */
class DurableGroupAccessIT {
    private static final String POOL = "$share/pool/jobs/#";
    private static final int NOT_AUTHORIZED = 0x87;
    private static final String RULES =
            """
            security.allow-anonymous: true
            security.acl:
              - {client: reader*, action: subscribe, topic: 'jobs/#'}
              - {client: reader*, action: subscribe, topic: 'late/#'}
              - {client: reader-named, topic: '$share/pool/#'}
              - {client: name-only, topic: '$share/pool/#'}
              - {client: worker, topic: '$share/pool/jobs/#'}
              - {client: reader-of-others, topic: '$share/other/jobs/#'}
              - {client: all*, topic: '#'}
            """;

    @TempDir static Path directory;
    @AutoClose private static ConfiguredBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = new ConfiguredBroker(directory, RULES);
        assertThat(broker.run("groups create pool jobs/#").status()).isZero();
    }

    private static Received join(ConfiguredBroker at, String id, String group) {
        RawClient client = at.client(ConnectPacket.v5(id));
        Received suback = client.trySubscribe(SubscribePacket.id(1).filter(group, 1));
        client.leave();
        return suback;
    }

    @ParameterizedTest
    @CsvSource({
        "reader, false",
        "reader-of-others, false",
        "name-only, false",
        "reader-named, true",
        "worker, true",
        "all, true"
    })
    void onlyARuleOnTheGroupOrOnEverythingLetsAWorkerIn(String id, boolean allowed) {
        assertThat(join(broker, id, POOL).codes()).containsExactly(allowed ? 1 : NOT_AUTHORIZED);
        assertThat(broker.run("acl test --client " + id + " subscribe " + POOL).status())
                .isEqualTo(allowed ? 0 : 1);
    }

    @Test
    void aReaderMayStillReadAndItsRefusalNamesTheRule() {
        assertThat(join(broker, "reader", "jobs/#").codes()).containsExactly(1);
        assertThat(join(broker, "reader", "$share/plain/jobs/#").codes()).containsExactly(1);

        assertThat(join(broker, "reader", POOL).properties().toString())
                .contains("rotamq acl add '" + POOL + "'");
    }

    @Test
    void aReaderCannotCreateADurableGroupBySubscribing() {
        SubscribePacket declaring =
                SubscribePacket.id(1).filter("$share/new/jobs/#", 1).user("start", "earliest");

        assertThat(broker.client(ConnectPacket.v5("reader-new")).trySubscribe(declaring).codes())
                .containsExactly(NOT_AUTHORIZED);
    }

    @Test
    void aReaderLeavesAGroupThatBecomesDurableAndItsBacklogStays() {
        String late = "$share/late/late/#";
        RawClient reader = broker.client(ConnectPacket.v5("reader-early").lasting(3_600));
        reader.subscribe(late, 1);
        reader.leave();
        RawClient publisher = broker.client(ConnectPacket.v5("all-publisher"));
        IntStream.range(0, 500).forEach(i -> publisher.publish("late/a", "job " + i, 1));

        assertThat(broker.run("groups make-durable " + late).status()).isZero();

        ApiBroker.eventually(() ->
                assertThat(broker.run("clients refusals --search reader-early").out())
                        .contains("subscription_revoked"));
        RawClient worker = broker.client(ConnectPacket.v5("all-worker"));
        worker.subscribe(late, 1);
        assertThat(worker.receive(500)).extracting(Received::text).doesNotHaveDuplicates();
    }

    @Test
    void theRulesOfALoginAndAServiceMustNameTheGroupToo(@TempDir Path own) throws Exception {
        try (HookService service = new HookService();
                ConfiguredBroker hooked =
                        new ConfiguredBroker(own, "security.http.login.url: " + service.url())) {
            assertThat(hooked.run("groups create pool jobs/#").status()).isZero();
            String login =
                    "{'result': 'allow', 'acl': [{'permission': 'allow', 'action': 'subscribe',"
                            + " 'topic': '%s'}]}";
            for (String topic : List.of("jobs/#", "$share/pool/#", "$share/other/jobs/#")) {
                service.answer(200, login.formatted(topic));
                assertThat(join(hooked, "a", POOL).codes())
                        .as(topic)
                        .containsExactly(NOT_AUTHORIZED);
            }
            for (String topic : List.of(POOL, "$share/+/jobs/#", "#")) {
                service.answer(200, login.formatted(topic));
                assertThat(join(hooked, "a", POOL).codes()).as(topic).containsExactly(1);
            }

            hooked.reload("security.http.authorize.url: " + service.url());
            for (String topic : List.of("jobs/#", POOL)) {
                service.answer(request ->
                        HookService.Response.result(
                                request.field("topic").equals(topic) ? "allow" : "deny"));
                assertThat(join(hooked, "a", POOL).codes())
                        .containsExactly(topic.equals(POOL) ? 1 : NOT_AUTHORIZED);
            }
        }
    }
}
