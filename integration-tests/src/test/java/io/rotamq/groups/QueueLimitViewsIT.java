package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The views of a group and of a client say which limit applies to its queue, and why. */
class QueueLimitViewsIT {
    @TempDir Path data;

    private ApiBroker broker(String settings) {
        return new ApiBroker(
                Stream.concat(
                                Stream.of("storage.enabled=true", "node.data=" + data),
                                Stream.of(settings.split(" ")))
                        .toArray(String[]::new));
    }

    private static String summary(JsonNode view) {
        JsonNode limit = view.get("limit");
        return "%s %s %s"
                .formatted(
                        limit.get("reason").asString(),
                        limit.get("messages"),
                        limit.get("spills").asBoolean() ? "disk" : "memory");
    }

    @ParameterizedTest
    @CsvSource({
        "session.queue-overflow=auto session.max-queued-messages=AUTO"
                + " session.max-queued-bytes=auto, disk_quota null disk, disk_quota null disk",
        "session.max-queued-messages=1000, configured 1000 disk, configured 1000 disk",
        "session.max-queued-bytes=16MiB, configured null disk, configured null disk",
        "session.queue-overflow=drop_oldest, configured 1000 disk, configured 1000 disk",
        "session.queue-overflow=drop_newest, configured 1000 disk, configured 1000 disk",
        "storage.queues.max-bytes=0, paging_off null memory, paging_off null memory"
    })
    void ofAClient(String settings, String connected, String offline) {
        try (ApiBroker api = broker(settings)) {
            RawClient client = api.worker("c", "t");
            assertThat(summary(api.get("/client?id=c"))).isEqualTo(connected);

            client.leave();

            api.awaitValue("/client?id=c", "/connected", false);
            JsonNode view = api.get("/client?id=c");
            assertThat(summary(view)).isEqualTo(offline);
            assertThat(Cli.run(Map.of("ROTAMQ_ADMIN", api.url()), "clients", "show", "c").out())
                    .contains(view.at("/limit/explanation").asString());
        }
    }

    @Test
    void ofAGroup() {
        try (ApiBroker api =
                broker(
                        "sharing.backlog.overflow=auto sharing.backlog.max-messages=auto"
                                + " sharing.backlog.max-bytes=auto"
                                + " sharing.backlog.max-lane-messages=auto"
                                + " storage.queues.resident-messages=10")) {
            TestGroup group = new TestGroup(api, "plain", "key_shared");
            group.offlineWorker();
            assertThat(summary(group.view())).isEqualTo("disk_quota null disk");
            api.call(
                    "PATCH",
                    "/group?share=" + group.name,
                    "{'backlog':{'overflow':'drop_oldest'}}");
            assertThat(summary(group.view())).isEqualTo("key_limit 100000 memory");
            assertThat(group.output("groups show NAME"))
                    .containsPattern(
                            "limit +100000 messages or 256 MiB, in memory:"
                                    + " backlog.max-lane-messages");

            api.call(
                    "PATCH",
                    "/group?share=" + group.name,
                    "{'backlog':{'overflow':'auto','max-messages':500}}");
            group.publish(15, 15);
            assertThat(summary(group.view())).isEqualTo("configured 500 disk");

            // Only messages that are published after the group's shard has begun to page are paged.
            group.publish(15, 15);

            ApiBroker.eventually(
                    () -> assertThat(group.view().at("/disk/messages").asInt()).isPositive());
            assertThat(new TestGroup(api, "durable", "shared").view().get("limit").isNull())
                    .isTrue();
        }
    }
}
