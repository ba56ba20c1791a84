package io.rotamq.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.bridge.local.LocalNode;
import io.rotamq.bridge.local.LocalSession;
import io.rotamq.bridge.relay.Hops;
import io.rotamq.bridge.remote.RemoteSession;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.TopicMapping;
import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.job.deadletter.queue.StoredDeadLetter;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Clock;
import io.rotamq.core.stream.model.TopicFilters;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * This broker's retained messages on a bridge's inbound topics, as they are compared with the
 * remote broker's after a connect. On the bridges' thread.
 */
final class InboundRetained implements RemoteSession.RetainedState {

    /** A message's age and the session's start are each rounded. */
    private static final long ROUNDING_MILLIS = 2;

    /** The user property that marks the dead letter of a deleted retained message. */
    private static final String WAS_RETAINED = "dead-letter-retain";

    private static final byte[] REDRIVEN = StoredDeadLetter.REDRIVEN.getBytes(UTF_8);

    private final NodeAdmin admin;
    private final Clock clock;
    private final LocalSession session;
    private final Direction inbound;
    private final Direction outbound;
    private final RetainedMirror mirror;

    /** The messages whose dead letters are being stored, by their remote topics. */
    private final Map<TopicName, Message> deleting = new HashMap<>();

    private List<TopicMapping> mappings = List.of();
    private boolean twoWay;
    private long sessionSince;

    InboundRetained(
            LocalNode local,
            LocalSession session,
            Direction inbound,
            Direction outbound,
            RetainedMirror mirror) {
        this.admin = local.node().admin();
        this.clock = local.clock();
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
        if (here.publisherId().equals(session.clientId())
                && cameInThisSession(here)
                && !isRedriven(here)) {
            delete(topic, here);
        } else if (outbound.matches(here.topic())) {
            mirror.restore(here.topic());
        }
    }

    private boolean cameInThisSession(Message message) {
        return clock.wallMillisAgo(message.age(clock.millis())) + ROUNDING_MILLIS >= sessionSince;
    }

    private static boolean isRedriven(Message message) {
        return UserProperties.lastIndexOf(message.publish().properties(), REDRIVEN) >= 0;
    }

    /**
     * Keeps a dead letter first. A session that is present does not prove a deletion: the broker
     * may have restarted from an older save, or a CONNECT whose answer was lost may have begun it.
     */
    private void delete(TopicName topic, Message here) {
        if (deleting.putIfAbsent(topic, here) != null) {
            return;
        }
        Publish copy = here.publish();
        inbound.archive(
                retained(topic, copy.payload(), here.qos(), Hops.removeFrom(copy.properties())),
                "the remote broker no longer retains it",
                UserProperties.append(Publish.NO_PROPERTIES, WAS_RETAINED, "true"),
                () -> {
                    if (deleting.remove(topic, here) && here.equals(find(topic).orElse(null))) {
                        inbound.forward(
                                retained(topic, new byte[0], here.qos(), Publish.NO_PROPERTIES),
                                () -> {});
                    }
                });
    }

    /** A deletion that still waits for its dead letter must not follow this newer message. */
    void received(Publish message) {
        if (!deleting.isEmpty()) {
            deleting.remove(message.topic());
        }
    }

    /** The next connection compares again. */
    void disconnected() {
        deleting.clear();
    }

    /** The message of a redrive: retained again if it was, unless one was published since. */
    Publish restored(StoredDeadLetter letter, Publish redriven) {
        return letter.added().containsKey(WAS_RETAINED)
                        && find(redriven.topic()).filter(here -> !isRedriven(here)).isEmpty()
                ? retained(
                        redriven.topic(), redriven.payload(), redriven.qos(), redriven.properties())
                : redriven;
    }

    private static Publish retained(TopicName topic, byte[] payload, int qos, byte[] properties) {
        return new Publish(topic, payload, qos, true, false, 0, -1, properties);
    }

    private Optional<Message> find(TopicName remoteTopic) {
        return Optional.ofNullable(inbound.translate(remoteTopic)).flatMap(admin::retained);
    }
}
