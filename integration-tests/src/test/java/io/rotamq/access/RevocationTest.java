package io.rotamq.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.server.security.UsersFile;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.WillMessage;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nobody is delivered what the current rules deny the current identity. */
@Timeout(120)
class RevocationTest {
    private static final String PUBLIC = "{topic: 'public/#'}";
    private static final String OWN = "{topic: '%u/#'}, " + PUBLIC;

    @TempDir Path directory;
    @AutoClose private final CapturedLog log = new CapturedLog();
    private SecuredBroker broker;
    private RawClient admin;

    @BeforeEach
    void start() throws Exception {
        broker = new SecuredBroker(directory, OWN);
        admin = broker.admin();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private static ConnectPacket w1() {
        return ConnectPacket.v5("w1").lasting(600).with(Property.RECEIVE_MAXIMUM, 1);
    }

    private RawClient subscriber(String filter, int qos) {
        RawClient north = broker.client("north", w1());
        north.subscribe("public/#", 1);
        north.subscribe(filter, qos);
        return north;
    }

    private void assertGetsOnlyPublicMessages(RawClient client) {
        admin.publish("north/live", "live", 1);
        admin.publish("public/x", "public", 1);
        assertThat(client.receive().text()).isEqualTo("public");
        client.expectNothingFrom(admin);
    }

    @ParameterizedTest
    @CsvSource({"resume, 1", "resume, 2", "takeover, 1", "unsubscribed, 1", "restart, 2"})
    void aRevokedUserGetsNothingInFlightQueuedOrLiveAndNoOtherGetsItsSession(String how, int qos)
            throws Exception {
        RawClient north = subscriber("north/#", qos);
        admin.publish("north/a", "in flight", qos);
        admin.publish("north/b", "queued", qos);
        admin.publish("public/x", "allowed", 1);
        north.delivery();
        switch (how) {
            case "resume" -> north.leave();
            case "unsubscribed" -> north.unsubscribe("north/#");
            case "restart" -> {
                broker.restart(OWN);
                admin = broker.admin();
            }
            default -> {}
        }

        ConnectPacket south = w1().credentials("south", SecuredBroker.PASSWORD);
        assertThat(broker.open().tryConnect(south).code()).isEqualTo(0x85);
        broker.reload(PUBLIC);
        RawClient resumed = broker.client("north", w1());

        assertThat(resumed.receive().text()).isEqualTo("allowed");
        assertGetsOnlyPublicMessages(resumed);
        log.awaitLine("message_dropped reason=not_authorized client=\"w1\" user=\"north\"");
    }

    @Test
    void aRetainedReplayDoesNotContinueAfterARevocation() throws Exception {
        for (int i = 1; i <= 3; i++) {
            admin.publish(PublishPacket.of("north/" + i, "retained").qos(1, i).retain());
        }
        subscriber("north/#", 1).delivery();

        broker.reload(PUBLIC);

        assertGetsOnlyPublicMessages(broker.client("north", w1()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"reload", "restart", "deleted user"})
    void jobsKeptForARevokedMemberGoToAnotherInOrder(String how) throws Exception {
        String group = "$share/kept/north/jobs";
        RawClient north = subscriber(group, 1);
        admin.publish("north/jobs", "1", 1);
        north.delivery();
        north.leave();
        admin.publish("north/jobs", "2", 1);
        RawClient other = broker.client("admin", ConnectPacket.v5("w2").lasting(600));
        other.subscribe(group, 1);

        switch (how) {
            case "reload" -> broker.reload(PUBLIC);
            case "deleted user" -> broker.deleteUser("north");
            default -> {
                broker.restart(PUBLIC);
                other = broker.client("admin", ConnectPacket.v5("w2").lasting(600));
            }
        }

        assertThat(other.receive(2)).extracting(Received::text).containsExactly("1", "2");
    }

    @Test
    void aReloadAppliesToConnectedClients() throws Exception {
        RawClient north = subscriber("north/#", 1);
        admin.publish("north/a", "sent", 1);
        admin.publish("north/b", "queued", 1);
        Received sent = north.delivery();
        assertThat(north.publish("north/x", "still allowed", 1).code()).isZero();

        broker.reload(PUBLIC);
        log.awaitLine("subscription_revoked client=\"w1\" user=\"north\"", "north/#");
        north.acknowledge(sent);

        assertGetsOnlyPublicMessages(north);
        assertThat(north.publish("north/x", "no", 1).code()).isEqualTo(0x87);
    }

    @Test
    void aJobInFlightAtAReloadMovesWhenItsMemberDisconnects() throws Exception {
        RawClient north = subscriber("$share/billing/north/jobs", 1);
        admin.publish("north/jobs", "job", 1);
        north.delivery();
        admin.subscribe("$share/billing/north/jobs", 1);

        broker.reload("{topic: '$share/billing/#', permission: deny}, " + OWN);
        log.awaitLine("subscription_revoked", "denied by access rule 3");
        assertThat(
                        north.trySubscribe(
                                        SubscribePacket.id(9)
                                                .filter("$share/billing/north/jobs", 1))
                                .codes())
                .containsExactly(0x87);
        north.leave();

        assertThat(admin.receive().text()).isEqualTo("job");
    }

    @Test
    void aReloadWithABadUsersFileChangesNothing() throws Exception {
        Files.writeString(broker.users(), "nonsense");

        assertThatThrownBy(() -> broker.reload(PUBLIC)).hasMessageContaining("users:1");

        assertThat(broker.client("north", w1()).publish("north/x", "yes", 1).code())
                .isEqualTo(0x10);
    }

    @Test
    void aDeletedUserIsDisconnectedWithoutItsWillAndItsJobMoves() throws Exception {
        RawClient north = broker.client("north", w1().will(WillMessage.of("north/will", "gone")));
        north.subscribe("$share/g/north/jobs", 1);
        admin.publish("north/jobs", "job", 1);
        north.delivery();
        admin.subscribe("$share/g/north/jobs", 1);
        admin.subscribe("north/will", 0);

        broker.deleteUser("north");

        north.expectDisconnect(0x87);
        assertThat(admin.receive().text()).isEqualTo("job");
        log.awaitLine("message_dropped reason=not_authorized", "north/will");
        admin.expectNothingFrom(admin);
    }

    @Test
    void aNewPasswordDisconnectsTheUserButKeepsItsSession() throws Exception {
        RawClient north = subscriber("north/#", 1);

        UsersFile.set(broker.users(), "north", "new".getBytes(UTF_8), 1);

        north.expectDisconnect(0x87);
        admin.publish("north/x", "kept", 1);
        RawClient again = broker.open();
        again.connect(w1().credentials("north", "new"));
        assertThat(again.receive().text()).isEqualTo("kept");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void aWillIsAuthorisedForItsOwnUserWhenItIsDue(boolean restart, boolean allowed)
            throws Exception {
        broker.client("north", w1().will(WillMessage.of("north/will", "gone").qos(1).delay(600)));
        if (restart) {
            broker.restart(allowed ? OWN : PUBLIC);
        } else {
            broker.reload(PUBLIC);
        }
        RawClient witness = broker.admin();
        witness.subscribe("north/will", 1);

        RawClient cleanStart = broker.client("north", ConnectPacket.v5("w1"));

        if (allowed) {
            assertThat(witness.receive().text()).isEqualTo("gone");
        } else {
            log.awaitLine("message_dropped", "user=\"north\"", "north/will");
        }
        witness.expectNothingFrom(cleanStart);
    }
}
