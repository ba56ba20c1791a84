package io.rotamq.core.plaingroup;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.GroupSnapshot.ConnectionSnapshot;
import io.rotamq.core.plaingroup.GroupSnapshot.WorkerSnapshot;
import io.rotamq.core.plaingroup.strategy.ConnectionDetails;
import io.rotamq.core.plaingroup.strategy.FakeRecipient;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Messages;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.Meter;
import io.rotamq.core.store.MessageRef;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GroupSnapshotTest {
    private final Meter meter = new Meter();
    private final Dispatcher dispatcher =
            new Dispatcher(new NoPort(), meter, new MemoryBudget(1_000_000), 1);
    private final Group group =
            new Group(
                    "g",
                    Objects.requireNonNull(TopicFilter.parse("t/+")),
                    3,
                    GroupSettings.DEFAULTS);

    @Test
    void tellsWhoTheGroupIsAndWhatGaveItItsSettings() {
        GroupSnapshot snapshot = group.snapshot();

        assertThat(snapshot.shareName()).isEqualTo("g");
        assertThat(snapshot.filter()).isEqualTo("t/+");
        assertThat(snapshot.owner()).isEqualTo(3);
        assertThat(snapshot.settings()).isEqualTo(GroupSettings.DEFAULTS);
        assertThat(snapshot.workers()).isEmpty();
        assertThat(snapshot.drops()).isEmpty();
    }

    @Test
    void tellsWhoseTurnIsNext() {
        join("a", 9);
        join("b", 9);
        dispatcher.publish(group, Messages.of(1, 1), null);

        assertThat(group.snapshot().cursor()).isEqualTo(1);
        assertThat(group.snapshot().next()).isEqualTo("b");
    }

    @Test
    void showsHowMuchOfAWorkersWindowIsTaken() {
        FakeRecipient recipient = join("a", 9);
        recipient.connectionDetails = new ConnectionDetails("192.0.2.1:1", 9);
        dispatcher.publish(group, Messages.of(1, 1), null);
        dispatcher.publish(group, Messages.of(1, 2), null);

        assertThat(worker().connection())
                .isEqualTo(new ConnectionSnapshot("192.0.2.1:1", 9, 2, false));
        recipient.window.block(true);
        assertThat(worker().connection())
                .isEqualTo(new ConnectionSnapshot("192.0.2.1:1", 9, 2, true));
    }

    @Test
    void showsAWorkerThatIsAwayWithoutAConnection() {
        join("a", 9).disconnect();

        assertThat(worker().connection()).isNull();
        assertThat(worker().clientId()).isEqualTo("a");
        assertThat(worker().qos()).isEqualTo(1);
        assertThat(group.snapshot().connected()).isZero();
    }

    @Test
    void addsUpWhatWorkersDid() {
        join("a", 9);
        join("b", 9);
        DeliveryCounters a = Worker.of(group.roster().worker(0)).counters();
        a.countDelivered();
        a.countDelivered();
        a.countAcknowledged();
        a.countRefused();
        DeliveryCounters b = Worker.of(group.roster().worker(1)).counters();
        b.countDelivered();
        b.countRedispatched();

        assertThat(group.snapshot().workers().get(0).counts())
                .isEqualTo(new DeliveryCounters.Counts(2, 1, 1, 0));
        assertThat(group.snapshot().counts()).isEqualTo(new DeliveryCounters.Counts(3, 1, 1, 1));
    }

    @Test
    void countsLossesOfTheGroupAndOfTheNodeAlike() {
        group.drops().drop(DropReason.EXPIRED, meter, null);
        group.drops().drop(DropReason.EXPIRED, meter, null);
        dispatcher.publish(group, Messages.of(0, 1), null);

        assertThat(group.snapshot().drops())
                .isEqualTo(Map.of(DropReason.EXPIRED, 2L, DropReason.NO_MEMBER, 1L));
        assertThat(meter.dropped(DropReason.EXPIRED)).isEqualTo(2);
        assertThat(meter.dropped(DropReason.NO_MEMBER)).isEqualTo(1);
    }

    @Test
    void showsWhatWaits() {
        Message message = Messages.of(1, 1);
        group.addPending(message);

        assertThat(group.snapshot().waiting().messages()).isEqualTo(1);
        assertThat(group.snapshot().waiting().bytes()).isEqualTo(message.size());
        assertThat(group.snapshot().waiting().behind()).isFalse();
        group.backpressure().switchOn();
        assertThat(group.snapshot().waiting().behind()).isTrue();
    }

    private WorkerSnapshot worker() {
        return group.snapshot().workers().getFirst();
    }

    private FakeRecipient join(String clientId, int credit) {
        FakeRecipient recipient = new FakeRecipient(clientId, credit);
        group.workers().join(new Worker(group, recipient, Grant.of(1, false, false, 0, 1)));
        return recipient;
    }

    /** Whoever is chosen takes the message, and nothing else happens. */
    private static final class NoPort implements GroupPort {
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
            // The window shows that it is under way.
        }

        @Override
        public void unclaim(Worker worker, long epoch) {
            throw new AssertionError("nothing is claimed in vain");
        }

        @Override
        public void enqueue(Group to, Message message, @Nullable MessageRef keep) {
            throw new AssertionError("nothing has to wait");
        }

        @Override
        public void offerTaken(RedeliveryOffer offer) {
            throw new AssertionError("nothing is offered");
        }

        @Override
        public void backpressureReleased(Backpressure relieved) {
            throw new AssertionError("nobody is slowed");
        }
    }
}
