package io.rotamq.config.parser;

import static io.rotamq.config.parser.ValueTypes.quoted;

import io.rotamq.mqtt.topic.TopicFilter;
import java.nio.file.Path;

/** A topic filter, kept as text because placeholders in it are filled in for each client. */
public record TopicFilterType() implements ValueType<String> {
    @Override
    public String parse(String text, Path base) throws InvalidValue {
        if (TopicFilter.parse(text) == null) {
            throw new InvalidValue(quoted(text) + " is not a topic filter");
        }
        return text;
    }

    @Override
    public String allowed() {
        return "a topic filter, in which %u and %c stand for user name and client identifier";
    }
}
