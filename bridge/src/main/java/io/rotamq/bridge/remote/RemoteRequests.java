package io.rotamq.bridge.remote;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption.RetainedHandlingPolicy;
import io.rotamq.bridge.relay.Relay;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.TopicMapping;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.tools.client.Packets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What one connection asks of the remote broker besides taking messages: the subscriptions of the
 * inbound mappings and no others, and the notification. A request that fails becomes a problem, and
 * holds up nothing else. On the bridges' thread.
 */
final class RemoteRequests {

    private static final int FIRST_PACKET_ID = Relay.LAST_PACKET_ID + 1;
    private static final int PACKET_IDS = 500;

    /** Brokers limit the filters of one packet, and some the packets of a burst. */
    private static final int MAX_PENDING = 8;

    private static final int MAX_PROBLEMS_SHOWN = 3;
    private static final String CHECK_NAME = "the subscription to a single retained topic";

    /** The session. */
    interface Owner {
        void sendNotification(int packetId);

        /** No request is left; the remote session has these subscriptions. */
        void settled(Set<TopicMapping> subscribed);

        /** It may have these soon, so that a later connection must end them. */
        void subscribing(Set<TopicMapping> mappings);
    }

    private enum Kind {
        SUBSCRIBE,
        /** Subscribes again, for the retained messages. */
        REPLAY,
        /** Subscribes to one topic for a moment, to learn whether it has a retained message. */
        CHECK,
        UNSUBSCRIBE,
        NOTIFY
    }

    /**
     * @param name for an operator
     * @param mapping null for the notification
     */
    private record Request(Kind kind, String name, @Nullable TopicMapping mapping) {
        static Request of(Kind kind, TopicMapping mapping) {
            String what = kind == Kind.UNSUBSCRIBE ? "the UNSUBSCRIBE of " : "the subscription to ";
            return new Request(kind, what + mapping.remoteSubscription(), mapping);
        }
    }

    private final RemoteConnection connection;
    private final List<TopicMapping> wanted;
    private final RefusedRequests refused;
    private final LongSupplier clock;
    private final Owner owner;
    private final Set<TopicMapping> subscribed;
    private final Deque<Request> unsent = new ArrayDeque<>();
    private final Map<Integer, Request> pending = new HashMap<>();
    private final Set<Request> failed = new LinkedHashSet<>();
    private final Set<TopicName> checked = new HashSet<>();
    private final Map<String, String> problems = new TreeMap<>();

    /** Whether the present requests go one at a time, after a PINGRESP, and with no messages. */
    private boolean isolated;

    private int sent;
    private long pendingSince;

    /**
     * @param known what earlier connections have subscribed to
     */
    RemoteRequests(
            RemoteConnection connection,
            List<TopicMapping> wanted,
            Set<TopicMapping> known,
            RefusedRequests refused,
            LongSupplier clock,
            Owner owner) {
        this.connection = connection;
        this.wanted = wanted;
        this.refused = refused;
        this.clock = clock;
        this.owner = owner;
        this.subscribed = new HashSet<>(connection.isSessionPresent() ? known : Set.of());
    }

    static boolean isRequest(int packetId) {
        return packetId >= FIRST_PACKET_ID;
    }

    /**
     * Repeats every subscription, since a session that is present may be an empty one, begun by a
     * CONNECT whose answer was lost. With MQTT 3 that would bring the retained messages too early,
     * so those that {@link #replay} repeats are left to it.
     */
    void start() {
        wanted.stream()
                .filter(each -> connection.isMqtt5() || !isReplayed(each))
                .forEach(each -> add(Request.of(Kind.SUBSCRIBE, each)));
        subscribed.removeIf(each -> !wanted.contains(each) && isWanted(each));
        unsubscribeUnwanted();
        BridgeDefinition.Notification will = connection.will();
        if (will != null) {
            add(new Request(Kind.NOTIFY, "the notification on " + will.topic(), null));
        }
        begin();
    }

    /** Asks again for those that have failed. */
    void retry() {
        if (isSettled() && !failed.isEmpty()) {
            List<Request> again = List.copyOf(failed);
            failed.clear();
            again.forEach(this::add);
            begin();
        }
    }

    /** Asks for the retained messages of the subscriptions. Call only while it is settled. */
    void replay() {
        wanted.stream()
                .filter(this::isReplayed)
                .forEach(each -> add(Request.of(Kind.REPLAY, each)));
        begin();
    }

    private boolean isReplayed(TopicMapping mapping) {
        return mapping.share() == null && subscribed.contains(mapping);
    }

    /** Subscribes to each of the topics until {@link #endCheck}. Call only while it is settled. */
    void check(List<TopicName> topics) {
        Set<TopicMapping> all = new HashSet<>(subscribed);
        for (TopicName topic : topics) {
            TopicMapping single = narrowedTo(topic);
            if (single != null && isWanted(single)) {
                checked.add(topic); // the replay has asked for just this topic
            } else if (single != null) {
                all.add(single);
                add(new Request(Kind.CHECK, CHECK_NAME, single));
            }
        }
        owner.subscribing(all);
        begin();
    }

    private @Nullable TopicMapping narrowedTo(TopicName topic) {
        TopicFilter filter = Objects.requireNonNull(TopicFilter.parse(topic.toString()));
        for (TopicMapping each : wanted) {
            if (each.share() == null && has(each) && each.remote().filter().matches(topic)) {
                TopicMapping.Side remote = new TopicMapping.Side(each.remote().prefix(), filter);
                return new TopicMapping(each.direction(), each.qos(), each.local(), remote, null);
            }
        }
        return null;
    }

    /** Returns the topics that the broker has granted. Call only while it is settled. */
    Set<TopicName> endCheck() {
        Set<TopicName> granted = Set.copyOf(checked);
        checked.clear();
        unsubscribeUnwanted();
        begin();
        return granted;
    }

