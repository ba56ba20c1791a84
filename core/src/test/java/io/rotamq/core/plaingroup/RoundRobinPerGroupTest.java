package io.rotamq.core.plaingroup;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.strategy.DispatchAttempt;
import io.rotamq.core.plaingroup.strategy.DispatchResult;
import io.rotamq.core.plaingroup.strategy.FakeRecipient;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Messages;
import io.rotamq.core.plaingroup.strategy.SkipReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimit;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.store.MessageRef;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RoundRobinPerGroupTest {
    private static final int MANY = 1_000_000;

    private final Dispatcher dispatcher =
            new Dispatcher(new NoPort(), new Meter(), new MemoryBudget(MANY), 1);
    private Group group = group(OfflineWorkers.SKIP);
    private final List<FakeRecipient> recipients = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();

    @Test
    void givesEachWorkerItsTurn() {
        join("a", "b", "c");
        assertThat(chosen(7)).isEqualTo("abcabca");
    }

    @Test
    void movesPastTheChosenWorkerAfterASkip() {
        join("a", "b", "c");
        recipients.get(0).window.open(0);
        assertThat(chosen(1)).isEqualTo("b");
        recipients.get(0).window.open(9);
        assertThat(chosen(3)).as("b had its turn").isEqualTo("cab");
    }

    @Test
    void countsNoTurnWhenNobodyTakesTheMessage() {
        join("a", "b", "c");
        assertThat(chosen(1)).isEqualTo("a");
        recipients.forEach(r -> r.window.open(0));
        assertThat(chosen(2)).isEqualTo("--");
        recipients.forEach(r -> r.window.open(9));
        assertThat(chosen(3)).isEqualTo("bca");
    }

    @Test
    void givesNobodyADoubleShareWhileAWorkerIsOffline() {
        join("a", "b", "c");
        disconnect(1);
        assertThat(group.roster().rotationSize()).isEqualTo(2);
        assertThat(chosen(6)).isEqualTo("acacac");
    }

    @Test
    void letsAWorkerThatKeepsItsTurnHaveItWhileOffline() {
        group = group(OfflineWorkers.KEEP);
        join("a", "b");
        recipients.get(0).persistent = true;
        disconnect(0);
        assertThat(chosen(4)).isEqualTo("abab");
        assertThat(dispatcher.attempt().epoch()).isNotEqualTo(DispatchAttempt.QUEUED_OFFLINE);
        assertThat(chosen(1)).isEqualTo("a");
        assertThat(dispatcher.attempt().epoch()).isEqualTo(DispatchAttempt.QUEUED_OFFLINE);
    }

    @Test
    void keepsNoTurnForAWorkerWithoutPersistentSession() {
        group = group(OfflineWorkers.KEEP);
        join("a", "b");
        disconnect(0);
        assertThat(chosen(3)).isEqualTo("bbb");
    }

    @Test
    void keepsTheTurnWhenAWorkerJoins() {
        join("a", "b");
        assertThat(chosen(1)).isEqualTo("a");
        join("c");
        assertThat(chosen(4)).isEqualTo("bcab");
    }

    @Test
    void keepsTheTurnWhenAWorkerInFrontLeaves() {
        join("a", "b", "c");
        assertThat(chosen(2)).isEqualTo("ab");
        assertThat(group.workers().leave(workers.get(0))).isFalse();
        assertThat(chosen(3)).isEqualTo("cbc");
    }

    @Test
    void passesTheTurnOnWhenItsWorkerLeaves() {
        join("a", "b", "c");
        assertThat(chosen(1)).isEqualTo("a");
        group.workers().leave(workers.get(1));
        assertThat(chosen(3)).isEqualTo("cac");
    }

    @Test
    void namesWhomItPassedOverAndWhy() {
        join("a", "b", "c", "d");
        recipients.get(0).window.open(0);
        recipients.get(1).window.block(true);
        recipients.get(2).fits = false;
        assertThat(chosen(1)).isEqualTo("d");
        DispatchResult verdict = dispatcher.attempt().result();
        assertThat(verdict).isInstanceOf(DispatchResult.Chosen.class);
        assertThat(verdict.skipped())
                .extracting(DispatchResult.Skipped::reason)
                .containsExactly(
                        SkipReason.WINDOW_FULL, SkipReason.SOCKET_FULL, SkipReason.TOO_LARGE);
    }

    @Test
    void passesAFullWindowOverWhateverTheQos() {
        join("a", "b");
        recipients.get(0).window.open(0);
        assertThat(name(dispatcher.choose(group, Messages.of(0, 1)))).isEqualTo("b");
    }

    @Test
    void endsWithItsLastWorker() {
        join("a", "b");
        assertThat(group.workers().leave(workers.get(1))).isFalse();
        assertThat(group.hasEnded()).isFalse();
        assertThat(group.workers().leave(workers.get(0))).isTrue();
        assertThat(group.hasEnded()).isTrue();
        assertThat(chosen(1)).isEqualTo("-");
    }

    /** With credit for everybody each choice takes one turn, whoever chooses on which thread. */
    @Test
    void dividesEvenlyAmongWorkersWhenSeveralShardsChoose() throws Exception {
        join("a", "b", "c");
        recipients.forEach(r -> r.window.open(MANY));
        int each = 30_000;
        AtomicInteger[] counts = {new AtomicInteger(), new AtomicInteger(), new AtomicInteger()};
        try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
            List<Future<?>> shards = new ArrayList<>();
            for (int t = 0; t < 3; t++) {
                shards.add(threads.submit(() -> chooseMany(each, counts)));
            }
            for (Future<?> shard : shards) {
                shard.get();
            }
        }
        for (AtomicInteger count : counts) {
            assertThat(count.get()).isEqualTo(each);
        }
    }

    private void chooseMany(int each, AtomicInteger[] counts) {
        Dispatcher own = new Dispatcher(new NoPort(), new Meter(), new MemoryBudget(MANY), 1);
        for (int i = 0; i < each; i++) {
            Worker worker = Objects.requireNonNull(own.choose(group, Messages.of(1, i)));
            counts[workers.indexOf(worker)].incrementAndGet();
        }
    }

    private static Group group(OfflineWorkers offline) {
        GroupSettings settings =
                new GroupSettings(
                        "test",
                        Choice.DEFAULT,
                        offline,
                        new BacklogLimits(
                                Overflow.SLOW,
                                10,
                                1_000,
                                10,
                                5,
                                1_000,
                                Set.of(BacklogLimit.values())),
                        1_000,
                        GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
        return new Group("g", Objects.requireNonNull(TopicFilter.parse("t")), 0, settings);
    }

    private void join(String... names) {
        for (String name : names) {
            FakeRecipient recipient = new FakeRecipient(name, 100);
            Worker worker = new Worker(group, recipient, Grant.of(1, false, false, 0, 1));
            recipients.add(recipient);
            workers.add(worker);
            group.workers().join(worker);
        }
    }

    private void disconnect(int index) {
        recipients.get(index).disconnect();
        group.workers().refresh(workers.get(index));
    }

    private String chosen(int times) {
        StringBuilder names = new StringBuilder();
        for (int i = 0; i < times; i++) {
            names.append(name(dispatcher.choose(group, Messages.of(1, i))));
        }
        return names.toString();
    }

    private static String name(Worker worker) {
        return worker == null ? "-" : worker.recipient().clientId();
    }

    /** Choosing needs nothing of the shard. */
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
            throw new AssertionError("not asked for");
        }

        @Override
        public void unclaim(Worker worker, long epoch) {
            throw new AssertionError("not asked for");
        }

        @Override
        public void enqueue(Group to, Message message, @Nullable MessageRef keep) {
            throw new AssertionError("not asked for");
        }

        @Override
        public void offerTaken(RedeliveryOffer offer) {
            throw new AssertionError("not asked for");
        }

        @Override
        public void backpressureReleased(Backpressure relieved) {
            throw new AssertionError("not asked for");
        }
    }
}
