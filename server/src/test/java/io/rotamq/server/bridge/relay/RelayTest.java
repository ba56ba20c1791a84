package io.rotamq.server.bridge.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.bridge.relay.Relay.Blame;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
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
        List<Integer> poison = random.ints(0, 300).limit(3).sorted().distinct().boxed().toList();
        window = 1 + random.nextInt(50);
        add(300);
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
    void afterARefusalATopicEndsInOrderAndNothingOvertakesAgain() {
        add(3);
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
        assertThat(relay.isOverdue(1_000)).isFalse();
        now += 100_000;
        assertThat(relay.isOverdue(1_000)).isTrue();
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
            int number = added++;
            byte[] payload = ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
            Publish message =
                    new Publish(
                            TopicName.of("t"),
                            payload,
                            1,
                            false,
                            false,
                            0,
                            -1,
                            Publish.NO_PROPERTIES);
            relay.add(new Transfer(message, message, now, () -> acknowledged.add(number)));
        }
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
