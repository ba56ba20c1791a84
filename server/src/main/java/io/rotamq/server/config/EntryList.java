package io.rotamq.server.config;

import io.rotamq.server.config.Kind.BadValue;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The type of a setting that is an ordered list of entries with settings of their own. */
record EntryList(Catalogue entry) implements Kind<List<Raw.Entry>> {

    @Override
    public List<Raw.Entry> parse(String text, Path base) throws BadValue {
        if (text.isEmpty()) {
            return List.of();
        }
        throw new BadValue("can be set in a configuration file only");
    }

    @Override
    public String allowed() {
        return "a list of entries with " + String.join(", ", entry.settings().keySet());
    }

    @Override
    public String show(List<Raw.Entry> value) {
        return value.stream().map(this::entry).collect(Collectors.joining(", ", "[", "]"));
    }

    @Override
    public String yaml(List<Raw.Entry> value) {
        return show(value);
    }

    private String entry(Raw.Entry each) {
        return entry.settings().entrySet().stream()
                .filter(known -> each.assigned().containsKey(known.getValue()))
                .map(known -> known.getKey() + ": " + text(known.getValue(), each))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static String text(Setting<?> setting, Raw.Entry entry) {
        Kind<?> kind = setting.kind();
        return switch (Objects.requireNonNull(entry.assigned().get(setting))) {
            case Raw.Table table -> ((EntryList) kind).show(table.entries());
            case Raw.Scalar scalar when kind.list() ->
                    Stream.of(scalar.text().split(Pattern.quote(kind.separator()), -1))
                            .map(YamlText::scalar)
                            .collect(Collectors.joining(", ", "[", "]"));
            case Raw.Scalar scalar -> YamlText.scalar(kind.secret() ? "******" : scalar.text());
        };
    }
}
