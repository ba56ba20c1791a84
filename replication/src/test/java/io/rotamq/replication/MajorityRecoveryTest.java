package io.rotamq.replication;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.replication.placement.ClusterIdentity;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.storage.Backup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MajorityRecoveryTest {
    @ParameterizedTest
    @ValueSource(strings = {"store/" + Backup.SLOTS, "replication/seeds"})
    void oneReplicaIsRefusedWhileOtherNodesSessionsAwaitTheirRecovery(
            String copies, @TempDir Path data) throws IOException {
        Path store = data.resolve("store");
        Files.createDirectories(
                data.resolve(copies).resolve(new GroupName.NodeStore("n1").toString()));
        assertThatCode(() -> MajorityRecovery.refuseWithoutReplication(store))
                .as("a restored backup")
                .doesNotThrowAnyException();

        Files.writeString(
                data.resolve(copies).resolve("records"),
                ClusterIdentity.RECOVERED_KEY + " " + new RecordFields().with("version", 1));

        assertThatThrownBy(() -> MajorityRecovery.refuseWithoutReplication(store))
                .hasMessageContaining("set cluster.replicas to 3");
    }
}
