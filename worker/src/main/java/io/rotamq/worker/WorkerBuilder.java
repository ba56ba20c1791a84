package io.rotamq.worker;

import io.rotamq.worker.client.Connector;
import io.rotamq.worker.client.SessionOptions;
import io.rotamq.worker.event.Decoder;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.ledger.Explanation;
import io.rotamq.worker.ledger.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Configures a {@link Worker}. Only a subscription is required. */
public final class WorkerBuilder {
    private static final long MAX_SESSION_EXPIRY = 0xFFFF_FFFFL;

    private final Connector connector;
    private final String clientId;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private final Map<String, GroupOptions> groupOptions = new HashMap<>();
    private @Nullable Decoder decoder;
    private @Nullable BiConsumer<Event, Explanation> onDelivery;
    private int receiveMaximum = 512;
    private Duration sessionExpiry = Duration.ofSeconds(MAX_SESSION_EXPIRY);
    private int prepareThreads = Runtime.getRuntime().availableProcessors();
    private int commitThreads = 4;
    private int batchSize = 64;
    private int attempts = 5;
    private FailurePolicy onHandlerFailure = FailurePolicy.STOP_WORKER;
    private FailurePolicy onUndecodable = FailurePolicy.STOP_WORKER;

    WorkerBuilder(Connector connector, String clientId) {
        if (clientId.isBlank()) {
            throw new IllegalArgumentException("a worker needs a client id to resume its session");
        }
        this.connector = connector;
        this.clientId = clientId;
    }

    /** Adds a subscription, usually {@code $share/NAME/FILTER}. */
    public WorkerBuilder subscribe(String filter) {
        return subscribe(Subscription.of(filter));
    }

    /** Adds a QoS 1 subscription with an identifier or options. */
    public WorkerBuilder subscribe(Subscription subscription) {
        if (subscription.qos() != 1) {
            throw new IllegalArgumentException(
                    "a worker subscribes at QoS 1, not " + subscription.qos());
        }
        subscriptions.add(subscription);
        return this;
    }

    /** Joins the share group {@code $share/NAME/FILTER} with key filters or a type. */
    public WorkerBuilder subscribe(String filter, GroupOptions options) {
        return subscribe(Subscription.of(filter), options);
    }

    /**
     * Like {@link #subscribe(String, GroupOptions)}, with an identifier or subscription options.
     */
    public WorkerBuilder subscribe(Subscription subscription, GroupOptions options) {
        if (!subscription.isShared()) {
            throw new IllegalArgumentException(
                    "group options need a filter $share/NAME/FILTER, not " + subscription.filter());
        }
        subscribe(subscription);
        groupOptions.put(subscription.filter(), options);
        return this;
    }

    /**
     * Default: {@link Decoder#streamPosition} for a gate of that kind, else {@link
     * Decoder#userProperties}.
     */
    public WorkerBuilder decoder(Decoder decoder) {
        this.decoder = decoder;
        return this;
    }

    /**
     * Reports the ledger's explanation of each decoded PUBLISH, on the client's callback thread.
     */
    public WorkerBuilder onDelivery(BiConsumer<Event, Explanation> observer) {
        onDelivery = observer;
        return this;
    }

    /** The most unacknowledged messages, which bounds the device queues. Default: 512. */
    public WorkerBuilder receiveMaximum(int messages) {
        receiveMaximum = inRange("receiveMaximum", messages, 65_535);
        return this;
    }

    /**
     * How long the broker keeps the session of a disconnected worker. Default: for ever, because a
     * plain group and its jobs end with its last session.
     */
    public WorkerBuilder sessionExpiry(Duration expiry) {
        if (expiry.isNegative() || expiry.toSeconds() > MAX_SESSION_EXPIRY) {
            throw new IllegalArgumentException(
                    "sessionExpiry is 0 to " + MAX_SESSION_EXPIRY + " seconds, not " + expiry);
        }
        sessionExpiry = expiry;
        return this;
    }

    /** Default: the number of processors. */
    public WorkerBuilder prepareThreads(int threads) {
        prepareThreads = inRange("prepareThreads", threads, 1024);
        return this;
    }

    /** The most concurrent transactions. Default: 4. */
    public WorkerBuilder commitThreads(int threads) {
        commitThreads = inRange("commitThreads", threads, 1024);
        return this;
    }

    /** The most records in one database transaction. Default: 64. */
    public WorkerBuilder batchSize(int records) {
        batchSize = inRange("batchSize", records, 65_535);
        return this;
    }

    /** How often a failing handler is tried, and what follows. Default: 5, then stop the worker. */
    public WorkerBuilder onHandlerFailure(int attempts, FailurePolicy policy) {
        this.attempts = inRange("attempts", attempts, Integer.MAX_VALUE);
        onHandlerFailure = policy;
        return this;
    }

    /** Default: {@link FailurePolicy#STOP_WORKER}. */
    public WorkerBuilder onUndecodable(FailurePolicy policy) {
        onUndecodable = policy;
        return this;
    }

    /**
     * Connects, subscribes and starts feeding the gate. A connection lost later is re-established.
     *
     * @throws WorkerException if the broker is unreachable, or refuses the login or a subscription
     */
    public Worker start(Gate<?> gate) {
        if (subscriptions.isEmpty()) {
            throw new IllegalStateException("a worker needs a subscription");
        }
        SessionOptions options = new SessionOptions(clientId, receiveMaximum, sessionExpiry);
        boolean byPosition = gate.usesStreamPositions();
        Decoder standard = byPosition ? Decoder.streamPosition() : Decoder.userProperties();
        Worker worker =
                new Worker(
                        gate,
                        new SessionSettings(
                                connector,
                                options,
                                List.copyOf(subscriptions),
                                Map.copyOf(groupOptions),
                                byPosition,
                                decoder != null ? decoder : standard,
                                onDelivery),
                        new DispatchSettings(
                                commitThreads,
                                batchSize,
                                attempts,
                                onHandlerFailure,
                                onUndecodable),
                        prepareThreads);
        worker.start();
        return worker;
    }

    private static int inRange(String name, int value, int max) {
        if (value < 1 || value > max) {
            throw new IllegalArgumentException(name + " is 1 to " + max + ", not " + value);
        }
        return value;
    }
}
