package io.rotamq.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.job.retry.ErrorText;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers that hang, and messages that kill the workers that get them. */
class FailingWorkersTest {
    @AutoClose private static final TestBroker broker = TestBroker.administered();

    @AutoClose private final Admin admin = broker.admin();
    private final String share = Fresh.id();
    private final String topic = Fresh.topic();
    private final String group = "$share/" + share + "/" + topic;
    private final RawClient publisher = broker.client(ConnectPacket.v5("device-" + share));

    @Test
    void aTimeoutSetWhileAWorkerHangsDisconnectsItAndMovesItsJobs() {
        RawClient hung = worker("hung");
        List<String> jobs = publish(100);
        jobs.forEach(_ -> hung.delivery());
        hung.ping();

        admin.rule(share, "*", "\"ack-timeout\":\"500ms\"");

        assertThat(hung.expectDisconnect(0x97).properties().text(Property.REASON_STRING))
                .contains("sharing.ack-timeout", group);
        admin.reset(share, "*");
        assertThat(worker("healthy").receive(100)).extracting(Received::text).isEqualTo(jobs);
    }

    @Test
    void byDefaultAPoisonMessageIsDelayedWhileOthersFlow() {
        worker("w").leave();
        publisher.publish(topic, "poison", 1);
        List<String> jobs = publish(30);
        crashOnPoison(3);

        RawClient worker = worker("w");

        assertThat(worker.receive(30)).extracting(Received::text).isEqualTo(jobs);
        assertThat(worker.receive().text()).isEqualTo("poison");
        assertThat(admin.metric("rotamq_shared_retries_delayed_total")).isPositive();
    }

    @Test
    void aPoisonMessageBecomesADeadLetterWithItsOriginAndPrefetchedJobsDoNot() {
        admin.rule(share, "*", "\"max-attempts\":2,\"dead-letter-topic\":\"dead/" + share + "\"");
        RawClient inspector = broker.v5();
        inspector.subscribe("dead/" + share, 1);
        worker("w").leave();
        publisher.publish(PublishPacket.of(topic, "poison").qos(1, 1).user("order", "17"));
        List<String> jobs = publish(30);

        crashOnPoison(1);
        crashOnPoisonAlone();

        Received letter = inspector.receive();
        assertThat(letter.text()).isEqualTo("poison");
        assertThat(letter.properties().users())
                .containsExactly(
                        new Props.Pair("order", "17"),
                        new Props.Pair("original-topic", topic),
                        new Props.Pair("original-publisher", "device-" + share),
                        new Props.Pair("dead-letter-subscription", group),
                        new Props.Pair("dead-letter-consumer", "w-" + share),
                        new Props.Pair("dead-letter-reason", "disconnected"),
                        new Props.Pair("dead-letter-attempts", "2"),
                        new Props.Pair("dead-letter-detail", ErrorText.CONNECTION_LOST));
        assertThat(worker("w").receive(30)).extracting(Received::text).isEqualTo(jobs);
        inspector.expectNothingFrom(publisher);
        await().until(() -> admin.group(share, topic).matches("(?s).*\"retrying\" ?: ?0.*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"dead/#", "dead/+/x", "$SYS/dead", "$share/g/dead"})
    void refusesADeadLetterTopicThatCannotBePublishedTo(String name) {
        Admin.Answer answer = admin.tryRule(share, "*", "\"dead-letter-topic\":\"" + name + "\"");

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.text()).contains("dead-letter-topic", name);
    }

    private void crashOnPoison(int times) {
        for (int i = 0; i < times; i++) {
            RawClient worker = worker("w");
            assertThat(worker.delivery().text()).isEqualTo("poison");
            for (int prefetched = 0; prefetched < 30; prefetched++) {
                worker.delivery();
            }
            worker.finishSending();
            worker.closeWithBroker();
        }
    }

    private void crashOnPoisonAlone() {
        RawClient worker = worker("w");
        assertThat(worker.delivery().text()).isEqualTo("poison");
        worker.finishSending();
        worker.closeWithBroker();
    }

    private RawClient worker(String name) {
        RawClient worker = broker.client(ConnectPacket.v5(name + "-" + share).lasting(3_600));
        worker.subscribe(group, 1);
        return worker;
    }

    private List<String> publish(int count) {
        List<String> payloads = IntStream.range(0, count).mapToObj(Integer::toString).toList();
        payloads.forEach(payload -> publisher.publish(topic, payload, 1));
        return payloads;
    }
}
