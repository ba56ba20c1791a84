package io.rotamq.server.security.external;

import io.netty.util.NetUtil;
import io.rotamq.core.connection.access.PeerCertificate;
import io.rotamq.core.port.ConnectionInfo;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** EMQX's {@code ${name}} placeholders, and their values for one client. */
final class Placeholders {
    static final String ATTRIBUTE = "client_attrs.";

    /** Too long for the default requests. */
    static final String CERTIFICATE = "cert_pem";

    /** The fields of a default login request. */
    static final List<String> LOGIN =
            List.of(
                    "clientid",
                    "username",
                    "password",
                    "peerhost",
                    "peerport",
                    "cert_subject",
                    "cert_common_name",
                    "listener",
                    "zone");

    /** The fields of a default authorization request. */
    static final List<String> AUTHORIZE =
            List.of(
                    "clientid",
                    "username",
                    "peerhost",
                    "peerport",
                    "cert_subject",
                    "cert_common_name",
                    "listener",
                    "zone",
                    "action",
                    "access",
                    "topic",
                    "qos",
                    "retain",
                    "proto_name",
                    "mountpoint");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]*)}");

    private Placeholders() {}

    /** The values that every request has, in a map that the caller may add to. */
    static Map<String, String> of(
            String clientId, @Nullable String username, ConnectionInfo connection) {
        Map<String, String> values = new HashMap<>();
        String address = connection.remoteAddress();
        values.put("clientid", clientId);
        values.put("username", Objects.requireNonNullElse(username, ""));
        values.put("peerhost", compressed(connection.host()));
        values.put("peerport", address.substring(address.lastIndexOf(':') + 1));
        values.put("listener", connection.listener());
        values.put("zone", "default");
        values.put("proto_name", "MQTT");
        PeerCertificate certificate = connection.certificate();
        if (certificate != null) {
            values.put("cert_subject", Objects.requireNonNullElse(certificate.subject(), ""));
            values.put(
                    "cert_common_name", Objects.requireNonNullElse(certificate.commonName(), ""));
            values.put(CERTIFICATE, certificate.base64().get());
        }
        return values;
    }

    /** An IPv6 address in the form of RFC 5952. */
    private static String compressed(String host) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        return address == null ? host : NetUtil.toAddressString(address);
    }

    static List<String> namesIn(String template) {
        return PLACEHOLDER.matcher(template).results().map(found -> found.group(1)).toList();
    }

    /** Substitutes in one pass, so that a placeholder inside a value stays literal. */
    static String fill(String template, UnaryOperator<String> valueOfName) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(found -> Matcher.quoteReplacement(valueOfName.apply(found.group(1))));
    }
}
