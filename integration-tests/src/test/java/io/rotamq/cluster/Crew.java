package io.rotamq.cluster;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import java.util.ArrayList;
import java.util.List;

/** The consumers of one test; all of them take from one topic, which no other test uses. */
final class Crew implements AutoCloseable {
    final String topic = Fresh.topic();
    private final List<Consumer> consumers = new ArrayList<>();

    /** A new member of the group of that share name. */
    Consumer member(BrokerNode node, String share) {
        return member(node, share, ConnectPacket.v5(Fresh.id()));
    }

    Consumer member(BrokerNode node, String share, ConnectPacket connect) {
        return consumer(node.client(connect), SubscribePacket.id(1).filter(filter(share), 1));
    }

    /** A subscriber of its own. */
    Consumer plain(BrokerNode node) {
        return consumer(node.v5(), SubscribePacket.id(1).filter(topic, 1));
    }

    Consumer consumer(RawClient client, SubscribePacket subscribe) {
        client.subscribe(subscribe);
        return take(client);
    }

    /** From now on the client takes what comes. */
    Consumer take(RawClient client) {
        Consumer consumer = Consumer.of(client);
        consumers.add(consumer);
        return consumer;
    }

    String filter(String share) {
        return "$share/" + share + "/" + topic;
    }

    /** A publisher of QoS 1. */
    Feed feed(BrokerNode node, String name) {
        return feed(node, name, 1);
    }

    Feed feed(BrokerNode node, String name, int qos) {
        return new Feed(node.v5(), name, topic, qos);
    }

    /** In the order in which they came. */
    List<Consumer> consumers() {
        return List.copyOf(consumers);
    }

    @Override
    public void close() {
        consumers.forEach(Consumer::cut);
    }
}
