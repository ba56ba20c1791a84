package io.rotamq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.memory.budget.SessionMemory;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.plaingroup.strategy.Recipient;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.flow.Window;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SendQueueTest {
    private static final Grant GRANT = Grant.of(1, false, false, 0, 1);

    private final MemoryBudget memory = new MemoryBudget(10_000);
    private final Meter meter = new Meter();
    private final Worker worker =
            new Worker(
                    new Group(
                            "g",
                            Objects.requireNonNull(TopicFilter.parse("t")),
                            0,
                            new GroupSettings(
                                    "keep",
                                    GroupSettings.Choice.DEFAULT,
                                    GroupSettings.OfflineWorkers.KEEP,
                                    GroupSettings.DEFAULTS.backlog(),
                                    1,
                                    GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE))),
                    new Nobody(),
                    GRANT);
    private QuietPort port;
    private Session session;

    @Test
    void letsTheOldestGoWhenItIsFull() {
        SendQueue queue = queue(2, 10_000, true);
        session.deliver(message(1), GRANT);
        session.deliver(message(2), GRANT);
        session.deliver(message(3), GRANT);
        assertThat(arrivals(queue)).containsExactly(2L, 3L);
        assertThat(meter.dropped(DropReason.QUEUE_FULL)).isEqualTo(1);
    }

    @Test
    void letsTheNewestGoIfSoConfigured() {
        SendQueue queue = queue(2, 10_000, false);
        session.deliver(message(1), GRANT);
        session.deliver(message(2), GRANT);
        session.deliver(message(3), GRANT);
        assertThat(arrivals(queue)).containsExactly(1L, 2L);
        assertThat(meter.dropped(DropReason.QUEUE_FULL)).isEqualTo(1);
    }

    @Test
    void keepsTheOldestOfAGroupsShare() {
        SendQueue queue = queue(2, 10_000, true);
        keep(1);
        keep(2);
        keep(3);
        assertThat(arrivals(queue)).containsExactly(1L, 2L);
        assertThat(meter.dropped(DropReason.QUEUE_FULL)).isEqualTo(1);
    }

    @Test
    void isBoundedByBytesToo() {
        long size = message(1).size();
        SendQueue queue = queue(100, 3 * size, true);
        for (int i = 1; i <= 5; i++) {
            session.deliver(message(i), GRANT);
        }
        assertThat(memory.used()).isEqualTo(3 * (size + SendQueue.ENTRY));
        assertThat(arrivals(queue)).containsExactly(3L, 4L, 5L);
        assertThat(memory.used()).isZero();
    }

    @Test
    void keepsAnAcceptedMessageAndRefusesTheNextWhenMemoryIsFull() {
        memory.charge(9_990);
        SendQueue queue = queue(100, 10_000, false);

        session.deliver(message(1), GRANT);

        assertThat(session.lacksMemory()).isTrue();
        assertThat(arrivals(queue)).containsExactly(1L);
    }

    @Test
    void countsWhatTheNodeHasNoMemoryFor() {
        memory.charge(17_990);
        SendQueue queue = queue(100, 10_000, true);
        session.deliver(message(1), GRANT);
        assertThat(queue.isEmpty()).isTrue();
        assertThat(meter.dropped(DropReason.MEMORY)).isEqualTo(1);
        assertThat(memory.used()).isEqualTo(17_990);
    }

    @Test
    void takesOutTheShareOfOneWorkerInOrder() {
        SendQueue queue = queue(100, 10_000, true);
        session.deliver(message(1), GRANT);
        keep(2);
        session.deliver(message(3), GRANT);
        keep(4);
        assertThat(
                        session.state()
                                .execute(
                                        SessionCommands.dequeue(
                                                session.state(),
                                                w -> w.worker() == worker,
                                                SessionChange.Disposition.DONE)))
                .extracting(w -> w.message().arrival())
                .containsExactly(2L, 4L);
        assertThat(arrivals(queue)).containsExactly(1L, 3L);
        assertThat(memory.used()).isZero();
    }

    @Test
    void whatWaitedTooLongIsDroppedFromTheHeadAndCounted() {
        SendQueue queue = queue(100, 10_000, true);
        session.deliver(message(1), GRANT);
        keep(2);
        session.purge(60_000);
        assertThat(queue.size()).isEqualTo(2);
        session.purge(60_001);
        assertThat(queue.size()).isZero();
        assertThat(queue.hasShared()).isFalse();
        assertThat(memory.used()).isZero();
        assertThat(meter.dropped(DropReason.QUEUED_TOO_LONG)).isEqualTo(2);
    }

    @Test
    void whatExpiredIsDroppedWhereverItStands() {
        SendQueue queue = queue(100, 10_000, true);
        assertThat(queue.startsNeedingPurges()).isFalse();
        session.deliver(message(1), GRANT);
        session.deliver(message(2, 5), GRANT);
        session.deliver(message(3), GRANT);
        assertThat(port.watched()).containsExactly(session);
        assertThat(queue.startsNeedingPurges()).isFalse();
        assertThat(session.purge(4_999)).isTrue();
        assertThat(queue.size()).isEqualTo(3);
        assertThat(session.purge(5_000)).isTrue();
        assertThat(meter.dropped(DropReason.EXPIRED)).isEqualTo(1);
        assertThat(arrivals(queue)).containsExactly(1L, 3L);
        assertThat(session.purge(5_001)).isFalse();
        assertThat(queue.startsNeedingPurges()).isFalse();
    }

    /** Of a session whose client is away. */
    private SendQueue queue(int messages, long bytes, boolean dropOldest) {
        CoreSettings usual = CoreSettings.defaults(2);
        CoreSettings.Sessions bounds =
                new CoreSettings.Sessions(0, 1, messages, bytes, 60_000, dropOldest, 1 << 20);
        port =
                new QuietPort(
                        new CoreSettings(
                                2, usual.protocol(), usual.limits(), bounds, usual.sharing()),
                        memory,
                        meter,
                        new ArrayList<>());
        Routes routes = new Routes(usual.sharing(), 2, 3);
        session =
                new Session(
                        "client",
                        port,
                        routes,
                        new NonSharedSubscriptionIndex(
                                routes, 1, CoreSettings.Overlap.AUTO, 3, Authorizer.ALLOW_ALL),
                        SessionMemory.restored("client", new MemoryBudget(0)));
        session.state().connected(60, null);
        return session.state().queue;
    }

    private void keep(long arrival) {
        session.deliver(worker, GRANT, message(arrival), -1, null, null);
    }

    private static Message message(long arrival) {
        return message(arrival, -1);
    }

    private static Message message(long arrival, long expiry) {
        Publish publish =
                new Publish(
                        TopicName.of("t"), new byte[9], 1, false, false, 1, expiry, new byte[0]);
        return new Message(publish, new Publisher("p"), arrival, 0);
    }

    private static List<Long> arrivals(SendQueue queue) {
        List<Long> arrivals = new ArrayList<>();
        for (; !queue.isEmpty(); queue.removeFirst()) {
            arrivals.add(queue.first().message().arrival());
        }
        return arrivals;
    }

    /** A session that a queue never asks anything. */
    private static final class Nobody implements Recipient {
        private final Window window = new Window();

        @Override
        public String clientId() {
            return "nobody";
        }

        @Override
        public int shard() {
            return 0;
        }

        @Override
        public Window window() {
            return window;
        }

        @Override
        public boolean isOnline() {
            return false;
        }

        @Override
        public boolean isPersistent() {
            return true;
        }

        @Override
        public boolean fits(Message message, Grant grant) {
            return true;
        }
    }
}
