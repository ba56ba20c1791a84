package io.rotamq.clients;

import static org.awaitility.Awaitility.await;

import io.rotamq.core.port.Counter;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** libmosquitto drops its connection when a topic has a control character, and reconnects. */
class MosquittoPoolIT {
    @AutoClose private final TestBroker broker = TestBroker.start("mqtt.control-characters=allow");
    private final Set<String> handled = ConcurrentHashMap.newKeySet();

    @Test
    void aPoolGoesOnAfterATopicThatEndsInALineFeed() {
        try (Program _ = member("a");
                Program _ = member("b");
                Program _ = member("c")) {
            await().atMost(RawClient.PATIENCE).until(() -> broker.counted(Counter.SUBSCRIBED) == 3);
            RawClient publisher = broker.v5();

            publisher.publish("jobs/1\n", "poison", 1);
            for (int i = 0; i < 30; i++) {
                publisher.publish("jobs/1", "job " + i, 1);
            }

            await().atMost(RawClient.PATIENCE).until(() -> handled.size() == 30);
            await().atMost(RawClient.PATIENCE)
                    .until(() -> broker.counted(Counter.SHARED_RETRIES_DELAYED) > 0);
        }
    }

    private Program member(String id) {
        String command =
                "mosquitto_sub -h 127.0.0.1 -c -q 1 -t $share/pool/jobs/# -p "
                        + broker.port()
                        + " -i "
                        + id;
        return new Program(
                List.of(command.split(" ", -1)),
                line -> line.startsWith("job ") && handled.add(line));
    }
}
