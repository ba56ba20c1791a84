package io.rotamq.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.Transaction;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;

/**
 * One seeded run of a pool with the real dispatcher and gate. The broker reorders, repeats and
 * redelivers; workers crash; handlers and the store fail; tasks run in random order.
 */
final class PoolSimulation {
    private static final int RECORDS = 25;
    private static final int FAULTY_STEPS = 2000;
    private static final int MAX_STEPS = 100_000;

    private final Random random;
    private final FaultyStore database = new FaultyStore(this::fault, this::committed);
    private final Map<DeviceKey, Long> first = new HashMap<>();
    private final Map<DeviceKey, Long> next = new HashMap<>();
    private final List<Event> backlog = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private final int window;
    private int uncommitted;
    private int step;

    PoolSimulation(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        window = random.nextBoolean() ? 1 : 1 + random.nextInt(20);
        for (int i = random.nextInt(6); i >= 0; i--) {
            first.put(new DeviceKey("d" + i / 2, i % 2), (long) random.nextInt(100));
        }
        next.putAll(first);
        for (int i = 0; i < RECORDS; i++) {
            for (DeviceKey key : first.keySet()) {
                Event event =
                        new Event(
                                key,
                                first.get(key) + i,
                                new Message("t", new byte[] {(byte) i}, List.of()));
                backlog.addAll(Collections.nCopies(random.nextInt(10) == 0 ? 2 : 1, event));
                uncommitted++;
            }
        }
        for (int i = random.nextInt(4); i >= 0; i--) {
            members.add(new Member());
        }
    }

    void run() {
        while (uncommitted > 0 || !backlog.isEmpty() || members.stream().anyMatch(Member::isBusy)) {
            if (++step == MAX_STEPS) {
                throw new AssertionError("stalled with " + uncommitted + " records uncommitted");
            }
            int index = random.nextInt(members.size());
            if (fault() && random.nextInt(4) == 0) {
                backlog.addAll(
                        random.nextInt(backlog.size() + 1),
                        members.set(index, new Member()).inFlight);
            } else {
                members.get(index).step();
            }
        }
        assertThat(members)
                .as("idle devices take no memory")
                .allMatch(member -> member.dispatcher.isIdle());
        assertThat(database.memory.deadLetters(1)).isEmpty();
        assertThat(first.keySet())
                .allMatch(key -> database.memory.checkpoint(key).orElseThrow().parked() == 0);
    }

    private boolean fault() {
        return step < FAULTY_STEPS && random.nextInt(25) == 0;
    }

    private void committed(Event event) {
        assertThat(event.sequence())
                .as("the next effect of %s", event.key())
                .isEqualTo(next.put(event.key(), event.sequence() + 1));
        uncommitted--;
    }

    private Event orFail(Event event) throws IOException {
        if (fault()) {
            throw new IOException("injected");
        }
        return event;
    }

    private final class Member implements Scheduler {
        final List<Runnable> tasks = new ArrayList<>();
        final Queue<Event> inFlight = new ArrayDeque<>();
        final AckQueue acks = new AckQueue();
        final Gate<Transaction> gate =
                Gate.ordered(database.store(), Bootstrap.snapshot(first))
                        .clock(() -> Instant.EPOCH)
                        .build(
                                PoolSimulation.this::orFail,
                                (event, tx) -> {
                                    database.uncommitted.add(event);
                                    orFail(event);
                                });
        final Dispatcher<Transaction> dispatcher =
                new Dispatcher<>(
                        gate,
                        new DispatchSettings(
                                1 + random.nextInt(3),
                                1 + random.nextInt(8),
                                1 + random.nextInt(3),
                                FailurePolicy.QUARANTINE,
                                FailurePolicy.QUARANTINE),
                        this,
                        failure -> {
                            throw new AssertionError(failure);
                        });

        void step() {
            int choice = random.nextInt(40);
            if (choice == 0) {
                dispatcher.sweep();
                var operator =
                        Gate.ordered(database.memory, Bootstrap.snapshot(first))
                                .clock(() -> Instant.EPOCH)
                                .build((event, tx) -> {});
                database.memory.stopped(1).forEach(stopped -> operator.resume(stopped.key()));
            } else if (choice < 20 && inFlight.size() < window && !backlog.isEmpty()) {
                Event event = backlog.remove(random.nextInt(Math.min(backlog.size(), 8)));
                inFlight.add(event);
                dispatcher.submit(event, acks.add(() -> acknowledged(event))::run);
            } else if (!tasks.isEmpty()) {
                tasks.remove(random.nextInt(tasks.size())).run();
            }
        }

        private void acknowledged(Event event) {
            assertThat(event).as("acknowledged in order of arrival").isSameAs(inFlight.remove());
            if (event.sequence() >= next.get(event.key())) {
                try (Lease<?> lease = database.memory.acquire(List.of(event.key()))) {
                    assertThat(lease.parked(event.key(), event.sequence(), event.sequence() + 1))
                            .as("acknowledged, so committed or parked")
                            .hasSize(1);
                }
            }
        }

        boolean isBusy() {
            return !inFlight.isEmpty() || !tasks.isEmpty();
        }

        @Override
        public void prepare(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void commit(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void later(long millis, Runnable task) {
            tasks.add(task);
        }
    }
}
