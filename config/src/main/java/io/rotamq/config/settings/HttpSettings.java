package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Login and authorization by HTTP services, and the limits of all calls to such services.
 *
 * @param login null if there is none, as is {@code authorize}
 * @param ca the CA certificates for HTTPS; null for the platform's
 */
public record HttpSettings(
        @Nullable Hook login,
        @Nullable Hook authorize,
        Duration timeout,
        int maxConcurrent,
        Duration cache,
        @Nullable Path ca) {

    /** The method of a hook's requests. */
    public enum Method {
        POST,
        GET
    }

    /**
     * The templates of one hook's requests.
     *
     * @param key the prefix of its settings
     * @param headers one {@code Name: value} per line
     * @param body a JSON object; empty for the default
     */
    public record Hook(String key, String url, Method method, String headers, String body) {
        /** Omits the templates, which may hold secrets. */
        @Override
        public String toString() {
            return key;
        }
    }

    /** Not a string, so that its {@code ${...}} is not taken for an environment variable. */
    record Template(String text) {}

    private record TemplateType(String allowed, boolean list) implements ValueType<Template> {
        @Override
        public Template parse(String text, Path base) {
            return new Template(text.strip());
        }

        @Override
        public String show(Template value) {
            return secret() && !value.text().isEmpty() ? "******" : value.text();
        }

        @Override
        public String separator() {
            return "\n";
        }

        @Override
        public boolean secret() {
            return list;
        }
    }

    private record HookKeys(
            String key,
            Setting<Template> url,
            Setting<Method> method,
            Setting<Template> headers,
            Setting<Template> body) {
        static HookKeys of(String key, String purpose) {
            return new HookKeys(
                    key,
                    Setting.of(
                                    key + ".url",
                                    new TemplateType("an HTTP or HTTPS URL", false),
                                    "",
                                    purpose + " Path and query may have placeholders.")
                            .with(Caveat.enables(key + ".")),
                    Setting.of(
                            key + ".method",
                            ValueTypes.choice(Method.class),
                            "post",
                            "With `get`, the body's fields go into the query."),
                    Setting.of(
                            key + ".headers",
                            new TemplateType("a list of quoted headers, each Name: value", true),
                            "",
                            "Further request headers, whose values may have placeholders. Never"
                                    + " shown."),
                    Setting.of(
                            key + ".body",
                            new TemplateType("a JSON object, in quotes", false),
                            "",
                            "The request's fields, whose strings may have placeholders. Empty: one"
                                    + " field per placeholder."));
        }

        Stream<Setting<?>> all() {
            return Stream.of(url, method, headers, body);
        }

        @Nullable Hook read(Values values) {
            String address = values.get(url).text();
            if (address.isEmpty()) {
                return null;
            }
            return new Hook(
                    key,
                    address,
                    values.get(method),
                    values.get(headers).text(),
                    values.get(body).text());
        }
    }

    private static final HookKeys LOGIN =
            HookKeys.of(
                    "security.http.login",
                    "Enables [login over HTTP](../operations/hooks.md#login).");
    private static final HookKeys AUTHORIZE =
            HookKeys.of(
                    "security.http.authorize",
                    "Enables [authorization over HTTP](../operations/hooks.md#authorization).");
    private static final Caveat CALLS =
            Caveat.needs(
                    "security.http.login.url",
                    "security.http.authorize.url",
                    "security.jwt.jwks-url");
    private static final Setting<Duration> TIMEOUT =
            Setting.of(
                            "security.http.timeout",
                            NumericTypes.duration(Duration.ofMillis(10), Duration.ofMinutes(1)),
                            "4s",
                            "How long a call to a hook or the JWKS URL may take, and how long it"
                                    + " may wait for its turn.")
                    .with(CALLS);
    private static final Setting<Integer> MAX_CONCURRENT =
            Setting.of(
                            "security.http.max-concurrent",
                            NumericTypes.integer(1, 10_000),
                            "256",
                            "The maximum number of calls in progress to each hook.")
                    .with(Caveat.needs("security.http.login.url", "security.http.authorize.url"));
    private static final Setting<Duration> CACHE =
            Setting.of(
                    "security.http.authorize.cache",
                    NumericTypes.duration(Duration.ZERO, Duration.ofDays(1)),
                    "1m",
                    "How long a connection reuses an answer before it is refreshed. 0: ask each"
                            + " time.");
    private static final Setting<Optional<Path>> CA =
            Setting.of(
                            "security.http.ca",
                            ValueTypes.file(),
                            "",
                            "The PEM file with the CA certificates that verify the hooks and the"
                                    + " JWKS URL. Empty: those of the Java runtime.")
                    .with(CALLS);

    static final List<Setting<?>> ALL =
            Stream.concat(
                            Stream.concat(LOGIN.all(), AUTHORIZE.all()),
                            Stream.of(CACHE, TIMEOUT, MAX_CONCURRENT, CA))
                    .toList();

    static HttpSettings of(Values values) {
        return new HttpSettings(
                LOGIN.read(values),
                AUTHORIZE.read(values),
                values.get(TIMEOUT),
                values.get(MAX_CONCURRENT),
                values.get(CACHE),
                values.get(CA).orElse(null));
    }
}
