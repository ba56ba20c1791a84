package io.rotamq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.Role;
import io.rotamq.server.admin.access.TokensFile;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The list of all subscriptions, and subscribing over HTTP. */
@Timeout(120)
class SubscriptionsIT {
    private static final String SUBSCRIBE = "/api/v1/subscribe";

    /** The events of one subscription, after {@code subscribed}. */
    private static final class Events implements AutoCloseable {
        final String clientId;
        private final HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final Iterator<String> lines;

        Events(ApiBroker api, String filter, String token) {
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create(api.url() + SUBSCRIBE))
                            .header("Content-Type", "application/json")
                            .header("Authorization", "Bearer " + token)
                            .POST(
                                    HttpRequest.BodyPublishers.ofString(
                                            "{\"filter\":\"" + filter + "\"}"))
                            .build();
            Stream<String> body =
                    http.sendAsync(request, HttpResponse.BodyHandlers.ofLines()).join().body();
            lines = body.filter(line -> !line.isEmpty()).iterator();
            JsonNode first = next();
            assertThat(first.path("type").asString()).as(first.toString()).isEqualTo("subscribed");
            clientId = first.path("client-id").asString();
        }

        JsonNode next() {
            return ApiBroker.json(lines.next());
        }

        @Override
        public void close() {
            http.shutdownNow();
        }
    }

    @Test
    void showsRetainedAndLiveMessagesUntilTheCallerLeaves() {
        try (ApiBroker api = new ApiBroker("mqtt.server-keep-alive=60")) {
            RawClient device = api.client("device");
            api.call("POST", "/publish", "{'topic':'s/old','payload':'kept','retain':true}");
            try (Events events = new Events(api, "s/#", "")) {
                assertThat(events.next().toString()).contains("\"kept\"", "\"retained\":true");
                device.publish("s/1", "grüß", 1);
                assertThat(events.next().toString())
                        .contains("\"s/1\"", "\"grüß\"", "\"qos\":1", "\"retained\":false");
                api.call("POST", "/publish", "{'topic':'s/2','payload-base64':'/w=='}");
                assertThat(events.next().path("payload-base64").asString()).isEqualTo("/w==");
                api.awaitValue("/client?id=" + events.clientId, "/login", "admin");
            }
            api.awaitValue("/subscriptions", "/total", 0);
        }
    }

    @Test
    void accountsForEveryMessageOfABurstAndSlowsNoPublisher() {
        try (ApiBroker api = new ApiBroker();
                Events events = new Events(api, "#", "")) {
            RawClient device = api.client("device");
            int count = 400;
            for (int i = 0; i < count; i++) {
                device.publish("t", "x".repeat(50_000), 1);
            }
            long skipped = 0;
            long shown = 0;
            while (shown + skipped < count) {
                JsonNode event = events.next();
                shown += event.has("topic") ? 1 : 0;
                skipped += event.path("messages").asLong(0);
            }
            assertThat(shown + skipped).isEqualTo(count);
            assertThat(skipped).isPositive();
            assertThat(api.get("/overview").path("losses")).isEmpty();
        }
    }

    @Test
    void refusesGroupsBadFiltersAndTheSeventeenthSubscriber() {
        List<Events> all = new ArrayList<>();
        try (ApiBroker api = new ApiBroker()) {
            assertThat(api.send("POST", SUBSCRIBE, "{'filter':'$share/g/jobs'}").body())
                    .contains("400", "would take jobs", "subscribe to jobs");
            assertThat(api.send("POST", SUBSCRIBE, "{'filter':'a/#/b'}").body())
                    .contains("400", "topic filter");
            assertThat(api.send("POST", SUBSCRIBE, "").body()).contains("400", "filter");
            for (int i = 0; i < 16; i++) {
                all.add(new Events(api, "t", ""));
            }
            assertThat(api.send("POST", SUBSCRIBE, "{'filter':'t'}").body())
                    .contains("409", "end one first");
            api.call("POST", "/client/disconnect?id=" + all.getFirst().clientId, "");
            assertThat(all.getFirst().next().path("reason").asString()).contains("operator");
            ApiBroker.eventually(() -> all.add(new Events(api, "t", "")));
        } finally {
            all.forEach(Events::close);
        }
    }

    @Test
    void needsAnAdminTokenThroughoutButNoLoginOrRule(@TempDir Path directory) throws IOException {
        Path tokens = directory.resolve("tokens");
        String admin = TokensFile.create(tokens, "ops", Role.ADMIN);
        String viewer = TokensFile.create(tokens, "support", Role.VIEWER);
        Path file =
                Files.writeString(
                        directory.resolve("rotamq.yaml"),
                        """
                        admin.tokens-file: %s
                        security:
                          users-file: %s
                          client-id: "dev-*"
                          filter-deliveries: true
                          acl:
                            - {topic: "devices/#"}
                        """
                                .formatted(tokens, Files.createFile(directory.resolve("users"))));
        try (ApiBroker api = new ApiBroker(file);
                Events events = new Events(api, "#", admin)) {
            assertThat(
                            api.send(
                                            "POST",
                                            SUBSCRIBE,
                                            "{'filter':'#'}",
                                            "Authorization",
                                            "Bearer " + viewer)
                                    .statusCode())
                    .isEqualTo(403);
            api.broker.node().reauthorize();
            api.send(
                    "POST",
                    "/api/v1/publish",
                    "{'topic':'secret'}",
                    "Authorization",
                    "Bearer " + admin);
            assertThat(events.next().path("topic").asString()).isEqualTo("secret");
            Files.writeString(tokens, "");
            assertThat(events.next().path("reason").asString()).contains("revoked");
        }
    }

    @Test
    void coversAllNodes(@TempDir Path directory) {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                ApiBroker a = ClusterApiIT.node(etcd, directory, "a");
                ApiBroker b = ClusterApiIT.node(etcd, directory, "b")) {
            a.awaitValue("/cluster", "/nodes/1/node", "b");
            b.awaitValue("/cluster", "/nodes/1/node", "b");
            b.worker("worker", "$share/g/s/+");
            b.client("far").subscribe("s/1", 0);
            a.client("near").subscribe("other", 1);
            try (Events events = new Events(a, "s/#", "")) {
                ApiBroker.eventually(() ->
                        assertThat(b.all("/subscriptions?limit=1", "filter"))
                                .containsExactly("$share/g/s/+", "other", "s/#", "s/1"));
                assertThat(b.all("/subscriptions?topic=s/2", "node")).containsExactly("b", "a");
                assertThat(a.all("/subscriptions?search=FAR", "filter")).containsExactly("s/1");
                assertThat(a.status("GET", "/subscriptions?topic=%23")).isEqualTo(400);
                RawClient device = b.client("device");
                device.publish("s/2", "from b", 1);
                assertThat(events.next().toString()).contains("from b", "\"qos\":1");
            }
        }
    }

    @Test
    void findsAClientByItsAddressButNotByADigitOfIt() {
        try (ApiBroker api = new ApiBroker()) {
            api.client("device");
            String address = api.get("/client?id=device").path("remote-address").asString();
            for (String search : List.of(address, "127.0.0.1", "127.0.")) {
                assertThat(api.all("/clients?search=" + search, "client-id"))
                        .containsExactly("device");
            }
            for (String search : List.of("1", "27.0", "127.0.0.2")) {
                assertThat(api.all("/clients?search=" + search, "client-id")).isEmpty();
            }
        }
    }
}
