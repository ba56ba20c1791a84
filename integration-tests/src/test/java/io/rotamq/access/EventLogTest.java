package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.WebSocketClient;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Refusals and losses can be found in the log, with who and why. */
@Timeout(120)
class EventLogTest {
    @AutoClose
    private static final TestBroker broker =
            TestBroker.administered(
                    "limits.max-packet-size=2048",
                    "session.max-queued-messages=1",
                    "websocket.enabled=true");

    @AutoClose private final CapturedLog log = new CapturedLog();

    @Test
    void namesWrongPasswordsAndAclDenialsOnceAndCountsTheRepeats(@TempDir Path directory)
            throws Exception {
        String who = " client=\"dev\" user=\"north\" address=\"127.0.0.1:";
        try (SecuredBroker secured = new SecuredBroker(directory, "{topic: '%u/#'}")) {
            secured.open().tryConnect(ConnectPacket.v4("dev").credentials("north", "hunter2"));
            RawClient client = secured.client("north", ConnectPacket.v4("dev"));
            client.trySubscribe(SubscribePacket.id(1).filter("south/#", 0));
            for (int i = 0; i < 200; i++) {
                client.send(PublishPacket.of("south/x", "no"));
            }
            client.ping();
        }

        log.awaitLine("connect_refused reason=bad_user_name_or_password" + who);
        log.awaitLine("subscribe_refused reason=not_authorized" + who, "south/#", "no rule");
        log.awaitLine("publish_refused reason=not_authorized" + who, "south/x", "no rule");
        log.awaitLine("publish_refused", "repeated=");
        assertThat(log.lines())
                .filteredOn(line -> line.contains(who))
                .hasSizeLessThan(7)
                .noneMatch(line -> line.contains("hunter2"));
    }

    @Test
    void namesAndCountsAnOversizedPacket() {
        broker.client(ConnectPacket.v5("big")).send(PublishPacket.of("t", "x".repeat(3_000)));

        log.awaitLine(
                "client_disconnected reason=packet_too_large client=\"big\"", "limit is 2048");
        try (Admin admin = broker.admin()) {
            assertThat(
                            admin.metric(
                                    "rotamq_refusals_total{operation=\"connection\",reason=\"packet_too_large\"}"))
                    .isOne();
        }
    }

    @Test
    void namesBothSidesOfATakeover() {
        broker.client(ConnectPacket.v4("twin").credentials("first", "x"));
        broker.client(ConnectPacket.v4("twin").credentials("first", "x"));

        log.awaitLine(
                "reason=session_taken_over client=\"twin\" user=\"first\"", "from 127.0.0.1:");
    }

    @Test
    void namesTheSessionWhoseQueueOverflowsAndTheGroupThatEndsWithABacklog() {
        RawClient offline = broker.client(ConnectPacket.v5("offline").lasting(60));
        offline.subscribe("jobs", 1);
        offline.subscribe("$share/pool/jobs", 1);
        offline.leave();
        RawClient publisher = broker.v5();
        publisher.publish("jobs", "1", 1);
        publisher.publish("jobs", "2", 1);

        log.awaitLine("message_dropped reason=queue_full client=\"offline\"");
        broker.client(ConnectPacket.v5("offline"));
        log.awaitLine("message_dropped reason=group_ended group=\"$share/pool/jobs\"");
    }

    @Test
    void namesPeersThatNeverGetAsFarAsConnect() throws IOException {
        broker.open().send("c000");
        WebSocketClient.connect(broker.webSocketPort(), "/mqtt", "stomp").close();

        log.awaitLine("connect_refused", "address=\"127.0.0.1:", "CONNECT");
        log.awaitLine("websocket_upgrade_refused address=\"127.0.0.1:", "subprotocol");
    }
}
