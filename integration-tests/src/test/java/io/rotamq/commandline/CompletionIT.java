package io.rotamq.commandline;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompletionIT {
    private static List<String> complete(String line) {
        return Cli.output("completion", "--line=" + line.replace('·', ' ')).lines().toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    rotamq imp                                | import
                    rotamq help imp                           | import
                    rotamq import mos                         | mosquitto
                    rotamq start --conf                       | --config
                    rotamq groups cr                          | create
                    rotamq groups create p t --type·          | shared key_shared failover exclusive
                    rotamq groups set p --type=k              | --type=key_shared
                    rotamq groups set p --strategy st         | sticky
                    rotamq completion·                        | bash zsh
                    rotamq start --set storage.sy             | storage.sync=
                    rotamq start --set storage.sync=          | storage.sync=commit storage.sync=os
                    rotamq start --config·                    | ''
                    rotamq work t -- curl --he                | ''
                    rotamq nothing·                           | ''
                    """)
    void offersCommandsOptionsValuesAndSettings(String line, String expected) {
        assertThat(String.join(" ", complete(line))).isEqualTo(expected);
    }

    @Test
    void offersTheGroupsAndStreamsOfTheBroker(@TempDir Path directory) throws Exception {
        try (CliProcess broker = CliProcess.broker(directory, List.of());
                RawClient member = broker.client(ConnectPacket.v5("member"))) {
            String admin = "--admin " + broker.adminUrl();
            Cli.output("groups", "create", "pool", "jobs/#", "--admin", broker.adminUrl());
            member.subscribe("$share/plain/t", 1);

            assertThat(complete("rotamq groups show " + admin + " p"))
                    .containsExactlyInAnyOrder("pool", "plain");
            assertThat(complete("rotamq streams read " + admin + " ")).containsExactly("pool");
        }
    }

    @Test
    void theScriptQuotesWhatItOffers(@TempDir Path directory) throws Exception {
        Path script = Files.writeString(directory.resolve("script"), Cli.output("completion"));
        String typing =
                """
                source "$0"
                rotamq() { printf '%s\\n' "${2#--line=* }pool" "${2#--line=* }"'$(touch x) y'; }
                for COMP_LINE in 'rotamq p' 'rotamq --set=a'; do
                    COMP_WORDS=($COMP_LINE)
                    _complete_rotamq
                    printf '%s\\n' "${COMPREPLY[@]}"
                done
                """;

        Process bash =
                new ProcessBuilder("bash", "-c", typing, script.toString())
                        .directory(directory.toFile())
                        .start();

        assertThat(bash.inputReader().lines())
                .containsExactly(
                        "ppool", "p\\$\\(touch\\ x\\)\\ y", "apool", "a\\$\\(touch\\ x\\)\\ y");
        assertThat(directory.resolve("x")).doesNotExist();
        assertThat(Cli.run("completion", "fish").status()).isEqualTo(2);
    }
}
