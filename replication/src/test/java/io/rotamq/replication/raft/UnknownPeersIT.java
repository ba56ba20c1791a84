package io.rotamq.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.formats.limit.UnknownPeers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connections to the replication port that are no peer's. */
@Timeout(120)
class UnknownPeersIT {
    @Test
    void idleConnectionsDisplaceEachOtherAndAPeerStillGetsIn(@TempDir Path directory)
            throws IOException {
        List<Socket> strangers = new ArrayList<>();
        try (TestGroup group = new TestGroup(directory, 0)) {
            int port = group.host(group.peers.get(0)).port();
            for (int i = 0; i < 2 * UnknownPeers.DESCRIPTORS; i++) {
                Socket stranger = new Socket(InetAddress.getLoopbackAddress(), port);
                strangers.add(stranger);
                stranger.setSoTimeout(10_000);
                stranger.getInputStream().read(); // accepted
            }
            for (Socket stranger : strangers.subList(0, UnknownPeers.DESCRIPTORS)) {
                stranger.getInputStream().skip(Long.MAX_VALUE);
                assertThat(stranger.getInputStream().read()).isEqualTo(-1);
            }

            // Its only majority is with the peer whose port is full, over a new connection.
            String returning = group.peers.get(1);
            group.start(returning, group.stop(returning));
            group.stop(group.peers.get(2));

            assertThat(group.elect(returning)).isSameAs(group.leader());
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
    }
}
