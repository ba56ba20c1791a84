package io.rotamq.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.ApiJson;
import org.junit.jupiter.api.Test;

class BridgeStatusTest {

    @Test
    void theAnswerOfANodeOfAnEarlierReleaseCanBeRead() {
        String json =
                """
                {"name": "far", "state": "connected", "node": "n1", "problem": null,
                 "last-error": null, "addresses": [], "topics": [],
                 "connection": {"address": "a", "protocol": "5.0", "client-id": "c", "since": "s"},
                 "queue": {"messages": 0, "bytes": 0, "oldest-seconds": 0},
                 "counts": {"sent": 1, "received": 2, "dead-lettered": 0, "connections": 1}}
                """;

        BridgeStatus status = ApiJson.MAPPER.readValue(json, BridgeStatus.class);

        assertThat(status.notices()).isEmpty();
        assertThat(status.blocking()).isNull();
        assertThat(status.counts()).isEqualTo(new BridgeStatus.Counts(1, 2, 0, 1, 0L));
    }
}
