package io.rotamq.bridge.remote;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.rotamq.tools.client.Packets;
import java.util.List;
import java.util.Map;

/** Says why a connection failed, and what to check, in an operator's words. */
final class Explanations {

    static final String CLOSED = "the broker closed the connection";
    static final String UNANSWERED =
            CLOSED
                    + " without an answer; check the address's scheme and port, and whether it"
                    + " wants a client certificate";

    private static final int MAX_LENGTH = 300;

    /** A part of a library's message, and its meaning. The first match applies. */
    private static final List<Map.Entry<String, String>> NETWORK =
            List.of(
                    Map.entry("Connection refused", "nothing listens at this address"),
                    Map.entry(
                            "connection timed out",
                            "the host does not answer; check the address and firewalls"),
                    Map.entry(
                            "unable to find valid certification path",
                            "its certificate is not from a trusted CA; set tls.ca"),
                    Map.entry("No subject alternative", "its certificate is for another host name"),
                    Map.entry("No name matching", "its certificate is for another host name"),
                    Map.entry(
                            "Illegal given domain name",
                            "TLS cannot verify a host name with an underscore; use another name"),
                    Map.entry("NotAfter", "its certificate has expired"),
                    Map.entry(
                            "not an SSL/TLS record",
                            "it does not speak TLS on this port; use mqtt:// or ws://"),
                    Map.entry(
                            "certificate_required",
                            "it requires a client certificate; set tls.certificate"),
                    Map.entry(
                            "bad_certificate",
                            "it refuses the client certificate; check tls.certificate"),
                    Map.entry("unknown_ca", "it does not trust the CA of the client certificate"),
                    Map.entry(
                            "Invalid handshake response",
                            "it refuses the WebSocket; check the address's path"),
                    Map.entry(
                            "does not begin with CONNACK",
                            "it does not speak MQTT on this port; check the address's scheme and"
                                    + " port"),
                    Map.entry("Connection reset", CLOSED));

    private Explanations() {}

    static String ofNetwork(String cause) {
        return NETWORK.stream()
                .filter(each -> cause.contains(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseGet(() -> shortened(cause));
    }

    /** Of a CONNACK, in either version. */
    static String ofRefusal(MqttMessage connAck) {
        String meaning =
                switch (Packets.reasonCode(connAck)) {
                    case 0x01, 0x84 -> "it refuses the MQTT version; check protocol";
                    case 0x02, 0x85 -> "it refuses the client identifier; set client-id";
                    case 0x04, 0x05, 0x86, 0x87 ->
                            "it refuses the login; check username and password-file";
                    case 0x90, 0x9A, 0x9B ->
                            "it refuses the will; check notification.topic, or set"
                                    + " notification.local-only";
                    default -> "it refuses the connection";
                };
        return meaning + " (" + of(connAck) + ")";
    }

    static String ofDisconnect(MqttMessage disconnect) {
        return switch (Packets.reasonCode(disconnect)) {
            case 0x8E -> "another client has connected with the same client-id";
            case 0x8D -> "the broker sent " + of(disconnect) + "; on a slow line, raise keep-alive";
            default -> "the broker sent " + of(disconnect);
        };
    }

    /** The packet's reason code and string. */
    static String of(MqttMessage packet) {
        return shortened(Packets.reason(packet));
    }

    /** The remote broker chooses this text. */
    static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= MAX_LENGTH
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_LENGTH)) + "...";
    }
}
