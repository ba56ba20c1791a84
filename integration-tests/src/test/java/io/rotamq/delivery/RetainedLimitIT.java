package io.rotamq.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.WillMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A retained message that was acknowledged is retained; one without room is refused. */
class RetainedLimitIT {
    private static final int QUOTA_EXCEEDED = 0x97;

    @TempDir Path data;

    private ApiBroker start(String limit) {
        return new ApiBroker(
                limit,
                "sys.interval=0s",
                "storage.enabled=true",
                "storage.reserve=0",
                "node.data=" + data);
    }

    private static int retain(RawClient client, String topic, String payload) {
        return client.publish(PublishPacket.of(topic, payload).qos(1, 1).retain()).code();
    }

    private static ConnectPacket withWill(String id, String topic) {
        return ConnectPacket.v5(id).will(WillMessage.of(topic, "offline").qos(1).retain());
    }

    @Test
    void exactlyTheAcknowledgedMessagesAreRetained() {
        try (ApiBroker api = start("retained.max-bytes=1MiB")) {
            RawClient client = api.client("camera");
            String image = "x".repeat(100_000);

            List<Integer> codes =
                    IntStream.range(0, 15).mapToObj(i -> retain(client, "t/" + i, image)).toList();

            assertThat(codes.subList(0, 10)).doesNotContain(QUOTA_EXCEEDED);
            assertThat(codes.subList(10, 15)).containsOnly(QUOTA_EXCEEDED);
            assertThat(retain(client, "t/0", image + image)).isEqualTo(QUOTA_EXCEEDED);
            api.awaitValue("/overview", "/retained", 10);
            api.awaitValue("/overview", "/dropped/retained_full", 6);
            assertThat(api.get("/cluster").at("/nodes/0/retained/problem/fix").asString())
                    .contains("retained.max-bytes");
            assertThat(Cli.run("status", "--admin", api.url()).out())
                    .contains("Retained messages use 9");
        }
    }

    @Test
    void everyWayOfPublishingIsRefusedButAReplacementIsNot() {
        try (ApiBroker api = start("retained.max-messages=1")) {
            RawClient client = api.client("device");
            retain(client, "status/a", "online");

            api.client(ConnectPacket.v4("old"))
                    .send(PublishPacket.of("b", "x").qos(1, 1).retain())
                    .expectClosed();
            String body = "{\"topic\": \"b\", \"payload\": \"x\", \"qos\": 1, \"retain\": true}";
            assertThat(
                            api.send(
                                            "POST",
                                            "/api/v1/publish",
                                            body,
                                            "Content-Type",
                                            "application/json")
                                    .statusCode())
                    .isEqualTo(503);
            assertThat(api.open().tryConnect(withWill("b", "status/b")).code())
                    .isEqualTo(QUOTA_EXCEEDED);

            assertThat(api.open().tryConnect(withWill("a", "status/a")).code()).isZero();
            assertThat(retain(client, "status/a", "busy")).isNotEqualTo(QUOTA_EXCEEDED);
        }
    }

    @Test
    void aWillThatWasAcceptedIsRetainedAlthoughTheRoomIsGone() {
        try (ApiBroker api = start("retained.max-messages=1")) {
            RawClient device = api.client(withWill("device", "status/device"));
            retain(api.client("other"), "other", "x");

            device.reset();

            api.awaitValue("/overview", "/retained", 2);
            api.awaitValue("/overview", "/dropped/retained_full", 0);
        }
    }

    @Test
    void aDelayedMessageWaitsForRoom() {
        try (ApiBroker api = start("retained.max-messages=1")) {
            RawClient publisher = api.client("publisher");
            RawClient subscriber = api.client("subscriber");
            subscriber.subscribe("due/#", 1);
            retain(publisher, "first", "x");
            retain(publisher, "$delayed/0/due/retained", "waits");
            api.client("other").publish("$delayed/1/due/plain", "passes", 1);
            assertThat(subscriber.receive().text()).isEqualTo("passes");

            retain(publisher, "first", "");

            assertThat(subscriber.receive().text()).isEqualTo("waits");
            api.awaitValue("/overview", "/retained", 1);
        }
    }
}
