package io.rotamq.bridge.local;

import io.rotamq.bridge.relay.Receiver;
import io.rotamq.bridge.relay.Relay;
import io.rotamq.bridge.relay.Transfer;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.TopicMapping;
import io.rotamq.core.Shard;
import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.ConnackProperties;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ConnectProperties;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Pingreq;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Suback;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.SubscribeRequest;
import io.rotamq.mqtt.Unsubscribe;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attachment of a bridge to its session: the source of the outbound messages, and the receiver
 * of the inbound ones. On the bridges' thread.
 */
public final class LocalSession implements Receiver, LocalConnection.Listener {

    /** Of the outbound QoS 0 messages that a bridge holds. */
    static final long MAX_QOS_0_BYTES = 8 << 20;

    private static final int MAX_WINDOW = 65_535;
    private static final int REQUEST_ID = Relay.LAST_PACKET_ID + 1;
    private static final long MAX_UNHANDLED_BYTES = 256 << 10;
    private static final int STEP_BYTES = 64;

    /** However small {@code max-inflight} is, the relay needs later messages to probe with. */
    private static final int MIN_WINDOW = 16;

    /**
     * Acknowledgements wait up to a millisecond, or until they fill one such part of the window.
     */
    private static final int ACK_BATCHES = 8;

    /** The bridge. */
    public interface Owner {
        /** Called before any message is. */
        void attached(BridgeState stored);

        void received(Publish message, Runnable acknowledge);

        /** See {@link Relay#answered}. */
        void answered(int packetId, int reasonCode, @Nullable String reason);

        void writable();

        /** Not called after {@link #close}. */
        void detached(ReasonCode code, String cause);
    }

    private final LocalNode local;
    private final BridgeDefinition bridge;
    private final Executor thread;
    private final ScheduledExecutorService timer;
    private final Owner owner;
    private final LocalConnection connection;
    private final Runnable flush = this::flush;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Those who wait for a SUBACK, in order. */
    private final Deque<CompletableFuture<Void>> subscribing = new ArrayDeque<>();

    /** Deliveries that wait for the stored state; null once that is read. */
    private @Nullable List<Publish> early = new ArrayList<>();

    private List<Consumer<LocalConnection>> steps = new ArrayList<>();
    private int window;
    private long qos0Bytes;
    private long stepBytes;
    private long unhandledBytes;
    private @Nullable Limits limits;
    private boolean flushScheduled;
    private boolean timerSet;
    private boolean needsPings;
    private boolean closing;

    /** After a refusal for now, the broker takes no QoS 1 message until one has DUP. */
    private boolean repeating;

    private @Nullable String refusal;
    private Disconnect end = Disconnect.of(ReasonCode.UNSPECIFIED_ERROR, Details.NONE);

    /**
     * @param timer runs its tasks on {@code thread}
     */
    public LocalSession(
            LocalNode local,
            BridgeDefinition bridge,
            Executor thread,
            ScheduledExecutorService timer,
            Owner owner) {
        this.local = local;
        this.bridge = bridge;
        this.thread = thread;
        this.timer = timer;
        this.owner = owner;
        this.window = Math.max(MIN_WINDOW, bridge.flow().maxInflight());
        this.connection = new LocalConnection(local, clientId(), thread, this);
    }

    public String clientId() {
        return LocalNode.clientId(bridge.name());
    }

    public void open() {
        ConnectProperties properties =
                new ConnectProperties(
                        ConnectProperties.NEVER,
                        MAX_WINDOW,
                        Long.MAX_VALUE,
                        0,
                        false,
                        true,
                        null,
                        null,
                        List.of());
        connection.open(
                new Connect(
                        ProtocolVersion.MQTT_5,
                        clientId(),
                        false,
                        0,
                        properties,
                        null,
                        bridge.localUsername(),
                        null));
    }

    /** Lets the session deliver more, if the messages that the bridge holds fill its window. */
    public void widen(int held) {
        if (held >= window && window < MAX_WINDOW) {
            window = Math.min(2 * held, MAX_WINDOW);
            var _ = local.widen(bridge.name(), window);
        }
    }

