package io.rotamq.config.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.config.bridge.BridgeDefinition.Protocol;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.EntryListType;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.mqtt.topic.Utf8;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads one entry of {@code bridges}. */
final class BridgeOptions {

    private static final ValueType<Duration> DELAY =
            NumericTypes.duration(Duration.ofMillis(10), Duration.ofDays(1));

    private static final Setting<String> NAME =
            Setting.of(
                    "name",
                    ValueTypes.text(),
                    "",
                    "Required. Up to 64 letters, digits, dots, dashes and underscores. The queue"
                            + " belongs to the name.");
    private static final Setting<List<RemoteAddress>> ADDRESSES =
            Setting.of(
                    "addresses",
                    new RemoteAddress.ListType(),
                    "",
                    "Required. The remote broker's addresses, tried in turn. The default ports are"
                            + " 1883, 8883, 80 and 443, and the default path is `/mqtt`.");
    private static final Setting<List<RawValue.Entry>> TOPICS =
            Setting.of(
                    "topics",
                    new EntryListType(TopicOptions.SCHEMA),
                    "",
                    "Required. What crosses the bridge. The first entry that matches a message"
                            + " applies.");
    private static final Setting<String> USERNAME =
            Setting.of("username", ValueTypes.text(), "", "The user name at the remote broker.");
    private static final Setting<Optional<Path>> PASSWORD_FILE =
            Setting.of(
                    "password-file",
                    ValueTypes.file(),
                    "",
                    "Holds the password. Like the TLS files, it is read for each connection.");
    private static final Setting<String> PASSWORD =
            Setting.of("password", ValueTypes.secret(), "", "Refused: secrets come from files.");
    private static final Setting<String> CLIENT_ID =
            Setting.of(
                    "client-id",
                    ValueTypes.text(),
                    "",
                    "The client identifier at the remote broker. By default `rotamq-NAME-` and a"
                            + " random part, which is stored with the queue.");
    private static final Setting<Protocol> PROTOCOL =
            Setting.of(
                    "protocol",
                    ValueTypes.choice(Protocol.class),
                    "auto",
                    "The MQTT version. `auto` is 5 if the remote broker has it, and otherwise"
                            + " 3.1.1.");
    private static final Setting<Boolean> BRIDGE_BIT =
            Setting.of(
                    "bridge-bit",
                    ValueTypes.flag(),
                    "true",
                    "With MQTT 3.1.1, first try to connect as a Mosquitto bridge does, which keeps"
                            + " retain flags and prevents echoes.");
    private static final Setting<Boolean> CLEAN_START =
            Setting.of(
                    "clean-start",
                    ValueTypes.flag(),
                    "false",
                    "Keep no session at the remote broker, which then discards inbound messages"
                            + " while the bridge is disconnected.");
    private static final Setting<Duration> SESSION_EXPIRY =
            Setting.of(
                    "session-expiry",
                    NumericTypes.sessionExpiry(Duration.ofSeconds(1)),
                    "4294967295",
                    "With MQTT 5, how long the remote broker is to keep that session. The default"
                            + " means no expiry.");
    private static final Setting<Integer> KEEP_ALIVE =
            Setting.of(
                    "keep-alive",
                    NumericTypes.seconds(1, 65_535),
                    "60",
                    "The Keep Alive. A connection that is silent for so long is replaced.");
    private static final Setting<Duration> MIN_DELAY =
            Setting.of(
                    "reconnect.min-delay",
                    DELAY,
                    "1s",
                    "The first delay before connecting again; it doubles with each failure.");
    private static final Setting<Duration> MAX_DELAY =
            Setting.of("reconnect.max-delay", DELAY, "30s", "The longest such delay.");
    private static final Setting<Integer> MAX_INFLIGHT =
            Setting.of(
                    "max-inflight",
                    NumericTypes.integer(1, 10_000),
                    "500",
                    "Unacknowledged messages in each direction, unless the receiver allows fewer."
                            + " So many may arrive twice after a lost connection.");
    private static final Setting<Duration> ACK_TIMEOUT =
            Setting.of(
                    "ack-timeout",
                    DELAY,
                    "30s",
                    "If the remote broker leaves a message unanswered for so long, the bridge"
                            + " connects again and repeats it.");
    private static final Setting<Integer> MAX_HOPS =
            Setting.of(
                    "max-hops",
                    NumericTypes.integer(1, 64),
                    "8",
                    "A message that has crossed so many RotaMQ bridges does not cross this one.");
    private static final Setting<Boolean> OUTGOING_RETAIN =
            Setting.of(
                    "outgoing-retain",
                    ValueTypes.flag(),
                    "true",
                    "Whether messages keep their retain flag on the way out.");
    private static final Setting<String> LOCAL_USERNAME =
            Setting.of(
                    "local-username",
                    ValueTypes.text(),
                    "",
                    "This broker's access rules for that user apply to the bridge. Without it, only"
                            + " `topics` limits the bridge.");
    private static final Setting<String> NOTIFICATION_TOPIC =
            Setting.of(
                    "notification.topic",
                    ValueTypes.text(),
                    "",
                    "A topic on both brokers with a retained `1` while the bridge is connected, and"
                            + " otherwise `0`.");
    private static final Setting<Boolean> NOTIFICATION_LOCAL_ONLY =
            Setting.of(
                    "notification.local-only",
                    ValueTypes.flag(),
                    "false",
                    "Publish it on this broker only.");
    private static final Setting<Optional<Path>> CA =
            Setting.of(
                    "tls.ca",
                    ValueTypes.file(),
                    "",
                    "The CA certificates to trust: a PEM file, or a directory of them. By default"
                            + " the system's.");
    private static final Setting<Optional<Path>> CERTIFICATE =
            Setting.of(
                    "tls.certificate", ValueTypes.file(), "", "The bridge's client certificate.");
    private static final Setting<Optional<Path>> PRIVATE_KEY =
            Setting.of("tls.private-key", ValueTypes.file(), "", "Its private key.");
    private static final Setting<Optional<Path>> KEY_PASSWORD_FILE =
            Setting.of(
                    "tls.private-key-password-file",
                    ValueTypes.file(),
                    "",
                    "Holds the password of an encrypted key.");
    private static final Setting<Boolean> VERIFY_HOSTNAME =
            Setting.of(
                    "tls.verify-hostname",
                    ValueTypes.flag(),
                    "true",
                    "Whether the remote certificate must name the address's host.");
    private static final Setting<String> ALPN =
            Setting.of("tls.alpn", ValueTypes.text(), "", "The ALPN protocol to ask for.");

