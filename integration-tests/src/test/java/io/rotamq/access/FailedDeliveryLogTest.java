package io.rotamq.access;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The log names the group, worker and message of a delivery that fails. */
@Timeout(120)
class FailedDeliveryLogTest {
    private static final String GROUP = "$share/pool/jobs/#";
    private static final ConnectPacket WORKER = ConnectPacket.v5("worker").lasting(3_600);

    @AutoClose private final CapturedLog log = new CapturedLog();

    @Test
    void namesAPoisonMessage() {
        try (TestBroker broker = TestBroker.start()) {
            deliverUnacknowledged(broker).close();
            for (int attempt = 2; attempt <= 3; attempt++) {
                try (RawClient worker = broker.client(WORKER)) {
                    worker.read();
                }
            }

            log.awaitLine(
                    "delivery_keeps_failing",
                    GROUP,
                    "attempt 3 (disconnected) by worker, publisher device, topic jobs/7");
        }
    }

    @Test
    void namesAnAckTimeout() {
        try (TestBroker broker = TestBroker.start("sharing.ack-timeout=1s")) {
            deliverUnacknowledged(broker);

            log.awaitLine(
                    "client_disconnected reason=quota_exceeded client=\"worker\"",
                    "sharing.ack-timeout (1000 ms) for " + GROUP);
        }
    }

    @Test
    void namesADeadLetter() {
        try (TestBroker broker =
                TestBroker.start("sharing.max-attempts=1", "sharing.dead-letter-topic=dead")) {
            broker.v5().subscribe("dead", 1);

            deliverUnacknowledged(broker).close();

            log.awaitLine(
                    "dead_lettered",
                    GROUP,
                    "to dead after 1 attempt",
                    "(disconnected), publisher device, topic jobs/7");
        }
    }

    private static RawClient deliverUnacknowledged(TestBroker broker) {
        RawClient worker = broker.client(WORKER);
        worker.subscribe(GROUP, 1);
        broker.client(ConnectPacket.v5("device")).publish("jobs/7", "poison", 1);
        worker.read();
        return worker;
    }
}
