package io.rotamq.bench.worker;

import io.rotamq.worker.Worker;
import io.rotamq.worker.WorkerBuilder;
import io.rotamq.worker.client.Connector;
import io.rotamq.worker.client.MqttConnection;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.ledger.PacketInfo;
import io.rotamq.worker.ledger.Subscription;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Feeds a worker numbered records as fast as it takes them, so that no broker is measured. */
final class SyntheticSource implements MqttConnection {
    static final byte[] PAYLOAD = new byte[64];

    private final Semaphore acknowledged = new Semaphore(0);
    private final String prefix;
    private final int devices;
    private Connector.@Nullable Listener listener;
    private long sent;

    SyntheticSource(String prefix, int devices) {
        this.prefix = prefix;
        this.devices = devices;
    }

    WorkerBuilder worker() {
        Connector connector =
                (options, events) -> {
                    listener = events;
                    return this;
                };
        return Worker.builder(connector, "bench").subscribe("meters");
    }

    /**
     * Sends while the condition holds, waits for every acknowledgement, and returns their number.
     */
    int send(IntPredicate more) throws InterruptedException {
        int count = 0;
        for (; more.test(count); count++, sent++) {
            var identity =
                    List.of(
                            Map.entry("device", prefix + sent % devices),
                            Map.entry("sequence", Long.toString(sent / devices)));
            Objects.requireNonNull(listener)
                    .onMessage(
                            new Message("meters", PAYLOAD, identity),
                            PacketInfo.HIDDEN,
                            acknowledged::release);
        }
        if (!acknowledged.tryAcquire(count, 1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("the worker did not acknowledge every record");
        }
        return count;
    }

    @Override
    public boolean sessionPresent() {
        return false;
    }

    @Override
    public boolean identifiersAvailable() {
        return false;
    }

    @Override
    public int subscribe(Subscription subscription) {
        return subscription.qos();
    }

    @Override
    public void unsubscribe(String filter) {}

    @Override
    public void close() {}
}