    private static final List<Setting<?>> TLS =
            List.of(CA, CERTIFICATE, PRIVATE_KEY, KEY_PASSWORD_FILE, VERIFY_HOSTNAME, ALPN);

    static final Schema SCHEMA =
            Schema.of(
                    List.of(
                            NAME,
                            ADDRESSES,
                            TOPICS,
                            USERNAME,
                            PASSWORD_FILE,
                            PASSWORD,
                            CLIENT_ID,
                            PROTOCOL,
                            BRIDGE_BIT,
                            CLEAN_START,
                            SESSION_EXPIRY,
                            KEEP_ALIVE,
                            MIN_DELAY,
                            MAX_DELAY,
                            MAX_INFLIGHT,
                            ACK_TIMEOUT,
                            MAX_HOPS,
                            OUTGOING_RETAIN,
                            LOCAL_USERNAME,
                            NOTIFICATION_TOPIC,
                            NOTIFICATION_LOCAL_ONLY,
                            CA,
                            CERTIFICATE,
                            PRIVATE_KEY,
                            KEY_PASSWORD_FILE,
                            VERIFY_HOSTNAME,
                            ALPN));

    private BridgeOptions() {}

    /** The entry's bridge; warnings go to {@code file}. */
    static BridgeDefinition read(Values file, RawValue.Entry entry) throws ConfigurationException {
        Values values = file.with(entry.assigned());
        for (Setting<?> required : List.of(NAME, ADDRESSES, TOPICS)) {
            if (values.isDefault(required)) {
                throw ConfigurationException.at(
                        entry.origin(), entry.name(), required.key() + " is required");
            }
        }
        String name = values.get(NAME).strip();
        if (!name.matches(BridgeDefinition.NAME)) {
            throw values.conflict(
                    NAME,
                    ValueTypes.quoted(name)
                            + " is not a name; allowed: up to 64 letters, digits, dots, dashes and"
                            + " underscores, beginning with a letter or digit");
        }
        BridgeDefinition bridge =
                new BridgeDefinition(
                        name,
                        values.get(ADDRESSES),
                        TopicOptions.read(values, values.get(TOPICS)),
                        client(values),
                        tls(values),
                        flow(values),
                        text(values, LOCAL_USERNAME),
                        notification(values));
        if (bridge.client().cleanStart()
                && bridge.inbound().stream().anyMatch(each -> each.qos() > 0)) {
            values.warn(CLEAN_START, "inbound messages are lost while the bridge is disconnected");
        }
        return bridge;
    }

