package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.Route;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** A change of a stream or a durable group takes effect, or is refused with the reason. */
class StreamEditingTest {
    private static final String OPTIONS =
            "'share':'g','type':'failover','ack-timeout':'1500ms','max-attempts':3,'retry-delay':'7ms','max-retry-delay':'61s','on-reject':'redeliver','unmatched-keys':'hold'";

    private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = new ApiBroker("storage.enabled=true", "node.data=" + data);
        create("fixed");
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private static String create(String name) {
        api.call(
                "POST",
                "/streams",
                "{'name':'%s','topics':['%<s/#'],'key':'topic','retention':{'max-age':'90061s','max-bytes':'1000001'}}"
                        .formatted(name));
        api.call(
                "POST",
                "/streams/" + name + "/subscriptions",
                "{" + OPTIONS + ",'dead-letter-topic':'dead/" + name + "'}");
        return "/streams/" + name + "/subscriptions/g";
    }

    private static String query(String stream) {
        return "?share=g&filter=" + stream + "/%23";
    }

    /** The fields of the second whose values differ. */
    private static List<String> changed(JsonNode before, JsonNode after) {
        return after.propertyNames().stream()
                .filter(each -> !after.path(each).equals(before.path(each)))
                .toList();
    }

    @Test
    void eachOptionOfASubscriptionChangesAlone() {
        String path = create("each");
        for (String option :
                List.of(
                        "'type':'shared'",
                        "'ack-timeout':'9s'",
                        "'max-attempts':9",
                        "'retry-delay':'9ms'",
                        "'max-retry-delay':'9s'",
                        "'on-reject':'dead_letter'",
                        "'dead-letter-topic':'dead/elsewhere'",
                        "'max-inflight':7",
                        "'settle':'explicit'",
                        "'unmatched-keys':'skip'")) {
            JsonNode before = api.get(path);
            JsonNode patch = ApiBroker.json("{" + option.replace('\'', '"') + "}");
            api.call("PATCH", "/group" + query("each"), patch.toString());

            assertThat(changed(before, api.get(path)))
                    .containsExactlyElementsOf(patch.propertyNames());
            assertThat(changed(api.get(path), patch)).isEmpty();
        }
    }

    @Test
    void aStreamsUpdateResetsNothingThatItDoesNotName() {
        String path = create("partial");
        api.call("POST", "/group/pause" + query("partial"), "");
        JsonNode stream = api.get("/streams/partial");
        JsonNode subscription = api.get(path);

        JsonNode after =
                api.call(
                        "PATCH",
                        "/streams/partial",
                        "{'retention':{'max-messages':5},'subscriptions':[{'share':'g','filter':'partial/#','max-attempts':9}]}");

        assertThat(changed(stream, after))
                .containsExactly("retention", "subscriptions", "warnings");
        assertThat(after.path("warnings").toString()).contains("also unfinished ones");
        assertThat(changed(stream.path("retention"), after.path("retention")))
                .containsExactly("max-messages");
        assertThat(changed(subscription, api.get(path))).containsExactly("max-attempts");
        assertThat(
                        api.call("PATCH", "/streams/partial", "{'retention':null}")
                                .at("/retention/max-messages")
                                .asInt())
                .isZero();
    }

    @Test
    void aNewTypeAndNewAttemptsApplyToConnectedMembers() {
        String path = create("live");
        RawClient active = api.worker("active", "$share/g/live/#");
        api.awaitValue(path, "/consumers/0", "active");
        RawClient standby = api.worker("standby", "$share/g/live/#");
        RawClient publisher = api.client("publisher");

        api.call(
                "PATCH",
                "/group" + query("live"),
                "{'strategy':'least_inflight','max-attempts':1,'ack-timeout':0}");
        publisher.publish("live/a", "1", 1);
        publisher.publish("live/a", "2", 1);
        Received first = active.delivery();
        Received second = standby.delivery();
        standby.send(AckPacket.puback(second.packetId()).code(0x80));

        assertThat(List.of(first.text(), second.text())).containsExactlyInAnyOrder("1", "2");
        assertThat(api.get(path).path("type").asString()).isEqualTo("shared");
        api.awaitValue(path, "/dead-letters", 1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    stream | {'partitions':2}             | lose their order
                    stream | {'key':'client-id'}          | lose their order
                    stream | {'name':'x'}                 | cannot be renamed
                    stream | {'topics':['fixed/a']}       | would miss messages
                    group  | {'strategy':'fastest'}       | key_shared
                    group  | {'backlog':{'max-bytes':1}}  | retention of its stream
                    group  | {'offline-members':'keep'}   | only to connected workers
                    group  | {'start':'latest'}           | seek
                    """)
    void whatCannotChangeIsRefusedWithTheReason(String of, String body, String reason) {
        String path = of.equals("stream") ? "/streams/fixed" : "/group" + query("fixed");
        JsonNode before = api.get("/streams/fixed");

        HttpResponse<String> response = api.send("PATCH", Route.API + path, body);

        assertThat(response.statusCode()).isIn(400, 409);
        assertThat(response.body()).contains(reason);
        assertThat(api.get("/streams/fixed")).isEqualTo(before);
    }
}
