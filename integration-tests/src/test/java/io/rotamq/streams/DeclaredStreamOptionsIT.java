package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.settings.StreamOption;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Every declared option of streams works in the file, as a flag and in the API, whose schema {@link
 * ApiBroker} checks each answer against.
 */
class DeclaredStreamOptionsIT {
    /** A standalone broker has no slots. */
    private static final List<StreamOption<?>> OPTIONS =
            StreamOption.ALL.stream()
                    .filter(each -> !each.isRequired() && !each.equals(StreamOption.SLOTS))
                    .toList();

    @TempDir Path directory;

    @Test
    void theFileAndTheFlagsSetEachAndARestartKeepsIt() throws IOException {
        String yaml =
                OPTIONS.stream()
                        .map(each -> each.key() + ": '" + unusual(each) + "'")
                        .collect(Collectors.joining(", "));
        Path file =
                Files.writeString(
                        directory.resolve("rotamq.yaml"),
                        "streams: [{name: filed, topics: [a], " + yaml + "}]");
        String[] storage = {"storage.enabled=true", "node.data=" + directory.resolve("data")};
        try (ApiBroker api = new ApiBroker(file, storage)) {
            List<String> words =
                    new ArrayList<>(
                            List.of(
                                    "streams",
                                    "create",
                                    "flagged",
                                    "--topic",
                                    "b",
                                    "--topics",
                                    "c,d",
                                    "--admin",
                                    api.url()));
            for (StreamOption<?> option : OPTIONS) {
                words.add(
                        "--"
                                + option.flags().getFirst()
                                + (option.kind() == StreamOption.Kind.FLAG
                                        ? ""
                                        : "=" + unusual(option)));
            }
            Cli.output(words.toArray(String[]::new));
        }

        try (ApiBroker api = new ApiBroker(storage)) {
            assertUnusual(api.get("/streams/filed"));
            assertUnusual(api.get("/streams/flagged"));
            assertThat(api.get("/streams/flagged").path("topics").toString())
                    .isEqualTo("[\"b\",\"c,d\"]");

            Cli.output(
                    "streams",
                    "update",
                    "flagged",
                    "--no-until-acknowledged",
                    "--admin",
                    api.url());
            JsonNode updated = api.get("/streams/flagged");
            assertThat(updated.at("/retention/until-acknowledged").asBoolean()).isFalse();
            assertThat(updated.path("client-subscriptions").asBoolean()).isTrue();
        }
    }

    @Test
    void theSchemaTheFormAndTheReferenceDescribeEach() throws IOException {
        String reference = Files.readString(Path.of("../docs/reference/configuration.md"));
        try (ApiBroker api = new ApiBroker()) {
            List<JsonNode> descriptions =
                    ApiBroker.json(api.send("GET", "/api/v1/openapi.json", "").body())
                            .findValues("description");
            JsonNode form = api.get("/stream-options").path("options");

            assertThat(form.findValuesAsString("label"))
                    .isEqualTo(StreamOption.ALL.stream().map(StreamOption::label).toList());
            assertThat(form.findValues("choices"))
                    .map(JsonNode::toString)
                    .contains("[\"skip\",\"stop\"]");
            for (StreamOption<?> option : StreamOption.ALL) {
                assertThat(descriptions).map(each -> each.asString("")).contains(option.help());
                assertThat(reference).contains(option.key() + "` |", option.setting().doc());
            }
        }
    }

    private static void assertUnusual(JsonNode stream) {
        for (StreamOption<?> option : OPTIONS) {
            assertThat(stream.at("/" + option.key().replace('.', '/')).asString(""))
                    .as(option.key())
                    .isEqualTo(unusual(option));
        }
    }

    /** A valid value other than the default. */
    private static String unusual(StreamOption<?> option) {
        return switch (option.kind()) {
            case INTEGER -> "7";
            case NUMBER_OR_WORD -> "3";
            case DURATION -> "7s";
            case SIZE -> "7MiB";
            case FLAG -> "true";
            case CHOICE -> option.choices().getLast();
            case KEY, SOURCE -> "json:" + option.leaf();
            case TEXT, TOPIC, FILTERS -> "unusual/" + option.leaf();
        };
    }
}
