package io.rotamq.bridges;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Type;

/** Numbered messages at QoS 1. */
final class Series {
    private final RawClient subscriber;
    private int next;
    private int repeats;

    Series(RawClient subscriber) {
        this.subscriber = subscriber;
    }

    /** For any broker, also one that takes no more than a few at once. */
    static void publish(RawClient publisher, String topic, int first, int end) {
        publish(publisher, topic, first, end, 2);
    }

    /** With RotaMQ's default Receive Maximum, so that many messages share a commit. */
    static void publishInBulk(RawClient publisher, String topic, int first, int end) {
        publish(publisher, topic, first, end, 100);
    }

    private static void publish(RawClient publisher, String topic, int first, int end, int window) {
        for (int i = first; i < end + window; i++) {
            if (i >= first + window) {
                assertThat(publisher.expect(Type.PUBACK).codes()).allMatch(code -> code < 0x80);
            }
            if (i < end) {
                publisher.send(PublishPacket.of(topic, Integer.toString(i)).qos(1, 1 + i % 1_000));
            }
        }
    }

    /** Receives up to before this number. Earlier ones may come again; none may be skipped. */
    Series receiveUntil(int end) {
        while (next < end) {
            int number = Integer.parseInt(subscriber.receive().text());
            assertThat(number).as("the next new message").isLessThanOrEqualTo(next);
            repeats += number < next ? 1 : 0;
            next = Math.max(next, number + 1);
        }
        return this;
    }

    void assertNoRepeats() {
        assertThat(repeats).as("repeated messages").isZero();
    }
}
