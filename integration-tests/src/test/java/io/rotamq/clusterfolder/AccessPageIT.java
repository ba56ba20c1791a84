package io.rotamq.clusterfolder;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.formats.address.Peer;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first steps of the page on access control, on a node from {@code cluster init}. */
class AccessPageIT {
    private static final Path PAGE = Path.of("../docs/operations/access.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    @TempDir private Path directory;
    private String printed;
    private Broker broker;
    private Workspace workspace;

    @BeforeEach
    void start() throws Exception {
        workspace = new Workspace(directory);
        String peer = "n1=127.0.0.1:" + FreePort.takeRange(Peer.PORTS);
        printed = Cli.output("cluster", "init", "--peers", peer, "--output", directory + "/conf");
        List<Assignment> settings =
                Stream.of(
                                "cluster.node=n1",
                                "storage.reserve=0",
                                "cluster.etcd.lease-ttl=60s",
                                "limits.connect-timeout=60s",
                                "mqtt.port=0",
                                "websocket.enabled=false",
                                "tls.host=127.0.0.1",
                                "tls.port=0",
                                "admin.host=127.0.0.1",
                                "admin.port=0")
                        .map(Assignment::set)
                        .toList();
        broker = Broker.start(ConfigurationReader.read(file(), Map.of(), settings).configuration());
    }

    @AfterEach
    void stop() {
        workspace.close();
        broker.stop();
    }

    @Test
    void theLoginFromInitKeepsItsSubscriptionAndItsRightsWhenADeviceIsLetIn() throws Exception {
        String app = " -u app -P " + secret("password") + " -q 1";
        client("mosquitto_sub -c -i backend -t 'devices/#' -E" + app);

        String secret = "";
        for (String command : documented()) {
            if (command.startsWith("rotamq users add ")) {
                secret = rotamq(command).lines().findFirst().orElseThrow();
            } else if (command.startsWith("rotamq ")) {
                rotamq(command);
            } else {
                client("SECRET=" + secret + "; " + command);
            }
        }
        client("mosquitto_pub -t devices/device-18/order -m reboot" + app);

        // Another filter, so that only the subscription from before can deliver these.
        assertThat(client("mosquitto_sub -c -i backend -t other -v -C 2 -W 60" + app).lines())
                .containsExactlyInAnyOrder(
                        "devices/device-17/status up", "devices/device-18/order reboot");
    }

    private static List<String> documented() throws IOException {
        String section = Files.readString(PAGE).split("\n## ", -1)[1];
        assertThat(section).startsWith("Let a device in");
        return BLOCK.matcher(section).results().flatMap(block -> block.group(1).lines()).toList();
    }

    /** Runs in this process, which spares a JVM for each line; a shell splits the words. */
    private String rotamq(String command) throws IOException {
        String words =
                shell(
                        "rotamq() { printf '%%s\\n' \"$@\" --config '%s' --admin 127.0.0.1:%d; }; %s"
                                .formatted(file(), port("admin"), command));
        Cli result =
                Cli.run(
                        Map.of("ROTAMQ_TOKEN", secret("admin token")),
                        words.lines().toArray(String[]::new));
        assertThat(result.status()).as("%s: %s", command, result.err()).isZero();
        return result.out();
    }

    private String client(String command) throws IOException {
        return shell(command + " -h 127.0.0.1 -p " + port("mqtt"));
    }

    private String shell(String script) throws IOException {
        return workspace.run(List.of("sh", "-c", script));
    }

    private String secret(String label) {
        return printed.replaceFirst("(?s).*  " + label + ": +(\\S+).*", "$1");
    }

    private Path file() {
        return directory.resolve("conf/rotamq.yaml");
    }

    private int port(String listener) {
        return broker.endpoints().stream()
                .filter(each -> each.name().equals(listener))
                .findFirst()
                .orElseThrow()
                .port();
    }
}
