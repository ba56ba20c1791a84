package io.rotamq.bench;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.Backpressure;
import io.rotamq.core.plaingroup.Dispatcher;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupOwner;
import io.rotamq.core.plaingroup.GroupPort;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.RedeliveryOffer;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.store.MessageRef;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * A group's choice of a worker for a message of QoS 1: the strategy, the claim of a credit, and its
 * return. The messages come from many publishers, on as many topics.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class GroupBenchmark {
    private static final int PUBLISHERS = 1_024;

    @Param({"8", "1000"})
    private int members;

    @Param({
        "ROUND_ROBIN_PER_GROUP",
        "ROUND_ROBIN",
        "RANDOM",
        "STICKY",
        "HASH_CLIENTID",
        "HASH_TOPIC",
        "LEAST_INFLIGHT",
        "FAILOVER",
        "KEY_SHARED"
    })
    private StrategyName strategy = StrategyName.ROUND_ROBIN_PER_GROUP;

    private final TopicFilter filter = Objects.requireNonNull(TopicFilter.parse("t/#"));
    private final MemoryBudget memory = new MemoryBudget(Long.MAX_VALUE);
    private final GivesBack port = new GivesBack();
    private final Dispatcher dispatcher = new Dispatcher(port, new Meter(), memory, 1);
    private final GroupOwner owner = new GroupOwner(port, dispatcher, new Meter(), memory);
    private Group group = new Group("g", filter, 0, GroupSettings.DEFAULTS);
    private final Message[] messages = new Message[PUBLISHERS];
    private int next;

    @Setup
    public void fill() {
        GroupSettings usual = GroupSettings.DEFAULTS;
        GroupSettings settings =
                new GroupSettings(
                        "bench",
                        Choice.of(strategy),
                        usual.offlineWorkers(),
                        usual.backlog(),
                        usual.maximumWorkers(),
                        GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
        group = new Group("g", filter, 0, settings);
        for (int i = 0; i < members; i++) {
            WorkerSession worker = new WorkerSession("worker-" + i);
            group.workers().join(new Worker(group, worker, Grant.of(1, false, false, 0, i)));
        }
        for (int i = 0; i < PUBLISHERS; i++) {
            TopicName topic = TopicName.of("t/" + i);
            Publish publish =
                    new Publish(topic, new byte[128], 1, false, false, 1, -1, new byte[0]);
            messages[i] = new Message(publish, new Publisher("publisher-" + i), i, 0);
        }
    }

    @Benchmark
    public @Nullable Backpressure choose() {
        next = next + 1 & PUBLISHERS - 1;
        return dispatcher.publish(group, messages[next], null);
    }

    /** Acknowledges each delivery at once. */
    private final class GivesBack implements GroupPort {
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
            worker.recipient().window().release();
            if (hold != null && !owner.tryUnlock(hold)) {
                throw new IllegalStateException("nothing waits here");
            }
        }

        @Override
        public void unclaim(Worker worker, long epoch) {
            throw new IllegalStateException("nothing is claimed in vain here");
        }

        @Override
        public void enqueue(Group to, Message message, @Nullable MessageRef keep) {
            owner.enqueue(to, message, keep);
        }

        @Override
        public void offerTaken(RedeliveryOffer offer) {
            throw new IllegalStateException("nothing is offered here");
        }

        @Override
        public void backpressureReleased(Backpressure group) {
            throw new IllegalStateException("the group is never behind");
        }
    }
}
