package io.rotamq.dashboard;

import io.rotamq.cluster.ThreeNodes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard in Chromium, without tokens, on a replicated cluster. */
@Tag("full")
class ClusterDashboardIT {
    @TestFactory
    List<DynamicTest> dashboard(@TempDir Path directory) throws Exception {
        try (ThreeNodes nodes =
                ThreeNodes.start(
                        directory,
                        "cluster.replicas=3",
                        "cluster.replication.port=0",
                        "cluster.etcd.lease-ttl=15s")) {
            return BrowserSuite.run(
                    "cluster.test.js",
                    directory,
                    Map.of(
                            "ADMIN_URL",
                            nodes.n1.admin().url(),
                            "MQTT_URL",
                            "mqtt://127.0.0.1:" + nodes.n2.port(),
                            "N3_ADMIN_URL",
                            nodes.n3.admin().url(),
                            "N1_TOKEN_FILE",
                            directory.resolve("N1/admin.token").toString(),
                            "N3_TOKEN_FILE",
                            directory.resolve("N3/admin.token").toString(),
                            "N3_PID",
                            Long.toString(nodes.n3.pid())));
        }
    }
}
