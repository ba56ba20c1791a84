package io.rotamq.server.config;

import static io.rotamq.server.config.Kinds.quoted;

import io.rotamq.server.text.Tokens;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** A host name or IP address to listen on; an IPv6 address may have brackets. */
record HostText() implements Kind<String> {
    private static final Pattern HOST = Pattern.compile("[^\\s/,*]+");
    private static final Pattern WITH_PORT = Pattern.compile("([^:]*|\\[.*\\]):\\d+");

    @Override
    public String parse(String text, Path base) throws BadValue {
        String host = Tokens.unquote(text);
        if (host.contains("://")) {
            throw new BadValue(quoted(text) + " is a URL: give only its host");
        }
        if (WITH_PORT.matcher(host).matches()) {
            throw new BadValue(quoted(text) + " includes a port, which has a setting of its own");
        }
        if (!HOST.matcher(host).matches()) {
            throw new BadValue(quoted(text) + " is not " + allowed());
        }
        return host.replaceFirst("^\\[(.+)\\]$", "$1");
    }

    @Override
    public String allowed() {
        return "a host name or an IP address";
    }
}
