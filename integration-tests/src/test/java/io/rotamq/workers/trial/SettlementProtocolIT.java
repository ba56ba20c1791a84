package io.rotamq.workers.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Explicit settlement, packet by packet. */
class SettlementProtocolIT {
    @TempDir Path directory;
    private TrialBrokers brokers;

    @BeforeEach
    void start() {
        brokers = TrialBrokers.standalone(directory);
    }

    @AfterEach
    void stop() {
        brokers.close();
    }

    @Test
    void connackAnnouncesIt() {
        assertThat(brokers.broker().open().connect(ConnectPacket.v5("a")).properties().users())
                .contains(new Props.Pair("rotamq-settle", "explicit"));
    }

    @Test
    void aPublishersOwnPropertiesCannotPassForTheBrokers() {
        RawClient worker = explicit(brokers.declare("jobs"));
        brokers.broker()
                .v5()
                .publish(
                        PublishPacket.of("jobs/a", "x")
                                .qos(1, 1)
                                .user("rotamq-settle", "elsewhere")
                                .user("ack-timeout-ms", "1")
                                .user("own", "kept"));

        List<Props.Pair> properties = worker.receive().properties().users();

        assertThat(properties)
                .extracting(Props.Pair::name)
                .containsExactly(
                        "own",
                        "stream",
                        "partition",
                        "offset",
                        "key",
                        "attempt",
                        "stream-id",
                        "rotamq-settle");
        assertThat(properties.getLast().value()).startsWith("$SYS/settle/");
    }

    @Test
    void settlesAtEveryQosAndReachesNoSubscriber() throws IOException {
        RawClient worker = explicit(brokers.declare("jobs"));
        RawClient listener = brokers.broker().v5();
        listener.subscribe("$SYS/settle/#", 1);
        RawClient device = brokers.broker().v5();
        for (int qos = 0; qos <= 2; qos++) {
            device.publish("jobs/a", "x", 1);
            worker.publish(worker.receive().properties().users().getLast().value(), "done", qos);
        }

        await().until(() -> brokers.lag("jobs") == 0);
        assertThat(brokers.group("jobs").at("/counts/acknowledged").asInt()).isEqualTo(3);
        listener.expectNothingFrom(device);
    }

    @Test
    void theOptionRefusesMqtt3AndTakesNothingToAnEarlierMember() throws IOException {
        String group = brokers.declare("jobs");
        RawClient earlier = brokers.broker().v4();
        earlier.subscribe(group, 1);
        brokers.groups("set", "jobs", "--settle", "explicit");
        RawClient device = brokers.broker().v5();
        device.publish("jobs/a", "x", 1);

        assertThat(
                        brokers.broker()
                                .v4()
                                .trySubscribe(SubscribePacket.id(1).filter(group, 1))
                                .code())
                .isEqualTo(0x80);
        RawClient worker = brokers.broker().v5();
        worker.subscribe(group, 1);
        assertThat(worker.receive().properties().users().getLast().name())
                .isEqualTo("rotamq-settle");
        earlier.expectNothingFrom(device);
        assertThat(brokers.lag("jobs")).isEqualTo(1);
    }

    @Test
    void aMistypedModeIsRefused() {
        Received suback =
                brokers.broker()
                        .v5()
                        .trySubscribe(
                                SubscribePacket.id(1)
                                        .filter(brokers.declare("jobs"), 1)
                                        .user("settle", "explicitly"));

        assertThat(suback.code()).isEqualTo(0x83);
        assertThat(suback.toString()).contains("settle must be explicit or puback");
    }

    @Test
    void anExplicitMemberIsDisconnectedWhenItsGroupBecomesPlain() {
        RawClient worker = explicit(brokers.declare("jobs"));

        brokers.streams("unsubscribe", "jobs", "workers");

        assertThat(worker.expectDisconnect(0x83).toString()).contains("no longer durable");
    }

    private RawClient explicit(String group) {
        RawClient worker = brokers.broker().v5();
        worker.subscribe(SubscribePacket.id(1).filter(group, 1).user("settle", "explicit"));
        return worker;
    }
}
