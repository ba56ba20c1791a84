package io.rotamq.bridge.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.bridge.relay.Relay.Blame;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A relay and a simulated receiver. */
class RelayTest implements Receiver, Relay.Outcomes {
    private static final int QUOTA_EXCEEDED = 0x97;

    private final Relay relay = new Relay(() -> this.now, this);
    private final Deque<Publish> wire = new ArrayDeque<>();
    private final List<Integer> accepted = new ArrayList<>();
    private final List<Integer> acknowledged = new ArrayList<>();
    private final List<Integer> givenUp = new ArrayList<>();
    private int window = 10;
    private int added;
    private long now;

    @Test
    void lostConnectionsLoseAndReorderNothingAndOnlyAPoisonMessageIsGivenUp() {
        for (int seed = 0; seed < 200; seed++) {
            new RelayTest().simulate(seed);
        }
    }

    private void simulate(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> poison = random.ints(0, 299).limit(3).sorted().distinct().boxed().toList();
        window = 1 + random.nextInt(50);
        IntStream.range(0, 300).forEach(i -> add("t", poison.contains(i) ? 100 : 4));
        relay.connected(this);
        int sinceCut = 0;
        while (!wire.isEmpty()) {
            assertThat(wire).as("seed %d", seed).hasSizeLessThanOrEqualTo(window);
            Publish next = wire.remove();
            boolean poisonous = poison.contains(number(next));
            if (!poisonous) {
                accepted.add(number(next));
            }
            if (poisonous || (++sinceCut > 1 && random.nextInt(20) == 0)) {
                sinceCut = 0;
                reconnect(Blame.POSSIBLE);
            } else {
                relay.answered(next.packetId(), 0, null);
            }
        }
        assertThat(givenUp).as("seed %d", seed).isEqualTo(poison);
        assertThat(accepted.stream().distinct())
                .containsExactlyElementsOf(
                        IntStream.range(0, 300).boxed().filter(i -> !poison.contains(i)).toList());
        assertThat(acknowledged).isEqualTo(IntStream.range(0, 300).boxed().toList());
        assertThat(relay.bytes()).isZero();
    }

    @Test
    void afterARefusalAllTopicsEndInOrderAndNothingOvertakesAgain() {
        List.of("a", "b", "a").forEach(topic -> add(topic, 4));
        relay.connected(this);
        relay.answered(wire.remove().packetId(), QUOTA_EXCEEDED, "full");
        accept();
        accept();
        assertThat(acknowledged).isEmpty();

        now += Relay.RETRY_MILLIS;
        relay.send();
        while (!wire.isEmpty()) {
            assertThat(wire).hasSize(1);
            accept();
        }

        assertThat(accepted).endsWith(0, 1, 2);
        assertThat(acknowledged).containsExactly(0, 1, 2);
    }

    @Test
    void refusalsThatComeOutOfOrderAreRepeatedInOrder() {
        add(3);
        relay.connected(this);
        while (!wire.isEmpty()) {
            relay.answered(wire.removeLast().packetId(), QUOTA_EXCEEDED, "full");
        }
        now += Relay.RETRY_MILLIS;
        relay.send();
        serve(_ -> true);

        assertThat(accepted).containsExactly(0, 1, 2);
    }

    @Test
    void aFullReceiverHasNoMessageGivenUpAndTheyEndInOrder() {
        for (int closings = 1; closings < 100; closings++) {
            new RelayTest().recoverAfter(closings);
        }
    }

    private void recoverAfter(int closings) {
        IntStream.range(0, 4).forEach(i -> add("t" + i, 100 - i));
        relay.connected(this);
        for (int i = 0; i < closings; i++) {
            now += 30_000;
            reconnect(Blame.NONE);
            reconnect(Blame.POSSIBLE);
        }
        serve(_ -> true);

        assertThat(givenUp).isEmpty();
        assertThat(accepted).endsWith(0, 1, 2, 3).hasSizeLessThanOrEqualTo(5);
        assertThat(acknowledged).containsExactly(0, 1, 2, 3);
        assertThat(relay.bytes()).isZero();
    }

    @Test
    void nothingOvertakesAMessageOfAUsualSizeWhileTheReceiverIsFull() {
        add("t", 100);
        add("t", 100);
        add("t", 4);
        relay.connected(this);
        accept();
        for (int i = 0; i < 20; i++) {
            reconnect(Blame.POSSIBLE);
            assertThat(wire).map(RelayTest::number).containsExactly(1);
        }
    }

