package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleBroker.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes and reads back kept jobs, a purged key, a group's change and its correction, an applied
 * file, and a group without affinity. Nothing in them expires for ten years.
 */
final class SampleGroups {
    static final String APPLIED = "applied.yaml";

    private static final String GROUPS =
            """
            groups:
              - name: applied
                filter: applied/#
                key: topic-level:2
                retry-for: 3d
              - name: audit
                filter: audit/#
                stream: audited
                type: key_shared
            streams:
              - name: audited
                topics: [audit/#]
                key: topic-level:2
                retention: {max-age: 3650d}
            """;
    private static final String RULES =
            """
            acl:
              - {topic: secret/#, permission: deny}
              - {topic: '#'}
            """;
    private static final List<String> CHANGED = List.of("before", "between", "after");

    private final SampleBroker broker;
    private final Path applied;
    private final RawClient publisher;

    SampleGroups(SampleBroker broker, Path directory) throws IOException {
        this.broker = broker;
        this.applied = directory.resolve(APPLIED);
        this.publisher = broker.client("groups-publisher");
    }

    /** Writes a backup archive, and the data directory of a broker that is killed. */
    static List<String> write(Path directory) throws IOException {
        try (CliProcess process = CliProcess.broker(directory, List.of(), "--data=data")) {
            SampleBroker broker = SampleBroker.open(process);
            new SampleGroups(broker, directory).fill(GROUPS + RULES);
            broker.downloadBackup(directory);
        }
        return List.of("data", SampleBroker.ARCHIVE, APPLIED);
    }

    static void assertWhole(Path directory, String data) throws IOException {
        try (CliProcess process = CliProcess.broker(directory, List.of(), "--data=" + data)) {
            SampleBroker broker = SampleBroker.open(process);
            new SampleGroups(broker, directory).assertWhole();
            assertThat(broker.json("acl list").findValuesAsString("topic"))
                    .containsExactly("secret/#", "#");
        }
    }

    /** Leaves the access rules as they are. */
    void fill() throws IOException {
        fill(GROUPS);
    }

    private void fill(String file) throws IOException {
        broker.json("groups create kept kept/# --key=topic --partitions=1 --keep=3650d");
        publish("kept/a", "1", "2");
        RawClient worker = broker.worker("kept");
        worker.receive(2);
        awaitBacklog("kept", 0);
        worker.leave();
        publish("kept/a", "3");

        broker.json("groups create purged purged/# --key=topic-level:2 --partitions=1");
        publish("purged/a", "purged");
        publish("purged/b", "other key");
        publish("purged/a", "purged");
        broker.json("streams purge purged --key=a --yes");
        publish("purged/a", "later");

        broker.json("groups create changed changed/# --key=topic --partitions=1");
        publish("changed/a", CHANGED.get(0));
        broker.json("groups set changed --key=client-id --partitions=2");
        publish("changed/a", CHANGED.get(1));
        broker.json("groups set changed --key=topic-level:2");
        publish("changed/a", CHANGED.get(2));

        broker.json("groups create free free/# --key=topic --affinity=none");
        publish("free/a", "1", "2");

        Files.writeString(applied, file);
        broker.json("apply --force " + applied);
        publish("applied/a", "1", "2");
        publish("audit/a", "1", "2");
    }

    /** Consumes the state. */
    void assertWhole() throws IOException {
        awaitBacklog("kept", 1);
        broker.json("groups replay kept --since=earliest");
        assertThat(jobs("kept", 3)).containsExactly("1", "2", "3");

        assertThat(payloadsOf("purged")).containsExactly("other key", "later");
        assertThat(jobs("purged", 2)).containsExactlyInAnyOrder("other key", "later");

        List<Received> changed = broker.worker("changed").receive(CHANGED.size());
        assertThat(changed).map(Received::text).isEqualTo(CHANGED);
        assertThat(changed)
                .map(SampleGroups::key)
                .containsExactly("changed/a", "groups-publisher", "a");

        assertThat(settings("free").required("affinity").asString()).isEqualTo("none");
        assertThat(settings("applied").required("retry-for").asString()).isEqualTo("3d");
        assertThat(broker.output("apply --dry-run " + applied)).contains("Nothing to change");
        for (String group : List.of("free", "applied", "audit")) {
            assertThat(jobs(group, 2)).as(group).containsExactly("1", "2");
        }
    }

    private void awaitBacklog(String group, int jobs) {
        await().untilAsserted(() -> assertThat(broker.backlog(group)).isEqualTo(jobs));
    }

    private List<String> payloadsOf(String stream) {
        String messages = broker.output("streams read --json " + stream);
        return JsonMapper.shared()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(messages)
                .readAll()
                .stream()
                .map(message -> message.required("payload").asString())
                .toList();
    }

    private JsonNode settings(String group) {
        return broker.json("groups show " + group).required("settings");
    }

    private List<String> jobs(String group, int count) throws IOException {
        return broker.worker(group).receive(count).stream().map(Received::text).toList();
    }

    private void publish(String topic, String... payloads) {
        for (String payload : payloads) {
            assertThat(publisher.publish(topic, payload, 1).code()).as(topic).isZero();
        }
    }

    private static String key(Received job) {
        return job.properties().users().stream()
                .filter(each -> each.name().equals("key"))
                .map(Props.Pair::value)
                .findFirst()
                .orElseThrow();
    }
}
