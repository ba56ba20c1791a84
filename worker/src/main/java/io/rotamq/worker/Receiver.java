package io.rotamq.worker;

import io.rotamq.worker.client.Connector;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.ledger.Explanation;
import io.rotamq.worker.ledger.PacketInfo;
import io.rotamq.worker.ledger.SubscriptionLedger;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one connection's messages and hands them to the dispatcher, on the client's callback
 * thread.
 */
final class Receiver implements Connector.Listener {
    private static final long POLL_MILLIS = 100;

    /** Completes, with the reason, when the connection takes no more messages. */
    final CompletableFuture<String> ended = new CompletableFuture<>();

    final ExplicitJobs jobs;

    private final CountDownLatch started = new CountDownLatch(1);
    private final AckQueue acks = new AckQueue();
    private final AtomicLong received = new AtomicLong();
    private final SessionSettings settings;
    private final SubscriptionLedger ledger;
    private final Dispatcher<?> dispatcher;
    private final Window window;
    private final Consumer<Throwable> fatal;

    Receiver(
            SessionSettings settings,
            SubscriptionLedger ledger,
            Dispatcher<?> dispatcher,
            Window window,
            Consumer<Throwable> fatal) {
        this.settings = settings;
        this.ledger = ledger;
        this.dispatcher = dispatcher;
        this.window = window;
        this.fatal = fatal;
        jobs = new ExplicitJobs(dispatcher.counters);
    }

    /** Lets messages in, once the ledger knows the connection and its subscriptions. */
    void start() {
        started.countDown();
    }

    long received() {
        return received.get();
    }

    @Override
    public void onMessage(Message message, PacketInfo packet, Runnable acknowledge) {
        received.incrementAndGet();
        try {
            started.await();
            String settleTopic = jobs.settleTopic(message);
            if (admit(settleTopic != null)) {
                dispatch(message, packet, delivery(message, settleTopic, acknowledge));
            }
        } catch (InterruptedException _) {
            stop("interrupted");
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            // A client library would swallow this, or acknowledge the message.
            fatal.accept(e);
        }
    }

    private Acknowledger delivery(
            Message message, @Nullable String settleTopic, Runnable acknowledge) {
        if (settleTopic != null) {
            Runnable receipt = acks.add(() -> jobs.acknowledgeIfConnected(acknowledge));
            return jobs.hold(message, settleTopic, receipt, window.jobs::release);
        }
        Runnable finish =
                acks.add(() -> {
                    acknowledge.run();
                    window.messages.release();
                });
        return finish::run;
    }

    /**
     * Blocks at the limit, which Receive Maximum alone does not enforce for QoS 0 or across
     * reconnects.
     */
    private boolean admit(boolean explicit) throws InterruptedException {
        if (!explicit && settings.needsDurableGroups() && ledger.connectionGeneration() == 1) {
            // Sent for an older subscription of the session; the next connection has the new one.
            stop("the resumed session delivered a message without its stream position");
        }
        Semaphore permits = explicit ? window.jobs : window.messages;
        while (!ended.isDone()) {
            if (permits.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                return true;
            }
        }
        return false;
    }

    private void dispatch(Message message, PacketInfo packet, Acknowledger delivery) {
        Event event;
        try {
            event =
                    Objects.requireNonNull(
                            settings.decoder().decode(message), "the decoder returned null");
        } catch (Exception e) {
            dispatcher.undecodable(message, e, delivery);
            return;
        }
        BiConsumer<Event, Explanation> observer = settings.onDelivery();
        if (observer != null) {
            observer.accept(event, ledger.received(event.id(), message.topic(), packet));
        }
        dispatcher.submit(event, delivery);
    }

    @Override
    public void onDisconnect(String reason) {
        jobs.disconnected();
        stop(reason);
    }

    /** Takes no more messages; those taken can still be acknowledged. */
    void stop(String reason) {
        ended.complete(reason);
        started.countDown();
    }
}
