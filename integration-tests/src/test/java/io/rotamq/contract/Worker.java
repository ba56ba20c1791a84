package io.rotamq.contract;

import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/** A member that handles its jobs one by one on its own thread, and reconnects when it must. */
final class Worker implements AutoCloseable {
    /** What the worker does with a job. */
    enum Answer {
        ACKNOWLEDGE,
        REJECT,
        /** Leaves it unanswered and takes the next, as a concurrent worker with a stuck thread. */
        IGNORE,
        /** Answers nothing more on this connection. */
        HANG,
        CRASH
    }

    private final Function<String, Answer> handler;
    private final Supplier<RawClient> connect;
    private final Queue<String> delivered = new ConcurrentLinkedQueue<>();
    private final Queue<String> done = new ConcurrentLinkedQueue<>();
    private final AtomicInteger connections = new AtomicInteger(1);
    private volatile RawClient client;
    private volatile boolean closed;

    Worker(Supplier<RawClient> connect, Function<String, Answer> handler) {
        this.connect = connect;
        this.handler = handler;
        this.client = connect.get();
    }

    Worker start() {
        Thread.ofPlatform().daemon().start(this::run);
        return this;
    }

    private void run() {
        while (!closed) {
            try {
                work(client);
            } catch (AssertionError | UncheckedIOException e) {
                // The broker has closed the connection, or the test has.
            }
            client.close();
            reconnect();
        }
        client.close();
    }

    /** A node refuses CONNECT with 0x88 while etcd is slow, as it is on a busy machine. */
    private void reconnect() {
        while (!closed) {
            Await.elapsed(Duration.ofMillis(100));
            try {
                client = connect.get();
                connections.incrementAndGet();
                return;
            } catch (AssertionError | UncheckedIOException e) {
                // Tried again, as a real worker would.
            }
        }
    }

    private void work(RawClient connection) {
        boolean hung = false;
        while (!closed) {
            Received job = connection.poll(Duration.ofSeconds(1));
            if (job == null || job.type() != Type.PUBLISH || hung) {
                continue;
            }
            delivered.add(job.text());
            switch (handler.apply(job.text())) {
                case ACKNOWLEDGE -> {
                    // Whoever has seen the effect of the acknowledgement finds the job done.
                    synchronized (done) {
                        connection.acknowledge(job);
                        done.add(job.text());
                    }
                }
                case REJECT -> connection.send(AckPacket.puback(job.packetId()).code(0x80));
                case IGNORE -> {}
                case HANG -> hung = true;
                case CRASH -> {
                    // The broker has then read the earlier acknowledgements.
                    connection.ping();
                    return;
                }
            }
        }
    }

    /** Every job that it began, repeats included. */
    List<String> delivered() {
        return List.copyOf(delivered);
    }

    /** The jobs that it acknowledged. */
    List<String> done() {
        synchronized (done) {
            return List.copyOf(done);
        }
    }

    int connections() {
        return connections.get();
    }

    @Override
    public void close() {
        closed = true;
        client.close();
    }
}
