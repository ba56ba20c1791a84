package io.rotamq.restarts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.port.DropReason;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Offline members, takeover, expiry and replaced pools over a restart. */
class SharingRestartIT extends Restarted {
    private static final String KEEP = "sharing.offline-members=keep";
    private static final int COUNT = 300;

    private static ConnectPacket windowOf(int size, String id, int seconds) {
        return lasting(id, seconds).with(Property.RECEIVE_MAXIMUM, size);
    }

    @ParameterizedTest(name = "skip: {0}")
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void whoIsThereGetsWhatAnAbsentAndAStuckMemberCannotTake(Ending ending) {
        start(ending);
        member(lasting("a"));
        member(lasting("b")).leave();
        member(windowOf(1, "c", 3_600));
        restart();
        RawClient a = back(lasting("a"));
        RawClient c = back(windowOf(1, "c", 3_600));
        publish(range("zero", 1, COUNT), 0);
        List<String> zero = new ArrayList<>(texts(drain(a)));
        assertThat(zero).as("a's turns").hasSize(COUNT / 2);
        zero.addAll(texts(drain(c)));
        assertThat(zero).containsExactlyInAnyOrderElementsOf(range("zero", 1, COUNT));

        RawClient publisher = v5();
        List<String> taken = new ArrayList<>();
        for (String payload : range("one", 1, COUNT)) {
            publisher.publish(topic, payload, 1);
            taken.addAll(texts(poll(a)));
        }
        taken.addAll(texts(drain(a)));
        Received held = c.delivery();
        assertThat(taken).hasSize(COUNT - 1).doesNotContain(held.text());
        taken.add(held.text());
        assertThat(taken).containsExactlyInAnyOrderElementsOf(range("one", 1, COUNT));
        nothingMoreAt(c, back(lasting("b")));
    }

    /** What is there already. */
    private static List<Received> poll(RawClient client) {
        List<Received> all = new ArrayList<>();
        for (Received next; (next = client.poll(Duration.ofMillis(1))) != null; ) {
            client.acknowledge(next);
            all.add(next);
        }
        return all;
    }

