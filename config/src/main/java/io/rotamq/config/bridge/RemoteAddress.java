package io.rotamq.config.bridge;

import static io.rotamq.config.parser.ValueTypes.quoted;

import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueType.InvalidValue;
import io.rotamq.formats.address.HostAndPort;
import io.rotamq.formats.text.Tokens;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Where a remote broker listens.
 *
 * @param webSocketPath null for MQTT directly over TCP or TLS
 */
public record RemoteAddress(HostAndPort socket, boolean tls, @Nullable String webSocketPath) {

    private static final Pattern URL = Pattern.compile("(?:(\\w+)://)?([^/]*)(/[!-~]*)?");

    private static RemoteAddress parse(String text) throws InvalidValue {
        // Neither message repeats the text, which may hold a secret.
        if (text.contains("@")) {
            throw new InvalidValue("an address has a login; use username and password-file");
        }
        if (text.contains("?") || text.contains("#")) {
            throw new InvalidValue("an address has a query or a fragment");
        }
        Matcher url = URL.matcher(text);
        if (!url.matches()) {
            throw new InvalidValue(quoted(text) + " is not an address");
        }
        String scheme = url.group(1) == null ? "mqtt" : url.group(1).toLowerCase(Locale.ROOT);
        int port =
                switch (scheme) {
                    case "mqtt", "tcp" -> 1883;
                    case "mqtts", "ssl", "tls" -> 8883;
                    case "ws" -> 80;
                    case "wss" -> 443;
                    default -> throw new InvalidValue(quoted(text) + " has an unknown scheme");
                };
        boolean webSocket = scheme.startsWith("ws");
        String path = url.group(3);
        if (!webSocket && path != null && !path.equals("/")) {
            throw new InvalidValue(quoted(text) + " has a path, which only ws and wss take");
        }
        try {
            return new RemoteAddress(
                    HostAndPort.parse(url.group(2), port),
                    port == 8883 || port == 443,
                    webSocket && path == null ? "/mqtt" : webSocket ? path : null);
        } catch (IllegalArgumentException e) {
            throw new InvalidValue(quoted(text) + ": " + e.getMessage());
        }
    }

    @Override
    public String toString() {
        String scheme = (webSocketPath == null ? "mqtt" : "ws") + (tls ? "s" : "");
        return scheme + "://" + socket + (webSocketPath == null ? "" : webSocketPath);
    }

    /** One address or several. */
    record ListType() implements ValueType<List<RemoteAddress>> {

        @Override
        public List<RemoteAddress> parse(String text, Path base) throws InvalidValue {
            List<RemoteAddress> addresses = new ArrayList<>();
            for (String item : text.isEmpty() ? new String[0] : text.split(",", -1)) {
                addresses.add(RemoteAddress.parse(Tokens.unquote(item)));
            }
            return List.copyOf(addresses);
        }

        @Override
        public String allowed() {
            return "a list of mqtt://HOST:PORT, mqtts://HOST:PORT, ws://HOST:PORT/PATH or"
                    + " wss://HOST:PORT/PATH";
        }

        @Override
        public String show(List<RemoteAddress> value) {
            return value.stream().map(RemoteAddress::toString).collect(Collectors.joining(","));
        }

        @Override
        public boolean list() {
            return true;
        }
    }
}
