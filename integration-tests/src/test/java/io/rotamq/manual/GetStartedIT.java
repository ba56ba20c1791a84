package io.rotamq.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.manual.Page.Step;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pastes the blocks of the README and of the short pages for newcomers. The tutorial and "Behind
 * your broker" have tests of their own.
 */
@Tag("full")
@Timeout(600)
class GetStartedIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Sandbox sandbox;
    private Terminal terminal;

    @BeforeEach
    void openATerminal() throws IOException {
        sandbox = new Sandbox(directory);
        terminal = sandbox.openTerminal();
    }

    @AfterEach
    void stopEverything() {
        sandbox.close();
    }

    @Test
    void theReadmesWorkerPrintsEachDevicesJobsInOrder() throws IOException {
        Page page = Page.read("README.md");
        startBroker(page.next());

        terminal.paste(page.next().commands());

        Wait.until("30 jobs", () -> printed(terminal, "jobs/").size() >= 30);
        for (String topic : List.of("jobs/a ", "jobs/b ", "jobs/c ")) {
            assertThat(printed(terminal, topic))
                    .isEqualTo(IntStream.rangeClosed(1, 10).mapToObj(n -> topic + n).toList());
        }
        assertThat(terminal.unread()).doesNotContain("exit status", "warning");
        assertThat(sandbox.run(page.find("\\./rotamq groups jobs [^`]+"))).contains("0 failing");
        page.assertAllWereRun();
    }

    @Test
    void aPlainGroupsWorkersTakeTurnsAndStayWhenItBecomesDurable() throws IOException {
        Page page = Page.read("docs/concepts/groups-and-streams.md");
        startBroker();
        Terminal first = sandbox.openTerminal();
        Terminal second = sandbox.openTerminal();
        first.paste(page.next().commands());
        second.paste(page.next().commands());
        Wait.until(
                "both workers",
                () -> sandbox.run("rotamq groups list").matches("(?s).*print/# +\\S+ +2 +2 .*"));

        Step publish = page.next();
        terminal.run(publish);
        Wait.until("four jobs", () -> printJobs(first, second) == 4);
        assertThat(printed(first, "print/job job ")).hasSize(2);

        terminal.run(Page.read("docs/guides/groups.md").step("make-durable"));
        terminal.run(publish);
        Wait.until("four more", () -> printJobs(first, second) >= 8);
        page.assertAllWereRun();
    }

    @Test
    void anImportedMosquittoKeepsItsPasswords() throws IOException {
        Path config = Files.createDirectories(directory.resolve("mosquitto/config"));
        sandbox.run("mosquitto_passwd -b -c mosquitto/config/passwords device secret");
        Files.writeString(config.resolve("acl"), "user device\ntopic readwrite #\n");
        String settings =
                "listener 1883 127.0.0.1\npassword_file %s/passwords\nacl_file %1$s/acl\n";
        Files.writeString(
                config.resolve("mosquitto.conf"), settings.formatted("/mosquitto/config"));
        Path onHost = Files.writeString(config.resolve("host.conf"), settings.formatted(config));
        Page page =
                Page.read("docs/get-started/migrating.md")
                        .replace("/etc/mosquitto/mosquitto.conf", onHost);

        terminal.run(page.next());
        startBroker(page.next());
        try (RawClient device = RawClient.connect(sandbox.mqttPort())) {
            device.connect(ConnectPacket.v5("device").credentials("device", "secret"));
            device.subscribe("status", 1);
            device.publish("status", "moved", 0);
            assertThat(device.receive().text()).isEqualTo("moved");
        }

        assertThat(terminal.run(page.next().commands())).contains("Every line was carried over");
        assertThat(directory.resolve("from-container/users"))
                .hasSameTextualContentAs(directory.resolve("imported/users"));
        page.assertAllWereRun();
    }

    @Test
    void readingsAtQos0AndCommandsForAnOfflineDeviceAreKept() throws IOException {
        Page page = Page.read("docs/guides/devices.md");
        startBroker();

        while (page.hasNext()) {
            terminal.run(page.next());
        }
    }

    /** The blocks before it install packages, which is for {@code scripts/try-packages}. */
    @Test
    void aBackupIsPrivate() throws IOException {
        useTheDistributionsLauncher();
        Page page = Page.read("docs/get-started/install.md");
        assertThat(Stream.of(page.next(), page.next(), page.next()).map(Step::commands))
                .allMatch(commands -> commands.matches("(?s)(sudo|tar) .*"));
        startBroker();

        terminal.run(page.next());

        page.assertAllWereRun();
    }

    /** It is the launcher that sets the umask. */
    private void useTheDistributionsLauncher() throws IOException {
        String jar = System.getProperty("rotamq.test.jar");
        assertThat(jar).as("the distribution, which Failsafe names").isNotNull();
        sandbox.close();
        sandbox =
                new Sandbox(
                        directory.resolve("distribution"),
                        List.of(
                                "env",
                                "ROTAMQ_JAVA_HOME=" + System.getProperty("java.home"),
                                Path.of(jar).resolveSibling("../bin/rotamq").toString()));
        terminal = sandbox.openTerminal();
    }

    private void startBroker() throws IOException {
        startBroker(new Step("rotamq start", ""));
    }

    private void startBroker(Step start) throws IOException {
        BrokerLauncher.awaitListeners(sandbox.start("broker", start.commands()));
    }

    private static int printJobs(Terminal first, Terminal second) throws IOException {
        return printed(first, "print/job").size() + printed(second, "print/job").size();
    }

    private static List<String> printed(Terminal terminal, String prefix) throws IOException {
        return terminal.unread().lines().filter(line -> line.startsWith(prefix)).toList();
    }
}
