package io.rotamq.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.RecoveryCluster;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A machine is started from the cluster folder under a name that is in use. */
@Tag("full")
@Timeout(300)
class SecondMachineIT {
    @Test
    void exitsWithTheReasonAndLeavesTheClusterAsItWas(@TempDir Path directory) throws Exception {
        try (RecoveryCluster cluster = new RecoveryCluster(directory)) {
            cluster.useFolder("n1", "n2", "n3");
            cluster.start("n1", "n2", "n3");
            cluster.awaitReplicated();
            String[] elsewhere =
                    Stream.concat(
                                    Stream.of(cluster.settingsOf("n2")),
                                    Stream.of(
                                            "cluster.link.host=127.0.0.2",
                                            "mqtt.port=0",
                                            "admin.port=0"))
                            .toArray(String[]::new);

            BrokerProcess.Refusal refusal =
                    BrokerProcess.refused(cluster.data("fourth"), elsewhere);

            assertThat(refusal.status()).isOne();
            assertThat(refusal.complaint()).contains("another running node is named n2=127.0.0.1");
            cluster.awaitReplicated();
        }
    }
}
