package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** A number that is written is a limit, also if {@code auto} starts from the same number. */
class WrittenLimitsIT {
    private static final String GROUP = "/group?share=p";

    @TempDir Path directory;

    private String[] stored(String... more) {
        return Stream.concat(
                        Stream.of(
                                "storage.enabled=true",
                                "storage.sync=os",
                                "node.data=" + directory.resolve("data")),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private static String limit(ApiBroker api) {
        return api.get(GROUP).at("/limit/reason").asString();
    }

    private static List<String> automatic(JsonNode answer) {
        return answer.get("automatic").valueStream().map(JsonNode::asString).toList();
    }

    @ParameterizedTest
    @CsvSource({"1000, 1000, 37", "auto, 1037, 0"})
    void anOfflineSessionKeepsAsManyMessagesAsAreWritten(String limit, int kept, int first) {
        try (ApiBroker api = new ApiBroker(stored("session.max-queued-messages=" + limit))) {
            api.worker("c", "t").leave();
            api.awaitValue("/client?id=c", "/connected", false);
            RawClient device = api.client("device");
            IntStream.range(0, 1_037).forEach(i -> device.publish("t", "" + i, 1));

            RawClient back = api.client(ConnectPacket.v5("c").lasting(600));

            assertThat(back.receive(kept))
                    .map(Received::text)
                    .startsWith("" + first)
                    .endsWith("1036");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "max-messages, 100000, configured",
        "max-bytes, 256MiB, configured",
        "max-lane-messages, 10000, key_limit",
        "overflow, slow, key_limit"
    })
    void aRuleOfTheFileOrACommandSetsTheLimitAndAutoTakesItBack(
            String option, String value, String reason) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("rotamq.yaml"),
                        "sharing.rules: [{share: p, strategy: key_shared, backlog.%s: %s}]"
                                .formatted(option, value));
        try (ApiBroker api = new ApiBroker(file, stored())) {
            api.worker("w", "$share/p/jobs");
            assertThat(limit(api)).isEqualTo(reason);
            assertThat(automatic(api.get(GROUP))).hasSize(3).doesNotContain("backlog." + option);

            Cli.output("groups", "set", "p", "--" + option, "auto", "--admin", api.url());
        }
        try (ApiBroker api = new ApiBroker(file, stored())) {
            assertThat(limit(api)).isEqualTo("disk_quota");
            assertThat(api.get("/sharing/rules").at("/rules/0/backlog/" + option).asString())
                    .isEqualTo("auto");
            assertThat(api.get(GROUP).at("/settings/backlog/" + option).asString())
                    .isEqualTo(value);
            assertThat(Cli.output("groups", "show", "p", "--all-options", "--admin", api.url()))
                    .containsPattern(option + " +auto");

            Cli.output("groups", "set", "p", "--" + option, value, "--admin", api.url());
        }
        try (ApiBroker api = new ApiBroker(file, stored())) {
            assertThat(limit(api)).isEqualTo(reason);
            assertThat(Cli.output("groups", "rules", "--admin", api.url()))
                    .containsSubsequence(option + "=" + value, "(others)", option + "=auto");
        }
    }

    @Test
    void configShowTellsAutoFromTheNumberOfAVariable() {
        Map<String, String> variables = Map.of("ROTAMQ_SESSION_MAX_QUEUED_MESSAGES", "1000");

        assertThat(Cli.run(variables, "config", "show").out())
                .contains(
                        "session.max-queued-messages: 1000",
                        "session.max-queued-bytes: auto",
                        "session.queue-overflow: auto",
                        "sharing.backlog.max-messages: auto",
                        "sharing.backlog.overflow: auto");
    }
}
