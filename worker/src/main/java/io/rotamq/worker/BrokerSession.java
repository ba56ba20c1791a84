package io.rotamq.worker;

import io.rotamq.worker.client.MqttConnection;
import io.rotamq.worker.ledger.LedgerEntry;
import io.rotamq.worker.ledger.Subscription;
import io.rotamq.worker.ledger.SubscriptionLedger;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A worker's MQTT session across connections. The control thread changes it; any thread may read
 * it.
 */
final class BrokerSession {
    private static final System.Logger LOG = System.getLogger(Worker.class.getName());

    final SubscriptionLedger ledger = new SubscriptionLedger();

    private final SessionSettings settings;
    private final Semaphore window;
    private final Supplier<Receiver> receivers;
    private volatile Receiver receiver;
    private volatile @Nullable MqttConnection connection;
    private volatile boolean unreachable;

    BrokerSession(SessionSettings settings, Dispatcher<?> dispatcher, Consumer<Throwable> fatal) {
        this.settings = settings;
        window = new Semaphore(settings.options().receiveMaximum());
        receivers = () -> new Receiver(settings, ledger, dispatcher, window, fatal);
        receiver = receivers.get();
    }

    /**
     * Connects, and once more if the broker accepts the connection but it ends before the SUBACK.
     */
    void connectFirst() throws IOException {
        try {
            connect();
        } catch (IOException e) {
            if (connection == null || isConnected()) {
                throw e;
            }
            disconnect();
            connect();
        }
    }

    /** Connects and subscribes, also on a resumed session, whose subscriptions are unknown. */
    void connect() throws IOException {
        receiver = receivers.get();
        MqttConnection opened;
        try {
            opened = settings.connector().connect(settings.options(), receiver);
        } catch (IOException e) {
            unreachable = true;
            throw e;
        }
        unreachable = false;
        connection = opened;
        if (ledger.connectionGeneration() > 0 && !opened.sessionPresent()) {
            LOG.log(Level.WARNING, "The broker has not kept the session: records may be missing");
        }
        ledger.connected(opened.sessionPresent(), opened.identifiersAvailable());
        List<LedgerEntry> pending = new ArrayList<>();
        for (Subscription subscription : settings.subscriptions()) {
            if (subscription.identifier() != 0 && !opened.identifiersAvailable()) {
                throw new WorkerException(
                        "the broker or the client library does not offer subscription identifiers",
                        null);
            }
            pending.add(ledger.subscribing(subscription));
        }
        receiver.start();
        for (LedgerEntry entry : pending) {
            int code = opened.subscribe(entry.subscription());
            ledger.subscribed(entry, code);
            checkGranted(entry.subscription().filter(), code);
        }
    }

    private static void checkGranted(String filter, int code) throws IOException {
        if (code == 0) {
            throw new IOException("the broker grants only QoS 0 for " + filter);
        }
        if (code != 1) {
            throw new IOException(
                    "the broker refuses "
                            + filter
                            + " with reason code 0x"
                            + Integer.toHexString(code));
        }
    }

    void unsubscribe() throws IOException {
        MqttConnection current = connection;
        if (current == null || !isConnected()) {
            throw new IOException("not connected");
        }
        for (Subscription subscription : settings.subscriptions()) {
            current.unsubscribe(subscription.filter());
            ledger.unsubscribed(subscription.filter());
        }
    }

    Receiver receiver() {
        return receiver;
    }

    boolean isConnected() {
        return connection != null && !receiver.ended.isDone();
    }

    /** Whether the worker's own full window, and not the broker, keeps messages from arriving. */
    boolean isBlockedByWindow() {
        return !unreachable && window.availablePermits() == 0;
    }

    int unacknowledged() {
        return settings.options().receiveMaximum() - window.availablePermits();
    }

    void stopReceiving() {
        receiver.onDisconnect("closed");
    }

    void disconnect() {
        stopReceiving();
        MqttConnection current = connection;
        connection = null;
        if (current != null) {
            current.close();
        }
    }
}
