package io.rotamq.workers.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class PresenceIT {
    private static final String EVENTS = "$SYS/brokers/+/clients/#";

    @TempDir Path directory;

    @Test
    void eventsHaveEmqxsFieldsAndKeepAClientsTextAsText() {
        try (TestBroker broker = TestBroker.start("events.presence=true")) {
            RawClient listener = broker.v5();
            listener.subscribe(EVENTS, 1);
            String id = "a/+#%\"\\\\ü";

            broker.client(ConnectPacket.v5(id).keepAlive(30).lasting(60)).leave();

            Received connected = listener.receive();
            JsonNode first = JsonMapper.shared().readTree(connected.payload());
            JsonNode second = JsonMapper.shared().readTree(listener.receive().payload());
            assertThat(connected.topic())
                    .isEqualTo("$SYS/brokers/rotamq/clients/a%2F%2B%23%25\"\\\\ü/connected");
            assertThat(connected.qos()).isEqualTo(1);
            assertThat(first.propertyNames())
                    .containsExactlyInAnyOrder(
                            "clientid",
                            "username",
                            "ipaddress",
                            "sockport",
                            "protocol",
                            "proto_name",
                            "proto_ver",
                            "connected_at",
                            "ts",
                            "keepalive",
                            "clean_start",
                            "expiry_interval",
                            "connection");
            assertThat(
                            List.of(
                                    "clientid",
                                    "ipaddress",
                                    "sockport",
                                    "proto_ver",
                                    "keepalive",
                                    "expiry_interval"))
                    .map(name -> first.get(name).asString())
                    .containsExactly(id, "127.0.0.1", "" + broker.port(), "5", "30", "60000");
            assertThat(second.get("reason").asString()).isEqualTo("normal");
            assertThat(second.get("connection")).isEqualTo(first.get("connection"));
            assertThat(second.get("disconnected_at").asLong())
                    .isGreaterThanOrEqualTo(first.get("connected_at").asLong());
        }
    }

    @Test
    void thereAreNoEventsByDefaultAndNoClientCanForgeOne() {
        try (TestBroker broker = TestBroker.start()) {
            RawClient listener = broker.v5();
            listener.subscribe(EVENTS, 1);
            RawClient device = broker.v5();

            device.send(
                    PublishPacket.of("$SYS/brokers/rotamq/clients/a/connected", "{}").qos(1, 1));

            assertThat(device.expect(Type.PUBACK).code()).isEqualTo(0x87);
            listener.expectNothingFrom(device);
        }
    }

    @Test
    @Tag("full") // waits for a lease; PresenceSimulationTest also loses nodes
    void aWorkersTableMatchesTheTruthAfterReconnectsAndTheLossOfANode() throws IOException {
        try (TrialBrokers brokers = TrialBrokers.cluster(directory, "events.presence=true")) {
            brokers.streams(
                    "create", "presence", "--topic", EVENTS, "--partitions", "4", "--slots", "3");
            brokers.streams("subscribe", "presence", "table", "--type", "key_shared");
            List<Integer> ports = brokers.ports(0);
            Random random = new Random(7);
            Map<String, RawClient> online = new HashMap<>();
            Set<String> onLastNode = new HashSet<>();
            for (int i = 0; i < 120; i++) {
                String id = "d" + random.nextInt(20);
                RawClient previous = online.remove(id);
                onLastNode.remove(id);
                if (random.nextInt(4) > 0) {
                    int node = random.nextInt(ports.size());
                    online.put(
                            id,
                            connect(
                                    ports.get(node),
                                    ConnectPacket.v5(id).lasting(random.nextBoolean() ? 0 : 600)));
                    if (node == ports.size() - 1) {
                        onLastNode.add(id);
                    }
                }
                if (previous != null) {
                    previous.close();
                }
            }
            assertThat(onLastNode).isNotEmpty();
            RawClient worker = brokers.broker().client(ConnectPacket.v5("worker"));
            worker.subscribe("$share/table/" + EVENTS, 1);

            brokers.killLastNode();

            Set<String> truth = new HashSet<>(online.keySet());
            truth.removeAll(onLastNode);
            truth.add("worker");
            Map<String, Long> table = new HashMap<>();
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> {
                        consume(worker, table);
                        assertThat(table.keySet().stream().filter(id -> table.get(id) % 2 == 0))
                                .containsExactlyInAnyOrderElementsOf(truth);
                    });
            online.values().forEach(RawClient::close);
        }
    }

    private static RawClient connect(int port, ConnectPacket connect) {
        return await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .until(
                        () -> {
                            RawClient client = RawClient.connect(port);
                            if (client.tryConnect(connect).code() == 0) {
                                return client;
                            }
                            client.close();
                            return null;
                        },
                        client -> client != null);
    }

    /** Keeps twice the number of each client's latest connection, plus one once it has ended. */
    private static void consume(RawClient worker, Map<String, Long> table) {
        for (Received event = worker.poll(Duration.ofMillis(200));
                event != null;
                event = worker.poll(Duration.ofMillis(200))) {
            JsonNode json = JsonMapper.shared().readTree(event.payload());
            long position =
                    2 * json.get("connection").asLong()
                            + (event.topic().endsWith("/connected") ? 0 : 1);
            long before = table.getOrDefault(json.get("clientid").asString(), 1L);
            if (position > before) {
                assertThat(position % 2 == 0 ? before % 2 : position - before)
                        .as("%s after %s", json, before)
                        .isEqualTo(1);
                table.put(json.get("clientid").asString(), position);
            }
            worker.acknowledge(event);
        }
    }
}
