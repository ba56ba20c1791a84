package io.rotamq.dashboard;

import io.rotamq.cluster.ThreeNodes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** What the dashboard says in Chromium while a node hangs, and when it is down. */
class NodeFailureDashboardIT {
    @TestFactory
    List<DynamicTest> dashboard(@TempDir Path directory) throws Exception {
        try (ThreeNodes nodes =
                ThreeNodes.start(
                        directory,
                        "cluster.replicas=3",
                        "cluster.replication.port=0",
                        "cluster.etcd.lease-ttl=10s")) {
            return BrowserSuite.run(
                    "node-failures.test.js",
                    directory,
                    Map.of(
                            "ADMIN_URL",
                            nodes.n1.admin().url(),
                            "N3_PID",
                            Long.toString(nodes.n3.pid())));
        }
    }
}
