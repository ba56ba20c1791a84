package io.rotamq.runner.database;

import static io.rotamq.tools.client.OptionValues.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A database as users name it: by psql's URL and variables, by a JDBC URL, or as a SQLite file. The
 * login is kept apart from the URL, and no error quotes what the user gave, so that no message can
 * hold a password.
 */
public final class DatabaseAddress {
    private static final String POSTGRES = "jdbc:postgresql:";
    private static final String SQLITE = "jdbc:sqlite:";

    /** Login, hosts, database and parameters. */
    private static final Pattern URL =
            Pattern.compile(
                    "(?is)(?:jdbc:)?postgres(?:ql)?:(?://(?:([^/]*)@)?([^/?]*)/?)?([^?]*)(?:\\?(.*))?");

    private static final Pattern HOST =
            Pattern.compile("(\\[[\\p{XDigit}:.]+]|[\\p{L}\\w.-]*)(?::(\\d{1,5}))?");

    /** libpq's variables, with the parameter of a URL that each stands for. */
    private static final Map<String, String> VARIABLES =
            Map.ofEntries(
                    Map.entry("PGHOST", "host"),
                    Map.entry("PGPORT", "port"),
                    Map.entry("PGDATABASE", "dbname"),
                    Map.entry("PGUSER", "user"),
                    Map.entry("PGPASSWORD", "password"),
                    Map.entry("PGOPTIONS", "options"),
                    Map.entry("PGAPPNAME", "application_name"),
                    Map.entry("PGSSLMODE", "sslmode"),
                    Map.entry("PGSSLROOTCERT", "sslrootcert"),
                    Map.entry("PGSSLCERT", "sslcert"),
                    Map.entry("PGSSLKEY", "sslkey"),
                    Map.entry("PGCHANNELBINDING", "channel_binding"),
                    Map.entry("PGCONNECT_TIMEOUT", "connect_timeout"),
                    Map.entry("PGTARGETSESSIONATTRS", "target_session_attrs"),
                    Map.entry("PGSERVICE", "service"));

    /** libpq's parameters that the driver knows by another name. */
    private static final Map<String, String> DRIVER_NAMES =
            Map.of(
                    "application_name", "ApplicationName",
                    "channel_binding", "channelBinding",
                    "connect_timeout", "connectTimeout",
                    "target_session_attrs", "targetServerType");

    /** The driver's warnings quote URLs and lines of the password file. */
    private static final Logger DRIVER_LOG = Logger.getLogger("org.postgresql");

    private final String url;
    private final Map<String, String> properties;
    private final @Nullable Path passwordFile;

    private DatabaseAddress(
            String url, Map<String, String> properties, @Nullable Path passwordFile) {
        this.url = url;
        this.properties = properties;
        this.passwordFile = passwordFile;
    }

    /**
     * What the URL leaves out comes from the variables. Throws IllegalArgumentException with a
     * message for the user.
     */
    public static DatabaseAddress parse(String given, Map<String, String> variables) {
        DRIVER_LOG.setLevel(Level.OFF);
        String text = given.strip();
        Matcher url = URL.matcher(text);
        if (url.matches()) {
            return postgres(url, text.startsWith("jdbc:"), variables);
        }
        require(
                text.startsWith(SQLITE)
                        || !text.isEmpty()
                                && !text.matches(
                                        "(?s)jdbc:.*|\\w+\\s*=[^/]*\\s.*|\\w+=[^/]*|.*(://|:.*@|password=).*"),
                "the database URL must start with postgresql://, jdbc:postgresql: or jdbc:sqlite:,"
                        + " or be the path of a SQLite file");
        // Read and write, but do not create: a mistyped path must not become a new database.
        return new DatabaseAddress(
                text.startsWith(SQLITE) ? text : SQLITE + Path.of(text).toAbsolutePath().toUri(),
                Map.of("open_mode", "66"),
                null);
    }