    /** Whether that definition needs no other CONNECT than this session's. */
    public boolean suits(BridgeDefinition other) {
        return Objects.equals(other.localUsername(), bridge.localUsername())
                && other.flow().maxInflight() == bridge.flow().maxInflight();
    }

    @Override
    public void received(Packet packet) {
        switch (packet) {
            case Publish message when early != null -> early.add(message);
            case Publish message when !closing -> deliver(message);
            case Puback(var id, var code, var details) -> {
                repeating |= code.isError() && !isFinal(code.code());
                owner.answered(id, code.code(), code.isError() ? text(code, details) : null);
            }
            case Connack connack -> answered(connack);
            case Suback suback -> {
                refusal =
                        suback.reasonCodes().stream()
                                .filter(ReasonCode::isError)
                                .findFirst()
                                .map(code ->
                                        "this broker refuses a subscription of the bridge: "
                                                + text(code, suback.details()))
                                .orElse(null);
                subscribing.remove().complete(null);
            }
            case Disconnect disconnect -> end = disconnect;
            default -> {}
        }
    }

    private static String text(ReasonCode code, Details details) {
        return Objects.requireNonNullElse(details.reasonString(), code.name());
    }

    private void answered(Connack connack) {
        ConnackProperties granted = connack.properties();
        if (connack.reasonCode().isError()) {
            end = Disconnect.of(connack.reasonCode(), granted.details());
            return;
        }
        needsPings = granted.serverKeepAlive() != null;
        limits =
                new Limits(
                        Math.min(
                                Objects.requireNonNullElse(granted.receiveMaximum(), 65_535),
                                bridge.flow().maxInflight()),
                        Objects.requireNonNullElse(granted.maximumQos(), 1),
                        !Boolean.FALSE.equals(granted.retainAvailable()));
        if (closing) {
            disconnect();
        } else {
            var _ = local.widen(bridge.name(), window).thenAcceptAsync(this::attached, thread);
        }
    }

    private void attached(LocalNode.Queue queue) {
        List<Publish> waiting = Objects.requireNonNull(early);
        if (!closing && queue.attached()) {
            early = null;
            owner.attached(BridgeState.of(bridge.name(), queue.filters().keySet()));
            waiting.forEach(this::deliver);
        }
    }

    private void deliver(Publish message) {
        int id = message.packetId();
        if (message.qos() > 0) {
            owner.received(message, () -> acknowledge(id));
            return;
        }
        long bytes = Transfer.bytes(message);
        owner.received(
                message,
                () -> {
                    qos0Bytes -= bytes;
                    connection.release(message);
                });
        qos0Bytes += bytes;
    }

    /** Whether the bridge holds as much QoS 0 as it may. */
    public boolean isFull() {
        return qos0Bytes >= MAX_QOS_0_BYTES;
    }

    /** Whether the session may have dropped QoS 0 since the last call. */
    public boolean hasOverflowed() {
        return connection.hasOverflowed();
    }

