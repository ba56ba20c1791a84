package io.rotamq.contract;

import static io.rotamq.contract.TestGroup.await;
import static io.rotamq.contract.TestGroup.jobs;
import static io.rotamq.contract.TestGroup.persistent;
import static io.rotamq.contract.Worker.Answer.ACKNOWLEDGE;
import static io.rotamq.contract.Worker.Answer.REJECT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;

/** A group that one request has created, from its first job to its deletion. */
class PoolContractIT extends GroupContract {
    @TestFactory
    List<DynamicTest> collectsWithoutWorkersSetsABadJobAsideAndFreesItsDisk() {
        return forEach(
                type -> type == GroupType.DURABLE_SHARED || type == GroupType.DURABLE_KEY_SHARED,
                group -> {
                    assertThat(create(group, 1).path("created").asBoolean()).isTrue();
                    group.publish("bad");
                    group.publish(jobs("job", 50));
                    assertThat(create(group, 2).path("created").asBoolean()).isFalse();
                    assertThat(group.view().path("strategy").asString())
                            .isEqualTo(group.type.strategy());

                    Worker worker = group.worker(job -> job.equals("bad") ? REJECT : ACKNOWLEDGE);
                    group.awaitFinished();

                    assertThat(worker.done()).containsExactlyInAnyOrderElementsOf(jobs("job", 50));
                    assertThat(worker.delivered()).filteredOn("bad"::equals).hasSize(10);
                    await().untilAsserted(
                                    () -> assertThat(deadLetters(group)).containsExactly("bad"));
                    String stream = "/api/v1/streams/" + group.name;
                    await().until(
                                    () ->
                                            group.brokers
                                                    .call(0, "GET", stream, null)
                                                    .path("messages")
                                                    .asLong(),
                                    count -> count == 0);

                    group.brokers.call(2, "DELETE", "/api/v1/group?share=" + group.name, null);
                    await().until(
                                    () -> group.brokers.send(0, "GET", stream, null).statusCode(),
                                    status -> status == 404);
                    assertThat(deadLetters(group)).containsExactly("bad");
                });
    }

    @TestFactory
    List<DynamicTest> takesOverTheBacklogOfAPlainGroup() {
        return forEach(
                type -> type == GroupType.DURABLE_KEY_SHARED,
                group -> {
                    group.member(2, persistent()).leave();
                    group.publish(jobs("old", 50));

                    create(group, 1);
                    group.publish(jobs("new", 50));
                    Worker worker = group.worker(_ -> ACKNOWLEDGE);

                    await().untilAsserted(() ->
                            assertThat(worker.done())
                                    .containsAll(jobs("old", 50))
                                    .containsAll(jobs("new", 50)));
                    assertThat(group.view().path("durable").asBoolean()).isTrue();
                });
    }

    private static JsonNode create(TestGroup group, int node) {
        Map<String, String> request =
                new HashMap<>(
                        Map.of(
                                "max-attempts",
                                "10",
                                "share",
                                group.name,
                                "filter",
                                group.name + "/#",
                                "max-retry-delay",
                                "0s"));
        if (group.type.isKeyShared()) {
            request.put("key", "topic-level:2");
        }
        return group.brokers.call(node, "POST", "/api/v1/groups", request);
    }

    private static List<String> deadLetters(TestGroup group) {
        return group.brokers
                .call(0, "GET", "/api/v1/group/dead-letters?share=" + group.name, null)
                .path("items")
                .findValuesAsString("payload");
    }
}
