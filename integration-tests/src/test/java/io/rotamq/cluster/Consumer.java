package io.rotamq.cluster;

import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A client that takes what comes and acknowledges it, on a thread of its own, until its connection
 * ends. Its methods are for other threads.
 */
final class Consumer implements AutoCloseable {
    private static final Duration LOOK = Duration.ofMillis(5);

    /** A delivery, and when it came by {@link System#nanoTime}. */
    record Taken(Received delivery, long at) {
        String text() {
            return delivery.text();
        }
    }

    private final RawClient client;
    private final Queue<Taken> taken = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> wishes = new ConcurrentLinkedQueue<>();
    private volatile boolean leaving;
    private volatile boolean acknowledging = true;
    private volatile int disconnectCode = -1;
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    private Consumer(RawClient client) {
        this.client = client;
    }

    /** Takes over a client that is connected, and subscribed perhaps. */
    static Consumer of(RawClient client) {
        Consumer consumer = new Consumer(client);
        Thread.ofVirtual().start(consumer::run);
        return consumer;
    }

    private void run() {
        try {
            while (!leaving) {
                for (Runnable wish = wishes.poll(); wish != null; wish = wishes.poll()) {
                    wish.run();
                }
                Received packet = client.poll(LOOK);
                if (packet != null) {
                    take(packet);
                }
            }
        } catch (AssertionError | UncheckedIOException e) {
            // Closed by the broker, or by the test.
        } finally {
            end.complete(null);
        }
    }

    private void take(Received packet) {
        if (packet.type() == Type.DISCONNECT) {
            disconnectCode = packet.code();
        } else if (packet.type() == Type.PUBLISH) {
            taken.add(new Taken(packet, System.nanoTime()));
            if (acknowledging) {
                client.acknowledge(packet);
            }
        }
    }

    /** Has the client do something between two deliveries; its answer. */
    <T> T ask(Function<RawClient, T> wish) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        wishes.add(() -> {
            try {
                answer.complete(wish.apply(client));
            } catch (AssertionError | RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer.orTimeout(30, TimeUnit.SECONDS).join();
    }

    /** From now on it acknowledges nothing. */
    void stick() {
        ask(any -> {
            acknowledging = false;
            return any;
        });
    }

    /** When {@link #awaitEnd} has returned: the code the broker ended it with; -1: none. */
    int disconnectCode() {
        return disconnectCode;
    }

    /** Until its connection is closed by the broker. */
    void awaitEnd(Duration patience) {
        end.orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    boolean hasEnded() {
        return end.isDone();
    }

    List<Taken> taken() {
        return List.copyOf(taken);
    }

    List<String> texts() {
        return taken.stream().map(Taken::text).toList();
    }

    int count() {
        return taken.size();
    }

    /** Breaks the connection without a word. */
    void cut() {
        leaving = true;
        if (!end.isDone()) {
            client.reset();
        }
    }

    /** Says goodbye. */
    @Override
    public void close() {
        if (!end.isDone()) {
            ask(each -> {
                leaving = true;
                each.leave();
                return each;
            });
        }
    }
}
