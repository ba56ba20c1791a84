package io.rotamq.workers.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Explicit settlement on a plain group, for a connection that asks for it in CONNECT. */
@Execution(ExecutionMode.CONCURRENT)
class PlainSettlementTest {
    @AutoClose
    private static final TestBroker broker = TestBroker.administered("sharing.ack-timeout=10m");

    private final String topic = Fresh.topic();
    private final RawClient publisher = broker.v5();
    private final RawClient worker =
            broker.client(
                    ConnectPacket.v5(Fresh.id())
                            .with(Property.RECEIVE_MAXIMUM, 1)
                            .user("rotamq-settle", "explicit"));

    PlainSettlementTest() {
        worker.subscribe("$share/pool/" + topic, 1);
    }

    @Test
    void aJobEndsOnlyWithBothItsPubackAndItsSettlementInEitherOrder() {
        publish("a", "b", "c");
        Received first = worker.delivery();
        assertThat(settle(first, "extend 1h")).isZero();
        worker.acknowledge(first);
        worker.ping();
        assertThat(settle(first, "finished")).isEqualTo(0x99);
        worker.publish(property(first, "rotamq-settle"), "done", 0);

        Received second = worker.delivery();
        assertThat(settle(second, "done")).isZero();
        assertThat(settle(second, "done")).isEqualTo(0x90);
        worker.acknowledge(second);

        assertThat(worker.delivery().text()).isEqualTo("c");
    }

    @Test
    void aRetryComesAgainWithItsAttempt() {
        publish("a");
        Received first = worker.receive();
        worker.publish(property(first, "rotamq-settle"), "retry", 0);

        assertThat(property(worker.receive(), "rotamq-attempt")).isEqualTo("2");
    }

    @Test
    void anExtensionPostponesTheTimeoutButAPubackDoesNot() {
        try (Admin admin = broker.admin()) {
            admin.rule("pool", topic, "\"ack-timeout\":\"5s\"");
        }
        publish("a", "b");
        Received first = worker.receive();
        assertThat(property(first, "ack-timeout-ms")).isEqualTo("5000");
        settle(first, "extend 1h");
        Await.elapsed(Duration.ofSeconds(7));
        worker.publish(property(first, "rotamq-settle"), "done", 0);

        assertThat(worker.receive().text()).isEqualTo("b");
        worker.expectDisconnect(0x97);
    }

    @Test
    void aPublisherCannotSupplyTheSettleTopic() {
        publisher.publish(PublishPacket.of(topic, "a").user("rotamq-settle", "elsewhere"));

        assertThat(worker.delivery().properties().all(Property.USER_PROPERTY)).isEmpty();
    }

    private void publish(String... jobs) {
        for (String job : jobs) {
            publisher.publish(topic, job, 1);
        }
    }

    private int settle(Received job, String result) {
        String settleTopic = property(job, "rotamq-settle");
        worker.send(PublishPacket.of(settleTopic, result).qos(1, 1));
        return worker.expect(Type.PUBACK, 1).code();
    }

    private static String property(Received job, String name) {
        return job.properties().all(Property.USER_PROPERTY).stream()
                .map(Props.Pair.class::cast)
                .filter(pair -> pair.name().equals(name))
                .toList()
                .getLast()
                .value();
    }
}
