package io.rotamq.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/** A broker for the test class, and a publisher and a topic for each of its tests. */
public abstract class BrokerFixture {
    private static final Duration QUIET = Duration.ofMillis(250);

    protected static TestBroker broker;

    protected final String topic = Fresh.topic();
    protected final String shared = "$share/g/" + topic;
    protected RawClient publisher;

    @BeforeAll
    protected static void startBroker() {
        broker = TestBroker.start();
    }

    @AfterAll
    protected static void stopBroker() {
        broker.close();
    }

    @BeforeEach
    protected void connectPublisher() {
        publisher = broker.v5();
    }

    protected static ConnectPacket lasting(String id) {
        return ConnectPacket.v5(id).lasting(300);
    }

    protected RawClient member(ConnectPacket connect, int qos) {
        RawClient member = broker.client(connect);
        member.subscribe(shared, qos);
        return member;
    }

    protected RawClient member(int qos) {
        return member(ConnectPacket.v5(Fresh.id()), qos);
    }

    /** Publishes {@code 1} to {@code count}. */
    protected List<String> publish(int count, int qos) {
        List<String> payloads = numbers(1, count);
        payloads.forEach(payload -> publisher.publish(topic, payload, qos));
        return payloads;
    }

    protected static List<String> numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(String::valueOf).toList();
    }

    protected void retain(String name, String payload) {
        publisher.publish(PublishPacket.of(name, payload).retain().qos(1, 1));
    }

    protected static List<String> texts(List<Received> deliveries) {
        return deliveries.stream().map(Received::text).toList();
    }

    protected static List<Integer> ids(List<Received> deliveries) {
        return deliveries.stream().map(Received::packetId).toList();
    }

    protected static List<Received> hold(RawClient client, int count) {
        List<Received> held = new ArrayList<>();
        while (held.size() < count) {
            held.add(client.delivery());
        }
        return held;
    }

    /** Takes and acknowledges what comes until nothing does. */
    protected static List<Received> drain(RawClient client) {
        List<Received> all = new ArrayList<>();
        for (Received next = client.poll(QUIET); next != null; next = client.poll(QUIET)) {
            client.acknowledge(next);
            all.add(next);
        }
        return all;
    }

    protected static void nothingMoreAt(RawClient... clients) {
        Await.silence(QUIET, clients);
    }
}
