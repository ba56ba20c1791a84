package io.rotamq.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;

/** For the statements of a standard that are about time passing. */
public final class Await {
    private Await() {}

    /**
     * Lets time pass because the test is about an interval; for anything else await a condition.
     */
    public static void elapsed(Duration interval) {
        long start = System.nanoTime();
        await().atMost(interval.plusSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> System.nanoTime() - start >= interval.toNanos());
    }

    /** Asserts that none of the clients gets a packet within one shared interval. */
    public static void silence(Duration interval, RawClient... clients) {
        for (int i = 0; i < clients.length; i++) {
            // What came while the first one waited is in the others' sockets.
            Duration wait = i == 0 ? interval : Duration.ofMillis(20);
            assertThat(clients[i].poll(wait)).as("an unexpected packet").isNull();
        }
    }
}
