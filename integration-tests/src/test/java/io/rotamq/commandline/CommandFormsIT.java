package io.rotamq.commandline;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** The forms of commands that people try first, and what they are told when one fails. */
@Timeout(120)
class CommandFormsIT {
    @AutoClose
    private static final TestBroker broker =
            TestBroker.administered("mqtt.control-characters=allow");

    @AutoClose private static final Admin admin = broker.admin();
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({
        "--version, version",
        "-V, version",
        "help, --help",
        "help start, start --help",
        "help groups set, groups set --help"
    })
    void versionAndHelpWorkAsOptionsAndAsCommands(String form, String same) {
        assertThat(Cli.output(form.split(" "))).isNotBlank().isEqualTo(Cli.output(same.split(" ")));
    }

    @ParameterizedTest
    @CsvSource({
        "help nothing, Unknown command: 'nothing'",
        "group, did you mean groups?",
        "groups set billing --max-atempts 3, did you mean --max-attempts?",
        "groups set billing --max-atempts=3, did you mean --max-attempts?",
        "groups set billing --dead-letter x, did you mean --dead-letter-topic?",
        "config check a --config b, Give one configuration file"
    })
    void wrongUsageNamesTheCause(String arguments, String message) {
        Cli result = Cli.run(arguments.split(" "));

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--config", "-c"})
    void checkTakesItsFileAsStartDoes(String option) throws IOException {
        Path file = Files.writeString(directory.resolve("a.yaml"), "mqtt.max-qos: 1");

        assertThat(Cli.output("config", "check", option, file.toString()))
                .isEqualTo(file + ": ok, 1 setting\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:N", "127.0.0.1:N/", ":N", "N", " HTTP://127.0.0.1:N/ "})
    void theAdminAddressNeedsNoScheme(String form) {
        String address = form.replace("N", Integer.toString(URI.create(admin.url()).getPort()));

        assertThat(Cli.output("groups", "rules", "--admin", address))
                .contains("round_robin_per_group");
    }

    @Test
    void aGroupCanBeNamedByItsSubscription() {
        broker.v5().subscribe("$share/pool/jobs/#", 1);
        Cli expected = groups("show", "pool", "jobs/#");

        assertThat(expected.out()).containsPattern("GROUP +\\$share/pool/jobs/#");
        assertThat(groups("show", "$share/pool/jobs/#")).isEqualTo(expected);
        assertThat(groups("show", "$share/pool", "jobs/#")).isEqualTo(expected);
        assertThat(groups("show", "pool/jobs/#")).isEqualTo(expected);
    }

    @Test
    void explainsASubscriptionWhosePrefixTheShellRemoved() {
        Cli result = groups("show", "/pool/jobs/#");

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains("single quotes");
    }

    @Test
    void controlCharactersNeverReachTheTerminal() {
        String share = "a\u001b[2J\u009b\u202e";
        broker.v5().subscribe("$share/" + share + "/t", 1);
        String json = groups("show", share, "t", "--json").out();

        assertThat(
                        List.of(
                                json,
                                groups("show", share, "t").out(),
                                groups("list").out(),
                                Cli.run("config", "show", "--set", "log.level=" + share).err()))
                .allSatisfy(text ->
                        assertThat(text)
                                .containsIgnoringCase("a\\u001b[2J\\u009b\\u202e")
                                .doesNotContain("\u001b"));
        assertThat(new JsonMapper().readTree(json).path("share").asString()).isEqualTo(share);
    }

    @Test
    void settingARuleWarnsOfAPatternThatNeverMatches() {
        Cli result = groups("set", "--share", "$share/b", "--strategy", "Round-Robin");

        assertThat(result.status()).isZero();
        assertThat(result.err()).startsWith("rotamq: warning: share \"$share/b\" never matches");
    }

    @Test
    void startWarnsOfAnUnusedFileAndBackupNamesAMissingPermission() throws Exception {
        Files.writeString(directory.resolve("rotamq.yaml"), "mqtt.max-qos: 1");
        Path readOnly = Files.createDirectory(directory.resolve("backups"));
        Files.setPosixFilePermissions(readOnly, PosixFilePermissions.fromString("r-x------"));
        try (CliProcess process =
                CliProcess.broker(
                        directory, unprivileged(), "--set=session.max-queued-messages=0")) {
            Cli backup =
                    Cli.run(
                            "backup",
                            readOnly.resolve("today").toString(),
                            "--admin",
                            process.adminUrl());

            assertThat(process.log())
                    .contains(
                            "./rotamq.yaml is not read; to use it, add --config rotamq.yaml",
                            "0 does not mean unlimited");
            assertThat(backup.status()).isEqualTo(1);
            assertThat(backup.err()).contains("today").containsIgnoringCase("permission denied");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "etc/users, config show --set=security.users-file=etc/users, 2, no permission to read"
                + " etc/users",
        "etc, config show --set=security.users-file=etc/users, 2, cannot read etc/users: permission"
                + " denied",
        "etc/users, passwd --iterations=1000 etc/users alice, 1, permission denied"
    })
    void anUnreadableUsersFileIsReportedAsSuch(
            String locked, String command, int status, String cause) throws Exception {
        Files.createFile(Files.createDirectory(directory.resolve("etc")).resolve("users"));
        Files.setPosixFilePermissions(directory.resolve(locked), Set.of());
        List<String> wrapper = new ArrayList<>(unprivileged());
        wrapper.addAll(List.of("bash", "-c", "exec \"$@\" <<< password", "bash"));
        try (CliProcess process = new CliProcess(directory, wrapper, List.of(command.split(" ")))) {
            assertThat(process.exitStatus()).isEqualTo(status);
            assertThat(process.log()).contains(cause);
        }
    }

    /** File modes apply to root only once it has given up the capabilities that override them. */
    private List<String> unprivileged() throws IOException {
        String drop = "-dac_override,-dac_read_search";
        return Files.getAttribute(directory, "unix:uid").equals(0)
                ? List.of("setpriv", "--bounding-set=" + drop, "--inh-caps=" + drop)
                : List.of();
    }

    private static Cli groups(String command, String... arguments) {
        return Cli.run(
                Stream.concat(
                                Stream.of("groups", command, "--admin", admin.url()),
                                Stream.of(arguments))
                        .toArray(String[]::new));
    }
}