    /** A broker's PUBACKs come a few at a time, and each batch costs a wake-up and a commit. */
    private void acknowledge(int packetId) {
        append(0, to -> to.receivePuback(packetId));
        if (steps.size() >= bridge.flow().maxInflight() / ACK_BATCHES) {
            flushSoon();
        } else if (!timerSet) {
            timerSet = true;
            var _ =
                    timer.schedule(
                            () -> {
                                timerSet = false;
                                flushSoon();
                            },
                            1,
                            TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Gives the session the subscriptions of these mappings and no others. Completes with the queue
     * as it was before.
     *
     * @param replay whether those that it has already get the retained messages again
     */
    public CompletableFuture<LocalNode.Queue> subscribe(
            List<TopicMapping> mappings, boolean replay) {
        Map<String, Integer> wanted = new HashMap<>();
        int highest = limits().maximumQos();
        mappings.forEach(each ->
                wanted.merge(
                        each.local().filter().toString(),
                        Math.min(each.qos(), highest),
                        Math::max));
        return local.queue(bridge.name())
                .thenComposeAsync(
                        queue -> subscribe(wanted, queue.filters(), replay).thenApply(_ -> queue),
                        thread);
    }

    private CompletableFuture<Void> subscribe(
            Map<String, Integer> wanted, Map<String, Integer> present, boolean replay) {
        List<SubscribeRequest> missing =
                wanted.entrySet().stream()
                        .filter(each ->
                                replay || !each.getValue().equals(present.get(each.getKey())))
                        .map(each ->
                                new SubscribeRequest(
                                        each.getKey(), each.getValue(), true, true, replay ? 0 : 1))
                        .toList();
        List<String> extra =
                present.keySet().stream()
                        .filter(each ->
                                !wanted.containsKey(each)
                                        && !each.startsWith(BridgeSessions.STATE_PREFIX))
                        .toList();
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (missing.isEmpty() || closing) {
            refusal = null;
            done.complete(null);
        } else {
            subscribing.add(done);
            send(new Subscribe(REQUEST_ID, 0, missing, List.of()));
        }
        if (!extra.isEmpty()) {
            send(new Unsubscribe(REQUEST_ID + 1, extra, List.of()));
        }
        return done;
    }

    /** Why the session lacks a subscription; null if it does not. */
    public @Nullable String refusal() {
        return refusal;
    }

    /** Completes on a shard with whether the state is committed. */
    public CompletableFuture<Boolean> save(BridgeState state) {
        return local.save(bridge.name(), state);
    }

    /** Call several times a second. */
    public void tick() {
        if (needsPings) {
            send(Pingreq.INSTANCE);
        }
    }

    /** Runs an action on the session's shard, in order with the packets. */
    public void onShard(Consumer<Shard> action) {
        add(0, to -> action.accept(to.shard()));
    }

    /** Of what has been passed to the shard, and is not handled yet. */
    public long unhandledBytes() {
        return unhandledBytes;
    }

    @Override
    public Limits limits() {
        return Objects.requireNonNull(limits);
    }

    @Override
    public boolean isWritable() {
        return unhandledBytes < MAX_UNHANDLED_BYTES;
    }

    /** This broker answers 0x83 only for what it will never take. */
    @Override
    public boolean isFinal(int reasonCode) {
        return Relay.isPermanent(reasonCode)
                || reasonCode == ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR.code();
    }

    @Override
    public void confirm(Runnable arrived) {
        add(0, _ -> thread.execute(arrived));
    }

    @Override
    public void publish(Publish message) {
        Publish packet = repeating && message.qos() > 0 ? withDup(message) : message;
        repeating &= message.qos() == 0;
        add(Transfer.bytes(packet), to -> to.receive(packet));
    }

    private static Publish withDup(Publish message) {
        return new Publish(
                message.topic(),
                message.payload(),
                message.qos(),
                message.retain(),
                true,
                message.packetId(),
                message.messageExpiry(),
                message.properties());
    }

    private void send(Packet packet) {
        add(0, to -> to.receive(packet));
    }

    private void add(long bytes, Consumer<LocalConnection> step) {
        append(bytes, step);
        flushSoon();
    }

    private void append(long bytes, Consumer<LocalConnection> step) {
        steps.add(step);
        stepBytes += bytes + STEP_BYTES;
        unhandledBytes += bytes + STEP_BYTES;
    }

    /** The steps of one turn of this thread wake the shard once. */
    private void flushSoon() {
        if (!flushScheduled && !steps.isEmpty()) {
            flushScheduled = true;
            thread.execute(flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        connection.post(new LocalConnection.Batch(steps, stepBytes));
        steps = new ArrayList<>();
        stepBytes = 0;
    }

    @Override
    public void handled(long bytes) {
        unhandledBytes -= bytes;
        if (!closing) {
            owner.writable();
        }
    }

    /** Completes once the session is offline. */
    public CompletableFuture<Void> close() {
        if (!closing && limits != null) {
            disconnect();
        }
        closing = true;
        return closed;
    }

    private void disconnect() {
        send(Disconnect.of(ReasonCode.SUCCESS, Details.NONE));
    }

    @Override
    public void closed() {
        boolean expected = closing;
        closing = true;
        closed.complete(null);
        if (!expected) {
            owner.detached(end.reasonCode(), text(end.reasonCode(), end.details()));
        }
    }
}
