package io.rotamq.dashboard;

import io.rotamq.api.Role;
import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.formats.tls.CertificateAuthority;
import io.rotamq.server.Broker;
import io.rotamq.server.admin.access.TokensFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard in Chromium, with a real broker and worker processes. */
class DashboardBrowserIT {
    // The default timeout is for one test; this method runs dozens, each with its own.
    @TestFactory
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    List<DynamicTest> dashboard(@TempDir Path directory) throws Exception {
        return run("dashboard.test.js", directory);
    }

    @TestFactory
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    List<DynamicTest> staleData(@TempDir Path directory) throws Exception {
        return run("stale.test.js", directory);
    }

    private static List<DynamicTest> run(String suite, Path directory) throws Exception {
        Path tokens = directory.resolve("tokens");
        String admin = TokensFile.create(tokens, "ops", Role.ADMIN);
        String viewer = TokensFile.create(tokens, "support", Role.VIEWER);
        String publisher = TokensFile.create(tokens, "shop", Role.PUBLISHER, List.of("#"));
        Broker broker = start(directory.resolve("data"), tokens);
        try {
            return BrowserSuite.run(
                    suite,
                    directory,
                    Map.of(
                            "ADMIN_URL",
                            "http://" + address(broker, "admin"),
                            "MQTT_URL",
                            "mqtt://" + address(broker, "mqtt"),
                            "ADMIN_TOKEN",
                            admin,
                            "VIEWER_TOKEN",
                            viewer,
                            "PUBLISHER_TOKEN",
                            publisher));
        } finally {
            broker.stop();
        }
    }

    /** With the configured security, as the command starts it: a test broker has no bans. */
    private static Broker start(Path data, Path tokens) throws Exception {
        CertificateAuthority.Issued ca =
                CertificateAuthority.create("Devices", Instant.now(), Duration.ofDays(3_650)).own();
        Path certificate = Files.writeString(data.resolveSibling("ca.pem"), ca.certificatePem());
        Path key = Files.writeString(data.resolveSibling("ca.key"), ca.keyPem());
        List<Assignment> settings =
                Stream.of(
                                "node.shards=2",
                                "node.data=" + data,
                                "storage.sync=os",
                                "storage.reserve=0",
                                "mqtt.port=0",
                                "websocket.enabled=false",
                                "admin.port=0",
                                "admin.tokens-file=" + tokens,
                                "tls.ca.certificate=" + certificate,
                                "tls.ca.private-key=" + key,
                                "subscriptions.overlap=merge",
                                "sys.interval=0s")
                        .map(Assignment::set)
                        .toList();
        return Broker.start(ConfigurationReader.read(null, Map.of(), settings).configuration());
    }

    private static String address(Broker broker, String endpoint) {
        return broker.endpoints().stream()
                .filter(each -> each.name().equals(endpoint))
                .map(each -> "127.0.0.1:" + each.port())
                .findFirst()
                .orElseThrow();
    }
}
