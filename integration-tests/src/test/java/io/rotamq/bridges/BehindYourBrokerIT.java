package io.rotamq.bridges;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.manual.Page;
import io.rotamq.manual.Sandbox;
import io.rotamq.manual.Terminal;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Pastes the page's blocks into one terminal. Only the addresses and one path are replaced. */
@Timeout(600)
class BehindYourBrokerIT {
    private static final int JOBS = 20;

    private Sandbox sandbox;
    private RemoteMosquitto old;
    private Page page;
    private Terminal terminal;

    @BeforeEach
    void openATerminal(@TempDir Path directory) throws IOException {
        sandbox = new Sandbox(directory);
        old = new RemoteMosquitto(directory.resolve("old"));
        page =
                Page.read("docs/get-started/behind-your-broker.md")
                        .replace("\\b1883\\b", old.port)
                        .replace("\\b1884\\b", sandbox.mqttPort())
                        .replace("/etc/mosquitto/mosquitto.conf", closedMosquitto(directory))
                        .replace("old.example", "127.0.0.1");
        terminal = sandbox.openTerminal();
    }

    /** The file of a Mosquitto on the old broker's port that has passwords and an ACL. */
    private Path closedMosquitto(Path directory) throws IOException {
        Path etc = Files.createDirectory(directory.resolve("etc"));
        sandbox.run("mosquitto_passwd -b -c etc/passwords device secret");
        Files.writeString(etc.resolve("acl"), "user device\ntopic readwrite #\n");
        return Files.writeString(
                etc.resolve("mosquitto.conf"),
                "listener %d 127.0.0.1\npassword_file %2$s/passwords\nacl_file %2$s/acl\n"
                        .formatted(old.port, etc));
    }

    @AfterEach
    void closeIt() throws IOException {
        sandbox.close();
        old.close();
    }

    @Test
    void leadsFromMosquittoToAGroupAndToAFullMove() throws IOException {
        RawClient device = old.client();
        device.publish(PublishPacket.of("status/door", "open").qos(1, 1).retain());

        terminal.start(page.next()); // the broker
        terminal.run(page.next()); // the group
        terminal.run(page.next()); // the bridge and the runner
        terminal.repeat(page.next()); // the bridge's state
        terminal.start(page.next()); // a job
        eachJobIsDoneOnOneSide(device);

        terminal.run(page.next()); // the other topics
        terminal.repeat(page.next()); // the retained messages
        terminal.run(page.next()); // the import
        terminal.start(page.next()); // the broker, closed
        terminal.run(page.next()); // the runner's login
        Wait.until("the bridge", () -> bridges().matches("(?s).*\\bconnected\\b.*"));

        try (RawClient moved = RawClient.connect(sandbox.mqttPort())) {
            moved.connect(ConnectPacket.v5("moved").credentials("device", "secret"));
            device.subscribe("status/lamp", 1);
            moved.publish("status/lamp", "on", 1);
            assertThat(device.receive().text()).isEqualTo("on");

            terminal.run(page.next());
            Wait.until("the bridge to go", () -> !bridges().contains("old"));
            old.kill();
            moved.publish("jobs/a", "after", 1);
            terminal.readThrough("jobs/a after");
            moved.subscribe("status/#", 1);
            assertThat(moved.receive().text()).isEqualTo("open");
        }
        page.assertAllWereRun();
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

        assertThat(byOld).isNotEmpty().hasSizeLessThan(JOBS);
        assertThat(terminal.readThrough("jobs/b last"))
                .isEqualTo(
                        Stream.concat(jobs.stream(), Stream.of("last"))
                                .filter(job -> !byOld.contains(job))
                                .map(job -> "jobs/b " + job)
                                .toList());
    }

    private String bridges() throws IOException {
        String output = terminal.run("rotamq bridges list");
        assertThat(output).doesNotContain("exit status");
        return output;
    }
}
