package io.rotamq.config.parser;

import io.netty.handler.ssl.CipherSuiteConverter;
import io.rotamq.formats.text.Tokens;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Cipher suites by their IANA or OpenSSL names; the result has the IANA names. */
public record CipherSuitesType() implements ValueType<List<String>> {
    @Override
    public List<String> parse(String text, Path base) throws InvalidValue {
        List<String> suites = new ArrayList<>();
        for (String word : Tokens.unquote(text).split("[,:\\s]+", -1)) {
            String name = word.toUpperCase(Locale.ROOT);
            String suite = name.startsWith("TLS_") ? name : fromOpenSsl(name);
            if (!name.isEmpty() && suite.isEmpty()) {
                throw new InvalidValue(
                        ValueTypes.quoted(word) + " is not the name of one cipher suite");
            }
            if (!suite.isEmpty() && !suites.contains(suite)) {
                suites.add(suite);
            }
        }
        return List.copyOf(suites);
    }

    /** Empty for anything else, such as OpenSSL's {@code HIGH} and {@code !aNULL}. */
    private static String fromOpenSsl(String name) {
        String suite =
                name.matches("[A-Z0-9]+(-[A-Z0-9]+)+")
                        ? CipherSuiteConverter.toJava(name, "TLS")
                        : null;
        return suite == null ? "" : suite;
    }

    @Override
    public String allowed() {
        return "a list of cipher suites, by their IANA or OpenSSL names";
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
