package io.rotamq.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.ConfigurationReader;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.security.UsersFile;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What the API and the command line tell of one client. */
class ClientActivityIT {
    private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Path users = directory.resolve("users");
        UsersFile.set(users, "ann", "pw".getBytes(UTF_8), 1);
        UsersFile.set(users, "billing", "pw".getBytes(UTF_8), 1);
        String yaml =
                """
                node.shards: 2
                storage.enabled: false
                mqtt.port: 0
                admin.port: 0
                websocket.enabled: false
                session.max-queued-messages: 2
                security.users-file: users
                security.acl: [{topic: 'secret/#', permission: deny}, {topic: '#'}]
                """;
        Path file = Files.writeString(directory.resolve("rotamq.yaml"), yaml);
        api = new ApiBroker(ConfigurationReader.read(file, Map.of(), List.of()).configuration());
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private static RawClient client(String id) {
        return api.client(ConnectPacket.v5(id).lasting(600).credentials("ann", "pw"));
    }

    private static String run(String line) {
        return Cli.output((line + " --admin " + api.url()).split(" "));
    }

    @Test
    void showsADeniedSubscriptionWithItsRule() {
        RawClient worker = client("denied");
        worker.trySubscribe(SubscribePacket.id(1).filter("$share/g/secret/#", 1));
        worker.trySubscribe(SubscribePacket.id(2).filter("$share/g/secret/#", 1));

        JsonNode refusals = api.get("/client?id=denied").path("refusals");

        assertThat(refusals).hasSize(1);
        assertThat(refusals.at("/0/detail").asString())
                .isEqualTo("denied by access rule 1: $share/g/secret/#");
        assertThat(refusals.at("/0/count").asInt()).isEqualTo(2);
        assertThat(run("clients show denied"))
                .contains("denied by access rule 1", "not_authorized");
    }

    @Test
    void keepsTheLastTenRefusalsOfAClient() {
        RawClient flooding = client("flooding");
        for (int i = 0; i < 500; i++) {
            flooding.send(PublishPacket.of("secret/" + i, "x"));
        }
        flooding.ping();

        JsonNode refusals = api.get("/refusals?search=flooding").path("items");

        assertThat(refusals).hasSize(10);
        assertThat(refusals.at("/0/detail").asString()).endsWith("secret/499");
    }

    @Test
    void listsRefusedLoginsWithinABound() {
        for (int i = 0; i < 600; i++) {
            try (RawClient client = RawClient.connect(api.port("mqtt"))) {
                client.tryConnect(ConnectPacket.v5("stranger" + i));
            }
        }
        api.open().tryConnect(ConnectPacket.v5("typo").credentials("eve", "hunter2"));

        assertThat(api.get("/refusals?operation=connect&limit=1000").path("items").size())
                .isBetween(256, 512);
        assertThat(run("clients refusals --search eve --wide"))
                .contains("typo", "bad_user_name_or_password", "127.0.0.1")
                .doesNotContain("hunter2", "stranger");
    }

    @Test
    void findsAClientByItsUser() {
        api.client(ConnectPacket.v5("x17").credentials("billing", "pw"));
        client("other");

        assertThat(api.all("/clients?search=BILL", "client-id")).containsExactly("x17");
        assertThat(api.all("/clients?search=BILL", "login")).containsExactly("password");
    }

    @Test
    void showsWhenAndWhyAClientLastDisconnected() {
        Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        String path = "/client?id=moving";
        client("moving").leave();
        api.awaitValue(path, "/disconnect-reason", "normal");
        client("moving").reset();
        api.awaitValue(path, "/disconnect-reason", "tcp_closed");
        client("moving");
        client("moving");
        api.awaitValue(path, "/disconnect-reason", "takenover");
        api.call("POST", "/client/disconnect?id=moving", "");

        JsonNode shown = api.get(path);
        assertThat(shown.path("disconnect-reason").asString()).isEqualTo("kicked");
        assertThat(Instant.parse(shown.path("connected-at").asString()))
                .isBetween(before, Instant.parse(shown.path("disconnected-at").asString()));
    }

    @Test
    void showsTrafficDropsAndQueueOfAnOfflineClient() {
        RawClient reader = client("reader");
        RawClient writer = client("writer");
        reader.subscribe("news", 1);
        writer.publish("news", "abc", 1);
        reader.receive();
        reader.leave();
        api.awaitValue("/client?id=reader", "/connected", false);
        for (int i = 0; i < 5; i++) {
            writer.publish("news", "abc", 1);
        }

        api.awaitValue("/client?id=reader", "/drops/queue_full", 3);
        JsonNode shown = api.get("/client?id=reader");
        assertThat(shown.path("queued").asInt()).isEqualTo(2);
        assertThat(shown.at("/traffic/messages-sent").asInt()).isEqualTo(1);
        assertThat(api.get("/client?id=writer").at("/traffic/bytes-received").asInt())
                .isEqualTo(18);
    }
}
