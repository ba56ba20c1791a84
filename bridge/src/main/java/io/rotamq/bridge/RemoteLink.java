package io.rotamq.bridge;

import io.rotamq.bridge.relay.EchoFilter;
import io.rotamq.bridge.relay.Relay.Blame;
import io.rotamq.bridge.relay.Transfer;
import io.rotamq.bridge.remote.Dialer;
import io.rotamq.bridge.remote.RefusedRequests;
import io.rotamq.bridge.remote.RemoteConnection;
import io.rotamq.bridge.remote.RemoteSession;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.TopicMapping;
import io.rotamq.core.port.DropReason;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a bridge connected to the remote broker for as long as that is wanted. On the bridges'
 * thread.
 */
final class RemoteLink implements RemoteSession.Owner {

    /** How long a connection that is to end waits for the answers to its messages. */
    private static final long DRAIN_MILLIS = 2_000;

    /** A connection that ends sooner, and has carried nothing, does not reset the delay. */
    private static final long STABLE_MILLIS = 10_000;

    /** The bridge, while it has its session. */
    interface Owner {
        /** False while this broker's retained messages may still be on their way to the bridge. */
        boolean mayConnect();

        Set<TopicMapping> subscribed();

        void subscribed(Set<TopicMapping> mappings);

        /** The remote broker has accepted a connection, and has no session for it. */
        void sessionAbsent();

        void up(RemoteSession session);

        RemoteSession.RetainedState retained();

        void down();

        void received(Publish message, Runnable acknowledge);
    }

    private final BridgeContext context;
    private final BridgeLog log;
    private final Direction outbound;
    private final Direction inbound;
    private final Owner owner;
    private final EchoFilter echoes = new EchoFilter();
    private final RefusedRequests refused;

    /** Null while no connection is wanted. */
    private Dialer.@Nullable Login login;

    private @Nullable Dialer dialer;
    private @Nullable RemoteSession session;
    private @Nullable RemoteConnection last;
    private BridgeStatus.@Nullable Connection connection;
    private @Nullable CompletableFuture<Void> draining;
    private @Nullable String failure;
    private boolean keepsSession;
    private long drainDeadline;
    private long dialAt;
    private long delay;
    private long connectedAt;
    private long carriedBefore;

    RemoteLink(
            BridgeContext context,
            BridgeLog log,
            Direction outbound,
            Direction inbound,
            Owner owner) {
        this.context = context;
        this.log = log;
        this.outbound = outbound;
        this.inbound = inbound;
        this.owner = owner;
        this.refused = new RefusedRequests(context::now);
    }

    /**
     * Connects with this login, or with null disconnects. Completes once a connection under another
     * one has ended.
     */
    CompletableFuture<Void> want(Dialer.@Nullable Login next) {
        if (!Objects.equals(next, login)) {
            failure = null;
            if (dialer != null) {
                dialer.cancel();
                dialer = null;
            }
            if (session != null && draining == null) {
                draining = new CompletableFuture<>();
                drainDeadline = context.now() + DRAIN_MILLIS;
                outbound.relay.drain();
            }
        }
        login = next;
        refused.clear();
        outbound.relay.forgetRefusals();
        delay = 0;
        dialAt = 0;
        CompletableFuture<Void> ended =
                Objects.requireNonNullElse(draining, CompletableFuture.completedFuture(null));
        tick();
        return ended;
    }

    /** Disconnects without waiting. */
    void abort() {
        var _ = want(null);
        drainDeadline = 0;
        tick();
    }

    void tick() {
        long now = context.now();
        if (session != null && draining != null) {
            if (now >= drainDeadline
                    || (outbound.relay.inFlight() == 0 && inbound.relay.bytes() == 0)) {
                session.connection().disconnect();
                ended(Blame.NONE, "");
            }
        } else if (session != null) {
            session.tick();
        }
        if (session == null
                && dialer == null
                && login != null
                && now >= dialAt
                && owner.mayConnect()) {
            dialer =
                    new Dialer(
                            context.loop(),
                            context::now,
                            login,
                            last,
                            this::sessionAbsent,
                            this::connected,
                            this::failed);
            dialer.start();
        }
    }

    private void sessionAbsent() {
        echoes.clear();
        owner.sessionAbsent();
    }

    private void connected(RemoteConnection accepted) {
        BridgeDefinition bridge = Objects.requireNonNull(login).bridge();
        dialer = null;
        last = accepted;
        keepsSession = !bridge.client().cleanStart();
        connectedAt = context.now();
        carriedBefore = log.sent + log.received;
        session =
                new RemoteSession(
                        accepted, bridge, refused, outbound.relay, echoes, context::now, this);
        session.start();
    }

    private void failed(String cause) {
        dialer = null;
        failure = cause;
        log.error(cause);
        dropUnsentQos0();
        BridgeDefinition.Flow flow = Objects.requireNonNull(login).bridge().flow();
        long min = flow.minReconnectDelay().toMillis();
        delay = Math.clamp(2 * delay, min, flow.maxReconnectDelay().toMillis());
        // Spread, so that a fleet's bridges do not all return at once.
        dialAt =
                context.now()
                        + Math.max(
                                min, delay - ThreadLocalRandom.current().nextLong(delay / 4 + 1));
    }

