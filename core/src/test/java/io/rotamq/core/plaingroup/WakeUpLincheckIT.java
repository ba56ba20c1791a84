package io.rotamq.core.plaingroup;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.strategy.FakeRecipient;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Messages;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.Meter;
import io.rotamq.core.store.MessageRef;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Validate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Nothing stays in a backlog while a worker could take it: whoever puts a message there and whoever
 * gives a credit back, one of them sees the other. The owner's mailbox is a lock here.
 */
public class WakeUpLincheckIT {
    private static final GroupSettings SETTINGS = GroupSettings.DEFAULTS;

    private final FakeRecipient recipient = new FakeRecipient("member", 1);
    private final Group group =
            new Group("g", Objects.requireNonNull(TopicFilter.parse("t")), 0, SETTINGS);
    private final MemoryBudget memory = new MemoryBudget(1 << 20);
    private final AtomicInteger inflight = new AtomicInteger();
    private final GroupOwner owner;

    public WakeUpLincheckIT() {
        Inline port = new Inline();
        owner =
                new GroupOwner(
                        port, new Dispatcher(port, new Meter(), memory, 1), new Meter(), memory);
        group.workers().join(new Worker(group, recipient, Grant.of(1, false, false, 0, 1)));
    }

    @Operation
    public void publish() {
        new Dispatcher(new Inline(), new Meter(), memory, 2)
                .publish(group, Messages.of(1, 1), null);
    }

    @Operation(nonParallelGroup = "session")
    public void acknowledge() {
        if (inflight.get() > 0) {
            inflight.decrementAndGet();
            if (recipient.window.release() && group.pending() > 0) {
                wantWork();
            }
        }
    }

    private void wantWork() {
        if (group.requestDrain()) {
            synchronized (owner) {
                group.beginDrain();
                owner.drain(group);
            }
        }
    }

    @Validate
    public void nothingWaitsInVain() {
        if (group.pending() > 0 && recipient.window.free() > 0) {
            throw new IllegalStateException("a message waits although there is credit");
        }
        if (inflight.get() + recipient.window.free() != 1) {
            throw new IllegalStateException("credit was lost or invented");
        }
    }

    @Test
    void whoeverIsSecondSeesTheFirst() {
        new ModelCheckingOptions()
                .iterations(6)
                .invocationsPerIteration(Boolean.getBoolean("rotamq.full") ? 150 : 10)
                .threads(3)
                .actorsPerThread(2)
                .actorsBefore(1)
                .check(WakeUpLincheckIT.class);
    }

    /** What is for another shard happens at once. */
    private final class Inline implements GroupPort {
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
            inflight.incrementAndGet();
        }

        @Override
        public void unclaim(Worker worker, long epoch) {
            throw new IllegalStateException("nothing was offered");
        }

        @Override
        public void enqueue(Group to, Message message, @Nullable MessageRef keep) {
            synchronized (owner) {
                owner.enqueue(to, message, keep);
            }
        }

        @Override
        public void offerTaken(RedeliveryOffer offer) {
            throw new IllegalStateException("nothing was offered");
        }

        @Override
        public void backpressureReleased(Backpressure relieved) {
            // Nobody is slowed.
        }
    }
}
