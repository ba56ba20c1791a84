package io.rotamq.core.plaingroup.choice;

import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.publish.json.JsonPath;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The text of a routing key, in settings, in SUBSCRIBE and in records. */
public final class RoutingKeyText {
    public static final String ALLOWED =
            "topic, topic-level:N with N from 1, client-id, user-property:NAME, json:FIELD";

    /** A topic has at most 65,535 bytes, and so at most that many separators. */
    private static final int MAXIMUM_LEVEL = 65_536;

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,5}");

    private RoutingKeyText() {}

    /** Null if it is none. Case, spaces, hyphens and underscores of the keyword do not matter. */
    public static @Nullable RoutingKey parse(String text) {
        int colon = text.indexOf(':');
        String keyword = colon < 0 ? text : text.substring(0, colon + 1);
        String argument = text.substring(colon + 1);
        return switch (keyword.toLowerCase(Locale.ROOT).replaceAll("[-_ ]", "")) {
            case "topic" -> RoutingKey.BY_TOPIC;
            case "clientid" -> RoutingKey.BY_CLIENT_ID;
            case "topiclevel:" -> level(argument.strip());
            case "userproperty:" ->
                    argument.isEmpty() ? null : new RoutingKey.UserProperty(argument);
            case "json:" ->
                    JsonPath.isValid(argument.strip())
                            ? new RoutingKey.Json(argument.strip())
                            : null;
            default -> null;
        };
    }

    private static @Nullable RoutingKey level(String number) {
        int level = NUMBER.matcher(number).matches() ? Integer.parseInt(number) : 0;
        return level < 1 || level > MAXIMUM_LEVEL ? null : new RoutingKey.TopicLevel(level);
    }

    public static String of(RoutingKey key) {
        return switch (key) {
            case RoutingKey.Topic() -> "topic";
            case RoutingKey.ClientId() -> "client-id";
            case RoutingKey.TopicLevel(int level) -> "topic-level:" + level;
            case RoutingKey.UserProperty(String name) -> "user-property:" + name;
            case RoutingKey.Json(String field) -> "json:" + field;
        };
    }
}
