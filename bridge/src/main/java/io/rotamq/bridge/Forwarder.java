package io.rotamq.bridge;

import io.rotamq.bridge.local.BridgeState;
import io.rotamq.bridge.local.LocalNode;
import io.rotamq.bridge.local.LocalSession;
import io.rotamq.bridge.relay.Transfer;
import io.rotamq.bridge.remote.Dialer;
import io.rotamq.bridge.remote.PublishPackets;
import io.rotamq.bridge.remote.RemoteSession;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.TopicMapping;
import io.rotamq.core.port.DropReason;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A bridge while it has its session: joins that to the remote broker. On the bridges' thread. */
final class Forwarder implements RemoteLink.Owner {

    /** Above this, the remote broker is not read. */
    private static final int MAX_INBOUND_BYTES = 8 << 20;

    /** Up to this, more of the queue is read to find a message to probe with. */
    private static final int MAX_SEARCHED_BYTES = 8 << 20;

    /** An ACL may take a subscription away at any time, or allow it again. */
    private static final long REVIEW_MILLIS = 2_000;

    final Direction outbound;
    final Direction inbound;
    final RemoteLink link;

    private final BridgeContext context;
    private final BridgeLog log;
    private final LocalSession session;
    private final RetainedMirror mirror;
    private final InboundRetained retained;
    private BridgeDefinition bridge;
    private BridgeState state;
    private boolean stopping;
    private boolean connectedBefore;
    private boolean sessionAbsent;
    private int subscribing;
    private long reviewAt;

    Forwarder(
            BridgeContext context,
            BridgeLog log,
            LocalSession session,
            BridgeDefinition bridge,
            BridgeState state) {
        this.context = context;
        this.log = log;
        this.session = session;
        this.bridge = bridge;
        this.state = state;
        this.connectedBefore = state.connected();
        this.outbound = new Direction(context, session, log, true, state.id());
        this.inbound = new Direction(context, session, log, false, state.id());
        this.link = new RemoteLink(context, log, outbound, inbound, this);
        this.mirror = new RetainedMirror(new MirrorOwner(), state);
        this.retained = new InboundRetained(context.local(), session, inbound, outbound, mirror);
        outbound.onRefusal = this::refused;
        outbound.configure(List.copyOf(state.outbound()), 0);
        inbound.configure(List.copyOf(state.inbound()), 0);
    }

    /** Completes once the session queues what the bridge is to send. */
    CompletableFuture<?> start() {
        inbound.relay.connected(session);
        notifyLocally(false);
        // Retained QoS 0 messages are not stored for the session, so they may not have crossed yet.
        return configure(bridge, !connectedBefore);
    }

    CompletableFuture<?> configure(BridgeDefinition next, boolean replay) {
        bridge = next;
        retained.configure(next);
        outbound.configure(next.outbound(), next.flow().maxHops());
        inbound.configure(next.inbound(), next.flow().maxHops());
        CompletableFuture<?> saved =
                save(
                        state.withOutbound(
                                Stream.concat(state.outbound().stream(), next.outbound().stream())
                                        .toList()));
        reviewAt = context.now() + REVIEW_MILLIS;
        subscribing++;
        var _ = connect();
        return CompletableFuture.allOf(
                saved,
                session.subscribe(next.outbound(), replay)
                        .whenComplete((_, _) -> {
                            subscribing--;
                            link.tick();
                        }));
    }

    @Override
    public boolean mayConnect() {
        return subscribing == 0;
    }

    /** Completes with whether the change is stored, once a paused bridge has disconnected. */
    CompletableFuture<Boolean> pause(boolean paused) {
        return save(state.withIdentity(state.id(), paused))
                .thenCombine(connect(), (saved, _) -> saved);
    }

    private CompletableFuture<Void> connect() {
        String generated =
                "rotamq-" + bridge.name() + "-" + HexFormat.of().toHexDigits(state.id(), 10);
        String clientId = Objects.requireNonNullElse(bridge.client().id(), generated);
        return link.want(
                state.paused() || stopping
                        ? null
                        : new Dialer.Login(bridge, clientId, readableBytes()));
    }

    /** A message above this broker's limit is read if it can be kept as a dead letter. */
    private int readableBytes() {
        boolean keeps = context.local().node().deadLetterStore().name().isPresent();
        return Math.max(context.maxPacketBytes(), keeps ? MAX_INBOUND_BYTES : 0);
    }

