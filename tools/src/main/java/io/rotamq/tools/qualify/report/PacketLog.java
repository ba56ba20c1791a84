package io.rotamq.tools.qualify.report;

import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.rotamq.tools.client.Packets;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/**
 * Every packet of a run as one line of JSON, without user names and passwords. The lines stay in
 * memory until {@link #write}, so that the disk does not distort the times. Not thread-safe.
 */
public final class PacketLog {
    private static final int MAX_TEXT_LENGTH = 512;
    private static final Map<Integer, String> PROPERTIES =
            new TreeMap<>(
                    Map.of(
                            MqttProperties.SESSION_EXPIRY_INTERVAL, "session-expiry",
                            MqttProperties.RECEIVE_MAXIMUM, "receive-maximum",
                            MqttProperties.REASON_STRING, "reason-string"));

    private final List<Map<String, Object>> lines = new ArrayList<>();

    /** Adds a packet that a client sent or received, at microseconds since its check began. */
    public void add(
            String check,
            long micros,
            String client,
            int connection,
            boolean sent,
            MqttMessage packet) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("check", check);
        line.put("micros", micros);
        line.put("client", client);
        line.put("connection", connection);
        line.put("direction", sent ? "sent" : "received");
        line.put("type", packet.fixedHeader().messageType().name());
        if (Packets.packetId(packet) != 0) {
            line.put("packet-id", Packets.packetId(packet));
        }
        addFields(line, packet);
        if (!Packets.identifiers(packet).isEmpty()) {
            line.put("identifiers", Packets.identifiers(packet));
        }
        PROPERTIES.forEach((id, name) -> {
            MqttProperties.MqttProperty<?> property = Packets.properties(packet).getProperty(id);
            if (property != null) {
                line.put(name, property.value());
            }
        });
        line.replaceAll((_, value) ->
                value instanceof String text && text.length() > MAX_TEXT_LENGTH
                        ? text.substring(0, MAX_TEXT_LENGTH) + "…"
                        : value);
        lines.add(line);
    }

    /** Writes packets.jsonl into an existing directory. */
    public void write(Path directory) throws IOException {
        JsonMapper json = new JsonMapper();
        try (var out =
                new BufferedOutputStream(
                        Files.newOutputStream(directory.resolve("packets.jsonl")))) {
            for (Map<String, Object> line : lines) {
                out.write(json.writeValueAsBytes(line));
                out.write('\n');
            }
        }
    }

    private static void addFields(Map<String, Object> line, MqttMessage packet) {
        switch (packet) {
            case MqttConnectMessage connect -> {
                line.put("client-id", connect.payload().clientIdentifier());
                line.put("clean-start", connect.variableHeader().isCleanSession());
            }
            case MqttConnAckMessage connack -> {
                line.put("reason-code", Packets.reasonCode(packet));
                line.put("session-present", connack.variableHeader().isSessionPresent());
            }
            case MqttPublishMessage publish -> {
                line.put("topic", publish.variableHeader().topicName());
                line.put("qos", publish.fixedHeader().qosLevel().value());
                line.put("dup", publish.fixedHeader().isDup());
                line.put("retain", publish.fixedHeader().isRetain());
                line.put("payload", publish.payload().toString(StandardCharsets.UTF_8));
            }
            case MqttSubscribeMessage subscribe ->
                    subscribe
                            .payload()
                            .topicSubscriptions()
                            .forEach(only -> {
                                line.put("filter", only.topicFilter());
                                line.put("qos", only.qualityOfService().value());
                            });
            case MqttUnsubscribeMessage unsubscribe ->
                    unsubscribe.payload().topics().forEach(only -> line.put("filter", only));
            default -> {
                if (packet.variableHeader() != null) {
                    line.put("reason-code", Packets.reasonCode(packet));
                }
            }
        }
    }
}
