package io.rotamq.runner.postgres;

import static io.rotamq.tools.client.OptionValues.require;

import io.rotamq.formats.text.Tokens;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;

/**
 * The parameters of a connection: those of the URL, then of the service file, then of the
 * variables. A parameter of the driver counts as libpq's that means the same. Immutable once read.
 */
final class Parameters {
    private static final Map<String, Keyword> DRIVER_NAMES =
            Map.ofEntries(
                    Map.entry("PGHOST", Keyword.HOST),
                    Map.entry("PGPORT", Keyword.PORT),
                    Map.entry("PGDBNAME", Keyword.DBNAME),
                    Map.entry("ApplicationName", Keyword.APPLICATION_NAME),
                    Map.entry("channelBinding", Keyword.CHANNEL_BINDING),
                    Map.entry("connectTimeout", Keyword.CONNECT_TIMEOUT),
                    Map.entry("loginTimeout", Keyword.CONNECT_TIMEOUT),
                    Map.entry("kerberosServerName", Keyword.KRBSRVNAME),
                    Map.entry("requireAuth", Keyword.REQUIRE_AUTH),
                    Map.entry("sslNegotiation", Keyword.SSLNEGOTIATION));

    private final Map<Keyword, String> values = new EnumMap<>(Keyword.class);
    private final Map<String, String> ofDriver = new HashMap<>();
    private final Environment environment;
    private boolean sslShorthand;

    private Parameters(Environment environment) {
        this.environment = environment;
    }

    /** Throws IllegalArgumentException with a message for the user. */
    static Parameters read(String url, Environment environment) {
        Parameters all = new Parameters(environment);
        all.fill(ConnectionUrl.parameters(url).reversed(), "the database URL");
        all.fillFromVariable(Keyword.SERVICE);
        String service = all.get(Keyword.SERVICE);
        if (service != null) {
            ServiceFile section = ServiceFile.find(service, environment);
            all.fill(section.parameters(), section.file().toString());
        }
        Stream.of(Keyword.values()).forEach(all::fillFromVariable);
        if ("1".equals(environment.variable("PGREQUIRESSL"))) {
            all.fill(Keyword.SSLMODE, "require");
        }
        all.values.replaceAll(Keyword::checked);
        return all;
    }

    private void fillFromVariable(Keyword keyword) {
        String name = keyword.variable();
        String value = name == null ? null : environment.variable(name);
        if (value != null) {
            fill(keyword, value);
        }
    }

    private void fill(Keyword keyword, String value) {
        values.putIfAbsent(keyword, value);
    }

    private void fill(List<Map.Entry<String, String>> parameters, String source) {
        parameters.forEach(each -> fill(each.getKey(), each.getValue(), source));
    }

    private void fill(String name, String value, String source) {
        Keyword keyword = DRIVER_NAMES.getOrDefault(name, Keyword.named(name));
        if (keyword != null) {
            fill(keyword, value);
            return;
        }
        boolean on = Tokens.bool(value).orElse(false);
        switch (name) {
            case "ssl" -> {
                if (on && !values.containsKey(Keyword.SSLMODE)) {
                    sslShorthand = true;
                    fill(Keyword.SSLMODE, "require");
                }
            }
            case "requiressl" -> fill(Keyword.SSLMODE, on ? "require" : "prefer");
            case "tcpKeepAlive" -> fill(Keyword.KEEPALIVES, on ? "1" : "0");
            case "loadBalanceHosts" -> fill(Keyword.LOAD_BALANCE_HOSTS, on ? "random" : "disable");
            case "gssEncMode" -> fill(Keyword.GSSENCMODE, value.replace("allow", "prefer"));
            case "targetServerType" -> {
                ofDriver.putIfAbsent(name, value);
                fill(Keyword.TARGET_SESSION_ATTRS, "any");
            }
            default -> {
                require(PGProperty.forName(name) != null, unknown(name, source));
                ofDriver.putIfAbsent(name, value);
            }
        }
    }

    private static String unknown(String name, String source) {
        return source
                + " has the unknown parameter '"
                + Tokens.abbreviate(name)
                + "'"
                + Stream.of(Keyword.values())
                        .map(Keyword::key)
                        .filter(key -> Tokens.fold(key).equals(Tokens.fold(name)))
                        .findFirst()
                        .map(key -> "; did you mean " + key + "?")
                        .orElse("");
    }

    /** Null if it is not given or empty. */
    @Nullable String get(Keyword keyword) {
        String value = values.get(keyword);
        return value == null || value.isEmpty() ? null : value;
    }

    String get(Keyword keyword, String otherwise) {
        return Objects.requireNonNullElse(get(keyword), otherwise);
    }

    boolean is(Keyword keyword, String value) {
        return value.equals(get(keyword));
    }

    int number(Keyword keyword, int otherwise) {
        String text = get(keyword, String.valueOf(otherwise)).strip();
        require(
                text.matches("[-+]?\\d{1,9}"),
                "the database's " + keyword.key() + " must be a whole number, not '" + text + "'");
        return Integer.parseInt(text);
    }

    /** The file that the parameter names, or else libpq's default. */
    Path file(Keyword keyword, String inHome) {
        String named = get(keyword);
        return named == null ? environment.inHome(inHome) : Path.of(named);
    }

    /** Whether {@code ssl=true} has set {@code sslmode} to {@code require}. */
    boolean hasSslShorthand() {
        return sslShorthand;
    }

    String user() {
        return get(Keyword.USER, System.getProperty("user.name"));
    }

    String database() {
        return get(Keyword.DBNAME, user());
    }

    /** Those that only the JDBC driver has, such as {@code currentSchema}. */
    Map<String, String> ofDriver() {
        return Map.copyOf(ofDriver);
    }

    Environment environment() {
        return environment;
    }
}
