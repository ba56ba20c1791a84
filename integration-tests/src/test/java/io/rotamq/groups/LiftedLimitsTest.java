package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A group's view names the limits in its options that are not in force. */
class LiftedLimitsTest {
    @Test
    void onlyDefaultLimitsAreLiftedAndOnlyWhileTheBacklogIsOnDisk(@TempDir Path data) {
        try (ApiBroker api =
                new ApiBroker(
                        "storage.enabled=true",
                        "node.data=" + data,
                        "storage.queues.resident-messages=100")) {
            api.worker("w", "$share/p/jobs").leave();
            assertThat(lifted(api)).isEmpty();

            RawClient device = api.client("device");
            IntStream.range(0, 120).forEach(i -> device.publish("jobs", "" + i, 1));
            assertThat(lifted(api))
                    .containsExactly(
                            "backlog.max-messages",
                            "backlog.max-bytes",
                            "backlog.max-lane-messages");

            api.call("PATCH", "/group?share=p", "{'backlog':{'max-messages':5000}}");
            assertThat(lifted(api))
                    .contains("backlog.max-bytes")
                    .doesNotContain("backlog.max-messages");
        }
    }

    private static List<String> lifted(ApiBroker api) {
        return api.get("/group?share=p")
                .get("lifted-limits")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }
}