    @Test
    @DisplayName("keep: the share of who is away waits for it over the restart, then moves")
    void theShareOfAnAbsentMemberWaitsForItOverARestart() {
        start(KEEP);
        member(lasting("a"));
        member(lasting("b")).leave();
        publish(range("early", 1, 20), 1);
        restart();
        publish(range("late", 1, 20), 1); // both are away now, and keep their turns
        RawClient a = back(lasting("a"));
        List<String> atA = texts(drain(a));
        assertThat(atA).hasSize(20);
        nothingMoreAt(a);

        client(ConnectPacket.v5("b")); // ends the session
        List<String> moved = texts(drain(a));
        assertThat(moved).hasSize(20);
        assertThat(Stream.of(atA, moved).flatMap(List::stream))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(range("early", 1, 20), range("late", 1, 20))
                                .flatMap(List::stream)
                                .toList());
    }

    @ParameterizedTest(name = "{0}")
    @Tag("C26")
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void whatNobodyWasThereToTakeGoesToTheFirstWhoReturns(Ending ending) {
        start(ending);
        member(lasting("a")).leave();
        member(lasting("b", 2)).leave();
        RawClient publisher = v5();
        for (String payload : range("p", 1, 50)) {
            long start = System.nanoTime();
            publisher.publish(topic, payload, 1);
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .isLessThan(Duration.ofSeconds(10));
        }
        restart();
        publish(range("p", 51, 100), 1);
        RawClient a = back(lasting("a"));
        assertThat(texts(drain(a))).isEqualTo(range("p", 1, 100));
        await().atMost(Duration.ofSeconds(30)).until(() -> !broker().kick("b"));
        RawClient b = open();
        assertThat(b.connect(lasting("b", 2)).sessionPresent()).isFalse();
        nothingMoreAt(a, b);
    }

    /** How the session of the owner ends after the restart. */
    enum End {
        EXPIRY,
        CLEAN_START,
        DISCONNECT_WITH_EXPIRY_0,
        REMOVAL
    }

    @ParameterizedTest(name = "{0}")
    @Tag("C16")
    @EnumSource
    void theWorkOfAnOwnerGoesToOthersInOrderWhenItsSessionEnds(End end) {
        start(KEEP, "sharing.default-strategy=sticky");
        ConnectPacket owner = windowOf(10, "a", end == End.EXPIRY ? 2 : 600);
        RawClient a = member(owner);
        RawClient publisher = client(lasting("publisher"));
        publisher.publish(topic, "makes A the owner", 1);
        a.receive();
        member(lasting("b")).leave();
        List<String> queued = publishToOwner(publisher, a);
        down();
        if (end == End.EXPIRY) {
            Await.elapsed(Duration.ofMillis(2_200));
        }
        up();
        RawClient b = back(lasting("b"));
        if (end != End.EXPIRY) {
            nothingMoreAt(b);
        }
        end(end, owner);

        List<String> expected = new ArrayList<>(range("inflight one", 1, 5));
        expected.addAll(queued);
        List<Received> moved = b.receive(15);
        assertThat(texts(moved)).isEqualTo(expected);
        assertThat(moved).noneMatch(Received::dup);
        nothingMoreAt(b);
        broker().awaitDropped(DropReason.QOS2_SESSION_ENDED, 5);
    }

    /** Ten under way, ten that wait, which are returned. */
    private List<String> publishToOwner(RawClient publisher, RawClient a) {
        range("inflight one", 1, 5).forEach(each -> publisher.publish(topic, each, 1));
        range("inflight two", 1, 5).forEach(each -> publisher.publish(topic, each, 2));
        hold(a, 10);
        range("queued one", 1, 5).forEach(each -> publisher.publish(topic, each, 1));
        range("queued two", 1, 5).forEach(each -> publisher.publish(topic, each, 2));
        List<String> queued = new ArrayList<>(range("queued one", 1, 5));
        queued.addAll(range("queued two", 1, 5));
        return queued;
    }

    private void end(End end, ConnectPacket owner) {
        switch (end) {
            case EXPIRY -> {
                // Has ended while the broker was down.
            }
            case CLEAN_START -> nothingMoreAt(client(ConnectPacket.v5("a")));
            case DISCONNECT_WITH_EXPIRY_0 -> {
                RawClient back = back(owner);
                hold(back, 10);
                back.send(AckPacket.disconnect().with(Property.SESSION_EXPIRY, 0));
                back.expectClosed();
            }
            case REMOVAL -> assertThat(broker().kick("a")).isTrue();
        }
    }

    @ParameterizedTest(name = "{0}")
    @Tag("C18")
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void aConnectionThatTakesOverGetsWhatIsNotAcknowledged(Ending ending) {
        start(ending);
        RawClient a = member(lasting("a"));
        publish(range("p", 1, 5), 1);
        publish(range("q", 1, 5), 2);
        List<Received> held = hold(a, 10);
        restart();
        RawClient first = back(lasting("a"));
        isSentAgain(held, hold(first, 10));
        member(lasting("b"));
        RawClient second = back(lasting("a"));
        first.expectDisconnect(0x8E);
        List<Received> again = second.receive(10);
        isSentAgain(held, again);
        nothingMoreAt(second, back(lasting("b")));
    }

    @Test
    @DisplayName("the last member's session ends while the broker is down")
    void whatWaitsForAGroupEndsWithTheSessionOfItsLastMember() {
        start();
        member(lasting("a", 1)).leave();
        publish(range("p", 1, 20), 1);
        down();
        Await.elapsed(Duration.ofMillis(1_200));
        up();
        broker().awaitDropped(DropReason.GROUP_ENDED, 20);
        assertThat(v5().publish(topic, "unheard", 1).code()).isEqualTo(0x10);
        nothingMoreAt(member(lasting("later")));
    }

    @Test
    @DisplayName("the last member's session ends after the restart, as if there had been none")
    void theExpiryOfTheLastMemberGoesOnOverARestart() {
        start();
        member(lasting("a", 3)).leave();
        publish(range("p", 1, 20), 1);
        restart();
        assertThat(broker().sessions()).isEqualTo(1);
        broker().awaitDropped(DropReason.GROUP_ENDED, 20);
        assertThat(v5().publish(topic, "unheard", 1).code()).isEqualTo(0x10);
        nothingMoreAt(member(lasting("later")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.rotamq.restarts.Ending#killedOnlyInFullCheck")
    void aNewPoolGetsTheBacklogOfTheOldOne(Ending ending) {
        start(ending);
        RawClient old1 = member(lasting("old1"));
        RawClient old2 = member(lasting("old2"));
        publish(range("p", 1, 4), 1);
        hold(old1, 2);
        hold(old2, 2);
        old1.reset();
        old2.reset();
        publish(range("p", 5, 50), 1);
        restart();
        RawClient new1 = member(ConnectPacket.v5("new1"));
        // What was under way comes before what waited.
        assertThat(texts(new1.receive(4))).containsExactlyInAnyOrderElementsOf(range("p", 1, 4));
        assertThat(texts(new1.receive(46))).isEqualTo(range("p", 5, 50));
        nothingMoreAt(new1, member(ConnectPacket.v5("new2")), back(lasting("old1")));
    }
}
