package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The doctor lists the upgrade steps for the files that 1.2.0 wrote. */
@Timeout(180)
class UpgradeDoctorIT {
    @TempDir Path directory;

    /** The steps that apply with what was found, and the names of those that may. */
    private record Steps(int status, Map<String, String> apply, List<String> unknown) {}

    @Test
    void namesTheStepsThatApplyAndWhatTheyConcernAndChangesNothing() throws Exception {
        Release.SEVENTH.unpack("defaults.zip", directory);
        Map<Path, String> before = files();

        Steps steps = doctor(directory, data("data"));

        assertThat(steps.status()).isZero();
        assertThat(steps.apply())
                .isEqualTo(
                        Map.of(
                                "group-rules", "the session reader",
                                "admin-token", "users; access rules",
                                "qos-0", "the session at-most-once",
                                "on-reject", "the group filed; the group keyed",
                                "retry-limit", "the group filed; the group keyed",
                                "dead-letters", "the stream rotamq-dead-letters",
                                "session-queues", "the session away; the session odd",
                                "worker-sessions", "the session plain",
                                "control-characters", "the retained message of odd/a\tb"));
        assertThat(steps.unknown())
                .contains("old-routes", "http-redirects", "own-stream")
                .doesNotContain("qos-0", "admin-host", "offline-grace", "incomplete-backups");
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void readsEachNodeOfAClusterFolderAndChangesNothing() throws Exception {
        Release.SEVENTH.unpack("folder.zip", directory);
        Map<Path, String> before = files();

        for (String node : SampleCluster.NODES) {
            Steps steps =
                    doctor(directory.resolve("conf"), data(node), "--set=cluster.node=" + node);

            assertThat(steps.apply()).containsOnlyKeys("dead-letters");
            assertThat(steps.unknown()).contains("group-rules", "incomplete-backups");
        }
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void listsAllStepsForAConfigurationThatThisReleaseRefuses() throws Exception {
        Release.SEVENTH.unpack("defaults.zip", directory);
        Path file = directory.resolve("refused.yaml");
        Files.writeString(
                file,
                """
                node: {data: data}
                admin: {host: 0.0.0.0}
                session: {offline_grace: 1h, max-queued-age: 600}
                mqtt: {proxy-protocol: true}
                cluster: {enabled: true, node: a, link: {host: 0.0.0.0}}
                streams:
                  - name: s
                    topics: [s/#]
                    deduplicate: {id: json:id}
                    subscriptions: [{share: g, filter: s/#, ack-timeout: 30}]
                """);

        Steps steps = doctor(file);

        assertThat(steps.status()).isOne();
        assertThat(steps.apply().get("time-units"))
                .contains(":3: session.max-queued-age is 600", "ack-timeout is 30");
        assertThat(steps.apply())
                .containsEntry("admin-host", file + ":2: admin.host is 0.0.0.0")
                .containsEntry("gate-key", file + ":7: streams[1]")
                .containsKeys("offline-grace", "plaintext-cluster", "anonymous-proxy")
                .containsKeys("default-replicas", "one-replica")
                .containsKeys("group-type", "qos-0", "dead-letters");
    }

    @Test
    void readsTheEnvironmentAndTheOptionsOfABrokerWithoutAFile() throws Exception {
        Release.SEVENTH.unpack("files.zip", directory);

        Steps steps =
                doctor(
                        Map.of("ROTAMQ_SESSION_OFFLINE_GRACE", "0"),
                        data("data"),
                        "--set=mqtt.host=0.0.0.0",
                        "--set=retained.max-messages=2",
                        "--set=storage.cold.directory=cold");

        assertThat(steps.apply())
                .containsEntry("full-backlog", "the sharing rule for keyed")
                .containsKeys("offline-grace", "websocket-host", "retained-limit", "cold-tier");
        assertThat(steps.unknown()).doesNotContain("qos-0", "group-rules");
    }

    @Test
    void rulesNothingOutIfItCannotReadTheStore() throws Exception {
        Release.SEVENTH.unpack("defaults.zip", directory);
        Files.delete(directory.resolve("data/store/db/CURRENT"));

        Steps steps = doctor(directory, data("data"));

        assertThat(steps.apply()).containsKeys("only the settings were examined", "admin-token");
        assertThat(steps.unknown()).contains("qos-0", "dead-letters");
    }

    @Test
    void worksBesideARunningBrokerAndListsNothingUnaskedAfterTheUpgrade() throws Exception {
        Release.SEVENTH.unpack("defaults.zip", directory);
        try (CliProcess broker =
                SampleOldDefaults.start(directory, RecordingClock.wrapper(directory))) {
            List<String> options =
                    List.of(
                            data("data"),
                            "--set=mqtt.port=" + broker.port("mqtt"),
                            "--set=admin.port=" + broker.port("admin"),
                            "--set=websocket.enabled=false");
            assertThat(doctor(directory, options).unknown()).isEmpty();
            assertThat(doctor(directory, options, "--upgrade").apply()).containsKey("admin-token");

            // Without the mark, the running broker stands for one of 1.2.0.
            Files.delete(directory.resolve("data/feature-level"));
            Steps steps = doctor(directory, options);

            assertThat(steps.status()).as("its ports are no error").isZero();
            assertThat(steps.apply()).containsKeys("session-queues", "dead-letters");
        }
    }

    private String data(String name) {
        return "--data=" + directory.resolve(name);
    }

    private static Steps doctor(Object... arguments) {
        return doctor(Map.of(), arguments);
    }

    private static Steps doctor(Map<String, String> environment, Object... arguments) {
        List<String> command =
                Commands.of("doctor", "--json", "--set=storage.reserve=0", Commands.of(arguments));
        Cli result = Cli.run(environment, command.toArray(String[]::new));
        assertThat(result.err()).isEmpty();
        JsonNode findings = JsonMapper.shared().readTree(result.out()).required("findings");
        Map<String, String> apply = new TreeMap<>();
        texts(findings, "warning")
                .forEach(text -> apply.put(name(text), text.replaceFirst(".*Found: ", "")));
        List<String> unknown = texts(findings, "note").map(UpgradeDoctorIT::name).toList();
        return new Steps(result.status(), apply, unknown);
    }

    private static Stream<String> texts(JsonNode findings, String level) {
        return findings.valueStream()
                .filter(each -> each.path("check").asString().equals("upgrade"))
                .filter(each -> each.path("level").asString().equals(level))
                .map(each -> each.path("text").asString());
    }

    private static String name(String text) {
        return text.split(":", 2)[0];
    }

    /** A directory's time shows even a file that was there only for a moment. */
    private Map<Path, String> files() throws IOException {
        Map<Path, String> found = new TreeMap<>();
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path each : tree.toList()) {
                int content =
                        Files.isDirectory(each) ? 0 : Arrays.hashCode(Files.readAllBytes(each));
                found.put(each, Files.getLastModifiedTime(each) + " " + content);
            }
        }
        return found;
    }
}
