package io.rotamq.config.parser;

import io.rotamq.core.port.OrAuto;
import io.rotamq.formats.text.Tokens;
import java.nio.file.Path;

/** A value of another type, or {@code auto}, which starts from {@code standard}. */
public record AutoType<T>(ValueType<T> otherwise, T standard) implements ValueType<OrAuto<T>> {
    @Override
    public OrAuto<T> parse(String text, Path base) throws InvalidValue {
        return Tokens.unquote(text).equalsIgnoreCase(OrAuto.AUTO)
                ? OrAuto.auto(standard)
                : OrAuto.fixed(otherwise.parse(text, base));
    }

    @Override
    public String allowed() {
        return otherwise.allowed() + ", or " + OrAuto.AUTO;
    }

    @Override
    public String show(OrAuto<T> value) {
        return value.isAuto() ? OrAuto.AUTO : otherwise.show(value.value());
    }
}
