package io.rotamq.qualify;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.rotamq.qualify.FaultyProxy.Fault;
import io.rotamq.qualify.FaultyProxy.Link;
import io.rotamq.tools.client.Packets;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The ways in which {@link FaultyProxy} misbehaves. */
final class Faults {
    private Faults() {}

    static Fault named(String name) {
        return switch (name) {
            case "loses A2" -> drop((_, publish) -> is(publish, "A2"));
            case "loses A1 for w2" ->
                    drop((link, publish) -> link.name.equals("w2") && is(publish, "A1"));
            case "loses resends" -> drop((link, _) -> link.resumed || link.name.equals("w2"));
            case "loses retained messages" ->
                    drop((_, publish) -> publish.fixedHeader().isRetain());
            case "corrupts payloads" ->
                    onDelivery((_, publish) ->
                            publish.replace(Unpooled.wrappedBuffer(new byte[] {27, '<'})));
            case "sends to two members" ->
                    onDelivery((link, publish) -> {
                        if (link.name.equals("w1")) {
                            link.peer("w2").inject(publish);
                        }
                        return publish;
                    });
            case "stalls w2 until A3" -> stallUntil("A3");
            case "swaps A1 and A2" -> onDelivery(Faults::swap);
            case "resends while connected" ->
                    onDelivery((link, publish) -> {
                        link.send(publish);
                        return withFlags(publish, true, MqttQoS.AT_LEAST_ONCE);
                    });
            case "clears DUP" ->
                    onDelivery((_, publish) ->
                            withFlags(publish, false, publish.fixedHeader().qosLevel()));
            case "renumbers resends" ->
                    onDelivery((link, publish) -> link.resumed ? instead(link, publish) : publish);
            case "raises QoS" ->
                    onDelivery((link, publish) ->
                            link.name.equals("qos0")
                                    ? instead(
                                            link, withFlags(publish, false, MqttQoS.AT_LEAST_ONCE))
                                    : publish);
            case "lowers QoS" ->
                    onDelivery((_, publish) -> withFlags(publish, false, MqttQoS.AT_MOST_ONCE));
            case "grants too much" ->
                    (_, _, packet) ->
                            packet instanceof MqttSubAckMessage suback
                                    ? new MqttSubAckMessage(
                                            suback.fixedHeader(),
                                            suback.variableHeader(),
                                            new MqttSubAckPayload(2))
                                    : packet;
            case "ignores the share name" ->
                    onFilter(filter -> filter.replace("$share/qualify2", "$share/qualify"));
            case "ignores the filter" -> onFilter(filter -> filter.replace('#', '+'));
            case "ignores UNSUBSCRIBE" ->
                    (_, _, packet) ->
                            packet instanceof MqttUnsubscribeMessage
                                    ? Packets.unsubscribe(Packets.packetId(packet), "other")
                                    : packet;
            case "ignores Receive Maximum" -> onConnect(MqttProperties.RECEIVE_MAXIMUM, 100);
            case "forgets sessions" -> onConnect(MqttProperties.SESSION_EXPIRY_INTERVAL, 0);
            case "ignores replacements" ->
                    (_, _, packet) ->
                            packet instanceof MqttSubscribeMessage && Packets.packetId(packet) == 3
                                    ? Packets.subscribe(3, "other", 1, 0)
                                    : packet;
            case "sends retained messages to members" ->
                    repeatFirst(MqttMessageType.SUBACK, "plain", "w1");
            // A worker's last packet before it is killed is a PINGREQ.
            case "reassigns to w2" -> repeatFirst(MqttMessageType.PINGREQ, "w1", "w2");
            case "ignores rejections" ->
                    (_, toClient, packet) ->
                            !toClient && Packets.reasonCode(packet) == Packets.FAILURE
                                    ? null
                                    : packet;
            case "omits identifiers" -> onIdentifiers(_ -> List.of());
            case "merges equal identifiers" ->
                    onIdentifiers(ids -> ids.stream().distinct().toList());
            case "sends one identifier" -> onIdentifiers(ids -> ids.subList(0, 1));
            case "mixes up members' identifiers" ->
                    onIdentifiers(ids -> ids.equals(List.of(2)) ? List.of(1) : ids);
            case "forgets identifiers on reconnect" ->
                    onDelivery((link, publish) ->
                            link.resumed ? withIdentifiers(publish, List.of()) : publish);
            case "returns to the old identifier" ->
                    onDelivery((_, publish) ->
                            withIdentifiers(
                                    publish,
                                    List.of(1, is(publish, "A1") || is(publish, "A3") ? 2 : 3)));
            case "mislabels copies" -> twoCopies(1, 1);
            case "sends a copy per subscription" -> twoCopies(1, 2);
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static Fault onDelivery(
            BiFunction<Link, MqttPublishMessage, @Nullable MqttMessage> change) {
        return (link, toClient, packet) ->
                toClient && packet instanceof MqttPublishMessage publish
                        ? change.apply(link, publish)
                        : packet;
    }

    private static Fault drop(BiPredicate<Link, MqttPublishMessage> lost) {
        return onDelivery((link, publish) -> lost.test(link, publish) ? null : publish);
    }

    private static Fault onIdentifiers(UnaryOperator<List<Integer>> change) {
        return onDelivery((_, publish) ->
                withIdentifiers(publish, change.apply(Packets.identifiers(publish))));
    }

    private static Fault onFilter(UnaryOperator<String> change) {
        return (_, _, packet) ->
                packet instanceof MqttSubscribeMessage subscribe
                        ? Packets.subscribe(
                                Packets.packetId(packet),
                                change.apply(
                                        subscribe
                                                .payload()
                                                .topicSubscriptions()
                                                .getFirst()
                                                .topicFilter()),
                                1,
                                0)
                        : packet;
    }

    private static Fault onConnect(int property, int value) {
        return (_, _, packet) -> {
            if (packet instanceof MqttConnectMessage) {
                Packets.properties(packet).add(new IntegerProperty(property, value));
            }
            return packet;
        };
    }

    /** Gives one client's first delivery to another when w1's connection carries the trigger. */
    private static Fault repeatFirst(MqttMessageType trigger, String from, String to) {
        return (link, _, packet) -> {
            if (link.name.equals("w1") && packet.fixedHeader().messageType() == trigger) {
                link.peer(to).inject(link.peer(from).deliveries.getFirst());
            }
            return packet;
        };
    }

    private static Fault stallUntil(String event) {
        Fault stall = drop((link, _) -> link.name.equals("w2"));
        return (link, toClient, packet) -> {
            if (!toClient && packet instanceof MqttPublishMessage publish && is(publish, event)) {
                link.peer("w2").deliveries.forEach(link.peer("w2")::send);
            }
            return stall.apply(link, toClient, packet);
        };
    }

    private static Fault twoCopies(int first, int second) {
        return onDelivery((link, publish) -> {
            link.inject(withIdentifiers(publish, List.of(first)));
            return withIdentifiers(publish, List.of(second));
        });
    }

    private static @Nullable MqttMessage swap(Link link, MqttPublishMessage publish) {
        if (!link.name.equals("plain")) {
            return publish;
        }
        if (is(publish, "A2")) {
            link.send(publish);
            return link.deliveries.getFirst();
        }
        return is(publish, "A1") ? null : publish;
    }

    private static @Nullable MqttMessage instead(Link link, MqttPublishMessage publish) {
        link.inject(publish);
        return null;
    }

    private static boolean is(MqttPublishMessage publish, String event) {
        return publish.payload().toString(StandardCharsets.UTF_8).equals(event);
    }

    static MqttPublishMessage withPacketId(MqttPublishMessage publish, int id) {
        return withHeader(publish, id, Packets.properties(publish));
    }

    private static MqttPublishMessage withIdentifiers(
            MqttPublishMessage publish, List<Integer> identifiers) {
        MqttProperties properties = new MqttProperties();
        identifiers.forEach(id ->
                properties.add(new IntegerProperty(MqttProperties.SUBSCRIPTION_IDENTIFIER, id)));
        return withHeader(publish, Packets.packetId(publish), properties);
    }

    private static MqttPublishMessage withHeader(
            MqttPublishMessage publish, int id, MqttProperties properties) {
        return new MqttPublishMessage(
                publish.fixedHeader(),
                new MqttPublishVariableHeader(publish.variableHeader().topicName(), id, properties),
                publish.payload());
    }

    private static MqttPublishMessage withFlags(
            MqttPublishMessage publish, boolean dup, MqttQoS qos) {
        return new MqttPublishMessage(
                new MqttFixedHeader(MqttMessageType.PUBLISH, dup, qos, false, 0),
                publish.variableHeader(),
                publish.payload());
    }
}
