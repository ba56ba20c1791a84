package io.rotamq.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.Fresh;
import io.rotamq.worker.client.Connector;
import io.rotamq.worker.client.MqttConnection;
import io.rotamq.worker.client.SessionOptions;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.ledger.PacketInfo;
import io.rotamq.worker.ledger.Subscription;
import io.rotamq.worker.testkit.Adapter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A worker on the HiveMQ or the Paho client that settles explicitly, runs as many jobs at once as
 * its Receive Maximum, and reconnects when it must.
 */
final class ClientWorker implements AutoCloseable {
    /** How an attempt ends. */
    enum Result {
        DONE,
        RETRY,
        RETURN,
        /** The job gets no answer. */
        SILENCE,
        /** The connection ends without an answer. */
        DISCONNECT
    }

    @FunctionalInterface
    interface Handler {
        Result run(String job) throws InterruptedException;
    }

    final String id = Fresh.id();

    private final TestGroup group;
    private final int index;
    private final int concurrency;
    private final Handler handler;
    private final List<Map.Entry<String, String>> request = new ArrayList<>();
    private final ExecutorService jobs = Executors.newVirtualThreadPerTaskExecutor();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    /**
     * @param index chooses its node and its client library
     */
    ClientWorker(
            TestGroup group, int index, int concurrency, Handler handler, String... keyFilters) {
        this.group = group;
        this.index = index;
        this.concurrency = concurrency;
        this.handler = handler;
        request.add(Map.entry("settle", "explicit"));
        for (String keys : keyFilters) {
            request.add(Map.entry("key-filter", group.name + "/" + keys));
        }
    }

    void start() {
        Thread.ofPlatform().daemon().start(this::run);
    }

    private void run() {
        while (!closed.isDone()) {
            try {
                new Connection().serve();
            } catch (IOException | AssertionError e) {
                // Its node is down or busy. A real worker would try again too.
                Await.elapsed(Duration.ofMillis(100));
            }
        }
    }

    @Override
    public void close() {
        closed.complete(true);
        jobs.shutdownNow();
    }

    private final class Connection implements Connector.Listener {
        private final CompletableFuture<MqttConnection> opened = new CompletableFuture<>();
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        void serve() throws IOException {
            Connector connector =
                    (index % 2 == 0 ? Adapter.HIVEMQ : Adapter.PAHO)
                            .to(group.brokers.node(index).port());
            SessionOptions options = new SessionOptions(id, concurrency, Duration.ZERO);
            try (MqttConnection connection = connector.connect(options, this)) {
                opened.complete(connection);
                if (connection.subscribe(Subscription.of(group.subscription()), request) != 1) {
                    throw new IOException("the subscription is refused");
                }
                CompletableFuture.anyOf(ended, closed).join();
            }
        }

        @Override
        public void onMessage(Message job, PacketInfo packet, Runnable acknowledge) {
            acknowledge.run();
            if (!closed.isDone()) {
                jobs.execute(() -> work(job));
            }
        }

        private void work(Message job) {
            try {
                switch (handler.run(new String(job.payload(), UTF_8))) {
                    case DONE -> settle(job, "done");
                    case RETRY -> settle(job, "retry");
                    case RETURN -> settle(job, "return");
                    case SILENCE -> {}
                    case DISCONNECT -> ended.complete(true);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void settle(Message job, String result) {
            String topic = job.lastUserProperty("rotamq-settle").orElseThrow();
            opened.join().publish(topic, result.getBytes(UTF_8));
        }

        @Override
        public void onDisconnect(String reason) {
            ended.complete(true);
        }
    }
}
