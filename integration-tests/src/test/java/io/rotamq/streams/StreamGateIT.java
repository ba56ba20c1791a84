package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The options {@code deduplicate} and {@code sequence} in the file, the API and the commands. */
class StreamGateIT {
    private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = new ApiBroker("storage.enabled=true", "node.data=" + data);
        rotamq("streams create plain --topic plain/#");
        rotamq("streams create numbered --topic numbered/# --key client-id --sequence json:n");
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private static String rotamq(String arguments) {
        return Cli.output((arguments + " --admin " + api.url()).split(" "));
    }

    private static void publish(RawClient device, String topic, int... numbers) {
        for (int number : numbers) {
            device.publish(topic, "{\"n\":" + number + "}", 1);
        }
    }

    @Test
    void theFileDeclaresThemAndARestartKeepsIdsCheckpointsAndParkedMessages(@TempDir Path data)
            throws Exception {
        Path file =
                Files.writeString(
                        data.resolve("rotamq.yaml"),
                        """
                        streams:
                          - name: meters
                            topics: [meters/#]
                            key: topic-level:2
                            deduplicate: {id: "topic-level:3", window: 10m}
                            sequence: {number: "json:seq", generation: "json:boot", first: 1, gap-timeout: 1h, on-gap: skip, rejected-topic: rejected/meters}
                        """);
        String[] settings = {"storage.enabled=true", "node.data=" + data.resolve("data")};
        try (ApiBroker before = new ApiBroker(file, settings)) {
            RawClient device = before.client(ConnectPacket.v4("m1"));
            device.publish("meters/m1/a", "{\"boot\":7,\"seq\":1}", 1);
            device.publish("meters/m1/c", "{\"boot\":7,\"seq\":3}", 2);
        }
        try (ApiBroker after = new ApiBroker(settings)) {
            RawClient device = after.client(ConnectPacket.v4("m1"));
            device.publish("meters/m1/a", "a repeat by its id", 1);
            device.publish("meters/m1/b", "{\"boot\":7,\"seq\":2}", 1);

            assertThat(after.get("/streams/meters/messages").findValuesAsString("topic"))
                    .containsExactly("meters/m1/a", "meters/m1/b", "meters/m1/c");
            JsonNode stream = after.get("/streams/meters");
            assertThat(stream.at("/gate/repeats").asInt()).isOne();
            assertThat(stream.path("sequence").toString().replace('"', '\''))
                    .isEqualTo(
                            "{'number':'json:seq','generation':'json:boot','first':'1','gap-timeout':'1h','on-gap':'skip','max-parked':1000,'rejected-topic':'rejected/meters'}");
        }
    }

