package io.rotamq.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applies random files, many of which are wrong. The dry run must end as the real one does, a
 * refusal must change nothing, and the file and an export must then have nothing to change.
 */
// ApplyTwiceIT and ApplyDryRunIT stay in the short run.
@Tag("full")
class RandomApplyIT extends ApplyingBroker {
    private static final int STEPS = 50;
    private static final List<String> NAMES = List.of("line", "line-2", "line-dead");

    private final Random random = new Random();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void theDryRunEndsLikeTheRealOneAndTheSecondRunChangesNothing(int seed) throws IOException {
        random.setSeed(seed);
        try (ApiBroker empty =
                new ApiBroker("storage.enabled=true", "node.data=" + directory.resolve("empty"))) {
            for (int i = 0; i < STEPS; i++) {
                String exported = step(output("export"));
                Cli elsewhere =
                        Cli.run((apply(exported) + " --dry-run --admin " + empty.url()).split(" "));
                assertThat(elsewhere.status()).as("%s%s", exported, elsewhere.err()).isZero();
            }
        }
    }

    /** Returns the export afterwards. */
    private String step(String before) throws IOException {
        if (random.nextInt(3) == 0) {
            publish(pick("a", "b"), 1);
        }
        String text = file();
        String command = apply(text) + pick("", " --prune --discard", " --prune --discard");
        Cli trial = rotamq(command + " --dry-run");
        Cli real = rotamq(command);
        String story = "%s%n%s%n%s%n%s%s".formatted(before, command, text, real.out(), real.err());

        assertThat(real.status()).as(story).isEqualTo(trial.status());
        String after = output("export");
        if (real.status() != 0) {
            assertThat(after).as(story).isEqualTo(before);
        } else if (!real.err().contains("is not pruned")) {
            Cli again = rotamq(command);
            assertThat(again.out()).as(story + again.err()).startsWith(NOTHING);
        }
        after = output("export");
        Cli exported = rotamq(apply(after) + " --prune");
        assertThat(exported.out()).as(story + after + exported.err()).isEqualTo(NOTHING);
        return after;
    }

    private String file() {
        List<String> groups = new ArrayList<>();
        for (String name : NAMES) {
            if (random.nextInt(4) > 0) {
                groups.add(
                        "{name: %s, filter: %s%s}"
                                .formatted(
                                        name,
                                        pick("a/#", "a/#", "a/+", "b/#"),
                                        pick(
                                                        "",
                                                        "",
                                                        "",
                                                        "",
                                                        "",
                                                        ", key: topic",
                                                        ", key: topic, deduplicate.id: 'json:id'",
                                                        ", key: client-id, deduplicate.id:"
                                                                + " 'json:id'")
                                                + rarely("partitions: 2")
                                                + rarely("keep: 1h")
                                                + rarely("max-members: 3")
                                                + rarely("dead-letter-topic: dead/" + name)
                                                + rarely(
                                                        "stream: " + pick("s", "line", "line-2"))));
            }
        }
        String stream =
                "\nstreams: [{name: s, topics: [a/#], retention: {%s}}]"
                        .formatted(pick("max-messages: 2", "until-acknowledged: true"));
        return "groups: " + groups + pick("", "\nstreams: []", stream);
    }

    private String rarely(String option) {
        return random.nextInt(6) == 0 ? ", " + option : "";
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
