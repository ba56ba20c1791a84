package io.rotamq.contract;

import static io.rotamq.contract.TestGroup.await;
import static io.rotamq.contract.TestGroup.jobs;
import static io.rotamq.contract.TestGroup.persistent;
import static io.rotamq.contract.Worker.Answer.ACKNOWLEDGE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;

/** What one node has counted can be confirmed at any other. */
class ConsentContractIT extends GroupContract {
    @TestFactory
    List<DynamicTest> aPurgeSparesTheJobsThatCameAfterItsCount() {
        return forEach(
                type -> type == GroupType.PLAIN_KEY_SHARED || type == GroupType.DURABLE_KEY_SHARED,
                group -> {
                    group.create();
                    group.member(2, persistent()).leave();
                    group.paused(true);
                    group.publish(jobs("old", 7));
                    awaitBacklog(group, 7);
                    String path = "/api/v1/group/backlog?share=" + group.name + "&discard=";
                    JsonNode counted = group.brokers.call(0, "DELETE", path + "count", null);
                    group.publish(jobs("new", 5));
                    awaitBacklog(group, 12);

                    JsonNode purged =
                            group.brokers.call(
                                    1, "DELETE", path + counted.path("confirm").asString(), null);

                    assertThat(purged.path("purged").asLong()).isEqualTo(7);
                    Worker worker = group.worker(_ -> ACKNOWLEDGE);
                    group.paused(false);
                    group.awaitFinished();
                    assertThat(worker.done()).containsExactlyInAnyOrderElementsOf(jobs("new", 5));
                });
    }

    @TestFactory
    List<DynamicTest> keptJobsAreCountedBeforeTheyGo() {
        return forEach(
                type -> type == GroupType.DURABLE_KEY_SHARED,
                group -> {
                    group.brokers.call(
                            0,
                            "POST",
                            "/api/v1/groups",
                            Map.of(
                                    "share",
                                    group.name,
                                    "filter",
                                    group.name + "/#",
                                    "key",
                                    "topic",
                                    "partitions",
                                    3,
                                    "keep",
                                    "7d"));
                    group.worker(_ -> ACKNOWLEDGE);
                    group.publish(jobs("job", 9));
                    group.awaitFinished();
                    String path = "/api/v1/group?share=" + group.name;

                    assertThat(group.brokers.send(1, "PATCH", path, Map.of("keep", "0")).body())
                            .contains("9 finished jobs");
                    assertThat(
                                    group.brokers
                                            .send(2, "PATCH", path, Map.of("key", "client-id"))
                                            .body())
                            .contains("the replay of 9 finished jobs");
                    assertThat(
                                    group.brokers
                                            .send(
                                                    0,
                                                    "DELETE",
                                                    "/api/v1/streams/" + group.name,
                                                    null)
                                            .body())
                            .contains("9 finished jobs");
                    JsonNode counted =
                            group.brokers.call(1, "DELETE", path + "&discard=count", null);

                    assertThat(counted.path("question").asString()).contains("9 finished jobs");
                    group.brokers.call(
                            2,
                            "DELETE",
                            path + "&discard=" + counted.path("confirm").asString(),
                            null);
                });
    }

    private static void awaitBacklog(TestGroup group, long jobs) {
        await().until(() -> group.view().at("/waiting/messages").asLong(), count -> count == jobs);
    }
}
