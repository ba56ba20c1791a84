package io.rotamq.config.parser;

import io.rotamq.config.parser.ValueType.InvalidValue;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The type of a list setting whose entries have their own keys, such as {@code security.acl}. */
public record EntryListType(Schema entry) implements ValueType<List<RawValue.Entry>> {

    @Override
    public List<RawValue.Entry> parse(String text, Path base) throws InvalidValue {
        if (text.isEmpty()) {
            return List.of();
        }
        throw new InvalidValue("can be set in a configuration file only");
    }

    @Override
    public String allowed() {
        return "a list of entries with " + String.join(", ", entry.settings().keySet());
    }

    @Override
    public String show(List<RawValue.Entry> value) {
        return value.stream().map(this::entry).collect(Collectors.joining(", ", "[", "]"));
    }

    @Override
    public String yaml(List<RawValue.Entry> value) {
        return show(value);
    }

    private String entry(RawValue.Entry each) {
        return entry.settings().entrySet().stream()
                .filter(known -> each.assigned().containsKey(known.getValue()))
                .map(known -> known.getKey() + ": " + text(known.getValue(), each))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static String text(Setting<?> setting, RawValue.Entry entry) {
        ValueType<?> type = setting.type();
        return switch (Objects.requireNonNull(entry.assigned().get(setting))) {
            case RawValue.Table table -> ((EntryListType) type).show(table.entries());
            case RawValue.Scalar scalar when type.list() ->
                    Stream.of(scalar.text().split(Pattern.quote(type.separator()), -1))
                            .map(YamlText::scalar)
                            .collect(Collectors.joining(", ", "[", "]"));
            case RawValue.Scalar scalar ->
                    YamlText.scalar(type.secret() ? "******" : scalar.text());
        };
    }
}
