package io.rotamq.bridge;

import io.rotamq.dashboard.BrowserSuite;
import io.rotamq.launcher.FreePort;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The pages of bridges in Chromium. */
@Tag("full")
class BridgeDashboardTest {

    @TestFactory
    List<DynamicTest> pages(@TempDir Path directory) throws Exception {
        String topics =
                "{pattern: 'sensors/#', remote-prefix: site7/}, {pattern: 'jobs/#', direction: in,"
                        + " share: pool}";
        String down =
                "  - {name: backup, addresses: '127.0.0.1:%d', topics: [{pattern: 'sensors/#'}]}"
                        .formatted(FreePort.take());
        try (Site remote =
                        new Site(directory.resolve("remote"), "", "limits.max-packet-size=1KiB");
                Site site =
                        new Site(directory, Site.bridge(remote.port, topics) + down).connected()) {
            return BrowserSuite.run(
                    "bridges.test.js",
                    directory,
                    Map.of(
                            "ADMIN_URL",
                            site.api().url(),
                            "MQTT_URL",
                            "mqtt://127.0.0.1:" + site.port));
        }
    }
}
