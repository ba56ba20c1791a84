package io.rotamq.worker;

import io.rotamq.worker.testkit.BrokerContract;
import io.rotamq.worker.testkit.Mosquitto;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MosquittoWorkersIT extends BrokerContract {
    private static Mosquitto broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        broker = new Mosquitto(directory);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Override
    protected int port() {
        return broker.port;
    }

    @Test
    @Tag("full")
    void fourProcessesThatAreKilledRepeatedlyApplyEveryRecordOnceAndInOrder() throws Exception {
        assertEffectsOnceAndInOrderThroughKills();
    }
}