    /** Completes once the remote connection has drained and ended. */
    CompletableFuture<Void> stop() {
        stopping = true;
        return connect().thenRun(this::saveUnsent);
    }

    void close() {
        link.abort();
        outbound.close();
        inbound.close();
    }

    private CompletableFuture<Boolean> save(BridgeState next) {
        state = next;
        return session.save(next);
    }

    BridgeState state() {
        return state;
    }

    void tick() {
        session.tick();
        link.tick();
        outbound.relay.send();
        writable();
        if (outbound.relay.lacksProbe() && outbound.relay.bytes() < MAX_SEARCHED_BYTES) {
            session.widen(outbound.relay.held());
        }
        if (session.hasOverflowed()) {
            mirror.missed();
        }
        mirror.tick(context.now());
        if (link.session() == null || context.now() >= reviewAt) {
            saveUnsent();
        }
        if (context.now() >= reviewAt && !stopping) {
            reviewAt = context.now() + REVIEW_MILLIS;
            var _ = session.subscribe(bridge.outbound(), false).thenAccept(this::forgetMappings);
        }
    }

    private void saveUnsent() {
        BridgeState next = state.withUnsent(mirror.deletions(), mirror.changes());
        if (!next.equals(state)) {
            var _ = save(next);
        }
    }

    private void forgetMappings(LocalNode.Queue queue) {
        if (queue.messages() == 0 && !state.outbound().equals(Set.copyOf(bridge.outbound()))) {
            var _ = save(state.withOutbound(bridge.outbound()));
        }
    }

    /** Whether neither side has anything left of a bridge without topics. */
    boolean isFinished() {
        return state.outbound().isEmpty()
                && state.inbound().isEmpty()
                && inbound.relay.bytes() == 0;
    }

    void fromLocal(Publish message, Runnable acknowledge) {
        if (message.qos() == 0 && !message.retain() && !link.isExpectedUp()) {
            outbound.drop(DropReason.OFFLINE, message, false);
            acknowledge.run();
        } else if (message.qos() == 0 && session.isFull()) {
            outbound.drop(DropReason.SLOW_READER, message, false);
            if (message.retain()) {
                mirror.dropped(message);
            }
            acknowledge.run();
        } else {
            send(message, acknowledge);
        }
    }

    private void send(Publish message, Runnable acknowledge) {
        outbound.forward(
                message, message.retain() ? mirror.track(message, acknowledge) : acknowledge);
    }

    private void refused(Publish message) {
        if (message.retain()) {
            mirror.refused(message.topic());
        }
    }

    @Override
    public void received(Publish message, Runnable acknowledge) {
        retained.received(message);
        if (message.qos() == 0 && !inbound.matches(message.topic())) {
            inbound.drop(DropReason.NOT_AUTHORIZED, message, false);
        } else if (message.qos() == 0
                && inbound.relay.refusal() != null
                && inbound.relay.bytes() > MAX_INBOUND_BYTES / 2) {
            // Reading must go on: the outbound queue's acknowledgements may be what makes room.
            inbound.drop(DropReason.SLOW_READER, message, false);
            notRetained(message);
        } else if (superseded(message)) {
            inbound.forward(PublishPackets.withoutRetain(message), acknowledge);
            notRetained(message);
        } else {
            inbound.forward(message, acknowledge);
        }
        limitReading();
    }

    /** If each side took the other's retained message, they would only have swapped them. */
    private boolean superseded(Publish message) {
        TopicName topic = message.retain() ? inbound.translate(message.topic()) : null;
        return topic != null && mirror.willReplace(topic);
    }

    private void notRetained(Publish message) {
        RemoteSession remote = link.session();
        if (message.retain() && remote != null) {
            remote.missedRetained();
        }
    }

    @Override
    public InboundRetained retained() {
        return retained;
    }

    void writable() {
        inbound.relay.send();
        limitReading();
    }

    void limitReading() {
        link.setReading(inbound.relay.bytes() + session.unhandledBytes() < MAX_INBOUND_BYTES);
    }

    @Override
    public Set<TopicMapping> subscribed() {
        return state.inbound();
    }

    @Override
    public void subscribed(Set<TopicMapping> mappings) {
        if (!state.connected() || !mappings.equals(state.inbound())) {
            var _ = save(state.withInbound(mappings));
        }
    }

