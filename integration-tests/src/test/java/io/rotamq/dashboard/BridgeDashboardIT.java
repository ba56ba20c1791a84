package io.rotamq.dashboard;

import io.rotamq.bridges.ScriptedBroker;
import io.rotamq.bridges.Site;
import io.rotamq.testkit.process.FreePort;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The pages of bridges in Chromium. */
@Tag("full")
class BridgeDashboardIT {

    @TestFactory
    List<DynamicTest> pages(@TempDir Path directory) throws Exception {
        String topics =
                "{pattern: 'sensors/#', remote-prefix: site7/}, {pattern: 'jobs/#', direction: in,"
                        + " share: pool}";
        String down =
                "  - {name: backup, addresses: '127.0.0.1:%d', topics: [{pattern: 'sensors/#'}]}"
                        .formatted(FreePort.take());
        try (ScriptedBroker cloud = new ScriptedBroker();
                Site remote =
                        new Site(directory.resolve("remote"), "", "limits.max-packet-size=1KiB");
                Site site =
                        new Site(
                                        directory,
                                        Site.bridge(remote.port, topics) + down + refusing(cloud))
                                .connected()) {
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

    /** A bridge to a broker that keeps a session for an hour, and is full for good. */
    private static String refusing(ScriptedBroker cloud) {
        cloud.serve(peer -> {
            peer.connAck("1100000E10");
            while (true) {
                ScriptedBroker.Frame frame = peer.read();
                if (frame.type() == ScriptedBroker.PUBLISH) {
                    peer.acknowledge(frame, 0x97);
                } else {
                    peer.grant(frame);
                }
            }
        });
        return "\n  - {name: hub, addresses: '127.0.0.1:%d', topics: [{pattern: alarm, direction: both}]}"
                .formatted(cloud.port());
    }
}
