package io.rotamq.runner.postgres;

import static io.rotamq.tools.client.OptionValues.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits libpq's URL, or a JDBC URL, into parameters. No error quotes it: it may hold a password.
 */
final class ConnectionUrl {
    /** Login, hosts, database and parameters. */
    private static final Pattern URL =
            Pattern.compile(
                    "(?is)(?:jdbc:)?postgres(?:ql)?:(?://(?:([^/]*)@)?([^/?]*)/?)?([^?]*)(?:\\?(.*))?");

    private static final Pattern HOST =
            Pattern.compile("(?:\\[([^]]+)]|([^:\\[\\]]*))(?::(\\d*))?");

    private final boolean jdbc;
    private final List<Map.Entry<String, String>> parameters = new ArrayList<>();

    private ConnectionUrl(boolean jdbc) {
        this.jdbc = jdbc;
    }

    static boolean matches(String text) {
        return URL.matcher(text).matches();
    }

    /** In the order of the URL, in which a later parameter replaces an earlier one. */
    static List<Map.Entry<String, String>> parameters(String text) {
        Matcher parts = URL.matcher(text);
        require(parts.matches(), "the database URL must start with postgresql://");
        ConnectionUrl url = new ConnectionUrl(text.regionMatches(true, 0, "jdbc:", 0, 5));
        String[] login = Objects.requireNonNullElse(parts.group(1), "").split(":", 2);
        String hosts = Objects.requireNonNullElse(parts.group(2), "");
        require(
                parts.group(1) != null || !hosts.contains(":") || !parts.group(3).contains("@"),
                "the database URL has an @ after a /; in a password, write / as %2F, and in a"
                        + " database's name, write @ as %40");
        url.addPart("user", decode(login[0], false));
        url.addPart("password", login.length > 1 ? decode(login[1], false) : "");
        url.addHosts(hosts);
        url.addPart("dbname", decode(parts.group(3), url.jdbc));
        for (String pair : Objects.requireNonNullElse(parts.group(4), "").split("&", -1)) {
            if (!pair.isEmpty()) {
                url.addPair(pair.split("=", 2));
            }
        }
        return url.parameters;
    }

    private void addPart(String name, String value) {
        if (!value.isEmpty()) {
            parameters.add(Map.entry(name, value));
        }
    }

    private void addHosts(String text) {
        StringJoiner hosts = new StringJoiner(",");
        StringJoiner ports = new StringJoiner(",");
        for (String each : text.split(",", -1)) {
            Matcher host = HOST.matcher(each);
            require(host.matches(), "the database URL has a malformed host or port");
            hosts.add(Objects.requireNonNullElse(host.group(1), host.group(2)));
            ports.add(Objects.requireNonNullElse(host.group(3), ""));
        }
        addPart("host", decode(hosts.toString(), false));
        addPart("port", ports.toString());
    }

    private void addPair(String[] pair) {
        String name = decode(pair[0], false);
        if (name.equals("ssl")) {
            addSsl(pair.length > 1 ? pair[1] : "");
            return;
        }
        require(
                pair.length > 1,
                "the database URL has a parameter without =; in a value, write & as %26");
        parameters.add(Map.entry(name, decode(pair[1], jdbc)));
    }

    /** The one parameter to which the two kinds of URL give different meanings. */
    private void addSsl(String value) {
        require(value.matches("(?i)true|false|"), "the database's ssl must be true or false");
        if (value.equalsIgnoreCase("false")) {
            return;
        }
        if (jdbc) {
            parameters.addFirst(Map.entry("sslmode", "verify-full"));
        } else {
            parameters.add(Map.entry("ssl", "true"));
        }
    }

    /** The driver reads + as a space, and libpq does not. */
    private static String decode(String text, boolean plusIsSpace) {
        require(!text.contains("%00"), "the database URL must not contain %00");
        try {
            return URLDecoder.decode(plusIsSpace ? text : text.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException e) {
            // Without the cause, which quotes the text.
            throw new IllegalArgumentException("in the database URL, write % as %25");
        }
    }
}