    @Test
    void aBackupHasCheckpointsAndParkedMessages(@TempDir Path directory) {
        rotamq(
                "streams create saved --topic saved/# --key client-id --sequence json:n"
                        + " --gap-timeout 1h");
        publish(api.client("saver"), "saved/a", 1, 3);
        Path backup = directory.resolve("backup");
        assertThat(
                        api.send("POST", "/api/v1/backup", "{'directory':'" + backup + "'}")
                                .statusCode())
                .isBetween(200, 299);
        Path data = directory.resolve("restored");
        Cli.output("restore", backup.toString(), "--data", data.toString());

        try (ApiBroker restored = new ApiBroker("storage.enabled=true", "node.data=" + data)) {
            publish(restored.client("saver"), "saved/a", 1, 2);

            assertThat(restored.get("/streams/saved/messages").findValuesAsString("payload"))
                    .containsExactly("{\"n\":1}", "{\"n\":2}", "{\"n\":3}");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --sequence-modulus 256 | needs sequence.number
                    --sequence json:n --sequence-modulus 3 | from 4 to 4294967296
                    --sequence json:n --sequence-modulus 4294967297 | from 4 to 4294967296
                    --sequence json:n --sequence-modulus 256 --sequence-first 256 | must be below sequence.modulus
                    """)
    void refusesAModulusThatCannotWork(String flags, String cause) {
        assertThat(
                        Cli.run(
                                        ("streams create bad --topic bad --admin "
                                                        + api.url()
                                                        + " "
                                                        + flags)
                                                .split(" "))
                                .err())
                .contains(cause);
    }

    @Test
    void readShowsTheDeviceAndTheReasonOfARejectedMessage() {
        rotamq(
                "streams create wraps --topic wraps/# --key topic-level:2 --sequence json:n"
                        + " --sequence-modulus 256");
        publish(api.client("gateway"), "wraps/m7", 255, 0, 200, 256);
        api.awaitValue("/streams/wraps-rejected", "/messages", 2);

        assertThat(rotamq("streams read wraps-rejected").lines())
                .map(line -> line.substring(line.indexOf("rejected/")))
                .containsExactly(
                        "rejected/wraps [late, key m7] {\"n\":200}",
                        "rejected/wraps [unreadable, key m7] {\"n\":256}");
        assertThat(api.get("/streams/wraps").path("messages").asInt()).isEqualTo(2);
    }

    @Test
    void anOperatorSeesAStoppedKeyAndSkipsItsGap() {
        String create =
                "groups create billing stop/# --key topic-level:2 --sequence json:n"
                        + " --sequence-first 1 --on-gap stop --max-parked 2 --gap-timeout 1h";
        rotamq(create);
        assertThat(rotamq(create)).contains("exists already");
        String trace = api.call("POST", "/traces", "{'filter':'stop/#'}").path("id").asString();
        RawClient device = api.client("device");
        publish(device, "stop/m1", 1, 4, 5);
        Received refusal = device.publish("stop/m1", "{\"n\":6}", 1);
        assertThat(refusal.code()).isEqualTo(0x97);
        assertThat(refusal.properties().text(Property.REASON_STRING))
                .contains("as many waiting messages");

        assertThat(rotamq("streams gaps billing"))
                .containsPattern("m1 +- +2 to 3 +2 +[\\d.]+m?s +stopped");
        assertThat(api.get("/streams/billing/gaps?key=m1").at("/items/0/next").asInt())
                .isEqualTo(2);
        assertThat(rotamq("groups list")).contains("Stream billing has stopped 1 key at a gap");
        assertThat(api.get("/streams/billing").path("problems").findValuesAsString("kind"))
                .containsExactly("keys_stopped", "stream_limit");
        assertThat(api.send("GET", "/metrics", "").body())
                .contains(
                        "rotamq_stream_gate_stopped_keys{stream=\"billing\"} 1",
                        "rotamq_stream_gate_parked_messages{stream=\"billing\"} 2",
                        "rotamq_stream_gate_refused_total{stream=\"billing\"} 1")
                .doesNotContain("rotamq_stream_gate_ids{stream=\"plain\"}");

        assertThat(rotamq("streams gaps billing --skip m1")).contains("Skipped 2 to 3 of key m1.");
        List<Received> jobs = api.worker("biller", "$share/billing/stop/#").receive(3);
        assertThat(jobs).map(Received::text).containsExactly("{\"n\":1}", "{\"n\":4}", "{\"n\":5}");
        assertThat(jobs.get(1).properties().users()).contains(new Props.Pair("gap", "2"));
        assertThat(api.get("/traces/" + trace).findValuesAsString("text"))
                .contains(
                        "stop/m1 at stream billing: parked (key m1, number 4 while 2 is next)",
                        "stop/m1 at stream billing: released (key m1, number 4, after a gap of 2)");

        assertThat(rotamq("streams gaps billing --set m1 1"))
                .contains("The next number of key m1 is 1.");
        assertThat(rotamq("streams gaps billing")).contains("No key waits.");
    }

    @Test
    void anMqtt3WorkerLearnsOfGapsAndReasonsFromTheTopic() {
        rotamq(
                "streams create old --topic old/# --key client-id --sequence json:n"
                    + " --sequence-first 1 --gap-timeout 100ms --rejected-topic aside/{reason}");
        rotamq("groups create audit aside/+ --start earliest");
        RawClient worker = api.client(ConnectPacket.v4("auditor"));
        worker.subscribe("$share/audit/aside/+", 1);
        RawClient device = api.client(ConnectPacket.v4("meter"));

        publish(device, "old/a", 3);
        Received gap = worker.receive();
        publish(device, "old/a", 1);
        Received late = worker.receive();

        assertThat(List.of(gap, late))
                .map(each -> each.topic() + " " + each.text())
                .containsExactly(
                        "aside/gap {\"key\":\"meter\",\"from\":1,\"to\":2}",
                        "aside/late {\"n\":1}");
        ApiBroker.eventually(() ->
                assertThat(rotamq("streams show old"))
                        .contains("has rejected 1 late, 0 conflicting and 0 unreadable"));
    }

    @Test
    void theyAreAddedChangedAndRemovedOneAtATime() {
        rotamq("streams create edit --topic edit/#");
        RawClient device = api.client("editor");
        publish(device, "edit/a", 1, 1);
        rotamq(
                "streams update edit --key client-id --deduplicate json:id --deduplicate-window 1h"
                        + " --sequence json:n --gap-timeout 1h");
        publish(device, "edit/a", 2, 4);
        assertThat(rotamq("streams update edit --max-parked 5"))
                .contains(
                        "Deduplicate: id json:id, window 1h",
                        "gap-timeout 1h, on-gap skip, max-parked 5",
                        "has had 2 messages without one in json:id");
        assertThat(api.send("DELETE", "/api/v1/streams/edit-rejected", "").body())
                .contains("holds the rejected messages of stream edit");

        assertThat(rotamq("streams update edit --sequence none"))
                .contains("Deduplicate:")
                .doesNotContain("Sequence:");
        assertThat(api.call("PATCH", "/streams/edit", "{'deduplicate':null}").has("deduplicate"))
                .isFalse();
        await().until(() -> api.get("/streams/edit").path("messages").asInt() == 4);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    PATCH|plain             |{'deduplicate':{'id':'message-id'}}                |is not a source
                    PATCH|plain             |{'sequence':{'number':'json:$.n'}}                 |is not a source
                    PATCH|plain             |{'sequence':{'number':'json:a..n'}}                |is not a source
                    PATCH|plain             |{'sequence':{'number':'topic-level:0'}}            |is not a source
                    PATCH|plain             |{'sequence':{'gap-timeout':'1m'}}                  |needs sequence.number
                    PATCH|plain             |{'deduplicate':{'window':'1m'}}                    |needs deduplicate.id
                    PATCH|numbered          |{'sequence':{'first':-1}}                          |is not a sequence number
                    PATCH|numbered          |{'sequence':{'generation':'json:n'}}               |must differ
                    PATCH|numbered          |{'sequence':{'rejected-topic':'numbered/x'}}       |captures its own rejected-topic
                    PATCH|numbered          |{'sequence':{'rejected-topic':'$SYS/x'}}           |is reserved
                    PATCH|numbered          |{'sequence':{'rejected-topic':'x/#'}}              |is not a topic name
                    PATCH|numbered          |{'sequence':{'rejected-topic':'{reason}/x'}}       |must be the last
                    GET  |plain/gaps        |``                                                 |has no option sequence
                    GET  |numbered/gaps?limit=0|``                                              |from 1 to 1000
                    POST |numbered/gaps/skip|{}                                                 |key: is required
                    POST |numbered/gaps/skip|{'key':'a'}                                        |waits for nothing
                    POST |numbered/gaps/set |{'key':'a','number':9223372036854775807}           |is not a whole number
                    POST |numbered/gaps/set |{'key':'a','number':1,'generation':'1'}            |has no sequence.generation
                    """)
    void badInputIsRefusedWithItsCause(String method, String path, String body, String cause) {
        HttpResponse<String> answer = api.send(method, "/api/v1/streams/" + path, body);
        assertThat(answer.statusCode()).isBetween(400, 409);
        assertThat(answer.body()).contains(cause);
    }
}