    @Override
    public void ready() {
        if (draining != null) {
            return;
        }
        RemoteConnection open = Objects.requireNonNull(session).connection();
        connection =
                new BridgeStatus.Connection(
                        open.address().toString(),
                        open.isMqtt5() ? "5.0" : "3.1.1",
                        Objects.requireNonNull(login).clientId(),
                        Instant.now().truncatedTo(ChronoUnit.MILLIS).toString(),
                        open.sessionExpiry());
        failure = null;
        log.connected(
                "to %s with MQTT %s as %s"
                        .formatted(
                                connection.address(),
                                connection.protocol(),
                                connection.clientId()));
        owner.up(session);
        outbound.relay.connected(session);
    }

    @Override
    public Set<TopicMapping> subscribed() {
        return owner.subscribed();
    }

    @Override
    public RemoteSession.RetainedState retained() {
        return owner.retained();
    }

    @Override
    public void subscribed(Set<TopicMapping> mappings) {
        owner.subscribed(mappings);
    }

    @Override
    public void received(Publish message, Runnable acknowledge) {
        // While draining it stays unacknowledged, and the next connection gets it.
        if (draining == null || message.qos() == 0 || !keepsSession) {
            owner.received(message, acknowledge);
        }
    }

    @Override
    public void left(String problem) {
        log.error(problem);
    }

    @Override
    public void dropped(String problem, int qos) {
        log.error(problem);
        inbound.drop(DropReason.TOO_LARGE, problem, qos > 0);
    }

    @Override
    public void lost(Blame blame, String cause) {
        String text = Objects.requireNonNull(session).connection().address() + ": " + cause;
        TopicName suspect = blame == Blame.NONE ? null : outbound.relay.suspect();
        if (suspect != null) {
            text += "; " + suspicion(suspect);
        }
        boolean unexpected = draining == null;
        if (context.now() - connectedAt > STABLE_MILLIS
                || log.sent + log.received > carriedBefore) {
            delay = 0;
        }
        if (unexpected) {
            failed(text);
        }
        ended(unexpected ? blame : Blame.NONE, cause);
    }

    private static String suspicion(TopicName topic) {
        return "it is full, or refuses a message on %.200s".formatted(topic);
    }

    /** The broker is there, so only the message waits, and the other direction goes on. */
    private void reconnectSoon() {
        BridgeDefinition.Flow flow = Objects.requireNonNull(login).bridge().flow();
        long min = flow.minReconnectDelay().toMillis();
        outbound.relay.postpone(min, flow.maxReconnectDelay().toMillis());
        delay = 0;
        dialAt = context.now() + min;
    }

    private void ended(Blame blame, String cause) {
        boolean wasUp = connection != null;
        session = null;
        connection = null;
        echoes.disconnected();
        if (outbound.relay.disconnected(blame, cause)) {
            reconnectSoon();
        }
        if (keepsSession) {
            inbound.relay.remove(each -> each.original() != null && each.message().qos() > 0);
        }
        if (!isExpectedUp()) {
            dropUnsentQos0();
        }
        if (wasUp) {
            owner.down();
        }
        CompletableFuture<Void> drained = draining;
        draining = null;
        if (drained != null) {
            drained.complete(null);
        }
    }

    /** Whether QoS 0 messages may wait: it is connected, or about to be for the first time. */
    boolean isExpectedUp() {
        return login != null && failure == null;
    }

    /** A retained one stays, since it is the topic's state. */
    private void dropUnsentQos0() {
        for (Transfer each :
                outbound.relay.remove(one -> one.message().qos() == 0 && !one.message().retain())) {
            outbound.drop(
                    DropReason.OFFLINE,
                    Objects.requireNonNullElse(each.original(), each.message()),
                    false);
            each.acknowledge();
        }
    }

    void setReading(boolean reading) {
        if (session != null) {
            session.setReading(reading);
        }
    }

    /** Null unless messages can cross. */
    @Nullable RemoteSession session() {
        return connection == null ? null : session;
    }

    /** Null unless messages can cross. */
    BridgeStatus.@Nullable Connection connection() {
        return connection;
    }

    @Nullable String problem() {
        if (session == null || connection == null) {
            return failure;
        }
        String refusal = outbound.relay.refusal();
        TopicName suspect = outbound.relay.suspect();
        TopicName suspended = outbound.relay.suspendedTopic();
        String problem = session.problem();
        if (refusal != null) {
            problem = "it refuses messages for now (" + refusal + ")";
        } else if (suspect != null) {
            problem = suspicion(suspect);
        } else if (suspended != null) {
            problem =
                    "it closes the connection over messages on %.200s, so they become dead letters"
                            .formatted(suspended);
        }
        return problem == null ? null : connection.address() + ": " + problem;
    }
}
