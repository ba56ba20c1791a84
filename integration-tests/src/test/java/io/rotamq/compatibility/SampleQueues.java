package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.WillMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes and reads back queue pages, stored dead letters, bans, presence numbers and the rules of a
 * login. Nothing in them expires for a century.
 */
final class SampleQueues {
    private static final String SECRET = "the key that signs the sample's tokens";
    private static final List<String> DEVICES = List.of("a", "b", "c");
    private static final int PER_DEVICE = 40;
    private static final int TOTAL = DEVICES.size() * PER_DEVICE;
    private static final String PRESENCE = "$SYS/brokers/+/clients/limited/+";
    private static final String LIMITED_RULES =
            """
            [{"permission": "deny", "action": "subscribe", "topic": "news/secret"},
             {"permission": "deny", "action": "publish", "topic": "#", "retain": true},
             {"permission": "allow", "action": "all", "topic": "news/#", "qos": [0, 1]},
             {"permission": "allow", "action": "publish", "topic": "will/${clientid}"}]\
            """;

    private final CliProcess broker;

    SampleQueues(CliProcess broker) {
        this.broker = broker;
    }

    static String[] options(String... more) {
        return Stream.concat(
                        Stream.of(
                                "--set=storage.queues.resident-messages=8",
                                "--set=events.presence=true",
                                "--set=security.allow-anonymous=true",
                                "--set=security.filter-deliveries=true",
                                "--set=security.jwt.secret=" + SECRET,
                                "--set=security.jwt.acl-claim=acl"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    /**
     * Writes a backup, and the data directory of a broker that is killed with a client connected.
     */
    static List<String> write(Path directory) throws Exception {
        try (CliProcess broker = CliProcess.broker(directory, List.of(), options())) {
            SampleQueues sample = new SampleQueues(broker);
            sample.writePages();
            sample.writeDeadLetters();
            sample.json("clients ban client-id intruder --reason=flooding");
            sample.json("clients ban address 203.0.113.0/24 --for=3650d");
            sample.json("clients ban user pardoned");
            sample.json("clients unban user pardoned");
            sample.offline("observer", PRESENCE, "will/#");
            broker.client(limited().will(WillMessage.of("will/limited", "lost").qos(1)))
                    .subscribe("news/#", 1);
            SampleState.backUp(broker, directory.resolve("backup"));
        }
        return List.of("data", "backup");
    }

    private void writePages() throws IOException {
        json("groups set --share=keyed --strategy=key_shared --key=topic-level:2");
        offline("session", "jobs/#");
        offline("pool", "$share/pool/jobs/#");
        offline("keyed", "$share/keyed/jobs/#");
        RawClient publisher = broker.client(ConnectPacket.v5("publisher"));
        for (int number = 1; number <= PER_DEVICE; number++) {
            for (String device : DEVICES) {
                publisher.publish(
                        PublishPacket.of("jobs/" + device, String.valueOf(number))
                                .qos(1, 1)
                                .with(Property.MESSAGE_EXPIRY, SampleState.CENTURY)
                                .user("k", "v"));
            }
        }
        await().atMost(Duration.ofSeconds(60)).untilAsserted(this::assertPaged);
    }

    private void assertPaged() throws IOException {
        for (String queue :
                List.of("clients show session", "groups show pool", "groups show keyed")) {
            assertThat(json(queue).findValue("disk").path("messages").asInt())
                    .as(queue)
                    .isGreaterThan(TOTAL / 2);
        }
    }

    /** Of three dead letters, the second is discarded. */
    private void writeDeadLetters() throws IOException {
        RawClient worker = broker.client(persistent("strict"));
        worker.subscribe("$share/strict/tasks/#", 1);
        json("groups dead-letters strict --store");
        RawClient publisher = broker.client(ConnectPacket.v5("publisher"));
        for (String task : List.of("1", "2", "3")) {
            publisher.publish("tasks/a", task, 1);
            worker.send(AckPacket.puback(worker.delivery().packetId()).code(0x80));
        }
        await().atMost(Duration.ofSeconds(60)).until(() -> deadLetters("id").size() == 3);
        json("groups dead-letters strict --discard=" + deadLetters("id").get(1));
        worker.leave();
    }

    /** Consumes the state. */
    void assertWhole() throws Exception {
        assertPaged();
        for (String clientId : List.of("session", "pool", "keyed")) {
            List<Received> all = broker.client(persistent(clientId)).receive(TOTAL);
            assertThat(all)
                    .allMatch(each -> each.properties().users().contains(new Props.Pair("k", "v")));
            for (String device : DEVICES) {
                assertThat(all)
                        .filteredOn(each -> each.topic().equals("jobs/" + device))
                        .map(each -> Integer.parseInt(each.text()))
                        .as(clientId)
                        .isEqualTo(IntStream.rangeClosed(1, PER_DEVICE).boxed().toList());
            }
        }
        await().atMost(Duration.ofSeconds(60))
                .until(() -> deadLetters("payload").equals(List.of("1", "3")));
        RawClient worker = broker.client(persistent("strict"));
        json("groups dead-letters strict --redrive=all");
        assertThat(worker.receive(2)).map(Received::text).containsExactly("1", "3");
        assertLoginRulesAndPresence();
    }

    private void assertLoginRulesAndPresence() throws Exception {
        RawClient publisher = broker.client(ConnectPacket.v5("publisher"));
        publisher.publish("news/secret", "denied by the stored rules", 1);
        publisher.publish("news/public", "allowed", 1);
        assertThat(json("clients show limited").findValue("queued").asInt()).isOne();
        assertThat(broker.client(limited()).receive().text()).isEqualTo("allowed");

        RawClient observer = broker.client(persistent("observer"));
        // After a crash an event may come again, with the same number.
        Set<String> seen = new LinkedHashSet<>();
        while (seen.size() < 4) {
            Received each = observer.receive();
            seen.add(
                    each.topic().startsWith("$SYS")
                            ? each.topic().replaceAll(".*/", "") + " " + connection(each)
                            : each.topic());
        }
        assertThat(seen.remove("will/limited")).as("the will that the rules allow").isTrue();
        assertThat(seen)
                .map(each -> each.split(" ", 2)[0])
                .containsExactly("connected", "disconnected", "connected");
        List<Long> numbers =
                seen.stream().map(each -> Long.valueOf(each.split(" ", 2)[1])).toList();
        assertThat(numbers.get(1)).isEqualTo(numbers.get(0)).isLessThan(numbers.get(2));
    }

    void assertBans() throws IOException {
        assertThat(broker.open().tryConnect(ConnectPacket.v5("intruder")).code()).isEqualTo(0x8A);
        assertThat(json("clients bans").toString())
                .contains("flooding", "203.0.113.0/24")
                .doesNotContain("pardoned");
    }

    private static long connection(Received event) {
        return new JsonMapper().readTree(event.text()).path("connection").asLong();
    }

    private List<String> deadLetters(String field) throws IOException {
        return json("groups dead-letters strict").findValuesAsString(field);
    }

    private static ConnectPacket limited() throws JOSEException {
        String claims =
                "{\"sub\": \"device\", \"exp\": 4900000000, \"acl\": " + LIMITED_RULES + "}";
        JWSObject token = new JWSObject(new JWSHeader(JWSAlgorithm.HS256), new Payload(claims));
        token.sign(new MACSigner(SECRET));
        return persistent("limited").credentials("jwt", token.serialize());
    }

    private static ConnectPacket persistent(String clientId) {
        return ConnectPacket.v5(clientId).lasting(SampleState.CENTURY);
    }

    private void offline(String clientId, String... filters) throws IOException {
        RawClient client = broker.client(persistent(clientId));
        Stream.of(filters).forEach(filter -> client.subscribe(filter, 1));
        client.leave();
    }

    private JsonNode json(String command) throws IOException {
        String line = command + " --json --admin=" + broker.adminUrl();
        return new JsonMapper().readTree(Cli.output(line.split(" ")));
    }
}
