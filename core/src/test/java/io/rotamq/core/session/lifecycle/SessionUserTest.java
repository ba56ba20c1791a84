package io.rotamq.core.session.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.mqtt.ReasonCode;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** At no node of a cluster can another user resume or end a session. */
class SessionUserTest {
    private static final String ID = "laptop";

    private final ClusterWorld world = new ClusterWorld(1, 2, GroupSettings.DEFAULTS, true);

    private void start(boolean replicated) {
        world.cluster =
                new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, replicated);
        List.of("n1", "n2", "n3").forEach(world::start);
        world.pass(1_000);
    }

    private ClusterClient connect(String node, String user, long expiry, boolean clean) {
        ClusterClient client = new ClusterClient(world.box(node).node, 0, ID);
        client.username = user;
        client.connect(10, expiry, clean, null);
        world.pass(1_000);
        return client;
    }

    private void queueForAnn() {
        ClusterClient ann = connect("n1", "ann", 3_600, false).subscribe("mail", 1);
        world.pass(1_000);
        ann.drop();
        world.box("n3").client(0, "sender").publish("mail", 1, "for ann");
        world.pass(1_000);
    }

    private void assertBobIsRefused(String node, boolean clean) {
        assertThat(connect(node, "bob", 3_600, clean).connack.reasonCode())
                .isEqualTo(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void anotherUserIsRefusedAtEveryNodeWithoutAWrite(boolean replicated, boolean clean) {
        start(replicated);
        queueForAnn();
        long writes = world.registries.writes();

        List.of("n1", "n2", "n3").forEach(node -> assertBobIsRefused(node, clean));

        assertThat(world.registries.writes()).isEqualTo(writes);
        assertThat(connect("n2", "ann", 3_600, false).news()).containsExactly("for ann");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCleanSessionIsItsUsersWhileItIsConnected(boolean replicated) {
        start(replicated);
        ClusterClient ann = connect("n1", "ann", 0, true);

        assertBobIsRefused("n2", true);
        assertThat(ann.isClosed()).isFalse();

        ann.drop();
        assertThat(connect("n2", "bob", 0, true).connack.reasonCode())
                .isEqualTo(ReasonCode.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSessionKeepsItsUserWhenItsNodeHandsItOver(boolean replicated) {
        start(replicated);
        queueForAnn();

        world.stop("n1");
        world.pass(5_000);

        List.of("n2", "n3").forEach(node -> assertBobIsRefused(node, true));
        assertThat(connect("n2", "ann", 3_600, false).news()).containsExactly("for ann");
    }

    @ParameterizedTest
    @CsvSource({"true, n1", "true, n2", "false, n1", "false, n2"})
    void aRecordOfAnEarlierReleaseProtectsTheSessionToo(boolean replicated, String node) {
        start(replicated);
        queueForAnn();
        String key = new RegistryKey.OfOwner(ID).text();
        String record = world.registries.values().get(key);
        assertThat(record).contains(" user=ann");
        world.box("n1").registry.put(key, record.replace(" user=ann", ""));
        world.pass(1_000);

        assertBobIsRefused(node, true);

        assertThat(connect("n3", "ann", 3_600, false).news()).containsExactly("for ann");
        assertThat(world.registries.values().get(key)).contains(" user=ann");
    }
}