    @Test
    void oversizedMessagesInARowAreGivenUpAtOnce() {
        List.of(300, 200, 200, 4).forEach(size -> add("t", size));
        relay.connected(this);
        serve(message -> message.payload().length < 100);

        assertThat(givenUp).containsExactly(0, 1, 2);
        assertThat(now).isLessThan(20_000);
    }

    @Test
    void aDeniedTopicBlocksForLessThanAMinuteAndOnlyOnce() {
        add("good", 4);
        IntStream.range(0, 100).forEach(i -> add(i % 2 == 0 ? "deny" : "good", 4));
        relay.connected(this);

        serveWithDefaultDelays(RelayTest::isGood);

        assertThat(now).isLessThan(30_000);
        assertThat(givenUp).hasSize(50).allMatch(number -> number % 2 == 1);
        assertThat(accepted.stream().distinct()).hasSize(51).isSorted();
        assertThat(relay.suspendedTopic()).hasToString("deny");
    }

    @Test
    void aDeniedTopicIsTriedAgainEachMinuteAndForgottenOnceItIsAllowed() {
        List.of("good", "deny", "deny", "deny", "good").forEach(topic -> add(topic, 4));
        relay.connected(this);
        serveWithDefaultDelays(RelayTest::isGood);
        add("deny", 4);
        assertThat(wire).isEmpty();

        now += RefusedTopics.SUSPENSION_MILLIS;
        add("deny", 4);
        add("deny", 4);
        serve(_ -> true);

        assertThat(givenUp).containsExactly(1, 2, 3, 5);
        assertThat(accepted).endsWith(6, 7);
    }

    @Test
    void furtherDeniedTopicsCostAFewConnectionsEach() {
        add("good", 4);
        IntStream.range(0, 20).forEach(i -> add("deny/" + i, 4));
        add("good", 4);
        relay.connected(this);

        serveWithDefaultDelays(RelayTest::isGood);

        assertThat(givenUp).hasSize(20);
        assertThat(now).isLessThan(30_000 + 20 * 5_000);
    }

    @Test
    void aFullReceiverWithSeveralTopicsHasNoneGivenUpAndKeepsTheOrderOfEach() {
        for (int seconds = 1; seconds < 700; seconds += 3) {
            RelayTest test = new RelayTest();
            long recovery = 1_000L * seconds;
            IntStream.range(0, 9).forEach(i -> test.add("t" + i % 3, 4));
            test.relay.connected(test);
            test.accept();

            test.serveWithDefaultDelays(_ -> test.now >= recovery);

            assertThat(test.givenUp).as("after %d s", seconds).isEmpty();
            for (int topic = 0; topic < 3; topic++) {
                int wanted = topic;
                assertThat(test.accepted.stream().filter(i -> i % 3 == wanted)).isSorted();
            }
        }
    }

    @Test
    void code0x83ForAWhileIsRetriedInOrder() {
        IntStream.range(0, 202).forEach(i -> add("t" + i % 2, 204 - i % 100));
        relay.connected(this);

        serveRefusing(_ -> now < 2_000);

        assertThat(givenUp).isEmpty();
        assertThat(accepted).isEqualTo(IntStream.range(0, 202).boxed().toList());
    }

    @Test
    void code0x83ForOneTopicBlocksForLessThanAMinuteAndOnlyOnce() {
        IntStream.range(0, 100).forEach(i -> add(i % 2 == 0 ? "deny" : "good", 4));
        relay.connected(this);

        serveRefusing(message -> !isGood(message));

        assertThat(givenUp).hasSize(50).allMatch(number -> number % 2 == 0);
        assertThat(now).isBetween(30_000L, 35_000L);
    }

    @Test
    void anOperatorSkipsOnlyAMessageThatHasFailedRepeatedly() {
        add(2);
        relay.connected(this);
        reconnect(Blame.POSSIBLE);
        assertThat(relay.blocking()).isNull();
        reconnect(Blame.POSSIBLE);

        relay.skip(() -> {});
        wire.removeFirst();
        serve(_ -> true);

        assertThat(givenUp).containsExactly(0);
        assertThat(accepted).containsExactly(1);
        assertThat(relay.bytes()).isZero();
    }

    private static boolean isGood(Publish message) {
        return message.topic().toString().equals("good");
    }

