package io.rotamq.core.session.presence;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * What the two events of a connection say, in EMQX's format.
 *
 * @param connectedAt wall-clock milliseconds
 */
public record ConnectionEvent(
        String clientId,
        @Nullable String username,
        String node,
        String address,
        int port,
        long connectedAt,
        Request request) {

    /** A longer client identifier is cut off in the topic, whose length is limited. */
    private static final int MAX_TOPIC_LEVEL = 4_096;

    /**
     * From the CONNECT, as granted.
     *
     * @param version the protocol level: 3, 4 or 5
     * @param expiry the Session Expiry Interval in seconds
     */
    public record Request(int version, int keepAlive, boolean cleanStart, long expiry) {}

    static ConnectionEvent read(String clientId, RecordFields fields) {
        return new ConnectionEvent(
                clientId,
                fields.text("user"),
                fields.text("node", ""),
                fields.text("address", ""),
                (int) fields.number("port", 0),
                fields.number("at", 0),
                new Request(
                        (int) fields.number("version", 0),
                        (int) fields.number("keep-alive", 0),
                        fields.number("clean", 0) != 0,
                        fields.number("expiry", 0)));
    }

    RecordFields writeTo(RecordFields fields) {
        fields.with("node", node)
                .with("address", address)
                .with("port", port)
                .with("at", connectedAt)
                .with("version", request.version())
                .with("keep-alive", request.keepAlive())
                .with("clean", request.cleanStart() ? 1 : 0)
                .with("expiry", request.expiry());
        return username == null ? fields : fields.with("user", username);
    }

    TopicName topic(String event) {
        return TopicName.of(
                "$SYS/brokers/" + level(node) + "/clients/" + level(clientId) + "/" + event);
    }

    byte[] connected(long number) {
        return (common(number, connectedAt)
                        + ",\"keepalive\":"
                        + request.keepAlive()
                        + ",\"clean_start\":"
                        + request.cleanStart()
                        + ",\"expiry_interval\":"
                        + request.expiry() * 1_000
                        + "}")
                .getBytes(UTF_8);
    }

    byte[] disconnected(long number, String reason, long at) {
        return (common(number, at)
                        + ",\"reason\":"
                        + quoted(reason)
                        + ",\"disconnected_at\":"
                        + at
                        + "}")
                .getBytes(UTF_8);
    }

    private String common(long number, long at) {
        return "{\"clientid\":"
                + quoted(clientId)
                + ",\"username\":"
                + (username == null ? "null" : quoted(username))
                + ",\"ipaddress\":"
                + quoted(address)
                + ",\"sockport\":"
                + port
                + ",\"protocol\":\"mqtt\",\"proto_name\":"
                + quoted(request.version() == 3 ? "MQIsdp" : "MQTT")
                + ",\"proto_ver\":"
                + request.version()
                + ",\"connected_at\":"
                + connectedAt
                + ",\"ts\":"
                + at
                + ",\"connection\":"
                + number;
    }

    /** Percent-encodes what would add levels or wildcards, or pass for another client's topic. */
    private static String level(String text) {
        StringBuilder out = new StringBuilder();
        text.codePoints()
                .limit(MAX_TOPIC_LEVEL)
                .forEach(c -> {
                    if ("/+#%".indexOf(c) >= 0 || Character.isISOControl(c)) {
                        out.append("%%%02X".formatted(c));
                    } else {
                        out.appendCodePoint(c);
                    }
                });
        return out.toString();
    }

    private static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        text.codePoints()
                .forEach(c -> {
                    if (c == '"' || c == '\\' || Character.isISOControl(c)) {
                        out.append("\\u%04x".formatted(c));
                    } else {
                        out.appendCodePoint(c);
                    }
                });
        return out.append('"').toString();
    }
}
