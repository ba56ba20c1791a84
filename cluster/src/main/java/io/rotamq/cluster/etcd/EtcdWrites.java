package io.rotamq.cluster.etcd;

import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Status;
import io.rotamq.cluster.etcd.EtcdWrite.Result;
import io.rotamq.core.cluster.registry.Registry.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Batches writes into transactions, several of which may be in flight. Each key has at most one
 * write in flight, which keeps its writes in order even if some fail. Conditional writes, for which
 * CONNECTs and wills wait, take turns with the others, for which SUBACKs do. Confined to the
 * registry's thread.
 *
 * <p>Every transaction is conditional on this process's fence key, which each new session rewrites.
 * So a delayed transaction of an abandoned session cannot be applied after a later write.
 */
final class EtcdWrites {
    /** etcd allows 128 operations per transaction, including nested ones. */
    static final int MAXIMUM_OPERATIONS = 120;

    /** A third of etcd's default request limit. */
    private static final int MAXIMUM_BYTES = 1 << 19;

    /** More would queue in etcd, where they delay the renewal of leases. */
    private static final int MAXIMUM_BATCHES = 2;

    /** Sends transactions. Exactly one callback is called for each, once and asynchronously. */
    interface Sender {
        void send(TxnRequest batch, Consumer<TxnResponse> success, Consumer<Status> failure);

        /** Adds the fence condition to a transaction. */
        TxnRequest.Builder begin(TxnRequest.Builder batch);

        long lease();

        /** Whether it can still send. */
        boolean isOpen();

        /** Whether etcd's quota is known to be used up. */
        boolean isFull();

        /** The fence key has changed: the transaction was not applied, and no later one will be. */
        void fenced();

        /** A write was applied that the watch must report. */
        void changed(long revision);
    }

    private final EtcdKeys keys;
    private final EtcdCounters counters;
    private final Consumer<Runnable> callbacks;
    private final Map<String, Deque<EtcdWrite>> byKey = new HashMap<>();
    private final Deque<String> conditional = new ArrayDeque<>();
    private final Deque<String> unconditional = new ArrayDeque<>();
    private @Nullable Sender sender;
    private int inFlight;

    EtcdWrites(EtcdKeys keys, EtcdCounters counters, Consumer<Runnable> callbacks) {
        this.keys = keys;
        this.counters = counters;
        this.callbacks = callbacks;
    }

    void add(EtcdWrite write) {
        counters.waiting.incrementAndGet();
        Deque<EtcdWrite> queue =
                byKey.computeIfAbsent(write.write().key(), _ -> new ArrayDeque<>(1));
        queue.add(write);
        if (queue.size() == 1) {
            ready(write);
        }
    }

    private Deque<EtcdWrite> queue(String key) {
        return Objects.requireNonNull(byKey.get(key));
    }

    private void ready(EtcdWrite first) {
        (first.isConditional() ? conditional : unconditional).add(first.write().key());
    }

