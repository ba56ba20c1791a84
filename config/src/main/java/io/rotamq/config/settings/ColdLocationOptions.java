package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueType.InvalidValue;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.formats.text.Tokens;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings that choose a {@link ColdLocation}, and their validation. */
final class ColdLocationOptions {
    private static final Pattern BUCKET_AND_PREFIX =
            Pattern.compile(
                    "(?i)(?:s3://)?([a-z0-9][a-z0-9._-]{1,61}[a-z0-9])((?:/\\P{Cc}{0,512})?)");
    private static final int MAX_PORT = 65_535;

    enum CredentialSource {
        STATIC,
        DEFAULT_CHAIN
    }

    static final Setting<Optional<Path>> DIRECTORY =
            Setting.of(
                            "storage.cold.directory",
                            ValueType.optional(
                                    ValueTypes.directory().allowed(),
                                    ColdLocationOptions::directory),
                            "",
                            "Enables the [cold tier](../operations/cold-tier.md) of streams in this"
                                    + " directory.")
                    .with(Caveat.enables("storage.cold."));
    static final Setting<String> BUCKET =
            Setting.of(
                            "storage.cold.s3.bucket",
                            ValueTypes.text(),
                            "",
                            "Enables the cold tier in this existing bucket: `NAME`, `NAME/PREFIX`"
                                    + " or `s3://NAME/PREFIX`.")
                    .with(Caveat.enables("storage.cold."), Caveat.enables("storage.cold.s3."));
    static final Setting<String> ENDPOINT =
            Setting.of(
                    "storage.cold.s3.endpoint",
                    ValueTypes.text(),
                    "",
                    "The URL of an S3-compatible server, which gets path-style requests. Not set:"
                            + " Amazon S3.");
    static final Setting<String> REGION =
            Setting.of(
                    "storage.cold.s3.region",
                    ValueTypes.text(),
                    "us-east-1",
                    "The region of the bucket.");
    static final Setting<CredentialSource> CREDENTIALS =
            Setting.of(
                    "storage.cold.s3.credentials",
                    ValueTypes.choice(CredentialSource.class),
                    "static",
                    "`static`: the two keys below. `default_chain`: the AWS SDK looks in its"
                        + " environment variables, its profile files and the container or instance"
                        + " role.");
    static final Setting<String> ACCESS_KEY =
            Setting.of(
                    "storage.cold.s3.access-key",
                    ValueTypes.secret(),
                    "",
                    "The access key ID. Never shown.");
    static final Setting<String> SECRET_KEY =
            Setting.of(
                    "storage.cold.s3.secret-key",
                    ValueTypes.secret(),
                    "",
                    "The secret access key. Never shown. Prefer the environment to the command"
                            + " line.");

    static final List<Setting<?>> ALL =
            List.of(DIRECTORY, BUCKET, ENDPOINT, REGION, CREDENTIALS, ACCESS_KEY, SECRET_KEY);

    private ColdLocationOptions() {}

    static @Nullable ColdLocation read(Values values) throws ConfigurationException {
        Optional<Path> directory = values.get(DIRECTORY);
        boolean hasBucket = !token(values, BUCKET).isEmpty();
        if (!hasBucket && !token(values, ENDPOINT).isEmpty()) {
            throw values.conflict(ENDPOINT, "is set, but " + BUCKET.key() + " is not");
        }
        if (directory.isEmpty() && !hasBucket) {
            return null;
        }
        if (directory.isPresent() && hasBucket) {
            throw values.conflict(
                    BUCKET, "is set together with " + DIRECTORY.key() + "; choose one");
        }
        if (!values.get(StoreSettings.ENABLED)) {
            throw values.conflict(hasBucket ? BUCKET : DIRECTORY, "needs storage.enabled: true");
        }
        return hasBucket ? s3(values) : new ColdLocation.Directory(directory.orElseThrow());
    }

    private static ColdLocation s3(Values values) throws ConfigurationException {
        Matcher bucket = BUCKET_AND_PREFIX.matcher(token(values, BUCKET));
        if (!bucket.matches()) {
            throw values.conflict(
                    BUCKET,
                    "is not NAME or NAME/PREFIX, with a name of 3 to 63 letters, digits, dots and"
                            + " hyphens; a server's URL belongs in "
                            + ENDPOINT.key());
        }
        String prefix =
                Stream.of(bucket.group(2).split("/", -1))
                        .filter(level -> !level.isEmpty())
                        .map(level -> level + "/")
                        .collect(Collectors.joining());
        String region = token(values, REGION).toLowerCase(Locale.ROOT);
        if (!region.matches("[a-z0-9][a-z0-9-]{0,62}")) {
            throw values.conflict(
                    REGION, ValueTypes.quoted(region) + " is not a region such as us-east-1");
        }
        return new ColdLocation.S3(
                bucket.group(1),
                prefix,
                endpoint(values),
                region,
                key(values, ACCESS_KEY),
                key(values, SECRET_KEY));
    }

    private static String key(Values values, Setting<String> setting)
            throws ConfigurationException {
        String key = Tokens.strip(values.get(setting));
        boolean needed = values.get(CREDENTIALS) == CredentialSource.STATIC;
        if (needed && key.isEmpty()) {
            throw values.conflict(
                    BUCKET,
                    "needs " + setting.key() + ", or " + CREDENTIALS.key() + ": default_chain");
        }
        if (!needed && !key.isEmpty()) {
            throw values.conflict(
                    CREDENTIALS, "is default_chain, which would ignore " + setting.key());
        }
        return key;
    }

    private static @Nullable URI endpoint(Values values) throws ConfigurationException {
        String text = token(values, ENDPOINT);
        if (text.isEmpty()) {
            return null;
        }
        // The message omits the text, which may contain a password.
        return httpUrl(text)
                .orElseThrow(() ->
                        values.conflict(
                                ENDPOINT,
                                "is not a URL of the form http://HOST[:PORT] or"
                                        + " https://HOST[:PORT]"));
    }

    private static Optional<URI> httpUrl(String text) {
        try {
            URI url = new URI(text);
            String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
            if (!scheme.matches("https?")
                    || url.getHost() == null
                    || url.getPort() > MAX_PORT
                    || url.getUserInfo() != null
                    || url.getQuery() != null) {
                return Optional.empty();
            }
            return Optional.of(
                    new URI(
                            scheme
                                    + "://"
                                    + url.getRawAuthority()
                                    + url.getRawPath().replaceAll("/$", "")));
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    private static String token(Values values, Setting<String> setting) {
        return Tokens.unquote(values.get(setting));
    }

    private static Optional<Path> directory(String text, Path base) throws InvalidValue {
        if (text.contains("://")) {
            throw new InvalidValue("is a URL; a bucket belongs in " + BUCKET.key());
        }
        return text.isBlank()
                ? Optional.empty()
                : Optional.of(ValueTypes.directory().parse(text, base));
    }
}
