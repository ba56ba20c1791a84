package io.rotamq.config.settings;

import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueType.InvalidValue;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.YamlText;
import io.rotamq.core.stream.model.FieldSource;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** How the values that only streams' options have are written. */
final class StreamValueTypes {
    /** Joins topic filters, which may contain commas. */
    static final String SEPARATOR = "\0";

    static final ValueType<List<TopicFilter>> FILTERS = new FilterList();
    static final ValueType<Optional<FieldSource>> SOURCE =
            ValueType.optional(FieldSource.ALLOWED + "; or none", (text, _) -> parseSource(text));
    static final ValueType<Long> FIRST =
            ValueType.of(
                    "any, or a whole number from 0",
                    (text, _) -> parseFirst(text),
                    first -> first == Sequence.ANY ? StreamValueTypes.ANY : first.toString());
    static final ValueType<String> REJECTED_TOPIC =
            ValueType.of(
                    "a topic name without wildcards, whose last level may be {reason}",
                    (text, _) -> parseTopic(text));

    private static final String ANY = "any";
    private static final int MAX_TOPIC_LENGTH = 1_000;

    private StreamValueTypes() {}

    private static Optional<FieldSource> parseSource(String text) throws InvalidValue {
        Optional<FieldSource> source = FieldSource.parse(text);
        if (source.isEmpty() && !text.isBlank() && !text.strip().equalsIgnoreCase("none")) {
            throw new InvalidValue(ValueTypes.quoted(text) + " is not a source");
        }
        return source;
    }

    private static long parseFirst(String text) throws InvalidValue {
        if (text.strip().equalsIgnoreCase(ANY)) {
            return Sequence.ANY;
        }
        if (!text.strip().matches("[0-9]{1,18}")) {
            throw new InvalidValue(ValueTypes.quoted(text) + " is not a sequence number");
        }
        return Long.parseLong(text.strip());
    }

    private static String parseTopic(String text) throws InvalidValue {
        int placeholder = text.indexOf("{reason}");
        if (placeholder >= 0
                && (!text.endsWith(Sequence.REASON_LEVEL) || placeholder < text.lastIndexOf('/'))) {
            throw new InvalidValue("{reason} must be the last of several levels");
        }
        if (text.length() > MAX_TOPIC_LENGTH) {
            throw new InvalidValue("has more than " + MAX_TOPIC_LENGTH + " characters");
        }
        try {
            return text.isEmpty() ? text : TopicName.of(text).toString();
        } catch (IllegalArgumentException e) {
            throw new InvalidValue(ValueTypes.quoted(text) + " is not a topic name");
        }
    }

    private record FilterList() implements ValueType<List<TopicFilter>> {
        private static final int MAX_FILTERS = 100;

        @Override
        public List<TopicFilter> parse(String text, Path base) throws InvalidValue {
            Set<TopicFilter> filters = new LinkedHashSet<>();
            for (String item : text.isEmpty() ? new String[0] : text.split(SEPARATOR, -1)) {
                TopicFilter filter = TopicFilter.parse(item);
                if (filter == null) {
                    throw new InvalidValue(ValueTypes.quoted(item) + " is not a topic filter");
                }
                filters.add(filter);
            }
            if (filters.size() > MAX_FILTERS) {
                throw new InvalidValue("has " + filters.size() + " filters");
            }
            return List.copyOf(filters);
        }

        @Override
        public String allowed() {
            return "a list of up to " + MAX_FILTERS + " topic filters";
        }

        @Override
        public String yaml(List<TopicFilter> value) {
            return value.stream()
                    .map(each -> YamlText.scalar(each.toString()))
                    .collect(Collectors.joining(", ", "[", "]"));
        }

        @Override
        public boolean list() {
            return true;
        }

        @Override
        public String separator() {
            return SEPARATOR;
        }
    }
}
