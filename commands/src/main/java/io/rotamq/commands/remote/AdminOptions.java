package io.rotamq.commands.remote;

import io.rotamq.commands.connection.AdminAddress;
import io.rotamq.commands.connection.AdminConnection;
import io.rotamq.commands.connection.ConfiguredPorts;
import io.rotamq.commands.connection.Contexts;
import io.rotamq.commands.connection.SavedContext;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.formats.text.TextFile;
import io.rotamq.formats.text.Tokens;
import io.rotamq.formats.tls.PemReader;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say where the admin port of a running broker is. */
public final class AdminOptions {
    @Option(names = "--context", paramLabel = "CONTEXT", description = Contexts.HELP)
    private @Nullable String contextName;

    @Option(
            names = "--admin",
            paramLabel = "URL",
            description =
                    "The admin port of the broker: a URL, HOST:PORT or PORT, or several to try in"
                            + " turn (default: the variable ROTAMQ_ADMIN, the context's, or "
                            + AdminAddress.DEFAULT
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
            description =
                    "A file that holds the admin token (default: the variable ROTAMQ_TOKEN, or a"
                            + " local broker's own token).")
    private @Nullable Path tokenFile;

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description = "PEM certificates to trust for an https URL.")
    private @Nullable Path caFile;

    /** The address is invalid; the message is for the operator. */
    public static final class BadAddress extends Exception {
        private static final long serialVersionUID = 1L;

        BadAddress(String message) {
            super(message, null, false, false);
        }
    }

    /** The file of {@code --config}, if it is given. */
    public Optional<Path> configurationFile() {
        return Optional.ofNullable(file);
    }

    public AdminConnection connect(CommandContext command) throws BadAddress {
        Map<String, String> environment = command.environment();
        try {
            ConfiguredPorts configured =
                    file == null ? null : ConfiguredPorts.read(file, environment);
            Contexts.Choice choice = new Contexts(environment).choose(contextName).orElse(null);
            List<URI> addresses = addresses(environment, configured, choice);
            SavedContext context =
                    choice != null && choice.covers(addresses) ? choice.context() : null;
            Path trusted = trusted(addresses, configured, context);
            return new AdminConnection(
                    addresses,
                    token(environment, context),
                    trusted == null ? null : PemReader.trusting(trusted),
                    command::printError);
        } catch (IOException | ConfigurationException | IllegalArgumentException e) {
            throw new BadAddress(FileErrors.describe(e));
        }
    }

    private List<URI> addresses(
            Map<String, String> environment,
            @Nullable ConfiguredPorts configured,
            Contexts.@Nullable Choice choice)
            throws IOException {
        if (url != null) {
            return parse("--admin", url, configured != null && configured.authority() != null)
                    .stream()
                    .map(each -> choice == null ? each : choice.context().asSaved(each, url))
                    .toList();
        }
        if (configured != null) {
            return configured.addresses();
        }
        String variable = Tokens.strip(environment.getOrDefault("ROTAMQ_ADMIN", ""));
        // The flag is the more deliberate, and the context's token must not go elsewhere by chance.
        if (!variable.isEmpty() && contextName == null) {
            return parse("ROTAMQ_ADMIN", variable, false);
        }
        if (choice == null) {
            return List.of(URI.create(AdminAddress.DEFAULT));
        }
        List<URI> saved = choice.context().adminPorts();
        if (saved.isEmpty()) {
            throw new IOException(
                    "the context %s has no admin port: pass --admin, or add the context again with it"
                            .formatted(choice.context().name()));
        }
        return saved;
    }

    private static List<URI> parse(String source, String text, boolean secure) {
        return Stream.of(Tokens.unquote(text).split(",", -1))
                .map(each -> AdminAddress.parse(source, each, secure))
                .toList();
    }

    /** Null for the JVM's CA certificates. */
    private @Nullable Path trusted(
            List<URI> addresses,
            @Nullable ConfiguredPorts configured,
            @Nullable SavedContext context)
            throws IOException {
        if (addresses.stream().noneMatch(AdminAddress::isSecure)) {
            if (caFile != null) {
                throw new IOException(
                        "--ca-file needs an https URL in --admin, not " + addresses.getFirst());
            }
            return null;
        }
        if (caFile != null) {
            return caFile;
        }
        if (configured != null && configured.authority() != null) {
            return configured.authority();
        }
        return context == null ? null : context.file("ca-file");
    }

    /** Empty for none. */
    private String token(Map<String, String> environment, @Nullable SavedContext context)
            throws IOException {
        String text = Tokens.strip(environment.getOrDefault("ROTAMQ_TOKEN", ""));
        Path source =
                tokenFile == null && text.isEmpty() && context != null
                        ? context.file("token-file")
                        : tokenFile;
        String token =
                Tokens.unquote(source == null ? text : Tokens.strip(TextFile.read(source, 1)));
        if (source != null && token.isEmpty()) {
            throw new IOException(source + ": the token file is empty");
        }
        if (!token.matches("[\\w.~+/=-]{0,1024}")) {
            throw new IOException(
                    (source == null ? "ROTAMQ_TOKEN" : source)
                            + ": expected just the token that rotamq token create printed");
        }
        return token;
    }
}