    private static BridgeDefinition.Client client(Values values) throws ConfigurationException {
        if (!values.isDefault(PASSWORD)) {
            throw values.conflict(PASSWORD, "put it in a file, and name that in password-file");
        }
        if (values.get(PASSWORD_FILE).isPresent()
                && values.get(USERNAME).isEmpty()
                && values.get(PROTOCOL) != Protocol.MQTT_5) {
            throw values.conflict(PASSWORD_FILE, "needs username, or else protocol: 5");
        }
        return new BridgeDefinition.Client(
                text(values, CLIENT_ID),
                text(values, USERNAME),
                values.get(PASSWORD_FILE).orElse(null),
                values.get(PROTOCOL),
                values.get(BRIDGE_BIT),
                values.get(CLEAN_START),
                values.get(KEEP_ALIVE),
                values.get(SESSION_EXPIRY));
    }

    private static BridgeDefinition.Tls tls(Values values) throws ConfigurationException {
        values.requireTogether(CERTIFICATE, PRIVATE_KEY);
        if (values.get(ADDRESSES).stream().noneMatch(RemoteAddress::tls)) {
            for (Setting<?> setting : TLS) {
                if (!values.isDefault(setting)) {
                    throw values.conflict(setting, "no address uses TLS; write mqtts:// or wss://");
                }
            }
        }
        if (!values.get(VERIFY_HOSTNAME)) {
            values.warn(
                    VERIFY_HOSTNAME,
                    "any holder of a trusted certificate can pose as the remote broker");
        }
        if (!values.get(ALPN).matches("[!-~]{0,255}")) {
            throw values.conflict(ALPN, "is not a protocol name of up to 255 ASCII characters");
        }
        return new BridgeDefinition.Tls(
                values.get(CA).orElse(null),
                values.get(CERTIFICATE).orElse(null),
                values.get(PRIVATE_KEY).orElse(null),
                values.get(KEY_PASSWORD_FILE).orElse(null),
                values.get(VERIFY_HOSTNAME),
                text(values, ALPN));
    }

    /** A delay that is set moves the default of the other. */
    private static BridgeDefinition.Flow flow(Values values) throws ConfigurationException {
        Duration min = values.get(MIN_DELAY);
        Duration max = values.get(MAX_DELAY);
        if (min.compareTo(max) > 0) {
            if (values.isDefault(MIN_DELAY)) {
                min = max;
            } else if (values.isDefault(MAX_DELAY)) {
                max = min;
            } else {
                throw values.conflict(MIN_DELAY, "is more than " + MAX_DELAY.key());
            }
        }
        return new BridgeDefinition.Flow(
                values.get(MAX_INFLIGHT),
                values.get(ACK_TIMEOUT),
                min,
                max,
                values.get(MAX_HOPS),
                values.get(OUTGOING_RETAIN));
    }

    private static BridgeDefinition.@Nullable Notification notification(Values values)
            throws ConfigurationException {
        String text = text(values, NOTIFICATION_TOPIC);
        if (text == null) {
            return null;
        }
        TopicName topic = TopicName.parse(text.getBytes(UTF_8));
        if (topic == null) {
            throw values.conflict(
                    NOTIFICATION_TOPIC, ValueTypes.quoted(text) + " is not a topic name");
        }
        return new BridgeDefinition.Notification(topic, values.get(NOTIFICATION_LOCAL_ONLY));
    }

    /** Null if it is empty. */
    private static @Nullable String text(Values values, Setting<String> setting)
            throws ConfigurationException {
        String text = values.get(setting);
        if (!text.isEmpty() && Utf8.encode(text).length == 0) {
            throw values.conflict(setting, "is not a valid MQTT string");
        }
        return text.isEmpty() ? null : text;
    }
}
