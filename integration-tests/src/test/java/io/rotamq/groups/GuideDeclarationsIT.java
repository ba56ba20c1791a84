package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new user follows several pages with one broker. */
class GuideDeclarationsIT {
    @Test
    void thePagesDeclareSideBySideAndMistakesGetAHint(@TempDir Path data) throws IOException {
        try (ApiBroker api = TestGroup.broker(data)) {
            for (String page :
                    List.of(
                            "README.md",
                            "docs/guides/work.md",
                            "docs/guides/write-a-worker.md",
                            "docs/guides/long-jobs.md")) {
                List<String> commands =
                        Files.readAllLines(Path.of("..", page)).stream()
                                .filter(line ->
                                        line.matches(
                                                "(\\./)?rotamq (streams|groups)"
                                                        + " (create|subscribe) .*"))
                                .map(line -> line.substring(line.indexOf(' ') + 1).replace("'", ""))
                                .toList();
                assertThat(commands).isNotEmpty();
                for (String command : commands) {
                    Cli result = run(api, command);
                    assertThat(result.status()).as("%s: %s", page, result.err()).isZero();
                }
            }

            assertThat(run(api, "streams create orders --topic orders/#").status()).isZero();
            assertThat(run(api, "streams subscribe orders billing").status()).isZero();
            assertThat(run(api, "streams subscribe orders billing --type failover").err())
                    .contains("exists already", "rotamq groups set '$share/billing/orders/#'");
            assertThat(run(api, "streams create orders --topic x").err())
                    .contains("rotamq streams update orders");
            assertThat(
                            List.of(
                                    "find order",
                                    "show order",
                                    "read order",
                                    "subscribe order x",
                                    "update order --topic x"))
                    .allSatisfy(command ->
                            assertThat(run(api, "streams " + command).err())
                                    .contains("did you mean orders?"));
        }
    }

    private static Cli run(ApiBroker api, String command) {
        return Cli.run(Map.of("ROTAMQ_ADMIN", api.url()), command.split(" "));
    }
}
