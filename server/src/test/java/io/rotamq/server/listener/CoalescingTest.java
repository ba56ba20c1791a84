package io.rotamq.server.listener;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.server.node.tuning.ReadCoalescer;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Outgoing;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Loops that wait between polls stop doing so for a client whose rate that would limit. */
class CoalescingTest {
    private static final Duration INTERVAL = Duration.ofMillis(10);
    private static final int MESSAGES = 100;

    private final Rig rig = Rig.start();
    private final String topic = Fresh.topic();

    @BeforeEach
    void simulateAFleet() {
        rig.loops.coalesceReads(INTERVAL);
        for (int i = 0; i < Rig.LOOPS; i++) {
            ShardLoop loop = rig.loops.loop(i);
            var _ =
                    loop.executor()
                            .scheduleWithFixedDelay(() -> slowReads(loop), 0, 20, MILLISECONDS);
        }
        await().until(this::allWait);
    }

    @AfterEach
    void stop() throws Exception {
        rig.close();
    }

    @Test
    void stopsWaitingForAClientThatAwaitsEachReplyAndResumesAfterIt() throws Exception {
        RawClient client = rig.client();
        for (int sent = 0; allWait(); sent++) {
            assertThat(sent).isLessThan(MESSAGES);
            client.publish(topic, "request", 1);
        }
        await().until(this::allWait);
    }

    @Test
    void stopsWaitingForASubscriberWhoseWindowIsFull() throws Exception {
        RawClient subscriber = subscriberOf(MESSAGES, 1);
        for (int received = 0; allWait(); received++) {
            assertThat(received).isLessThan(MESSAGES - 1);
            subscriber.acknowledge(subscriber.delivery());
        }
    }

    @Test
    void keepsWaitingForASubscriberWithRoomInItsWindow() throws Exception {
        RawClient subscriber = subscriberOf(12, MESSAGES);
        for (int i = 0; i < 12; i++) {
            Received delivery = subscriber.delivery();
            long before = rig.counters().bytesReceived();
            subscriber.acknowledge(delivery);
            await().pollInterval(Duration.ofMillis(1))
                    .until(() -> rig.counters().bytesReceived() > before);
            assertThat(allWait()).isTrue();
        }
    }

    private RawClient subscriberOf(int messages, int window) {
        RawClient subscriber =
                rig.client(ConnectPacket.v5(Fresh.id()).with(Property.RECEIVE_MAXIMUM, window));
        subscriber.subscribe(topic, 1);
        rig.client()
                .send(
                        IntStream.rangeClosed(1, messages)
                                .mapToObj(id -> PublishPacket.of(topic, "job").qos(1, id))
                                .toArray(Outgoing[]::new));
        return subscriber;
    }

    private static void slowReads(ShardLoop loop) {
        ReadCoalescer.Activity client = new ReadCoalescer.Activity();
        for (int i = 0; i < 5_000; i++) {
            loop.coalescer().read(client, i * 10L * INTERVAL.toNanos());
        }
    }

    private boolean allWait() throws InterruptedException, ExecutionException {
        for (int i = 0; i < Rig.LOOPS; i++) {
            ShardLoop loop = rig.loops.loop(i);
            if (loop.executor().submit(() -> loop.coalescer().pollInterval()).get() == 0) {
                return false;
            }
        }
        return true;
    }
}
