package io.rotamq.core.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.Backpressure;
import io.rotamq.core.plaingroup.Dispatcher;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupOwner;
import io.rotamq.core.plaingroup.GroupPort;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.RedeliveryOffer;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.FakeRecipient;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimit;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.publish.PublishResult.Accepted;
import io.rotamq.core.store.MessageRef;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AckQueueTest {
    private final List<Packet> out = new ArrayList<>();
    private final AckQueue acks = new AckQueue((packet, storeFailed) -> out.add(packet));
    private final Relief relief = new Relief();
    private final Meter meter = new Meter();
    private final MemoryBudget memory = new MemoryBudget(100_000);
    private final Dispatcher dispatcher = new Dispatcher(relief, meter, memory, 1);
    private final GroupOwner owner = new GroupOwner(relief, dispatcher, meter, memory);

    @Test
    void letsAcknowledgementsLeaveAtOnceWhenNoGroupIsBehind() {
        assertThat(acks.acknowledge(puback(1), Accepted.of(true, List.of(), null, null))).isFalse();
        assertThat(acks.acknowledge(puback(2), Accepted.of(true, List.of(), null, null))).isFalse();
        assertThat(out).containsExactly(puback(1), puback(2));
        assertThat(acks.size()).isZero();
        assertThat(acks.release()).isTrue();
    }

    @Test
    @Tag("mqtt5")
    @Tag("MQTT-4.6.0-2")
    void withholdsWhatIsForAGroupThatIsBehindAndAllThatFollows() {
        Group behind = behind("a");
        assertThat(
                        acks.acknowledge(
                                puback(1),
                                Accepted.of(true, List.of(behind.backpressure()), null, null)))
                .isTrue();
        assertThat(acks.acknowledge(puback(2), Accepted.of(true, List.of(), null, null))).isTrue();
        assertThat(acks.release()).isFalse();
        assertThat(out).isEmpty();
        relieve(behind);
        assertThat(acks.release()).isTrue();
        assertThat(out).containsExactly(puback(1), puback(2));
    }

    @Test
    void waitsForEveryGroupThatAMessageWentTo() {
        Group a = behind("a");
        Group b = behind("b");
        acks.acknowledge(
                puback(1),
                Accepted.of(true, List.of(a.backpressure(), b.backpressure()), null, null));
        acks.acknowledge(puback(2), Accepted.of(true, List.of(a.backpressure()), null, null));
        relieve(a);
        assertThat(acks.release()).isFalse();
        assertThat(out).isEmpty();
        relieve(b);
        assertThat(acks.release()).isTrue();
        assertThat(out).containsExactly(puback(1), puback(2));
    }

    @Test
    void letsGoOnlyThoseInFrontOfTheOneThatStillWaits() {
        Group a = behind("a");
        Group b = behind("b");
        acks.acknowledge(puback(1), Accepted.of(true, List.of(a.backpressure()), null, null));
        acks.acknowledge(puback(2), Accepted.of(true, List.of(b.backpressure()), null, null));
        relieve(a);
        assertThat(acks.release()).isFalse();
        assertThat(out).containsExactly(puback(1));
        assertThat(acks.size()).isEqualTo(1);
    }

    @Test
    void slowsPublishersOfLargeMessagesLongBeforeThereIsNoMemoryForThem() {
        Group group = group("a", 1_000);
        assertThat(publish(group, 15_000)).isNull();
        assertThat(publish(group, 15_000)).isSameAs(group.backpressure());
        relieve(group);
    }

    /** A group that withholds from its first message on: its only worker is busy. */
    private Group behind(String name) {
        Group group = group(name, 1);
        assertThat(publish(group, 1)).isSameAs(group.backpressure());
        return group;
    }

    private static Group group(String name, int highWater) {
        GroupSettings settings =
                new GroupSettings(
                        "test",
                        Choice.DEFAULT,
                        OfflineWorkers.SKIP,
                        new BacklogLimits(
                                Overflow.SLOW,
                                1_000,
                                1_000_000,
                                1_000,
                                highWater,
                                1_000,
                                Set.of(BacklogLimit.values())),
                        1_000,
                        GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
        Group group = new Group(name, Objects.requireNonNull(TopicFilter.parse("t")), 0, settings);
        group.workers()
                .join(
                        new Worker(
                                group,
                                new FakeRecipient("busy", 0),
                                Grant.of(1, false, false, 0, 1)));
        return group;
    }

    private @Nullable Backpressure publish(Group group, int size) {
        Publish publish =
                new Publish(TopicName.of("t"), new byte[size], 1, false, false, 1, -1, new byte[0]);
        return dispatcher.publish(group, new Message(publish, new Publisher("p"), 1, 0), null);
    }

    private void relieve(Group group) {
        for (int rest = group.pending(); rest > 0; rest--) {
            owner.enqueue(group, relief.waiting.removeFirst(), null);
        }
        owner.end(group);
        assertThat(group.isBehind()).isFalse();
    }

    /** Keeps what is for a backlog until the test hands it over. */
    private static final class Relief implements GroupPort {
        private final List<Message> waiting = new ArrayList<>();

        @Override
        public long now() {
            return 0;
        }

        @Override
        public void deliver(
                Worker worker,
                Grant grant,
                Message message,
                long epoch,
                @Nullable KeyLock hold,
                @Nullable MessageRef keep) {
            throw new AssertionError("there is no member");
        }

        @Override
        public void unclaim(Worker worker, long epoch) {
            throw new AssertionError("there is no member");
        }

        @Override
        public void enqueue(Group group, Message message, @Nullable MessageRef keep) {
            waiting.add(message);
        }

        @Override
        public void offerTaken(RedeliveryOffer offer) {
            throw new AssertionError("there is no offer");
        }

        @Override
        public void backpressureReleased(Backpressure group) {}
    }

    private static Packet puback(int packetId) {
        return new Puback(packetId, ReasonCode.SUCCESS, Details.NONE);
    }
}
