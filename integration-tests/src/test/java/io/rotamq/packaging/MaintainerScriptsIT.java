package io.rotamq.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The real dpkg runs the package's scripts through the sequences of Debian Policy 6.6, in a scratch
 * root. Debian's own deb-systemd-invoke drives a stand-in for systemctl; the other tools do
 * nothing.
 */
@Timeout(120)
class MaintainerScriptsIT {
    private static final Map<String, String> FAILING_PREINST = Map.of("preinst", "exit 1");

    private static final String BROKER = "rotamq.service";
    private static final String RUNNER = "rotamq-work@a.service";
    private static final String OTHER_RUNNER = "rotamq-work@b\\x2dc.service";

    /** A unit is active or enabled if the folder of that name has a file for it. */
    private static final String SYSTEMCTL =
            """
            cd "$(dirname "$0")/.."
            verb=
            for word; do
              case $verb:$word in
                *:-*) ;;
                :*) verb=$word ;;
                list-units:*) find active -name "$word" -printf '%f loaded active running\\n' | sort ;;
                is-enabled:*) [ -e "enabled/$word" ] && echo enabled || { echo disabled; exit 1; } ;;
                is-active:*) [ -e "active/$word" ] || exit 3 ;;
                stop:*) rm -f "active/$word"; printf 'stop %s\\n' "$word" >>actions ;;
                start:* | restart:*)
                  [ $verb = start ] && [ -e "active/$word" ] && continue
                  : >"active/$word"; printf 'start %s\\n' "$word" >>actions ;;
              esac
            done
            """;

    @TempDir Path directory;
    private Path root;

    @BeforeEach
    void installVersionOne() throws Exception {
        assertThat(Shell.run(directory, "type dpkg dpkg-deb deb-systemd-invoke").status())
                .as("needs dpkg")
                .isZero();
        root = directory.resolve("root");
        for (String each : List.of("var/lib/dpkg", "etc/rotamq", "run/systemd/system")) {
            Files.createDirectories(root.resolve(each));
        }
        for (String tool : List.of("getent", "adduser", "install", "deb-systemd-helper")) {
            writeScript(directory.resolve("bin/" + tool), "exit 0");
        }
        writeScript(directory.resolve("bin/systemctl"), SYSTEMCTL);
        mark("enabled", BROKER);
        mark("active");

        assertThat(dpkg("-i " + rotamq(1, Map.of())).status()).isZero();
        assertThat(takeActions()).containsExactly("start " + BROKER);
    }

    /** apt installs what is recommended, and Debian starts every service that it installs. */
    @Test
    void thePackagePullsInNoOtherService() throws IOException {
        assertThat(Files.readAllLines(Shell.SOURCES.resolve("packaging/debian/control")))
                .noneMatch(line -> line.matches("Recommends:.*|(Pre-)?Depends:.*etcd.*"));
    }

    @Test
    void anUpgradeStopsTheOldVersionAndStartsTheNew() throws Exception {
        assertThat(dpkg("-i " + rotamq(2, Map.of())).status()).isZero();

        assertThat(takeActions()).containsExactly("stop " + BROKER, "start " + BROKER);
    }

