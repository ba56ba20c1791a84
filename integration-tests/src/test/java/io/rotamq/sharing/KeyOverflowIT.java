package io.rotamq.sharing;

import static io.rotamq.sharing.Payloads.nothingMoreAt;
import static io.rotamq.sharing.Payloads.range;
import static io.rotamq.sharing.Payloads.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.clients.HiveMq5;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Overflow for one routing key: what happens when a key queue reaches its bound. */
class KeyOverflowIT {
    private final String root = Fresh.topic();
    private final String hot = root + "/hot";
    private final String other = root + "/other";

    private static TestBroker broker(String overflow) {
        return TestBroker.start(
                "sharing.default-strategy=key_shared",
                "sharing.key=topic",
                "sharing.backlog.overflow=" + overflow,
                "sharing.backlog.max-lane-messages=10",
                "sharing.backlog.high-water=5");
    }

    private RawClient worker(TestBroker broker) {
        RawClient worker = broker.v5();
        worker.subscribe("$share/g/" + root + "/#", 1);
        return worker;
    }

    /** Takes from both keys until so many of the hot one came. */
    private List<String> takeHot(RawClient worker, int count) {
        List<String> got = new ArrayList<>();
        while (got.size() < count) {
            Received next = worker.receive();
            if (next.topic().equals(hot)) {
                got.add(next.text());
            }
        }
        return got;
    }

    @Test
    @DisplayName("reject_new: a full lane refuses its own key alone")
    void aFullKeyQueueRefusesItsOwnKeyAlone() {
        try (TestBroker broker = broker("reject_new");
                RawClient publisher = broker.v5()) {
            RawClient worker = worker(broker);
            // What is under way to the key queue when it is full is still taken.
            int taken = 11;
            Payloads.publish(publisher, hot, range("p", 1, taken), 1);
            while (publisher.publish(hot, "p:" + (taken + 1), 1).code() == 0) {
                taken++;
                assertThat(taken).isLessThan(2_000);
            }
            Received held = worker.delivery();
            assertThat(publisher.publish(hot, "refused", 1).code()).isEqualTo(0x97);
            assertThat(publisher.publish(hot, "refused", 2).code()).isEqualTo(0x97);
            assertThat(publisher.publish(other, "o", 1).code()).isZero();
            assertThat(worker.receive().text()).isEqualTo("o");
            worker.acknowledge(held);
            assertThat(texts(worker.receive(taken - 1))).isEqualTo(range("p", 2, taken));
            assertThat(publisher.publish(hot, "taken", 1).code()).isZero();
            assertThat(worker.receive().text()).isEqualTo("taken");
            nothingMoreAt(worker);
        }
    }

    @Test
    @DisplayName("drop_oldest: the oldest that waits in the lane makes room, what is held stays")
    void theOldestOfAFullKeyQueueMakesRoom() {
        try (TestBroker broker = broker("drop_oldest");
                RawClient publisher = broker.v5()) {
            RawClient worker = worker(broker);
            Payloads.publish(publisher, hot, range("p", 1, 31), 1);
            Received held = worker.delivery();
            assertThat(held.text()).isEqualTo("p:1");
            broker.awaitDropped(DropReason.LANE_FULL, 20);
            Payloads.publish(publisher, other, range("o", 1, 5), 1);
            assertThat(texts(worker.receive(5))).isEqualTo(range("o", 1, 5));
            worker.acknowledge(held);
            assertThat(texts(worker.receive(10))).isEqualTo(range("p", 22, 31));
            nothingMoreAt(worker);
        }
    }

    @Test
    @DisplayName("slow: the publisher of a hot key is slowed, that of another is not")
    void thePublisherOfAHotKeyIsSlowedAndNothingIsLost() {
        try (TestBroker broker =
                        TestBroker.start(
                                "sharing.default-strategy=key_shared",
                                "sharing.key=topic",
                                "sharing.backlog.max-lane-messages=400",
                                "sharing.backlog.high-water=50");
                HiveMq5 busy = HiveMq5.connect(broker);
                RawClient calm = broker.v5()) {
            RawClient worker = worker(broker);
            List<String> published = Payloads.of("p", 1_000);
            CompletableFuture<Void> publishing =
                    CompletableFuture.runAsync(() -> busy.publishAll(hot, published, 1));
            await().until(() -> broker.counted(Counter.ACKS_WITHHELD) > 0);
            calm.publish("else/" + root, "quick", 1);
            assertThat(publishing).isNotDone();
            assertThat(takeHot(worker, 1_000)).isEqualTo(published);
            publishing.join();
            nothingMoreAt(worker);
            assertThat(broker.dropped(DropReason.LANE_FULL)).isZero();
        }
    }

    @Test
    @DisplayName("slow: the windows of many publishers may hold more than one key's limit")
    void manyPublishersOfOneKeyLoseNothing() {
        try (TestBroker broker = broker("auto")) {
            RawClient worker = worker(broker);
            List<String> published = Payloads.of("p", 40);
            for (String payload : published) {
                broker.v5().send(PublishPacket.of(hot, payload).qos(1, 1).encode(5));
            }
            await().until(() -> broker.counted(Counter.PUBLISHES_RECEIVED) == published.size());
            assertThat(takeHot(worker, published.size()))
                    .containsExactlyInAnyOrderElementsOf(published);
            assertThat(broker.dropped(DropReason.LANE_FULL)).isZero();
        }
    }
}
