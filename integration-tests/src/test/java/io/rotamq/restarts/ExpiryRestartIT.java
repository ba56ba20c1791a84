package io.rotamq.restarts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.port.DropReason;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.WillMessage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What ends at a time goes on ageing while the broker is down. */
class ExpiryRestartIT extends Restarted {
    private static final long NEVER = 0xFFFF_FFFFL;

    /** Long enough for what expires in a second. */
    private void restartAfterASecond() {
        down();
        Await.elapsed(Duration.ofMillis(1_200));
        up();
    }

    private boolean isPresent(ConnectPacket connect) {
        try (RawClient client = RawClient.connect(port())) {
            return client.connect(connect).sessionPresent();
        }
    }

    @ParameterizedTest
    @Tag("C64")
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void anExpiryThatDisconnectChangedIsTheOneThatCounts(Ending ending) {
        start(ending);
        RawClient shortened = client(lasting("shortened"));
        shortened.send(AckPacket.disconnect().with(Property.SESSION_EXPIRY, 0));
        shortened.expectClosed();
        RawClient prolonged = client(lasting("prolonged", 1));
        prolonged.send(AckPacket.disconnect().with(Property.SESSION_EXPIRY, 300));
        prolonged.expectClosed();
        restartAfterASecond();
        assertThat(isPresent(lasting("shortened"))).isFalse();
        assertThat(isPresent(lasting("prolonged"))).isTrue();
    }

    @Test
    @Tag("C65")
    void aSessionIsGoneAfterItsIntervalHoweverMuchOfItTheBrokerWasDown() {
        start();
        subscriber(lasting("one", 1), topic, 1).leave();
        subscriber(lasting("hundred", 100), topic, 1).leave();
        subscriber(ConnectPacket.v5("never").lasting(NEVER), topic, 1).leave();
        subscriber(ConnectPacket.v4("old").resume(), topic, 1).leave();
        subscriber(ConnectPacket.v5("none"), topic, 1).leave();
        publish(List.of("queued"), 1);
        restartAfterASecond();
        for (String present : List.of("hundred", "never")) {
            assertThat(texts(back(lasting(present)).receive(1))).containsExactly("queued");
        }
        assertThat(texts(back(ConnectPacket.v4("old").resume()).receive(1)))
                .containsExactly("queued");
        for (String gone : List.of("one", "none")) {
            RawClient client = open();
            assertThat(client.connect(lasting(gone)).sessionPresent()).as(gone).isFalse();
            nothingMoreAt(client);
        }
    }

    /** What is left of the interval after the restart is what was not used up before it. */
    @Test
    @Tag("C65")
    void anIntervalDoesNotBeginAnewWithEachRestart() {
        start();
        client(lasting("six", 6)).leave();
        long left = System.nanoTime();
        while (System.nanoTime() - left < Duration.ofMillis(4_500).toNanos()) {
            restart();
            Await.elapsed(Duration.ofMillis(200));
        }
        await().atMost(Duration.ofSeconds(30)).until(() -> broker().sessions() == 0);
        assertThat(Duration.ofNanos(System.nanoTime() - left)).isLessThan(Duration.ofSeconds(10));
        assertThat(isPresent(lasting("six"))).isFalse();
    }

    /** Nobody could write down when it left: it counts as gone when the broker came back. */
    @Test
    @Tag("C65")
    void theIntervalOfAClientThatWasConnectedToAKilledBrokerBeginsAtTheRestart() {
        start(Ending.KILLED);
        client(lasting("two", 2));
        down();
        Await.elapsed(Duration.ofMillis(2_500));
        up();
        assertThat(broker().sessions()).isEqualTo(1);
        await().atMost(Duration.ofSeconds(30)).until(() -> broker().sessions() == 0);
    }

    @ParameterizedTest
    @Tag("C66")
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void messagesGoOnCountingTheirExpiryDown(Ending ending) {
        start(ending);
        subscriber(lasting("queue"), topic, 1).leave();
        member(lasting("away")).leave();
        RawClient holds = subscriber(lasting("holds"), "$share/moved/" + topic, 1);
        expiring("long", 100);
        hold(holds, 1);
        expiring("short", 1);
        restartAfterASecond();
        for (RawClient client :
                List.of(
                        subscriber(ConnectPacket.v5("retained"), topic + "/#", 1),
                        back(lasting("queue")),
                        member(ConnectPacket.v5("backlog")),
                        subscriber(ConnectPacket.v5("moves"), "$share/moved/" + topic, 1))) {
            List<Received> got = drain(client);
            assertThat(texts(got)).containsExactly("long");
            assertThat(got.getFirst().properties().number(Property.MESSAGE_EXPIRY))
                    .isBetween(80L, 99L);
        }
    }

    /** To the topic, and retained below it. */
    private void expiring(String payload, int seconds) {
        PublishPacket packet = PublishPacket.of(topic, payload).qos(1, 1);
        publish(packet.with(Property.MESSAGE_EXPIRY, seconds));
        PublishPacket retained = PublishPacket.of(topic + "/" + payload, payload).qos(1, 1);
        publish(retained.with(Property.MESSAGE_EXPIRY, seconds).retain());
    }

    @Test
    @Tag("C67")
    void whatExpiredIsFreedUnaskedAfterARestart() {
        up();
        TestBroker first = broker();
        member(lasting("away")).leave();
        subscriber(lasting("queue"), topic, 1).leave();
        RawClient publisher = v5();
        for (int i = 0; i < 300; i++) {
            publisher.publish(expiringSoon(topic + "/" + i).retain());
            publisher.publish(expiringSoon(topic));
        }
        publisher.leave();
        restart();
        // On a slow machine, some expire before the restart.
        long left = 600 - first.dropped(DropReason.EXPIRED);
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> {
                    assertThat(broker().dropped(DropReason.EXPIRED)).isEqualTo(left);
                    assertThat(broker().memoryUsed()).isZero();
                });
        nothingMoreAt(back(lasting("away")));
        nothingMoreAt(back(lasting("queue")));
        nothingMoreAt(subscriber(ConnectPacket.v5("new"), topic + "/#", 1));
        restart();
        assertThat(broker().memoryUsed()).isZero();
    }

    private static PublishPacket expiringSoon(String name) {
        return PublishPacket.of(name, "x").qos(1, 1).with(Property.MESSAGE_EXPIRY, 2);
    }

    /** The delay goes on while the broker is down, and who is back in time is not mourned. */
    @ParameterizedTest
    @Tag("C60")
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void aDelayedWillIsPublishedAfterTheRestartUnlessItsClientReturns(Ending ending) {
        start(ending);
        subscriber(lasting("watcher"), topic, 1).leave();
        mortal("returns", 5).reset();
        mortal("stays away", 2).reset();
        RawClient connected = mortal("connected", 3);
        restart();
        back(lasting("returns"));
        RawClient watcher = back(lasting("watcher"));
        Received first = watcher.receive();
        assertThat(first.text()).isEqualTo("will of stays away");
        assertThat(watcher.receive().text()).isEqualTo("will of connected");
        Await.elapsed(Duration.ofMillis(1_500));
        nothingMoreAt(watcher);
        assertThat(connected.isOpen()).isFalse();
    }

    private RawClient mortal(String id, int delay) {
        WillMessage will = WillMessage.of(topic, "will of " + id).qos(1).delay(delay);
        return client(lasting(id).will(will));
    }
}
