package io.rotamq.cluster.etcd;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.rotamq.core.cluster.registry.Registry.Entry;
import io.rotamq.core.cluster.registry.Registry.Reading;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches reads into read-only transactions, which are linearizable like single reads and cost one
 * round of the quorum for all. Confined to the registry's thread.
 */
final class EtcdReads {

    /**
     * A queued read and its callback.
     *
     * @param since when it was queued, in {@link System#nanoTime}
     */
    record Read(String key, Reading reading, long since) {}

    private final EtcdKeys keys;
    private final EtcdCounters counters;
    private final Consumer<Runnable> callbacks;
    private final Deque<Read> waiting = new ArrayDeque<>();
    private @Nullable EtcdSession session;
    private int inFlight;

    EtcdReads(EtcdKeys keys, EtcdCounters counters, Consumer<Runnable> callbacks) {
        this.keys = keys;
        this.counters = counters;
        this.callbacks = callbacks;
    }

    void add(Read read) {
        waiting.add(read);
    }

    /** Sets the session; with null, reads wait. */
    void use(@Nullable EtcdSession next) {
        session = next;
        pump();
    }

    void pump() {
        EtcdSession current = session;
        while (current != null && EtcdWrites.isWorthSending(waiting.size(), inFlight)) {
            List<Read> batch = new ArrayList<>();
            while (!waiting.isEmpty() && batch.size() < EtcdWrites.MAXIMUM_OPERATIONS) {
                batch.add(waiting.remove());
            }
            send(current, batch);
        }
    }

    private void send(EtcdSession via, List<Read> batch) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (Read read : batch) {
            request.addSuccess(
                    RequestOp.newBuilder()
                            .setRequestRange(
                                    RangeRequest.newBuilder().setKey(keys.bytes(read.key()))));
        }
        inFlight++;
        via.read(
                request.build(),
                response -> {
                    inFlight--;
                    answered(batch, response);
                    pump();
                },
                status -> {
                    inFlight--;
                    batch.forEach(read -> fail(read, EtcdReply.text(status)));
                    pump();
                });
    }

    private void answered(List<Read> batch, TxnResponse response) {
        for (int i = 0; i < batch.size(); i++) {
            Reading reading = batch.get(i).reading();
            RangeResponse range = response.getResponses(i).getResponseRange();
            Entry found = range.getKvsCount() == 0 ? null : keys.entry(range.getKvs(0));
            counters.readings.incrementAndGet();
            callbacks.accept(() -> reading.found(found));
        }
    }

    private void fail(Read read, String reason) {
        counters.failures.incrementAndGet();
        callbacks.accept(() -> read.reading().failed(reason));
    }

    /** Fails the unsent reads that were queued before this time. */
    void expire(long before, String reason) {
        while (!waiting.isEmpty() && waiting.element().since() - before < 0) {
            fail(waiting.remove(), reason);
        }
    }
}
