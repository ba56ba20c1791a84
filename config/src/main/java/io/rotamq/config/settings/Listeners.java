package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import java.util.List;
import java.util.stream.Stream;

/**
 * The listeners for MQTT clients.
 *
 * @param mqtt MQTT over TCP
 * @param tls MQTT over TLS
 * @param websocket MQTT over WebSocket
 * @param wss MQTT over WebSocket over TLS
 * @param websocketPath the path of the HTTP request that opens a WebSocket, for both
 * @param allowedOrigins the web pages of other sites that may open one without a login
 * @param dualStack whether a listener on {@code 0.0.0.0} accepts IPv6 too
 */
public record Listeners(
        Listener mqtt,
        Listener tls,
        Listener websocket,
        Listener wss,
        String websocketPath,
        List<String> allowedOrigins,
        boolean dualStack) {

    private static final ValueType<Boolean> FLAG = ValueTypes.flag();

    static final Setting<Boolean> MQTT_ENABLED =
            Setting.of("mqtt.enabled", FLAG, "true", "Listen for MQTT over plain TCP.");
    public static final Setting<String> MQTT_HOST =
            Setting.of(
                    "mqtt.host",
                    ValueTypes.host(),
                    "127.0.0.1",
                    "The address to listen on. `0.0.0.0` and `::` are every address of the machine;"
                            + " read [Security](#security) first.");
    private static final Setting<Boolean> DUAL_STACK =
            Setting.of(
                            "mqtt.dual-stack",
                            FLAG,
                            "true",
                            "Whether MQTT and WebSocket listeners on `0.0.0.0` accept IPv6 too.")
                    .with(
                            Caveat.needs(
                                    "mqtt.host: 0.0.0.0",
                                    "tls.host: 0.0.0.0",
                                    "websocket.host: 0.0.0.0",
                                    "wss.host: 0.0.0.0"));
    public static final Setting<Integer> MQTT_PORT =
            Setting.of(
                            "mqtt.port",
                            NumericTypes.port(),
                            "1883",
                            "The port. 0 picks a free one, which the broker prints when it is"
                                    + " ready.")
                    .with(Caveat.needs("mqtt.enabled: true"));

    public static final Setting<Boolean> TLS_ENABLED =
            Setting.of("tls.enabled", FLAG, "false", "Listen for MQTT over TLS.");
    public static final Setting<String> TLS_HOST =
            Setting.withFallback(MQTT_HOST, "tls.host", "The address to listen on.")
                    .with(Caveat.needs("tls.enabled: true"));
    public static final Setting<Integer> TLS_PORT =
            Setting.of("tls.port", NumericTypes.port(), "8883", "The port; 0 picks a free one.")
                    .with(Caveat.needs("tls.enabled: true"));

    static final Setting<Boolean> WEBSOCKET_ENABLED =
            Setting.of("websocket.enabled", FLAG, "true", "Listen for MQTT over WebSocket.");
    public static final Setting<String> WEBSOCKET_HOST =
            Setting.of(
                            "websocket.host",
                            ValueTypes.host(),
                            "127.0.0.1",
                            "The address to listen on. It does not follow `mqtt.host`.")
                    .with(Caveat.needs("websocket.enabled: true"));
    public static final Setting<Integer> WEBSOCKET_PORT =
            Setting.of(
                            "websocket.port",
                            NumericTypes.port(),
                            "8083",
                            "The port; 0 picks a free one.")
                    .with(Caveat.needs("websocket.enabled: true"));
    static final Setting<String> WEBSOCKET_PATH =
            Setting.of(
                            "websocket.path",
                            ValueTypes.urlPath(),
                            "/mqtt",
                            "The path of the request that opens a WebSocket, with and without TLS.")
                    .with(Caveat.needs("websocket.enabled: true", "wss.enabled: true"));
    private static final Setting<List<String>> ALLOWED_ORIGINS =
            Setting.of(
                            "websocket.allowed-origins",
                            new OriginsType(),
                            "",
                            "The [web pages](../operations/access.md#web-pages), besides local"
                                + " ones, that may connect anonymously or by a client certificate,"
                                + " with and without TLS.")
                    .with(Caveat.needs("websocket.enabled: true", "wss.enabled: true"));

    public static final Setting<Boolean> WSS_ENABLED =
            Setting.of(
                            "wss.enabled",
                            FLAG,
                            "false",
                            "Listen for MQTT over secure WebSocket, with the certificate of"
                                    + " [TLS](#tls).")
                    .with(Caveat.enables("wss."));
    public static final Setting<String> WSS_HOST =
            Setting.withFallback(MQTT_HOST, "wss.host", "The address to listen on.");
    public static final Setting<Integer> WSS_PORT =
            Setting.of("wss.port", NumericTypes.port(), "8084", "The port; 0 picks a free one.");

    private static final Setting<Boolean> MQTT_PROXY = proxyProtocol("mqtt");
    private static final Setting<Boolean> TLS_PROXY = proxyProtocol("tls");
    private static final Setting<Boolean> WEBSOCKET_PROXY = proxyProtocol("websocket");
    private static final Setting<Boolean> WSS_PROXY = proxyProtocol("wss");

    private static final Setting<Boolean> MQTT_PROXY_CERTIFICATE = proxyCertificate("mqtt");
    private static final Setting<Boolean> WEBSOCKET_PROXY_CERTIFICATE =
            proxyCertificate("websocket");

    static final Section SECTION =
            new Section(
                    "Listeners",
                    "Each listener accepts MQTT 3.1, 3.1.1 and 5.0.",
                    List.of(
                            MQTT_ENABLED,
                            MQTT_HOST,
                            DUAL_STACK,
                            MQTT_PORT,
                            MQTT_PROXY,
                            MQTT_PROXY_CERTIFICATE,
                            TLS_ENABLED,
                            TLS_HOST,
                            TLS_PORT,
                            TLS_PROXY,
                            WEBSOCKET_ENABLED,
                            WEBSOCKET_HOST,
                            WEBSOCKET_PORT,
                            WEBSOCKET_PATH,
                            ALLOWED_ORIGINS,
                            WEBSOCKET_PROXY,
                            WEBSOCKET_PROXY_CERTIFICATE,
                            WSS_ENABLED,
                            WSS_HOST,
                            WSS_PORT,
                            WSS_PROXY));

    static Listeners of(Values values) {
        return new Listeners(
                behindProxy(
                        listener(values, MQTT_ENABLED, MQTT_HOST, MQTT_PORT, MQTT_PROXY),
                        values,
                        MQTT_PROXY_CERTIFICATE),
                listener(values, TLS_ENABLED, TLS_HOST, TLS_PORT, TLS_PROXY),
                behindProxy(
                        listener(
                                values,
                                WEBSOCKET_ENABLED,
                                WEBSOCKET_HOST,
                                WEBSOCKET_PORT,
                                WEBSOCKET_PROXY),
                        values,
                        WEBSOCKET_PROXY_CERTIFICATE),
                listener(values, WSS_ENABLED, WSS_HOST, WSS_PORT, WSS_PROXY),
                values.get(WEBSOCKET_PATH),
                values.get(ALLOWED_ORIGINS),
                values.get(DUAL_STACK));
    }

    /** The {@code proxy-protocol} of the listener that has this {@code host} setting. */
    public static Setting<Boolean> proxyProtocolOf(Setting<String> host) {
        String key = host.key().replace(".host", ".proxy-protocol");
        return Stream.of(MQTT_PROXY, TLS_PROXY, WEBSOCKET_PROXY, WSS_PROXY)
                .filter(each -> each.key().equals(key))
                .findFirst()
                .orElseThrow();
    }

    static boolean trustsProxyCertificates(Values values) {
        return values.get(MQTT_PROXY_CERTIFICATE) || values.get(WEBSOCKET_PROXY_CERTIFICATE);
    }

    private static Listener behindProxy(Listener plain, Values values, Setting<Boolean> trust) {
        return new Listener(
                plain.enabled(),
                plain.host(),
                plain.port(),
                plain.proxyProtocol(),
                values.get(trust));
    }

    private static Setting<Boolean> proxyCertificate(String listener) {
        return Setting.of(
                        listener + ".proxy-certificate",
                        FLAG,
                        "false",
                        "Trust the client certificate's common name in a PROXY version 2 header."
                                + " Only the proxy may be able to reach the listener.")
                .with(Caveat.needs(listener + ".proxy-protocol: true"));
    }

    private static Setting<Boolean> proxyProtocol(String listener) {
        return Setting.of(
                        listener + ".proxy-protocol",
                        FLAG,
                        "false",
                        "Require a [PROXY protocol](../operations/access.md#behind-a-proxy) header,"
                                + " version 1 or 2.")
                .with(Caveat.needs(listener + ".enabled: true"));
    }

    private static Listener listener(
            Values values,
            Setting<Boolean> enabled,
            Setting<String> host,
            Setting<Integer> port,
            Setting<Boolean> proxy) {
        return new Listener(
                values.get(enabled), values.get(host), values.get(port), values.get(proxy), false);
    }

    static Listener listener(
            Values values, Setting<Boolean> enabled, Setting<String> host, Setting<Integer> port) {
        return new Listener(values.get(enabled), values.get(host), values.get(port));
    }
}