    private void serveWithDefaultDelays(Predicate<Publish> takes) {
        runUntilEmpty(() -> {
            if (takes.test(wire.getFirst())) {
                accept();
                return;
            }
            wire.clear();
            relay.disconnected(Blame.POSSIBLE, "closed");
            relay.postpone(1_000, 30_000);
            now += 1_000;
            relay.connected(this);
        });
    }

    private void serveRefusing(Predicate<Publish> refuses) {
        runUntilEmpty(() -> {
            if (refuses.test(wire.getFirst())) {
                relay.answered(wire.remove().packetId(), 0x83, "not now");
            } else {
                accept();
            }
        });
    }

    private void runUntilEmpty(Runnable answer) {
        while (relay.held() > 0) {
            assertThat(now).as("time").isLessThan(10 * GiveUpPolicy.REPEAT_MILLIS);
            if (wire.isEmpty()) {
                now += 50;
                relay.send();
            } else {
                answer.run();
            }
        }
    }

    @Test
    void aStalledReceiverWithAWindowOfOneHasNoMessageGivenUp() {
        window = 1;
        add(3);
        relay.connected(this);
        for (int i = 0; i < 20; i++) {
            timeOut();
        }
        serve(_ -> true);

        assertThat(givenUp).isEmpty();
        assertThat(accepted).endsWith(0, 1, 2);
    }

    /** Closes the connection, for a second, over each message that it does not take. */
    private void serve(Predicate<Publish> takes) {
        while (!wire.isEmpty()) {
            assertThat(now).as("time").isLessThan(10 * GiveUpPolicy.REPEAT_MILLIS);
            if (takes.test(wire.getFirst())) {
                accept();
            } else {
                now += 1_000;
                reconnect(Blame.POSSIBLE);
            }
        }
    }

    @Test
    void aReceiverThatAnswersNothingHasNoMessageGivenUp() {
        add(3);
        relay.connected(this);
        for (int i = 0; i < 2 * Relay.MAX_STRIKES; i++) {
            timeOut();
        }
        assertThat(givenUp).isEmpty();
        assertThat(wire).map(RelayTest::number).containsExactly(0, 1, 2);
    }

    @Test
    void aMessageThatAloneIsNeverAnsweredIsGivenUp() {
        add(1);
        relay.connected(this);
        for (int i = 0; i < Relay.MAX_STRIKES; i++) {
            add(1);
            relay.answered(wire.getLast().packetId(), 0, null);
            timeOut();
        }
        assertThat(givenUp).containsExactly(0);
        assertThat(wire).isEmpty();
    }

    private void timeOut() {
        assertThat(relay.oldestSince()).isEqualTo(now);
        now += 100_000;
        assertThat(relay.patience(1_000)).isLessThan(100_000);
        relay.timedOut();
        reconnect(Blame.NONE);
    }

    private void reconnect(Blame blame) {
        wire.clear();
        relay.disconnected(blame, "closed");
        relay.connected(this);
    }

    private void accept() {
        Publish next = wire.remove();
        accepted.add(number(next));
        relay.answered(next.packetId(), 0, null);
    }

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            add("t", Integer.BYTES);
        }
    }

    private void add(String topic, int size) {
        int number = added++;
        byte[] payload = ByteBuffer.allocate(size).putInt(number).array();
        Publish message =
                new Publish(
                        TopicName.of(topic),
                        payload,
                        1,
                        false,
                        false,
                        0,
                        -1,
                        Publish.NO_PROPERTIES);
        relay.add(new Transfer(message, message, now, () -> acknowledged.add(number)));
    }

    private static int number(Publish message) {
        return ByteBuffer.wrap(message.payload()).getInt();
    }

    @Override
    public Limits limits() {
        return new Limits(window, 1, true);
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void publish(Publish message) {
        wire.add(message);
    }

    @Override
    public void confirm(Runnable arrived) {
        throw new AssertionError("none has QoS 0");
    }

    @Override
    public void delivered(Transfer transfer) {
        assertThat(givenUp).doesNotContain(number(transfer.message()));
    }

    @Override
    public void expired(Transfer transfer) {
        throw new AssertionError("none has an expiry");
    }

    @Override
    public void undeliverable(Transfer transfer, String why, Runnable done) {
        givenUp.add(number(transfer.message()));
        done.run();
    }
}
