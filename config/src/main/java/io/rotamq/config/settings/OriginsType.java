package io.rotamq.config.settings;

import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueTypes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Origins of web pages, in the form in which a browser sends them (RFC 6454, section 6.2). */
record OriginsType() implements ValueType<List<String>> {
    private static final String ORIGIN =
            "\\*|[a-z][a-z0-9+.-]*://([a-z0-9_.-]+|\\[[0-9a-f:]+])(:\\d{1,5})?";

    @Override
    public List<String> parse(String text, Path base) throws InvalidValue {
        List<String> origins = new ArrayList<>();
        for (String item : text.isBlank() ? new String[0] : text.split(",", -1)) {
            String origin =
                    item.strip()
                            .toLowerCase(Locale.ROOT)
                            .replaceFirst("/$", "")
                            .replaceFirst("^(http://.+):80$", "$1")
                            .replaceFirst("^(https://.+):443$", "$1");
            if (!origin.matches(ORIGIN)) {
                throw new InvalidValue(
                        ValueTypes.quoted(item.strip())
                                + " is not an origin, such as https://app.example.com");
            }
            origins.add(origin);
        }
        return List.copyOf(origins);
    }

    @Override
    public String allowed() {
        return "a list of SCHEME://HOST[:PORT], or *";
    }

    @Override
    public String show(List<String> value) {
        return String.join(",", value);
    }

    @Override
    public boolean list() {
        return true;
    }
}
