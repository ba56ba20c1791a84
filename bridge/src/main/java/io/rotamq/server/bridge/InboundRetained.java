package io.rotamq.server.bridge;

import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.stream.model.TopicFilters;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.bridge.local.LocalSession;
import io.rotamq.server.bridge.remote.RemoteSession;
import io.rotamq.server.clock.SteadyClock;
import io.rotamq.server.config.bridge.BridgeDefinition;
import io.rotamq.server.config.bridge.TopicMapping;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * This broker's retained messages on a bridge's inbound topics, as they are compared with the
 * remote broker's after a connect. On the bridges' thread.
 */
final class InboundRetained implements RemoteSession.RetainedState {

    /** A message's age and the session's start are each rounded. */
    private static final long ROUNDING_MILLIS = 2;

    private final NodeAdmin admin;
    private final LocalSession session;
    private final Direction inbound;
    private final Direction outbound;
    private final RetainedMirror mirror;
    private List<TopicMapping> mappings = List.of();
    private boolean twoWay;
    private long sessionSince;

    InboundRetained(
            NodeAdmin admin,
            LocalSession session,
            Direction inbound,
            Direction outbound,
            RetainedMirror mirror) {
        this.admin = admin;
        this.session = session;
        this.inbound = inbound;
        this.outbound = outbound;
        this.mirror = mirror;
    }

    void configure(BridgeDefinition bridge) {
        mappings = bridge.inbound().stream().filter(each -> each.share() == null).toList();
        twoWay = bridge.outbound().stream().anyMatch(this::overlaps);
    }

    private boolean overlaps(TopicMapping out) {
        return mappings.stream()
                .anyMatch(in -> TopicFilters.overlap(in.local().filter(), out.local().filter()));
    }

    /** Whether some topic crosses in both directions. */
    boolean isTwoWay() {
        return twoWay;
    }

    /** When the remote session began, in milliseconds since 1970. */
    void sessionSince(long millis) {
        sessionSince = millis;
    }

    /** Of a two-way topic, the changes made here go first, or older state would replace them. */
    @Override
    public boolean mayReplay(boolean compared) {
        mirror.resume();
        boolean applied = inbound.relay.bytes() + session.unhandledBytes() == 0;
        boolean sent = mirror.isSettled() && outbound.relay.held() == outbound.relay.inFlight();
        return (applied || !compared) && (sent || !twoWay);
    }

    @Override
    public List<TopicName> mirroredTopics() {
        List<TopicName> topics = new ArrayList<>();
        for (TopicMapping each : mappings) {
            admin.forEachRetained(
                    each.local().filter(),
                    found ->
                            Optional.ofNullable(
                                            each.local().translate(found.topic(), each.remote()))
                                    .ifPresent(topics::add));
        }
        return topics;
    }

    /** One with an expiry passes, since that may have been renewed. */
    @Override
    public boolean has(Publish message) {
        return message.messageExpiry() < 0
                && find(message.topic())
                        .filter(here -> !here.expires())
                        .filter(here -> Arrays.equals(here.publish().payload(), message.payload()))
                        .isPresent();
    }

    /**
     * Deletes only what the present remote session has brought: a broker that has lost a session
     * may have lost its retained messages with it, and these are the last copies.
     */
    @Override
    public void absent(TopicName topic) {
        Message here = find(topic).orElse(null);
        if (here == null) {
            return;
        }
        if (here.publisherId().equals(session.clientId()) && cameInThisSession(here)) {
            inbound.forward(
                    new Publish(
                            topic,
                            new byte[0],
                            here.qos(),
                            true,
                            false,
                            0,
                            -1,
                            Publish.NO_PROPERTIES),
                    () -> {});
        } else if (outbound.matches(here.topic())) {
            mirror.restore(here.topic());
        }
    }

    private boolean cameInThisSession(Message message) {
        SteadyClock clock = SteadyClock.SYSTEM;
        long sessionAge = clock.wallMillis() - sessionSince - clock.skippedSince(sessionSince);
        return message.age(clock.millis()) <= sessionAge + ROUNDING_MILLIS;
    }

    private Optional<Message> find(TopicName remoteTopic) {
        return Optional.ofNullable(inbound.translate(remoteTopic)).flatMap(admin::retained);
    }
}
