package io.rotamq.bench.fault;

import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import tools.jackson.databind.JsonNode;

/** Spreads or gathers the stream, so that the caller can stop nodes at some step of that. */
record PartitionMove(Testbed testbed, Clients clients) {
    private static final String STREAMS = "/api/v1/streams";
    private static final String STREAM = "stream";

    /** Copies and hand-overs take about a second, and the old copies go two seconds later. */
    private static final int HAND_OVER_MILLIS = 1_000;

    private static final int WHOLE_MILLIS = 3_500;

    /** Does nothing without the stream. */
    void begin(Random random) throws IOException {
        JsonNode stream = stream().orElse(null);
        if (stream == null) {
            return;
        }
        int slots =
                (stream.path("slots").asInt() + random.nextInt(Testbed.NODES - 1)) % Testbed.NODES
                        + 1;
        testbed.node(random.nextInt(Testbed.NODES))
                .request("PATCH", STREAMS + "/" + STREAM, "{\"slots\": " + slots + "}");
        Wait.pause(
                Duration.ofMillis(
                        random.nextInt(random.nextBoolean() ? HAND_OVER_MILLIS : WHOLE_MILLIS)));
        clients.note(
                "MOVING to "
                        + slots
                        + " slots: "
                        + stream().map(each -> each.path("moves")).orElseThrow());
    }

    void awaitEnd() {
        Wait.until(
                "the partitions to move",
                Wait.LIMIT,
                Duration.ofMillis(250),
                () ->
                        stream()
                                .filter(each ->
                                        !each.path("moves").isEmpty()
                                                || !each.path("slots")
                                                        .equals(each.path("slots-in-use")))
                                .isEmpty());
    }

    private Optional<JsonNode> stream() throws IOException {
        return testbed.node(0)
                .request("GET", STREAMS, null)
                .path("streams")
                .valueStream()
                .filter(each -> each.path("name").asString().equals(STREAM))
                .findAny();
    }
}
