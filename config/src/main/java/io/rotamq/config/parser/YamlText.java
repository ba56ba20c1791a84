package io.rotamq.config.parser;

import java.util.regex.Pattern;

/** Writes values as YAML. */
public final class YamlText {
    /** Text that needs no quotes in any position, and is not {@code null}. */
    private static final Pattern PLAIN = Pattern.compile("(?!(?i:null)$)[A-Za-z0-9/][\\w./%-]*");

    private YamlText() {}

    /** The text of one value, in quotes if YAML would otherwise take it for something else. */
    public static String scalar(String text) {
        if (PLAIN.matcher(text).matches()) {
            return text;
        }
        StringBuilder quoted = new StringBuilder("\"");
        text.chars()
                .forEach(c -> {
                    if (c == '"' || c == '\\') {
                        quoted.append('\\').append((char) c);
                    } else if (Character.isISOControl(c)) {
                        quoted.append(String.format("\\x%02x", c));
                    } else {
                        quoted.append((char) c);
                    }
                });
        return quoted.append('"').toString();
    }
}
