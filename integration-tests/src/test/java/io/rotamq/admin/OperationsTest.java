package io.rotamq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions, backlogs and retained messages, as the API and MQTT clients see them. */
class OperationsTest {
    @AutoClose
    private static final ApiBroker api = new ApiBroker("sharing.backlog.high-water=4500");

    @Test
    void pagesAndSearchesClients() {
        List<String> ids = IntStream.range(0, 7).mapToObj(i -> "Paged-" + i).toList();
        ids.reversed().forEach(id -> api.worker(id, "paged"));
        api.call("POST", "/client/disconnect?id=Paged-3", "");
        for (int limit : new int[] {1, 3, 7}) {
            assertThat(api.all("/clients?search=pAGED&limit=" + limit, "client-id")).isEqualTo(ids);
        }
        assertThat(api.all("/clients?search=paged&state=offline", "client-id"))
                .containsExactly("Paged-3");
        assertThat(api.all("/clients?search=paged&state=connected&limit=2", "client-id"))
                .hasSize(6);
    }

    @ParameterizedTest
    @ValueSource(strings = {"<img src=x onerror=\"a()\">", "../a b+c&d=%41;é😀", "[a%20b]", "a,b"})
    void namesAndPayloadsStayText(String text) {
        String topic = "text/" + text.replace('+', '-');
        api.client(text).publish(PublishPacket.of(topic, text).retain().qos(1, 1));
        assertThat(api.get("/client?id=" + ApiBroker.encoded(text)).path("client-id").asString())
                .isEqualTo(text);
        assertThat(
                        api.get("/retained/message?topic=" + ApiBroker.encoded(topic))
                                .path("payload")
                                .asString())
                .isEqualTo(text);
    }