    private void unsubscribeUnwanted() {
        subscribed.stream()
                .filter(each -> !isWanted(each))
                .forEach(each -> add(Request.of(Kind.UNSUBSCRIBE, each)));
    }

    private boolean isWanted(TopicMapping mapping) {
        String filter = mapping.remoteSubscription();
        return wanted.stream().anyMatch(each -> each.remoteSubscription().equals(filter));
    }

    private void add(Request request) {
        String lacking = request.kind == Kind.SUBSCRIBE ? lacking(request) : null;
        String obstacle =
                lacking == null
                        ? refused.obstacle(request.name)
                        : "it has no %s subscriptions, so %s is left out"
                                .formatted(lacking, request.name);
        if (obstacle == null) {
            unsent.add(request);
        } else {
            fail(request, obstacle);
        }
    }

    /** What the subscription needs and CONNACK has ruled out; asking would be a protocol error. */
    private @Nullable String lacking(Request request) {
        TopicMapping mapping = Objects.requireNonNull(request.mapping);
        String filter = mapping.remote().filter().toString();
        if (mapping.share() != null
                && connection.granted(MqttProperties.SHARED_SUBSCRIPTION_AVAILABLE, 1) == 0) {
            return "shared";
        }
        return (filter.contains("+") || filter.contains("#"))
                        && connection.granted(MqttProperties.WILDCARD_SUBSCRIPTION_AVAILABLE, 1)
                                == 0
                ? "wildcard"
                : null;
    }

    /** A check that fails only leaves a retained message as it is. */
    private void fail(Request request, String problem) {
        if (request.kind != Kind.CHECK) {
            failed.add(request);
            problems.put(request.name, problem);
        }
    }

    private void begin() {
        isolated = refused.isCautious() && !unsent.isEmpty();
        if (isolated) {
            connection.ping(this::sendNext);
        } else {
            sendNext();
        }
    }

    private void sendNext() {
        pendingSince = clock.getAsLong();
        while (!unsent.isEmpty() && pending.size() < (isolated ? 1 : MAX_PENDING)) {
            sent = (sent + 1) % PACKET_IDS;
            send(FIRST_PACKET_ID + sent, unsent.remove());
        }
        if (isSettled()) {
            isolated = false;
            owner.settled(Set.copyOf(subscribed));
        }
    }

    private void send(int id, Request request) {
        pending.put(id, request);
        TopicMapping mapping = request.mapping;
        if (mapping == null) {
            owner.sendNotification(id);
        } else if (request.kind == Kind.UNSUBSCRIBE) {
            connection.send(Packets.unsubscribe(id, mapping.remoteSubscription()));
        } else {
            connection.send(
                    MqttMessageBuilders.subscribe()
                            .messageId(id)
                            .addSubscription(
                                    mapping.remoteSubscription(), options(mapping, request.kind))
                            .build());
        }
    }

    private MqttSubscriptionOption options(TopicMapping mapping, Kind kind) {
        MqttQoS qos = MqttQoS.valueOf(mapping.qos());
        RetainedHandlingPolicy retained =
                kind == Kind.SUBSCRIBE
                        ? RetainedHandlingPolicy.SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS
                        : RetainedHandlingPolicy.SEND_AT_SUBSCRIBE;
        return connection.isMqtt5()
                ? new MqttSubscriptionOption(qos, mapping.share() == null, true, retained)
                : MqttSubscriptionOption.onlyFromQos(qos);
    }

    /** Takes a SUBACK, an UNSUBACK or the notification's PUBACK. */
    void answered(MqttMessage answer) {
        Request request = pending.remove(Packets.packetId(answer));
        if (request == null) {
            return;
        }
        refused.answered(request.name);
        problems.remove(request.name);
        TopicMapping mapping = request.mapping;
        int code = Packets.reasonCode(answer);
        if (mapping != null && request.kind == Kind.UNSUBSCRIBE) {
            subscribed.remove(mapping);
        } else if (mapping != null && code >= Packets.FAILURE) {
            subscribed.remove(mapping);
            fail(request, "it refuses " + request.name + " (" + Explanations.of(answer) + ")");
        } else if (mapping != null) {
            subscribed.add(mapping);
            if (request.kind == Kind.CHECK) {
                checked.add(TopicName.of(mapping.remoteSubscription()));
            } else if (code < mapping.qos()) {
                problems.put(
                        request.name,
                        "it grants only QoS 0 for %s, so an outage loses messages"
                                .formatted(mapping.remoteSubscription()));
            }
        }
        sendNext();
    }

    /** Goes on without the answers that the broker withholds. */
    void abandonPending() {
        pending.values().forEach(each -> fail(each, "it does not answer " + each.name));
        pending.clear();
        sendNext();
    }

    /** Returns the request that alone can have ended the connection; null if there is none. */
    @Nullable String disconnected(String cause) {
        if (pending.isEmpty()) {
            return null;
        }
        refused.beCautious();
        String suspect = isolated ? pending.values().iterator().next().name : null;
        if (suspect != null) {
            refused.disconnected(suspect, cause);
        }
        return suspect;
    }

    boolean has(TopicMapping mapping) {
        return subscribed.contains(mapping);
    }

    boolean isSettled() {
        return pending.isEmpty() && unsent.isEmpty();
    }

    boolean isIsolated() {
        return isolated;
    }

    boolean awaitsAnswer() {
        return !pending.isEmpty();
    }

    long pendingSince() {
        return pendingSince;
    }

    @Nullable String problem() {
        return problems.isEmpty()
                ? null
                : problems.values().stream()
                        .limit(MAX_PROBLEMS_SHOWN)
                        .collect(Collectors.joining("; "));
    }
}
