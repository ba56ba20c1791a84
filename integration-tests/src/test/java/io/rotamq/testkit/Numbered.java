package io.rotamq.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Random;
import java.util.function.IntFunction;

/** Publishes and receives long series of numbered messages at QoS 1. */
public final class Numbered {
    private static final int WINDOW = 100;

    private Numbered() {}

    /** Publishes the numbers from {@code first} to before {@code end}; each must be accepted. */
    public static void publish(int port, IntFunction<String> topic, int first, int end, int bytes) {
        Random random = new Random(1);
        try (RawClient publisher = RawClient.connect(port)) {
            publisher.connect(ConnectPacket.v5("publisher"));
            for (int i = first; i < end + WINDOW; i++) {
                if (i >= first + WINDOW) {
                    assertThat(publisher.expect(Type.PUBACK).code())
                            .as("message %d", i - WINDOW)
                            .isZero();
                }
                if (i < end) {
                    byte[] payload = new byte[bytes];
                    random.nextBytes(payload);
                    ByteBuffer.wrap(payload).putInt(i);
                    publisher.send(
                            PublishPacket.of(topic.apply(i), "")
                                    .qos(1, 1 + i % WINDOW)
                                    .payload(payload));
                }
            }
        }
    }

    /** Acknowledges the next delivery and returns its number. */
    public static int receive(RawClient client) {
        return ByteBuffer.wrap(client.receive().payload()).getInt();
    }
}