    @Override
    public void sessionAbsent() {
        sessionAbsent = true;
        beginSession();
        if (!state.connected() || bridge.client().cleanStart() || state.inbound().isEmpty()) {
            return;
        }
        String text =
                "the remote broker has lost the bridge's session, with any inbound messages that"
                        + " waited in it";
        log.sessionLost(text);
        if (state.inbound().stream().anyMatch(each -> each.qos() > 0)) {
            inbound.drop(DropReason.BRIDGE_SESSION_LOST, text, true);
        }
        var _ = save(state.withInbound(Set.of()));
    }

    private void beginSession() {
        var _ = save(state.withSessionSince(context.local().clock().wallMillis()));
    }

    @Override
    public void up(RemoteSession remote) {
        if (state.sessionSince() == 0) {
            beginSession();
        }
        retained.sessionSince(state.sessionSince());
        // A broker that has lost the session may have lost its retained messages too.
        if (connectedBefore && sessionAbsent) {
            var _ = session.subscribe(bridge.outbound(), true);
        }
        mirror.connected(connectedBefore && !sessionAbsent);
        if (!retained.isTwoWay()) {
            mirror.resume();
        }
        boolean subscribes = bridge.inbound().stream().anyMatch(each -> each.share() == null);
        if (retained.isTwoWay() || (subscribes && remote.connection().isSessionPresent())) {
            remote.refreshRetained();
        }
        connectedBefore = true;
        sessionAbsent = false;
        notifyLocally(true);
    }

    @Override
    public void down() {
        mirror.disconnected();
        retained.disconnected();
        notifyLocally(false);
    }

    private void notifyLocally(boolean connected) {
        BridgeDefinition.Notification notification = bridge.notification();
        if (notification != null) {
            byte[] payload = {(byte) (connected ? '1' : '0')};
            Publish message =
                    new Publish(
                            notification.topic(),
                            payload,
                            1,
                            true,
                            false,
                            0,
                            -1,
                            Publish.NO_PROPERTIES);
            inbound.relay.remove(each -> each.original() == null);
            inbound.relay.add(new Transfer(null, message, context.now(), () -> {}));
        }
    }

    BridgeStatus.@Nullable Blocking blocking() {
        BridgeStatus.Blocking out = outbound.blocking();
        return out == null ? inbound.blocking() : out;
    }

    /**
     * Makes the blocking message a dead letter, and completes with it once that is stored.
     *
     * @param topic null for any
     */
    CompletableFuture<Optional<BridgeStatus.Blocking>> skip(@Nullable String topic) {
        for (Direction each : List.of(outbound, inbound)) {
            BridgeStatus.Blocking message = each.blocking();
            if (message != null && (topic == null || topic.equals(message.topic()))) {
                CompletableFuture<Optional<BridgeStatus.Blocking>> done = new CompletableFuture<>();
                each.relay.skip(() -> done.complete(Optional.of(message)));
                return done;
            }
        }
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Nullable String problem() {
        String refusal = inbound.relay.refusal();
        if (link.problem() != null) {
            return link.problem();
        }
        return refusal == null
                ? session.refusal()
                : "this broker refuses inbound messages for now: " + refusal;
    }

    /** Gives the mirror this broker's retained messages, and the way out. */
    private final class MirrorOwner implements RetainedMirror.Owner {
        @Override
        public List<TopicName> retainedTopics() {
            List<TopicName> topics = new ArrayList<>();
            for (TopicMapping each : bridge.outbound()) {
                context.local()
                        .node()
                        .admin()
                        .forEachRetained(each.local().filter(), found -> topics.add(found.topic()));
            }
            return topics;
        }

        @Override
        public CompletableFuture<LocalNode.Retained> read(List<TopicName> topics) {
            // Without its flag, a retained message would only be a repeat.
            RemoteSession remote = link.session();
            boolean retains = remote != null && remote.limits().retain();
            return context.local()
                    .retained(bridge.name(), retains ? topics : List.of())
                    .thenApplyAsync(found -> found, context);
        }

        @Override
        public boolean isTwoWay(TopicName topic) {
            return inbound.publishes(topic);
        }

        @Override
        public int unsent() {
            return outbound.relay.held() - outbound.relay.inFlight();
        }

        @Override
        public void send(Publish message) {
            Forwarder.this.send(message, () -> {});
        }

        @Override
        public void confirm(Runnable arrived) {
            Objects.requireNonNull(link.session()).confirm(arrived);
        }
    }
}
