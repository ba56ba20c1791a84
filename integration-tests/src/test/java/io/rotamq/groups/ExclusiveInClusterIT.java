package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.streams.StreamNodes;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.Type;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Workers on three nodes with a real etcd subscribe to an exclusive group at once. */
@Tag("full")
class ExclusiveInClusterIT {
    @Test
    void exactlyOneIsGrantedPlainOrDurable(@TempDir Path directory) throws IOException {
        StreamNodes nodes = new StreamNodes(directory);
        try {
            nodes.start();
            nodes.operator(0).streams("create kept --topic kept/#");
            for (int round = 0; round < 10; round++) {
                nodes.operator(0).streams("subscribe kept g" + round + " --type exclusive");
                race(nodes, "$share/g" + round + "/kept/#");
                race(nodes, "$share/g" + round + "/plain/#");
            }
        } finally {
            nodes.close();
        }
    }

    private static void race(StreamNodes nodes, String group) {
        List<RawClient> rivals =
                IntStream.range(0, 3)
                        .mapToObj(node -> RawClient.connect(nodes.port(node)))
                        .toList();
        rivals.forEach(rival -> rival.connect(ConnectPacket.v5(Fresh.id())));
        SubscribePacket request =
                SubscribePacket.id(1).filter(group, 1).user("subscription-type", "exclusive");

        rivals.forEach(rival -> rival.send(request));

        assertThat(rivals.stream().map(rival -> rival.expect(Type.SUBACK).code()))
                .as(group)
                .containsExactlyInAnyOrder(1, 0x97, 0x97);
        rivals.forEach(RawClient::close);
    }
}
