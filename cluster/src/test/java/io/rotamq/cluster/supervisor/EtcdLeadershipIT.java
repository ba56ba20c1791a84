package io.rotamq.cluster.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which member leads the peers' etcd. */
class EtcdLeadershipIT extends SupervisedPeers {
    @Test
    void aMemberSaysWhetherItLeadsAndStartsNoTransfer() throws IOException {
        startThreeWithAKey();
        String leader = awaitLeader();

        try (Connections connections = new Connections(settings("client"))) {
            EtcdAdmin admin = new EtcdAdmin(connections, peers.get(leader));
            // The request that leads() sends, which the leader must refuse as well.
            assertThatThrownBy(() -> admin.moveLeader(0)).hasMessageContaining("bad leader");
            for (String name : peers.keySet()) {
                assertThat(new EtcdAdmin(connections, peers.get(name)).leads())
                        .isEqualTo(name.equals(leader));
            }
        }
    }

    @Test
    void theLeadershipAvoidsDemotedMembersUnlessAllAre() throws IOException {
        startThreeWithAKey();
        String first = awaitLeader();
        List<String> others = peers.keySet().stream().filter(name -> !name.equals(first)).toList();
        String second = others.getFirst();
        String third = others.getLast();
        eventually().until(running.get(first)::leads);

        running.get(second).setDemoted(true);
        running.get(first).setDemoted(true);
        eventually().until(() -> !running.get(first).leads());
        assertThat(leads(third)).isTrue();
        eventually().until(() -> running.get(second).status().leader().equals(third));

        long term = status(third).getRaftTerm();
        running.get(third).setDemoted(true);
        eventually().until(() -> !running.get(third).leads());
        assertThat(status(third).getRaftTerm()).isEqualTo(term);

        running.get(second).setDemoted(false);
        eventually().until(() -> leads(second));

        running.get(third).setDemoted(false);
        stop(second);
        assertThat(leads(third)).isTrue();
    }
}