    private static DatabaseAddress postgres(
            Matcher url, boolean jdbc, Map<String, String> variables) {
        Map<String, String> given = new HashMap<>();
        String[] login = Objects.requireNonNullElse(url.group(1), "").split(":", 2);
        put(given, "user", decode(login[0], false));
        put(given, "password", login.length > 1 ? decode(login[1], false) : null);
        put(given, "host", decode(Objects.requireNonNullElse(url.group(2), ""), false));
        require(
                !url.group(3).contains("@"),
                "the database URL has an @ after a /; in a password, write / as %2F");
        put(given, "dbname", decode(url.group(3), jdbc));
        for (String pair : Objects.requireNonNullElse(url.group(4), "").split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (!parts[0].isEmpty()) {
                given.put(driverName(parts[0]), parts.length > 1 ? decode(parts[1], jdbc) : "");
            }
        }
        VARIABLES.forEach(
                (name, parameter) -> put(given, driverName(parameter), variables.get(name)));
        given.computeIfPresent("targetServerType", (_, kind) -> serverType(kind));
        String hosts = hosts(given.remove("host"), given.remove("port"));
        String name = Objects.requireNonNullElse(given.remove("dbname"), "");
        String service = given.remove("service");
        // The driver takes from a service only what the URL leaves out.
        String start = hosts.isEmpty() && service != null ? "//" : "//" + hosts + "/";
        return new DatabaseAddress(
                POSTGRES
                        + (start.equals("///") ? "//localhost/" : start)
                        + (start.equals("//") ? "" : URLEncoder.encode(name, UTF_8))
                        + (service == null ? "" : "?service=" + URLEncoder.encode(service, UTF_8)),
                given,
                null);
    }

    private static void put(Map<String, String> given, String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            given.putIfAbsent(name, value);
        }
    }

    private static String driverName(String parameter) {
        return DRIVER_NAMES.getOrDefault(parameter, parameter);
    }

    private static String serverType(String kind) {
        return switch (kind) {
            case "read-write" -> "primary";
            case "read-only", "standby" -> "secondary";
            case "prefer-standby" -> "preferSecondary";
            default -> kind;
        };
    }

    /** The driver reads + as a space, and libpq does not. */
    private static String decode(String text, boolean plusIsSpace) {
        try {
            return URLDecoder.decode(plusIsSpace ? text : text.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException e) {
            // Without the cause, which quotes the text.
            throw new IllegalArgumentException("in the database URL, write % as %25");
        }
    }

    private static String hosts(@Nullable String hosts, @Nullable String ports) {
        if (hosts == null && ports == null) {
            return "";
        }
        String[] names = Objects.requireNonNullElse(hosts, "").split(",", -1);
        List<String> numbers = List.of(Objects.requireNonNullElse(ports, "5432").split(",", -1));
        StringJoiner joined = new StringJoiner(",");
        for (int i = 0; i < names.length; i++) {
            require(
                    !names[i].startsWith("/"),
                    "the database's host is a Unix socket; give a name such as localhost");
            Matcher host =
                    HOST.matcher(
                            names[i].matches("[^\\[]*:.*:.*") ? "[" + names[i] + "]" : names[i]);
            require(host.matches(), "the database URL has a malformed host or port");
            String port =
                    Objects.requireNonNullElse(
                            host.group(2), numbers.get(Math.min(i, numbers.size() - 1)));
            require(
                    port.matches("[1-9]\\d{0,4}") && Integer.parseInt(port) <= 65_535,
                    "the database's port must be from 1 to 65535");
            joined.add((host.group(1).isEmpty() ? "localhost" : host.group(1)) + ":" + port);
        }
        return joined.toString();
    }

    /** With a password that is read for each connection, so that it can be changed. */
    DatabaseAddress withPasswordFile(Path file) {
        DatabaseAddress changed = new DatabaseAddress(url, properties, file);
        try {
            password(file);
        } catch (SQLException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return changed;
    }

    private static String password(Path file) throws SQLException {
        try {
            return Files.readString(file)
                    .replaceFirst("^\\ufeff", "")
                    .lines()
                    .filter(line -> !line.isBlank())
                    .findFirst()
                    .orElseThrow(
                            () -> new SQLException("there is no password in " + file, "28000"));
        } catch (IOException e) {
            throw new SQLException("cannot read the password in " + file + ": " + e, "28000", e);
        }
    }

    public boolean isPostgres() {
        return url.startsWith(POSTGRES);
    }

    /** The JDBC URL, without a login. */
    public String url() {
        return url;
    }

    /** Opens a new connection. */
    public Connection connect() throws SQLException {
        Properties all = new Properties();
        if (isPostgres()) {
            all.setProperty("ApplicationName", "rotamq");
            all.setProperty("tcpKeepAlive", "true");
            // A frozen server accepts the connection, and never answers.
            all.setProperty("loginTimeout", "30");
        }
        all.putAll(properties);
        if (isPostgres()) {
            all.setProperty("stringtype", "unspecified");
            // One statement for many jobs would behave differently, as an upsert of one key does.
            all.setProperty("reWriteBatchedInserts", "false");
            // The simple protocol would put a job's values into the statement's text.
            all.setProperty("preferQueryMode", "extended");
        }
        if (passwordFile != null) {
            all.setProperty("password", password(passwordFile));
        }
        return DriverManager.getConnection(url, all);
    }
}
