package io.rotamq.runner.postgres;

import static io.rotamq.tools.client.OptionValues.require;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The connection parameters of libpq 18, each with its variable and the values that it takes. */
enum Keyword {
    HOST("PGHOST"),
    HOSTADDR("PGHOSTADDR"),
    PORT("PGPORT"),
    DBNAME("PGDATABASE"),
    USER("PGUSER"),
    PASSWORD("PGPASSWORD"),
    PASSFILE("PGPASSFILE"),
    SERVICE("PGSERVICE"),
    REQUIRE_AUTH("PGREQUIREAUTH"),
    CHANNEL_BINDING("PGCHANNELBINDING", "disable prefer require"),
    CONNECT_TIMEOUT("PGCONNECT_TIMEOUT"),
    CLIENT_ENCODING("PGCLIENTENCODING"),
    OPTIONS("PGOPTIONS"),
    APPLICATION_NAME("PGAPPNAME"),
    FALLBACK_APPLICATION_NAME(null),
    KEEPALIVES(null),
    KEEPALIVES_IDLE(null),
    KEEPALIVES_INTERVAL(null),
    KEEPALIVES_COUNT(null),
    TCP_USER_TIMEOUT(null),
    REPLICATION(null),
    TARGET_SESSION_ATTRS(
            "PGTARGETSESSIONATTRS", "any read-write read-only primary standby prefer-standby"),
    LOAD_BALANCE_HOSTS("PGLOADBALANCEHOSTS", "disable random"),
    SSLMODE("PGSSLMODE", "disable allow prefer require verify-ca verify-full"),
    SSLNEGOTIATION("PGSSLNEGOTIATION", "postgres direct"),
    SSLCOMPRESSION("PGSSLCOMPRESSION"),
    SSLCERT("PGSSLCERT"),
    SSLKEY("PGSSLKEY"),
    SSLKEYLOGFILE(null),
    SSLPASSWORD(null),
    SSLCERTMODE("PGSSLCERTMODE", "disable allow require"),
    SSLROOTCERT("PGSSLROOTCERT"),
    SSLCRL("PGSSLCRL"),
    SSLCRLDIR("PGSSLCRLDIR"),
    SSLSNI("PGSSLSNI"),
    SSL_MIN_PROTOCOL_VERSION("PGSSLMINPROTOCOLVERSION"),
    SSL_MAX_PROTOCOL_VERSION("PGSSLMAXPROTOCOLVERSION"),
    MIN_PROTOCOL_VERSION("PGMINPROTOCOLVERSION", "3.0 3.2 latest"),
    MAX_PROTOCOL_VERSION("PGMAXPROTOCOLVERSION", "3.0 3.2 latest"),
    REQUIREPEER("PGREQUIREPEER"),
    GSSENCMODE("PGGSSENCMODE", "disable prefer require"),
    KRBSRVNAME("PGKRBSRVNAME"),
    GSSLIB("PGGSSLIB"),
    GSSDELEGATION("PGGSSDELEGATION"),
    SCRAM_CLIENT_KEY(null),
    SCRAM_SERVER_KEY(null),
    OAUTH_ISSUER(null),
    OAUTH_CLIENT_ID(null),
    OAUTH_CLIENT_SECRET(null),
    OAUTH_SCOPE(null);

    private final @Nullable String variable;

    /** Separated by spaces; empty if the value is free. */
    private final String choices;

    Keyword(@Nullable String variable) {
        this(variable, "");
    }

    Keyword(@Nullable String variable, String choices) {
        this.variable = variable;
        this.choices = choices;
    }

    static @Nullable Keyword named(String name) {
        return Stream.of(values()).filter(each -> each.key().equals(name)).findFirst().orElse(null);
    }

    /** As a URL spells it. */
    String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    @Nullable String variable() {
        return variable;
    }

    /** Returns the value as libpq spells it; the driver has always taken any case. */
    String checked(String value) {
        if (choices.isEmpty()) {
            return value;
        }
        List<String> allowed = List.of(choices.split(" "));
        String chosen = value.toLowerCase(Locale.ROOT);
        require(
                allowed.contains(chosen),
                "the database's %s must be one of %s, not '%s'"
                        .formatted(key(), String.join(", ", allowed), value));
        return chosen;
    }
}
