package io.rotamq.workers;

import io.rotamq.testkit.TestBroker;
import io.rotamq.worker.testkit.BrokerContract;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The worker library against this broker. */
class RotaMqWorkersIT extends BrokerContract {
    private static TestBroker broker;

    @BeforeAll
    static void start() {
        broker = TestBroker.start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Override
    protected int port() {
        return broker.port();
    }

    @Test
    void fourProcessesThatAreKilledRepeatedlyApplyEveryRecordOnceAndInOrder() throws Exception {
        assertEffectsOnceAndInOrderThroughKills();
    }
}