    @Test
    void anUpgradeStopsTheRunnersBeforeTheBrokerAndStartsThemAgain() throws Exception {
        mark("active", RUNNER, OTHER_RUNNER);
        mark("enabled", RUNNER, OTHER_RUNNER);

        assertThat(dpkg("-i " + rotamq(2, Map.of())).status()).isZero();

        assertThat(takeActions())
                .containsExactly(
                        "stop " + RUNNER,
                        "stop " + OTHER_RUNNER,
                        "stop " + BROKER,
                        "start " + BROKER,
                        "start " + RUNNER,
                        "start " + OTHER_RUNNER);
        assertThat(root.resolve("run/rotamq-work.stopped")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatRanBeforeAnUpgradeRunsAfterItAlthoughItIsNotEnabled(boolean fails) throws Exception {
        Files.delete(directory.resolve("enabled/" + BROKER));
        mark("active", RUNNER);
        mark("enabled", OTHER_RUNNER);

        Shell upgrade = dpkg("-i " + rotamq(2, fails ? FAILING_PREINST : Map.of()));

        assertThat(upgrade.status()).as(upgrade.output()).isEqualTo(fails ? 1 : 0);
        assertThat(active()).containsExactlyInAnyOrder(BROKER, RUNNER);
    }

    @Test
    void anUpgradeStartsNoBrokerOnAMachineForRunners() throws Exception {
        Files.delete(directory.resolve("enabled/" + BROKER));
        Files.delete(directory.resolve("active/" + BROKER));
        mark("active", RUNNER);

        assertThat(dpkg("-i " + rotamq(2, Map.of())).status()).isZero();

        assertThat(active()).containsExactly(RUNNER);
    }

    @Test
    void anUpgradeStartsNothingThatTheMachinesPolicyForbids() throws Exception {
        mark("active", RUNNER);
        writeScript(root.resolve("usr/sbin/policy-rc.d"), "[ $2 = stop ] || exit 101");

        assertThat(dpkg("-i " + rotamq(2, Map.of())).status()).isZero();

        assertThat(active()).isEmpty();
    }

    @Test
    void anInstallationDoesNotStartWhatRanBeforeARemoval() throws Exception {
        mark("active", RUNNER);
        assertThat(dpkg("--remove rotamq").status()).isZero();

        assertThat(dpkg("-i " + rotamq(2, Map.of())).status()).isZero();

        assertThat(active()).containsExactly(BROKER);
    }

    @Test
    void anUpgradeThatFailsBeforeUnpackingRestartsTheOldVersion() throws Exception {
        assertRestartedAfterFailure("-i " + rotamq(2, FAILING_PREINST));
    }

    @Test
    void anUpgradeThatFailsWhileUnpackingRestartsTheOldVersion() throws Exception {
        // Both packages own usr/file2.
        assertThat(dpkg("-i " + build("other", 2, "", Map.of())).status()).isZero();

        assertRestartedAfterFailure("-i " + rotamq(2, Map.of()));
    }

    @Test
    void anAbortedRemovalInFavourOfAnotherPackageRestartsTheService() throws Exception {
        String relations = "Conflicts: rotamq\nReplaces: rotamq\n";

        assertRestartedAfterFailure("-i " + build("other", 2, relations, FAILING_PREINST));
    }

    @Test
    void anAbortedDeconfigurationRestartsTheService() throws Exception {
        String breaking = build("other", 2, "Breaks: rotamq\n", FAILING_PREINST);

        assertRestartedAfterFailure("--auto-deconfigure -i " + breaking);
    }

    @Test
    void aRemovalLeavesTheServiceStopped() throws Exception {
        assertThat(dpkg("--purge rotamq").status()).isZero();

        assertThat(takeActions()).containsExactly("stop " + BROKER);
    }

    private void assertRestartedAfterFailure(String arguments) throws Exception {
        Shell failed = dpkg(arguments);

        assertThat(failed.status()).as(failed.output()).isEqualTo(1);
        assertThat(takeActions())
                .as(failed.output())
                .containsExactly("stop " + BROKER, "start " + BROKER);
        assertThat(dpkg("--status rotamq").output()).contains("ok installed", "Version: 1");
    }

    private String rotamq(int version, Map<String, String> otherScripts) throws Exception {
        for (String name : List.of("postinst", "prerm", "postrm")) {
            String script = Files.readString(Shell.SOURCES.resolve("packaging/debian/" + name));
            writeScript(
                    directory.resolve("rotamq" + version + "/DEBIAN/" + name),
                    script.replaceAll(" /(etc|var|run)/", " " + root + "/$1/"));
        }
        return build("rotamq", version, "", otherScripts);
    }

    /** Returns the name of the package file. */
    private String build(String name, int version, String relations, Map<String, String> scripts)
            throws Exception {
        Path tree = directory.resolve(name + version);
        Files.createFile(Files.createDirectories(tree.resolve("usr")).resolve("file" + version));
        Files.writeString(
                Files.createDirectories(tree.resolve("DEBIAN")).resolve("control"),
                "Package: %s\nVersion: %d\nArchitecture: all\nMaintainer: t\nDescription: t\n%s"
                        .formatted(name, version, relations));
        for (Map.Entry<String, String> script : scripts.entrySet()) {
            writeScript(tree.resolve("DEBIAN/" + script.getKey()), script.getValue());
        }
        Shell built =
                Shell.run(
                        directory,
                        "chmod 755 %1$s/DEBIAN; dpkg-deb -Znone --build %1$s"
                                .formatted(tree.getFileName()));
        assertThat(built.status()).as(built.output()).isZero();
        return tree.getFileName() + ".deb";
    }

    private Shell dpkg(String arguments) throws Exception {
        return Shell.run(
                directory,
                "PATH=$PWD/bin:$PATH dpkg --root=$PWD/root --log=$PWD/dpkg.log"
                        + " --force-script-chrootless,not-root,bad-path,unsafe-io "
                        + arguments);
    }

    private void mark(String state, String... units) throws IOException {
        Path folder = Files.createDirectories(directory.resolve(state));
        for (String unit : units) {
            Files.createFile(folder.resolve(unit));
        }
    }

    private List<String> active() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("active"))) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    private List<String> takeActions() throws IOException {
        List<String> actions = Files.readAllLines(directory.resolve("actions"));
        Files.writeString(directory.resolve("actions"), "");
        return actions;
    }

    private static void writeScript(Path file, String body) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
