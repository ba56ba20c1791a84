package io.rotamq.bridge;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.launcher.BrokerLauncher;
import io.rotamq.launcher.Child;
import io.rotamq.launcher.FreePort;
import io.rotamq.launcher.Workspace;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.cli.Main;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types the guide's commands into one shell. Only the addresses are replaced. */
class BehindYourBrokerTest {
    private static final Path GUIDE = Path.of("../docs/get-started/behind-your-broker.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");
    private static final int JOBS = 20;

    private final int port = FreePort.take();
    private final int admin = FreePort.take();
    private final Queue<String> blocks = new ArrayDeque<>();
    private Map<String, String> token = Map.of();
    private Path tokenFile;
    private Workspace workspace;
    private RemoteMosquitto old;
    private Child shell;

    @BeforeEach
    void openAShell(@TempDir Path directory) throws IOException {
        workspace = new Workspace(directory);
        old = new RemoteMosquitto(directory.resolve("old"));
        String guide =
                Files.readString(GUIDE)
                        .replaceAll("\\b188[34]\\b", "<$0>")
                        .replace("<1883>", String.valueOf(old.port))
                        .replace("<1884>", String.valueOf(port))
                        .replace("/etc/mosquitto/mosquitto.conf", closedMosquitto(directory))
                        .replace("old.example", "127.0.0.1");
        BLOCK.matcher(guide).results().forEach(block -> blocks.add(block.group(1)));

        Path launcher = Files.createDirectory(directory.resolve("bin")).resolve("rotamq");
        Files.writeString(
                launcher,
                """
                #!/bin/sh
                [ "$1" != start ] || set -- "$@" --set admin.port=%d --set websocket.port=0 \\
                    --set node.shards=2 --set storage.reserve=0
                ROTAMQ_ADMIN=%1$d exec %s "$@"
                """
                        .formatted(
                                admin,
                                BrokerLauncher.forTests(Main.class).command().stream()
                                        .map(word -> "'" + word + "'")
                                        .collect(joining(" "))));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        tokenFile = directory.resolve("token");
        shell = workspace.spawn("shell", List.of("bash", "-e"));
        // For a command that fails: the workspace finds only the children of a live shell.
        shell.writeLine("trap 'kill -KILL $(jobs -p)' EXIT; PATH=$PWD/bin:$PATH");
    }

    /** The file of a Mosquitto on the old broker's port that has passwords and an ACL. */
    private String closedMosquitto(Path directory) throws IOException {
        Path etc = Files.createDirectory(directory.resolve("etc"));
        workspace.run(
                List.of("mosquitto_passwd", "-b", "-c", etc + "/passwords", "device", "secret"));
        Files.writeString(etc.resolve("acl"), "user device\ntopic readwrite #\n");
        return Files.writeString(
                        etc.resolve("mosquitto.conf"),
                        "listener %d 127.0.0.1\npassword_file %2$s/passwords\nacl_file %2$s/acl\n"
                                .formatted(old.port, etc))
                .toString();
    }

    @AfterEach
    void closeIt() throws IOException {
        workspace.close();
        old.close();
    }

    @Test
    void leadsFromMosquittoToAPoolAndToAFullMove() throws IOException {
        RawClient device = old.client();
        device.publish(PublishPacket.of("status/door", "open").qos(1, 1).retain());

        pasteWhileItStarts(blocks.remove());
        shell.awaitOutput("working on");
        awaitCommand("connected", "bridges", "show", "old");
        shell.writeLine(blocks.remove());
        shell.awaitOutput("jobs/a hello");

        eachJobIsDoneOnOneSide(device);

        shell.writeLine(blocks.remove());
        awaitCommand("status/door", "retained", "list");
        shell.writeLine(blocks.remove());
        shell.awaitOutput("status/door");

        shell.writeLine(blocks.remove());
        pasteWhileItStarts(blocks.remove() + "echo $ROTAMQ_TOKEN > token\n" + blocks.remove());
        shell.await("the second runner", () -> shell.output().split("working on", -1).length > 2);
        token = Map.of("ROTAMQ_TOKEN", Files.readString(tokenFile).strip());
        awaitCommand("connected", "bridges", "show", "old");

        try (RawClient moved = RawClient.connect(port)) {
            moved.connect(ConnectPacket.v5("moved").credentials("device", "secret"));
            device.subscribe("status/lamp", 1);
            moved.publish("status/lamp", "on", 1);
            assertThat(device.receive().text()).isEqualTo("on");

            shell.writeLine(blocks.remove());
            shell.await("the bridge to go", () -> !command("bridges", "list").contains("old"));
            old.kill();
            moved.publish("jobs/a", "after", 1);
            shell.awaitOutput("jobs/a after");
            moved.subscribe("status/#", 1);
            assertThat(moved.receive().text()).isEqualTo("open");
        }
        assertThat(blocks).as("commands that were not run").isEmpty();
    }

    /** A loaded machine may take longer to open the admin port than a command waits for that. */
    private void pasteWhileItStarts(String block) throws IOException {
        String[] parts = block.split("(?<=& broker=\\$!\n)", 2);
        shell.writeLine(parts[0]);
        shell.writeLine(
                "until (: </dev/tcp/127.0.0.1/%d) 2>/dev/null; do kill -0 $broker; sleep 0.1; done"
                        .formatted(admin));
        shell.writeLine(parts[1]);
    }

    private void eachJobIsDoneOnOneSide(RawClient device) throws IOException {
        RawClient worker = old.client();
        worker.subscribe("$share/pool/jobs/#", 1);
        List<String> jobs = IntStream.range(0, JOBS).mapToObj(i -> "job" + i).toList();
        jobs.forEach(job -> device.publish("jobs/b", job, 1));
        List<String> byOld =
                worker.deliveriesUntilCanary(device).stream().map(job -> job.text()).toList();
        worker.leave();
        device.publish("jobs/b", "last", 1);
        shell.awaitOutput("jobs/b last");

        assertThat(byOld).isNotEmpty().hasSizeLessThan(JOBS);
        assertThat(shell.output().lines().filter(line -> line.startsWith("jobs/b job")))
                .isEqualTo(
                        jobs.stream()
                                .filter(job -> !byOld.contains(job))
                                .map(job -> "jobs/b " + job)
                                .toList());
    }

    private void awaitCommand(String text, String... arguments) {
        Pattern word = Pattern.compile("\\b" + text + "\\b");
        shell.await(text, () -> word.matcher(command(arguments)).find());
    }

    private String command(String... arguments) {
        Cli result =
                Cli.run(
                        token,
                        Stream.concat(
                                        Stream.of(arguments),
                                        Stream.of("--admin", String.valueOf(admin)))
                                .toArray(String[]::new));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }
}
