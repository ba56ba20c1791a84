package io.rotamq.restarts;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What these tests have in common: a broker that lives twice on one data directory, a topic, a
 * group on it. The second life is in this process, so that its counters can be read.
 */
@Timeout(120)
abstract class Restarted {
    private static final Duration QUIET = Duration.ofMillis(250);
    private static final int HOUR = 3_600;

    @TempDir Path data;

    final String topic = Fresh.topic();
    final String group = "$share/g/" + topic;

    private final List<RawClient> clients = new ArrayList<>();
    private Ending.@Nullable Life firstLife;
    private @Nullable TestBroker secondLife;
    private String[] settings = {};

    @AfterEach
    void end() {
        clients.forEach(RawClient::close);
        down();
    }

    // ---- the broker

    /** Starts the first life, which will end by a normal stop unless all are killed. */
    void start(String... itsSettings) {
        start(Ending.usual(), itsSettings);
    }

    void start(Ending ending, String... itsSettings) {
        settings = itsSettings;
        firstLife = ending.start(data, settings);
    }

    /** Ends the life; who is connected sees it. */
    void down() {
        Thread ending = Thread.startVirtualThread(this::endLife);
        clients.forEach(RawClient::closeWithBroker);
        clients.clear();
        try {
            ending.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void endLife() {
        if (firstLife != null) {
            firstLife.end();
            firstLife = null;
        }
        if (secondLife != null) {
            secondLife.close();
            secondLife = null;
        }
    }

    /** Starts a further life on the same data with the same settings. */
    void up() {
        secondLife = TestBroker.durable(data, settings);
    }

    void restart() {
        down();
        up();
    }

    int port() {
        return firstLife != null ? firstLife.port() : broker().port();
    }

    /** The broker after the restart. */
    TestBroker broker() {
        if (secondLife == null) {
            throw new IllegalStateException("the broker was not started again");
        }
        return secondLife;
    }

    // ---- its clients

    static ConnectPacket lasting(String id) {
        return lasting(id, HOUR);
    }

    static ConnectPacket lasting(String id, int seconds) {
        return ConnectPacket.v5(id).lasting(seconds);
    }

    RawClient open() {
        RawClient client = RawClient.connect(port());
        clients.add(client);
        return client;
    }

    RawClient client(ConnectPacket connect) {
        RawClient client = open();
        client.connect(connect);
        return client;
    }

    RawClient v5() {
        return client(ConnectPacket.v5(Fresh.id()));
    }

    /** A client whose session must be there. */
    RawClient back(ConnectPacket connect) {
        RawClient client = open();
        assertThat(client.connect(connect).sessionPresent())
                .as("session of " + connect.clientId())
                .isTrue();
        return client;
    }

    RawClient subscriber(ConnectPacket connect, String filter, int options) {
        RawClient client = client(connect);
        client.subscribe(filter, options);
        return client;
    }

    RawClient member(ConnectPacket connect) {
        return subscriber(connect, group, 2);
    }

    /** From a publisher of its own, to the topic of the test. */
    void publish(List<String> payloads, int qos) {
        publish(topic, payloads, qos);
    }

    void publish(String to, List<String> payloads, int qos) {
        RawClient publisher = v5();
        for (String payload : payloads) {
            Received ack = publisher.publish(to, payload, qos);
            assertThat(ack == null ? 0 : ack.code()).as("answer to " + payload).isZero();
        }
        publisher.leave();
    }

    void publish(PublishPacket packet) {
        RawClient publisher = v5();
        publisher.publish(packet);
        publisher.leave();
    }

    // ---- what comes

    static List<String> range(String name, int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(i -> name + " " + i).toList();
    }

    static List<String> texts(List<Received> deliveries) {
        return deliveries.stream().map(Received::text).toList();
    }

    static List<Integer> ids(List<Received> deliveries) {
        return deliveries.stream().map(Received::packetId).toList();
    }

    /** The next deliveries, not acknowledged. */
    static List<Received> hold(RawClient client, int count) {
        return IntStream.range(0, count).mapToObj(i -> client.delivery()).toList();
    }

    /** Takes and acknowledges what comes until nothing does. */
    static List<Received> drain(RawClient client) {
        List<Received> all = new ArrayList<>();
        for (Received next; (next = client.poll(QUIET)) != null; ) {
            client.acknowledge(next);
            all.add(next);
        }
        return all;
    }

    static void nothingMoreAt(RawClient... some) {
        Await.silence(QUIET, some);
    }

    /** What the client acknowledged is in the store: the SUBACK does not come before. */
    static void settle(RawClient client) {
        client.subscribe("settled", 0);
    }

    /** What was sent and not acknowledged comes again: in order, with its identifiers and DUP. */
    static void isSentAgain(List<Received> before, List<Received> again) {
        assertThat(texts(again)).isEqualTo(texts(before));
        assertThat(ids(again)).isEqualTo(ids(before));
        assertThat(again).allMatch(Received::dup);
    }
}
