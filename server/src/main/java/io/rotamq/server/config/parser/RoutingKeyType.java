package io.rotamq.server.config.parser;

import io.rotamq.core.port.RoutingKey;
import io.rotamq.server.config.parser.ValueType.InvalidValue;
import io.rotamq.server.text.Tokens;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The routing key of {@code key_shared} as a setting. */
public record RoutingKeyType() implements ValueType<RoutingKey> {
    private static final String TOPIC = "topic";
    private static final String CLIENT_ID = "client-id";
    private static final String LEVEL = "topic-level:";
    private static final String PROPERTY = "user-property:";

    /** A topic has at most 65,535 bytes, and so at most that many separators. */
    private static final int MAXIMUM_LEVEL = 65_536;

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,5}");

    @Override
    public RoutingKey parse(String text, Path base) throws InvalidValue {
        int colon = text.indexOf(':');
        String keyword = Tokens.fold(colon < 0 ? text : text.substring(0, colon + 1));
        String argument = text.substring(colon + 1);
        if (keyword.equals(Tokens.fold(TOPIC))) {
            return RoutingKey.BY_TOPIC;
        }
        if (keyword.equals(Tokens.fold(CLIENT_ID))) {
            return RoutingKey.BY_CLIENT_ID;
        }
        if (keyword.equals(Tokens.fold(LEVEL))) {
            return new RoutingKey.TopicLevel(level(text, Tokens.strip(argument)));
        }
        if (keyword.equals(Tokens.fold(PROPERTY)) && !argument.isEmpty()) {
            return new RoutingKey.UserProperty(argument);
        }
        throw new InvalidValue(ValueTypes.quoted(text) + " is not a routing key");
    }

    private static int level(String text, String number) throws InvalidValue {
        int level = NUMBER.matcher(number).matches() ? Integer.parseInt(number) : 0;
        if (level < 1 || level > MAXIMUM_LEVEL) {
            throw new InvalidValue(ValueTypes.quoted(text) + " is not a valid topic level");
        }
        return level;
    }

    @Override
    public String allowed() {
        return "topic, topic-level:N with N from 1, client-id, user-property:NAME";
    }

    @Override
    public String show(RoutingKey value) {
        return switch (value) {
            case RoutingKey.Topic() -> TOPIC;
            case RoutingKey.ClientId() -> CLIENT_ID;
            case RoutingKey.TopicLevel(int level) -> LEVEL + level;
            case RoutingKey.UserProperty(String name) -> PROPERTY + name;
        };
    }
}
