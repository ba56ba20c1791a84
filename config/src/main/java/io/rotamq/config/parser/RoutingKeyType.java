package io.rotamq.config.parser;

import io.rotamq.config.parser.ValueType.InvalidValue;
import io.rotamq.core.plaingroup.choice.RoutingKeyText;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.formats.text.Tokens;
import java.nio.file.Path;

/** The routing key of {@code key_shared} as a setting. */
public record RoutingKeyType() implements ValueType<RoutingKey> {
    @Override
    public RoutingKey parse(String text, Path base) throws InvalidValue {
        int colon = text.indexOf(':');
        String keyword = Tokens.fold(colon < 0 ? text : text.substring(0, colon + 1));
        String argument = colon < 0 ? "" : text.substring(colon + 1);
        boolean level = keyword.equals("topiclevel:");
        RoutingKey key =
                RoutingKeyText.parse(keyword + (level ? Tokens.strip(argument) : argument));
        if (key == null) {
            String kind = level ? "valid topic level" : "routing key";
            throw new InvalidValue(ValueTypes.quoted(text) + " is not a " + kind);
        }
        return key;
    }

    @Override
    public String allowed() {
        return RoutingKeyText.ALLOWED;
    }

    @Override
    public String show(RoutingKey value) {
        return RoutingKeyText.of(value);
    }
}