    @Test
    void disconnectingKeepsTheSessionAndDeletingCountsItsMessages() {
        RawClient client = api.worker("kept", "kept");
        api.awaitValue("/client?id=kept", "/protocol", "5.0");
        api.call("POST", "/client/disconnect?id=kept", "");
        client.expectDisconnect(0x98);
        assertThat(api.status("POST", "/client/disconnect?id=kept")).isEqualTo(409);
        api.call("POST", "/publish", "{'topic':'kept'}");
        api.awaitValue("/client?id=kept", "/queued", 1);
        api.call("DELETE", "/client?id=kept", "");
        api.awaitValue("/overview", "/dropped/session_ended", 1);
        assertThat(api.open().connect(ConnectPacket.v5("kept").resume()).sessionPresent())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"round_robin, 4100", "key_shared, 20", "hash_topic, 20", "failover, 20"})
    void purgingDropsTheBacklogButNotWhatIsInFlight(String strategy, int count) {
        String group = "?share=g&filter=" + strategy;
        api.call("PATCH", "/sharing" + group, "{'strategy':'" + strategy + "'}");
        RawClient worker = api.worker(strategy, "$share/g/" + strategy);
        RawClient feed = api.client("feed-" + strategy);
        for (int i = 0; i <= count; i++) {
            feed.publish(strategy, "old", 1);
        }
        Received inFlight = worker.delivery();
        api.awaitValue("/group" + group, "/waiting/messages", count);
        api.awaitValue("/groups?sort=backlog&limit=1", "/items/0/filter", strategy);
        assertThat(api.call("DELETE", "/group/backlog" + group, "").path("purged").asInt())
                .isEqualTo(count);
        api.awaitValue("/group" + group, "/dropped/purged", count);
        api.awaitValue("/group" + group, "/waiting/bytes", 0);
        api.awaitValue("/group" + group, "/members/0/window-used", 1);
        feed.publish(strategy, "new", 1);
        worker.acknowledge(inFlight);
        assertThat(worker.receive().text()).isEqualTo("new");
    }

    @Test
    void showsTheBacklogThatWaitsForOneMember() {
        String group = "?share=own&filter=own";
        api.call("PATCH", "/sharing" + group, "{'strategy':'sticky'}");
        api.worker("own-stuck", "$share/own/own");
        RawClient feed = api.client("own-feed");
        IntStream.range(0, 4).forEach(_ -> feed.publish("own", "x", 1));
        api.awaitValue("/group" + group, "/members/0/backlog", 3);
    }

    @Test
    void purgingReleasesSlowedPublishers() {
        api.call(
                "PUT",
                "/sharing/rules",
                "{'share':'slow','backlog':{'high-water':2,'slow-limit':'1h'}}");
        api.worker("slow", "$share/slow/slow");
        RawClient feed = api.client("slowed");
        for (int id = 1; id <= 8; id++) {
            feed.send(PublishPacket.of("slow", "x").qos(1, id));
        }
        api.awaitValue("/group?share=slow&filter=slow", "/waiting/messages", 7);
        api.awaitValue("/group?share=slow&filter=slow", "/waiting/publishers-slowed", true);
        api.call("DELETE", "/group/backlog?share=slow&filter=slow", "");
        for (int id = 1; id <= 8; id++) {
            assertThat(feed.read().packetId()).isEqualTo(id);
        }
    }

    @Test
    void purgingDropsAMessageThatAwaitsItsRetry() {
        String group = "?share=retry&filter=retry";
        api.call("PATCH", "/sharing" + group, "{'strategy':'key_shared'}");
        api.worker("keeps-the-group", "$share/retry/retry").leave();
        api.call("POST", "/publish", "{'topic':'retry','payload':'poison'}");
        ApiBroker.eventually(() -> {
            try (RawClient crashing = api.client("crashing")) {
                crashing.subscribe("$share/retry/retry", 1);
                crashing.delivery();
            }
            api.awaitValue("/group" + group, "/waiting/messages", 1);
            assertThat(api.get("/group" + group).at("/waiting/retrying").asInt()).isOne();
        });
        assertThat(api.call("DELETE", "/group/backlog" + group, "").path("purged").asInt()).isOne();
        api.call("POST", "/publish", "{'topic':'retry','payload':'next'}");
        assertThat(api.worker("healthy", "$share/retry/retry").receive().text()).isEqualTo("next");
    }

    @Test
    void deletingARetainedMessageIsCountedAndDeliversNothing() {
        RawClient feed = api.client("retainer");
        feed.publish(PublishPacket.of("r/a", "é".repeat(200)).retain().qos(1, 1));
        feed.publish(PublishPacket.of("r/b", "").payload(new byte[] {-1}).retain().qos(1, 2));
        assertThat(api.all("/retained?filter=r/%2B&limit=1", "topic"))
                .containsExactly("r/a", "r/b");
        api.awaitValue("/retained?search=R/A", "/items/0/preview", "é".repeat(120));
        api.awaitValue("/retained/message?topic=r/b", "/payload-base64", "/w==");
        RawClient watcher = api.worker("watcher", "r/a");
        watcher.receive();
        api.call("DELETE", "/retained/message?topic=r/a", "");
        watcher.subscribe("r/a", 1);
        watcher.expectNothingFrom(feed);
        assertThat(api.status("DELETE", "/retained/message?topic=r/a")).isEqualTo(404);
        api.awaitValue("/overview", "/dropped/retained_deleted", 1);
    }

    @Test
    void changesSurviveARestart(@TempDir Path data) {
        String[] settings = {"storage.enabled=true", "node.data=" + data};
        try (ApiBroker before = new ApiBroker(settings)) {
            before.worker("member", "$share/g/t").leave();
            before.worker("deleted", "t");
            before.call("POST", "/publish", "{'topic':'t','payload':'x','retain':true}");
            before.awaitValue("/overview", "/backlog", 1);
            Stream.of(
                            "/client?id=deleted",
                            "/group/backlog?share=g&filter=t",
                            "/retained/message?topic=t")
                    .forEach(path -> before.call("DELETE", path, ""));
            before.call("PATCH", "/sharing", "{'enabled':false}");
            before.call(
                    "PATCH",
                    "/sharing?share=g&filter=t",
                    "{'strategy':'sticky','initialPick':'local'}");
        }
        try (ApiBroker after = new ApiBroker(settings)) {
            assertThat(after.all("/clients", "client-id")).containsExactly("member");
            assertThat(after.all("/retained", "topic")).isEmpty();
            after.awaitValue("/overview", "/backlog", 0);
            after.awaitValue("/group?share=g&filter=t", "/settings/initial-pick", "local");
            assertThat(
                            after.client("late")
                                    .trySubscribe(SubscribePacket.id(1).filter("$share/g/t", 1))
                                    .code())
                    .isEqualTo(0x9E);
        }
    }
}
