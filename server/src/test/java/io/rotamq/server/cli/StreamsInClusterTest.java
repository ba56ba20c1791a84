package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.cluster.EtcdProcess;
import io.rotamq.testkit.TestBroker;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster node refuses streams, and leaves stored ones intact. */
@Timeout(120)
class StreamsInClusterTest {
    private static final String REFUSAL = "streams are not available in a cluster";

    @AutoClose private static EtcdProcess etcd;
    @TempDir private Path data;

    @BeforeAll
    static void startEtcd(@TempDir Path directory) {
        etcd = EtcdProcess.start(directory);
    }

    @Test
    void theApiRefusesToCreateAStream() throws Exception {
        try (TestBroker node = clusterNode("N1")) {
            var answer =
                    StreamOperator.of(node.admin())
                            .http("POST", "", "{'name': 'orders', 'topics': ['orders/#']}");

            assertThat(answer.text()).contains(REFUSAL);
            assertThat(answer.status()).isEqualTo(409);
        }
    }

    @Test
    void aStoreWithStreamsPreventsTheStartUntilTheyAreDeleted() {
        runStandalone("create orders --topic orders/#");

        assertThatThrownBy(() -> clusterNode("N2").close())
                .hasStackTraceContaining(REFUSAL)
                .hasStackTraceContaining("this store holds [orders]");

        runStandalone("delete orders");
        try (TestBroker node = clusterNode("N2")) {
            node.v5().ping();
        }
    }

    private void runStandalone(String command) {
        try (TestBroker broker = TestBroker.durable(data, "admin.enabled=true", "admin.port=0")) {
            StreamOperator.of(broker.admin()).streams(command);
        }
    }

    private TestBroker clusterNode(String name) {
        return TestBroker.durable(
                data,
                "admin.enabled=true",
                "admin.port=0",
                "cluster.enabled=true",
                "cluster.node=" + name,
                "cluster.link.port=0",
                "cluster.etcd.endpoints=" + etcd.endpoint());
    }
}
