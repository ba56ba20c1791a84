package io.rotamq.server.cli.remote;

import io.rotamq.formats.tls.PemReader;
import io.rotamq.mqtt.Internal;
import io.rotamq.server.config.ConfigurationReader;
import io.rotamq.server.config.parser.ConfigurationException;
import io.rotamq.server.config.peers.Authorities;
import io.rotamq.server.config.settings.Configuration;
import io.rotamq.server.config.settings.Listener;
import io.rotamq.server.config.settings.TlsSettings;
import io.rotamq.server.text.FileErrors;
import io.rotamq.server.text.TextFile;
import io.rotamq.server.text.Tokens;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say where the admin port of a running broker is. */
@Internal
public final class AdminOptions {
    private static final String DEFAULT = "http://127.0.0.1:8080";

    @Option(
            names = "--admin",
            paramLabel = "URL",
            description =
                    "The admin port of the broker: a URL, HOST:PORT or PORT (default: the variable"
                            + " ROTAMQ_ADMIN, or "
                            + DEFAULT
                            + ").")
    private @Nullable String url;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Take the admin port and its CA from this configuration file.")
    private @Nullable Path file;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "A file that holds the admin token (default: the variable ROTAMQ_TOKEN).")
    private @Nullable Path tokenFile;

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description = "PEM certificates to trust for an https URL.")
    private @Nullable Path caFile;

    /** The address is invalid; the message is for the operator. */
    static final class BadAddress extends Exception {
        private static final long serialVersionUID = 1L;

        BadAddress(String message) {
            super(message, null, false, false);
        }
    }

    AdminClient client(Map<String, String> environment) throws BadAddress {
        try {
            String token =
                    Tokens.unquote(
                            Tokens.strip(
                                    tokenFile == null
                                            ? environment.getOrDefault("ROTAMQ_TOKEN", "")
                                            : TextFile.read(tokenFile, 1)));
            if (!token.matches("[\\w.~+/=-]{0,1024}")) {
                throw new BadAddress(
                        (tokenFile == null ? "ROTAMQ_TOKEN" : tokenFile)
                                + ": expected just the token that rotamq token create printed");
            }
            URI base = base(environment);
            if (caFile != null && !"https".equalsIgnoreCase(base.getScheme())) {
                throw new BadAddress("--ca-file needs an https URL in --admin, not " + base);
            }
            Path trusted =
                    caFile == null && "https".equalsIgnoreCase(base.getScheme())
                            ? ownAuthority(environment)
                            : caFile;
            return new AdminClient(
                    base, token, trusted == null ? null : PemReader.trusting(trusted));
        } catch (IOException e) {
            throw new BadAddress(FileErrors.describe(e));
        }
    }

    /** The CA from which the configured nodes issue their admin port's certificate, if they do. */
    private @Nullable Path ownAuthority(Map<String, String> environment) throws BadAddress {
        if (file == null) {
            return null;
        }
        Configuration configuration = read(file, environment);
        TlsSettings tls = configuration.node().adminAccess().tls();
        Authorities.Authority clients = configuration.authorities().clients();
        return tls != null && clients != null && clients.issued().equals(tls.certificate())
                ? clients.certificate()
                : null;
    }

    /** The base URL, without a trailing slash. */
    URI base(Map<String, String> environment) throws BadAddress {
        if (url != null) {
            boolean bare = !url.contains("://");
            return parse(
                    "--admin", url, bare && ownAuthority(environment) != null ? "https" : "http");
        }
        if (file != null) {
            return configured(file, environment);
        }
        String variable = Tokens.strip(environment.getOrDefault("ROTAMQ_ADMIN", ""));
        return variable.isEmpty() ? URI.create(DEFAULT) : parse("ROTAMQ_ADMIN", variable, "http");
    }

    private static URI parse(String source, String text, String scheme) throws BadAddress {
        try {
            URI uri = new URI(asUrl(Tokens.unquote(text), scheme).replaceFirst("/+$", ""));
            if (String.valueOf(uri.getScheme()).matches("(?i)https?")
                    && uri.getHost() != null
                    && uri.getPort() <= 65_535) {
                return uri;
            }
        } catch (URISyntaxException e) {
            // Reported as an invalid address.
        }
        throw new BadAddress(source + ": \"" + text + "\" is not a URL like " + DEFAULT);
    }

    /**
     * Completes {@code host:port}, {@code host}, {@code :port} and {@code port} with the defaults.
     */
    private static String asUrl(String address, String scheme) {
        if (address.contains("://")) {
            return address;
        }
        String authority =
                address.replaceFirst("/+$", "").replaceFirst("^:?(\\d+)$", "127.0.0.1:$1");
        return scheme + "://" + authority + (authority.matches(".*(:\\d+|/.*)") ? "" : ":8080");
    }

    private static URI configured(Path file, Map<String, String> environment) throws BadAddress {
        Configuration configuration = read(file, environment);
        Listener admin = configuration.admin();
        if (!admin.enabled() || admin.port() == 0) {
            throw new BadAddress(file + ": there is no fixed admin port; give it with --admin");
        }
        String scheme = configuration.node().adminAccess().tls() == null ? "http://" : "https://";
        return URI.create(scheme + reachable(admin.host()) + ":" + admin.port());
    }

    private static Configuration read(Path file, Map<String, String> environment)
            throws BadAddress {
        try {
            return ConfigurationReader.read(file, environment, List.of()).configuration();
        } catch (ConfigurationException e) {
            throw new BadAddress(String.valueOf(e.getMessage()));
        }
    }

    /** Replaces a wildcard address, which cannot be connected to, with loopback. */
    private static String reachable(String host) {
        return switch (host) {
            case "0.0.0.0" -> "127.0.0.1";
            case "::" -> "[::1]";
            default -> host.contains(":") ? "[" + host + "]" : host;
        };
    }
}
