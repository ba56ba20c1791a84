package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.Type;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A QoS 2 device keeps its window full while its broker is killed, and resends correctly. */
@Timeout(600)
class ResentPublishIT {
    private static final int WINDOW = 40;
    private static final int RELEASED = -1;
    private static final ConnectPacket DEVICE = ConnectPacket.v4("device").resume();

    @TempDir Path directory;

    /** By packet identifier, the number of the message, or {@link #RELEASED}. */
    private final Map<Integer, Integer> unfinished = new LinkedHashMap<>();

    private int published;

    @Test
    void eachStreamHasEachMessageOnceAfterFourKills() throws IOException {
        for (int kills = 0; kills <= 4; kills++) {
            try (BrokerProcess broker = BrokerProcess.start(directory, BrokerProcess.ADMINISTERED);
                    Admin admin = broker.admin();
                    RawClient device = RawClient.connect(broker.port())) {
                if (kills == 0) {
                    declare(admin);
                }
                resume(device);
                if (kills < 4) {
                    publish(device, 300);
                    broker.kill();
                } else {
                    assertStoredOnce(admin);
                }
            }
        }
    }

    @Test
    void aBurstOfLargeMessagesIsSlowedInsteadOfRefused() throws IOException {
        String payload = "x".repeat(256 << 10);
        List<RawClient> devices = new ArrayList<>();
        try (BrokerProcess broker = BrokerProcess.start(directory, BrokerProcess.ADMINISTERED);
                Admin admin = broker.admin()) {
            Cli.output("groups", "create", "g", "big/#", "--admin", admin.url());
            for (int i = 0; i < 200; i++) {
                devices.add(RawClient.connect(broker.port()));
                devices.getLast().connect(ConnectPacket.v4("device-" + i).resume());
            }
            for (int id = 1; id <= 4; id++) {
                PublishPacket packet = PublishPacket.of("big/a", payload).qos(2, id);
                devices.forEach(each -> each.send(packet));
            }
            for (int id = 1; id <= 4; id++) {
                devices.forEach(each -> each.expect(Type.PUBREC));
            }
        } finally {
            devices.forEach(RawClient::close);
        }
    }

    @Test
    @Tag("full")
    void theSameHoldsWhenTheDeviceResumesOnAnotherNode() {
        List<String> names = List.of("n1", "n2", "n3");
        try (TestCluster cluster =
                new TestCluster(
                        directory,
                        "cluster.replicas=3",
                        "cluster.replication.slots=2",
                        "cluster.etcd.lease-ttl=10s")) {
            names.forEach(name -> cluster.node(name).inOwnProcess());
            cluster.start("n1", "n2", "n3");
            cluster.awaitSettled();
            declare(cluster.node("n1").admin());
            for (int i = 0; i < names.size(); i++) {
                ClusterNode node = cluster.node(names.get(i));
                try (RawClient device = node.open()) {
                    resume(device);
                    publish(device, 300);
                    node.kill();
                }
                ClusterNode next = cluster.node(names.get((i + 1) % names.size()));
                TestCluster.eventually()
                        .ignoreExceptions()
                        .untilAsserted(() -> {
                            try (RawClient device = next.open()) {
                                resume(device);
                            }
                        });
                cluster.start(node.name);
                cluster.awaitSettled();
            }
            assertStoredOnce(cluster.node("n1").admin());
        }
    }

    private static void declare(Admin admin) {
        rotamq(admin, "groups create db meters/# --key topic --partitions 3");
        rotamq(admin, "streams create audit --topic meters/+");
    }

    private void assertStoredOnce(Admin admin) {
        for (String stream : List.of("db", "audit")) {
            String json = rotamq(admin, "streams read " + stream + " --json");
            List<JsonNode> records =
                    JsonMapper.shared()
                            .readerFor(JsonNode.class)
                            .<JsonNode>readValues(json)
                            .readAll();
            assertThat(records.stream().map(each -> each.path("payload").asString()))
                    .as(stream)
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, published).mapToObj(Integer::toString).toList());
        }
    }

    private void resume(RawClient device) {
        assertThat(device.connect(DEVICE).sessionPresent()).isEqualTo(published > 0);
        unfinished.forEach((id, number) -> {
            if (number == RELEASED) {
                release(device, id);
            } else {
                device.send(message(id, number).dup());
            }
        });
        while (!unfinished.isEmpty()) {
            answer(device);
        }
    }

    /** Ends at a PUBREC, when the messages behind that one are between their commits. */
    private void publish(RawClient device, int count) {
        int end = published + count;
        Type last;
        do {
            for (int id = 1; id <= WINDOW; id++) {
                if (unfinished.putIfAbsent(id, published) == null) {
                    device.send(message(id, published++));
                }
            }
            last = answer(device);
        } while (published < end || last != Type.PUBREC);
    }

    private Type answer(RawClient device) {
        Received packet = device.read();
        unfinished.remove(packet.packetId());
        if (packet.type() == Type.PUBREC) {
            unfinished.put(packet.packetId(), RELEASED);
            release(device, packet.packetId());
        }
        return packet.type();
    }

    private static void release(RawClient device, int id) {
        device.send(new byte[] {0x62, 2, 0, (byte) id});
    }

    private static PublishPacket message(int id, int number) {
        return PublishPacket.of("meters/m" + number % 7, Integer.toString(number)).qos(2, id);
    }

    private static String rotamq(Admin admin, String command) {
        return Cli.output((command + " --admin " + admin.url()).split(" "));
    }
}