    /** Sets the sender; with null, writes wait. */
    void use(@Nullable Sender next) {
        sender = next;
        pump();
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    /** Sends batches up to the limit on those in flight. */
    void pump() {
        Sender current = sender;
        while (current != null
                && isWorthSending(conditional.size() + unconditional.size(), inFlight)) {
            List<EtcdWrite> batch = next();
            if (current.isFull()) {
                sendApart(current, batch);
            } else {
                send(current, batch);
            }
        }
    }

    /**
     * Keeps what a full etcd takes from failing with what it refuses. A refused batch cannot be
     * bisected instead: etcd also reports a lack of space for a transaction that it has applied.
     */
    private void sendApart(Sender via, List<EtcdWrite> batch) {
        batch.stream()
                .collect(Collectors.groupingBy(EtcdWrite::cost))
                .values()
                .forEach(alike -> send(via, alike));
    }

    /**
     * A transaction costs etcd and every watcher far more than an operation in it. So one that is
     * not full waits for those in flight, and grows meanwhile.
     */
    static boolean isWorthSending(int operations, int inFlight) {
        return inFlight == 0
                ? operations > 0
                : operations >= MAXIMUM_OPERATIONS && inFlight < MAXIMUM_BATCHES;
    }

    private List<EtcdWrite> next() {
        List<EtcdWrite> batch = new ArrayList<>();
        int bytes = 0;
        while (batch.size() < MAXIMUM_OPERATIONS) {
            boolean takeConditional =
                    unconditional.isEmpty() || (!conditional.isEmpty() && batch.size() % 2 == 0);
            Deque<String> from = takeConditional ? conditional : unconditional;
            String key = from.peek();
            if (key == null) {
                break;
            }
            EtcdWrite first = queue(key).element();
            bytes += first.size();
            if (bytes > MAXIMUM_BYTES && !batch.isEmpty()) {
                break;
            }
            from.remove();
            batch.add(first);
        }
        return batch;
    }

    private void send(Sender via, List<EtcdWrite> batch) {
        TxnRequest.Builder request = via.begin(TxnRequest.newBuilder());
        batch.forEach(each -> request.addSuccess(each.operation(keys, via.lease())));
        inFlight++;
        counters.batches.incrementAndGet();
        via.send(
                request.build(),
                response -> {
                    inFlight--;
                    answered(via, batch, response);
                    pump();
                },
                status -> {
                    inFlight--;
                    refused(via, batch, status);
                    pump();
                });
    }

    private void answered(Sender via, List<EtcdWrite> batch, TxnResponse response) {
        if (!response.getSucceeded()) {
            batch.forEach(this::ready);
            via.fenced();
            return;
        }
        long revision = response.getHeader().getRevision();
        for (int i = 0; i < batch.size(); i++) {
            EtcdWrite write = batch.get(i);
            switch (EtcdWrite.result(response.getResponses(i))) {
                case Result.Done(boolean changed) -> {
                    if (changed) {
                        via.changed(revision);
                    }
                    counters.writes.incrementAndGet();
                    complete(write, () -> write.answer().written(revision));
                }
                case Result.Conflict(var present) -> {
                    counters.conflicts.incrementAndGet();
                    Entry entry = present.isEmpty() ? null : keys.entry(present.getFirst());
                    complete(write, () -> write.answer().conflicted(entry));
                }
            }
        }
    }

    /** Bisects a rejected batch, so that one bad write does not fail the others. */
    private void refused(Sender via, List<EtcdWrite> batch, Status status) {
        boolean definite =
                switch (status.getCode()) {
                    case INVALID_ARGUMENT, PERMISSION_DENIED -> true;
                    default -> false;
                };
        if (definite && batch.size() > 1 && via.isOpen()) {
            int half = batch.size() / 2;
            send(via, batch.subList(0, half));
            send(via, batch.subList(half, batch.size()));
        } else {
            batch.forEach(each -> fail(each, EtcdReply.text(status)));
        }
    }

    private void fail(EtcdWrite write, String reason) {
        counters.failures.incrementAndGet();
        complete(write, () -> write.answer().failed(reason));
    }

    /** Completes a key's first write. Its next write is scheduled before the callback runs. */
    private void complete(EtcdWrite write, Runnable answer) {
        String key = write.write().key();
        Deque<EtcdWrite> queue = queue(key);
        queue.remove();
        EtcdWrite next = queue.peek();
        if (next == null) {
            byKey.remove(key);
        } else {
            ready(next);
        }
        counters.waiting.decrementAndGet();
        callbacks.accept(answer);
    }

    /** Fails the unsent writes that were queued before this time. */
    void expire(long before, String reason) {
        int failed = 1;
        while (failed > 0) {
            failed = expire(conditional, before, reason) + expire(unconditional, before, reason);
        }
    }

    /** Checks the oldest write of each key; the caller repeats this for their successors. */
    private int expire(Deque<String> from, long before, String reason) {
        int failed = 0;
        for (int left = from.size(); left > 0; left--) {
            String key = from.remove();
            EtcdWrite first = queue(key).element();
            if (first.since() - before < 0) {
                fail(first, reason);
                failed++;
            } else {
                from.add(key);
            }
        }
        return failed;
    }
}
