package io.rotamq.config.parser;

import static io.rotamq.config.parser.ValueTypes.quoted;

import io.rotamq.formats.text.Tokens;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** A host name or IP address to listen on; an IPv6 address may have brackets. */
record HostType() implements ValueType<String> {
    private static final Pattern HOST = Pattern.compile("[^\\s/,*]+");
    private static final Pattern WITH_PORT = Pattern.compile("([^:]*|\\[.*\\]):\\d+");

    @Override
    public String parse(String text, Path base) throws InvalidValue {
        String host = Tokens.unquote(text);
        if (host.contains("://")) {
            throw new InvalidValue(quoted(text) + " is a URL: give only its host");
        }
        if (WITH_PORT.matcher(host).matches()) {
            throw new InvalidValue(
                    quoted(text) + " includes a port, which has a setting of its own");
        }
        if (!HOST.matcher(host).matches()) {
            throw new InvalidValue(quoted(text) + " is not " + allowed());
        }
        return host.replaceFirst("^\\[(.+)\\]$", "$1");
    }

    @Override
    public String allowed() {
        return "a host name or an IP address";
    }
}
