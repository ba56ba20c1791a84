package io.rotamq.worker;

import io.rotamq.worker.client.MqttConnection;
import io.rotamq.worker.event.Printable;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.ledger.LedgerEntry;
import io.rotamq.worker.ledger.Subscription;
import io.rotamq.worker.ledger.SubscriptionLedger;
import io.rotamq.worker.position.Progress;
import io.rotamq.worker.store.StoreException;
import io.rotamq.worker.store.StoreIdentity;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A worker's MQTT session across connections. The control thread changes it; any thread may read
 * it.
 */
final class BrokerSession {
    private static final System.Logger LOG = System.getLogger(Worker.class.getName());

    /**
     * "Implementation specific error", as a plain group answers a request for explicit settlement.
     */
    private static final int REFUSED = 0x83;

    private static final String REASON = "; rotamq clients refusals shows the reason";

    final SubscriptionLedger ledger = new SubscriptionLedger();

    private final SessionSettings settings;
    private final Gate<?> gate;
    private final Window window;
    private final Supplier<Receiver> receivers;
    private volatile Receiver receiver;
    private volatile @Nullable MqttConnection connection;
    private volatile boolean unreachable;

    /** The subscriptions that settle explicitly, which only durable groups do. */
    private volatile List<Subscription> durable = List.of();

    /** The properties that name the gate's store; null until a broker has needed them. */
    private @Nullable List<Map.Entry<String, String>> store;

    BrokerSession(
            SessionSettings settings,
            Gate<?> gate,
            Dispatcher<?> dispatcher,
            Consumer<Throwable> fatal) {
        this.gate = gate;
        this.settings = settings;
        window = new Window(settings.options().receiveMaximum(), settings.subscriptions().size());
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
        boolean offersSettlement = receiver.jobs.connected(opened);
        receiver.start();
        List<Subscription> explicit = new ArrayList<>();
        List<Subscription> plain = new ArrayList<>();
        for (LedgerEntry entry : pending) {
            (subscribe(opened, entry, offersSettlement) ? explicit : plain)
                    .add(entry.subscription());
        }
        durable = List.copyOf(explicit);
        receiver.jobs.subscribed(plain);
    }

    /** Asks for explicit settlement first, and returns whether it was granted. */
    private boolean subscribe(MqttConnection opened, LedgerEntry entry, boolean offersSettlement)
            throws IOException {
        Subscription subscription = entry.subscription();
        String filter = subscription.filter();
        GroupOptions options = settings.groupOptions().getOrDefault(filter, GroupOptions.DEFAULT);
        List<Map.Entry<String, String>> properties = new ArrayList<>(options.userProperties());
        int code = REFUSED;
        if (offersSettlement && subscription.isShared()) {
            properties.addAll(store());
            List<Map.Entry<String, String>> request = new ArrayList<>(properties);
            request.add(ExplicitJobs.REQUEST);
            if (settings.needsDurableGroups()) {
                request.add(Map.entry(Progress.PROPERTY, ""));
            }
            code = opened.subscribe(subscription, request);
        }
        boolean explicit = code != REFUSED;
        if (!explicit && settings.needsDurableGroups()) {
            throw new IOException(
                    "a gate by stream position needs a durable group of RotaMQ, and "
                            + filter
                            + (offersSettlement
                                    ? " is none, or refuses the group options or a second store"
                                            + REASON
                                    : " is on a broker that gives no stream ids"));
        }
        if (!explicit) {
            code = opened.subscribe(subscription, properties);
        }
        ledger.subscribed(entry, code);
        checkGranted(filter, code);
        return explicit;
    }

    private List<Map.Entry<String, String>> store() throws IOException {
        try {
            if (store == null) {
                store = gate.storeIdentity().map(StoreIdentity::property).stream().toList();
            }
            return store;
        } catch (StoreException e) {
            throw new IOException("cannot identify the store: " + Printable.of(e), e);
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
                            + Integer.toHexString(code)
                            + likelyCause(code));
        }
    }

    private static String likelyCause(int code) {
        return switch (code) {
            case REFUSED ->
                    ": check the subscription type, the start and the key filters, and that the"
                            + " group has no other store"
                            + REASON;
            case 0x87 -> ": not authorized";
            case 0x97 -> ": the group is exclusive or full";
            default -> "";
        };
    }

    /**
     * Tells durable groups that the coming disconnect is orderly, so that they count no attempt. A
     * plain group must keep this member, or it would stop queueing for it.
     */
    void leaveDurableGroups() {
        MqttConnection current = connection;
        if (current == null) {
            return;
        }
        try {
            for (Subscription subscription : durable) {
                current.unsubscribe(subscription.filter());
                ledger.unsubscribed(subscription.filter());
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "Could not unsubscribe: " + Printable.of(e));
        }
    }

    boolean settlesExplicitly() {
        return !durable.isEmpty();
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
        return !unreachable && window.isFull();
    }

    int unacknowledged() {
        return window.used();
    }

    void stopReceiving() {
        receiver.stop("closed");
    }

    void disconnect() {
        stopReceiving();
        MqttConnection current = connection;
        connection = null;
        if (current != null) {
            current.close();
        }
        receiver.jobs.disconnected();
    }
}
